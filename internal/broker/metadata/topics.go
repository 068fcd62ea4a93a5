package metadata

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

var ErrControllerTopic = protocol.Reject(wire.InvalidRequest, "Creation of internal topic %s is prohibited.", protocol.ControllerTopic)

// TopicRequest describes a topic to create, for a client, for the options or as an internal topic.
type TopicRequest struct {
	Name       string
	Partitions int32 // -1 for num.partitions
	Replicas   int16 // -1 for default.replication.factor
	Configs    []config.Setting
	// Assignments holds the replicas of each partition, if the client chooses them. Partitions and
	// Replicas must then be -1.
	Assignments []kmsg.CreateTopicsRequestTopicReplicaAssignment
	Room        *Room // shared by the topics of one request; may be nil
}

// TopicPlan is a topic that passed all checks.
type TopicPlan struct {
	Name        string
	ID          [16]byte
	Configs     []config.Setting
	Assignments [][]int32 // replicas by partition

	ByApplication bool // as in Topic
}

// PlanTopic validates a topic in Kafka's order of checks and chooses its replicas. It runs on the
// loop, or before the loop starts.
func (st *Store) PlanTopic(m *Snapshot, w TopicRequest) (*TopicPlan, *protocol.APIError) {
	if w.Name == protocol.ControllerTopic {
		return nil, ErrControllerTopic
	}
	if err := protocol.ValidateTopicName(w.Name); err != nil {
		return nil, err
	}
	if m.Topic(w.Name) != nil {
		return nil, protocol.Reject(wire.TopicAlreadyExists, "Topic '%s' already exists.", w.Name)
	}
	if other, found := m.collides(w.Name); found {
		return nil, protocol.Reject(wire.InvalidTopicException, "Topic '%s' collides with existing topic: %s", w.Name, other)
	}
	if err := st.Configs.CheckTopic(w.Configs); err != nil {
		return nil, &protocol.APIError{Code: err.Code, Text: err.Message}
	}
	assignments, err := st.assign(m, w)
	if err != nil {
		return nil, err
	}
	if err := st.checkRoomForTopic(w.Room, w.Name, len(assignments)); err != nil {
		return nil, err
	}
	return &TopicPlan{Name: w.Name, ID: st.newTopicID(w.Name), Configs: w.Configs, Assignments: assignments}, nil
}

// CreateTopics creates planned topics in one metadata change. It runs on the loop, or before the
// loop starts.
func (st *Store) CreateTopics(plans []*TopicPlan) {
	st.Change(func(m *Snapshot) {
		for _, p := range plans {
			st.Configs.CreateTopic(p.Name, p.Configs)
			t := &Topic{Name: p.Name, ID: p.ID, Internal: protocol.IsInternal(p.Name), Configs: st.Configs.Topic(p.Name)}
			t.ByApplication = p.ByApplication
			st.addTo(m, t, p.Assignments)
			m.Put(t)
			st.warnOfTopicConfigs(t)
			if st.public && !t.Internal {
				st.Log.Info("topic created", "topic", t.Name, "partitions", len(t.Partitions))
			}
		}
	})
}

// addTo adds partitions to a topic that is not yet published.
func (st *Store) addTo(m *Snapshot, t *Topic, assignments [][]int32) {
	cfg, now := logConfig(t.Configs, st.ClusterConfig()), st.Clock.NowMillis()
	st.touch(t.Name)
	t.MinISR = st.minISROf(t)
	t.Partitions = slices.Grow(t.Partitions, len(assignments))
	partitions := make([]Partition, len(assignments))
	for i, replicas := range assignments {
		p := &partitions[i]
		p.store, p.Topic, p.TopicID, p.Index = st, t.Name, t.ID, int32(len(t.Partitions))
		p.seed.Seed(st.Rand.Uint64(), 0)
		p.random = *rand.New(&p.seed)
		p.log = partitionlog.New(cfg, now, &p.random)
		p.minISR = t.MinISR
		p.State.Store(newPartitionState(replicas, m))
		p.log.NewLeaderEpoch(p.State.Load().Epoch, p.State.Load().Leader)
		p.updateHighWatermark()
		st.warnOfMinISR(p)
		t.Partitions = append(t.Partitions, p)
	}
}

// PartitionsChanged publishes new states of partitions. It runs on the loop.
func (st *Store) PartitionsChanged(states map[*Partition]*PartitionState) {
	st.Change(func(*Snapshot) {
		for p, s := range states { // the order does not matter, because partitions are independent
			p.setState(s)
			st.warnOfMinISR(p) // a reassignment can remove replicas
		}
	})
}

// AddPartitions grows topics. It runs on the loop.
func (st *Store) AddPartitions(growths []TopicGrowth) {
	st.Change(func(m *Snapshot) {
		for _, g := range growths {
			grown := *g.Topic
			grown.Partitions, grown.Grown = slices.Clone(g.Topic.Partitions), time.Now()
			st.addTo(m, &grown, g.Assignments)
			m.Put(&grown)
		}
	})
}

// DeleteTopics deletes topics and wakes the fetches that wait on them. It runs on the loop.
func (st *Store) DeleteTopics(ts []*Topic) {
	st.Change(func(m *Snapshot) {
		for _, t := range ts {
			m.remove(t)
			st.Configs.DeleteTopic(t.Name)
		}
	})
	for _, t := range ts {
		for _, p := range t.Partitions {
			p.Delete()
		}
		st.Journal.Discards.Forget(t.Name)
		st.retireTopicID(t.Name)
		st.Log.Info("topic deleted", "topic", t.Name)
	}
}

// TopicConfigsChanged publishes the altered configs of topics, which take effect at once. It runs
// on the loop.
func (st *Store) TopicConfigsChanged(names []string) {
	st.Change(func(m *Snapshot) {
		for _, name := range names {
			t := m.Topic(name)
			if t == nil {
				continue
			}
			st.touch(name)
			changed := *t
			changed.Configs = st.Configs.Topic(name)
			changed.MinISR = st.minISROf(&changed)
			st.warnOfTopicConfigs(&changed)
			for _, p := range t.Partitions {
				if s := *p.State.Load(); len(s.ELR) > 0 && changed.Configs.MinInsyncReplicas != t.Configs.MinInsyncReplicas {
					s.ELR, s.LastKnownELR = nil, nil // the ELR was based on the old value
					p.setState(&s)
				}
				p.setConfig(logConfig(changed.Configs, st.ClusterConfig()), changed.MinISR)
				st.warnOfMinISR(p)
			}
			m.Put(&changed)
		}
	})
}

// Records returns the number of metadata records that Kafka's controller would write for the topic.
func (p *TopicPlan) Records() int {
	settings := map[string]bool{}
	for _, s := range p.Configs {
		settings[s.Name] = true
	}
	return 1 + len(settings) + len(p.Assignments)
}

// TopicSpec describes a topic that the test creates, at the start or later.
type TopicSpec struct {
	Name              string
	Partitions        int32
	ReplicationFactor int16 // 0 for default.replication.factor, capped at the number of brokers
	Configs           map[string]string
}

// CreateFromSpecs creates topics. It runs on the loop, or before the loop starts.
func (st *Store) CreateFromSpecs(specs []TopicSpec) error {
	plans, err := st.PlanSpecs(specs)
	if len(plans) > 0 {
		st.CreateTopics(plans)
	}
	return err
}

// PlanSpecs is PlanTopic for the topics of a test.
func (st *Store) PlanSpecs(specs []TopicSpec) ([]*TopicPlan, error) {
	m := st.Load()
	var plans []*TopicPlan
	given := make(map[string]bool, len(specs))
	for _, s := range specs {
		w := TopicRequest{Name: s.Name, Partitions: s.Partitions, Replicas: s.ReplicationFactor}
		if w.Replicas == 0 {
			w.Replicas = int16(min(st.ClusterValues().Int("default.replication.factor"), len(st.Load().Brokers)))
		}
		for _, k := range sorted.Keys(s.Configs) {
			if err := st.Configs.Catalog().CheckTopicSettingName(k); err != nil {
				return nil, fmt.Errorf("topic %q: %w", s.Name, err)
			}
			value := s.Configs[k]
			w.Configs = append(w.Configs, config.Setting{Name: k, Value: &value})
		}
		if given[s.Name] {
			return nil, fmt.Errorf("topic %q is given twice", s.Name)
		}
		given[s.Name] = true
		p, err := st.PlanTopic(m, w)
		if err != nil {
			return nil, fmt.Errorf("topic %q: %w", s.Name, err)
		}
		plans = append(plans, p)
	}
	return plans, nil
}
