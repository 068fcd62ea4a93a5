package broker

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/config"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/internal/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

var errControllerTopic = protocol.Reject(wire.InvalidRequest, "Creation of internal topic %s is prohibited.", protocol.ControllerTopic)

// wantedTopic is a topic that somebody wants created: a client, the options, or a broker for itself.
type wantedTopic struct {
	name       string
	partitions int32 // -1: num.partitions
	replicas   int16 // -1: default.replication.factor
	configs    []config.Setting
	// assignments are the replicas by partition, where the client chooses them; partitions and replicas must be -1 then.
	assignments []kmsg.CreateTopicsRequestTopicReplicaAssignment
}

// topicPlan is a topic that passed all checks.
type topicPlan struct {
	name        string
	id          [16]byte
	configs     []config.Setting
	assignments [][]int32 // replicas by partition
}

// collides finds an existing topic whose name differs from this one only by '.' and '_', which metrics can't tell apart.
func (m *metadata) collides(name string) (other string, found bool) {
	if !strings.ContainsAny(name, "._") {
		return "", false
	}
	same := strings.ReplaceAll(name, ".", "_")
	for _, other := range m.topicNames() {
		if strings.ReplaceAll(other, ".", "_") == same {
			return other, true
		}
	}
	return "", false
}

// planTopic checks a topic in Kafka's order and decides where its partitions go. On the loop (or before it runs).
func (st *store) planTopic(m *metadata, w wantedTopic) (*topicPlan, *protocol.APIError) {
	if w.name == protocol.ControllerTopic {
		return nil, errControllerTopic
	}
	if err := protocol.ValidateTopicName(w.name); err != nil {
		return nil, err
	}
	if m.topic(w.name) != nil {
		return nil, protocol.Reject(wire.TopicAlreadyExists, "Topic '%s' already exists.", w.name)
	}
	if other, found := m.collides(w.name); found {
		return nil, protocol.Reject(wire.InvalidTopicException, "Topic '%s' collides with existing topic: %s", w.name, other)
	}
	if err := st.config.CheckTopic(w.configs); err != nil {
		return nil, &protocol.APIError{Code: err.Code, Text: err.Message}
	}
	assignments, err := st.assign(m, w)
	if err != nil {
		return nil, err
	}
	return &topicPlan{name: w.name, id: st.uuid(), configs: w.configs, assignments: assignments}, nil
}

// assign gives the replicas of a new topic's partitions: those that were asked for, or the placer's.
func (st *store) assign(m *metadata, w wantedTopic) ([][]int32, *protocol.APIError) {
	if len(w.assignments) > 0 {
		return manualAssignment(m, w)
	}
	v := st.clusterSettings()
	replicas, count := w.replicas, w.partitions
	switch {
	case replicas < -1 || replicas == 0:
		return nil, protocol.Reject(wire.InvalidReplicationFactor, "Replication factor must be larger than 0, or -1 to use the default value.")
	case count < -1 || count == 0:
		return nil, protocol.Reject(wire.InvalidPartitions, "Number of partitions was set to an invalid non-positive value.")
	}
	if replicas == -1 {
		replicas = int16(v.Int("default.replication.factor"))
	}
	if count == -1 {
		count = v.Int32("num.partitions")
	}
	return place(m, 0, count, replicas)
}

func manualAssignment(m *metadata, w wantedTopic) ([][]int32, *protocol.APIError) {
	if w.replicas != -1 {
		return nil, protocol.Reject(wire.InvalidRequest, "A manual partition assignment was specified, but replication factor was not set to -1.")
	}
	if w.partitions != -1 {
		return nil, protocol.Reject(wire.InvalidRequest, "A manual partition assignment was specified, but numPartitions was not set to -1.")
	}
	all := make([][]int32, len(w.assignments))
	seen := map[int32]bool{}
	copies := 0
	for _, a := range w.assignments {
		if seen[a.Partition] {
			return nil, protocol.Reject(wire.InvalidReplicaAssignment, "Found multiple manual partition assignments for partition %d", a.Partition)
		}
		seen[a.Partition] = true
		if err := checkReplicas(m, a.Replicas, copies); err != nil {
			return nil, err
		}
		copies = len(a.Replicas)
		if !anyAlive(m, a.Replicas) {
			return nil, protocol.Reject(wire.InvalidReplicaAssignment, "All brokers specified in the manual partition assignment for partition %d are fenced or in controlled shutdown.", a.Partition)
		}
		if a.Partition >= 0 && int(a.Partition) < len(all) {
			all[a.Partition] = a.Replicas
		}
	}
	for i := range all {
		if all[i] == nil {
			return nil, protocol.Reject(wire.InvalidReplicaAssignment, "partitions should be a consecutive 0-based integer sequence")
		}
	}
	return all, nil
}

// checkReplicas checks the replicas that a client wants for one partition. copies is how many there must be; 0: any number.
func checkReplicas(m *metadata, replicas []int32, copies int) *protocol.APIError {
	if len(replicas) == 0 {
		return protocol.Reject(wire.InvalidReplicaAssignment, "The manual partition assignment includes an empty replica list.")
	}
	ascending := slices.Sorted(slices.Values(replicas))
	for i, id := range ascending {
		switch {
		case i > 0 && ascending[i-1] == id:
			return protocol.Reject(wire.InvalidReplicaAssignment, "The manual partition assignment includes the broker %d more than once.", id)
		case m.node(id) == nil:
			return protocol.Reject(wire.InvalidReplicaAssignment, "The manual partition assignment includes broker %d, but no such broker is registered.", id)
		}
	}
	if copies != 0 && len(replicas) != copies {
		return protocol.Reject(wire.InvalidReplicaAssignment, "The manual partition assignment includes a partition with %d replica(s), but this is not consistent with previous partitions, which have %d replica(s).", len(replicas), copies)
	}
	return nil
}

func anyAlive(m *metadata, replicas []int32) bool { return slices.ContainsFunc(replicas, m.isAlive) }

// place chooses replicas for partitions first to first+count-1. The leader of partition p is the (p mod n)-th of the n brokers
// that run; the further replicas come from the racks after the leader's, in turn, from each a broker that runs before one that doesn't.
// Kafka begins at a random broker and shuffles now and then; a fixed order is within its contract and lets a test know where a
// partition is.
func place(m *metadata, first, count int32, replicas int16) ([][]int32, *protocol.APIError) {
	alive := m.alive()
	switch {
	case replicas <= 0:
		return nil, protocol.Reject(wire.InvalidReplicationFactor, "Invalid replication factor %d: the replication factor must be positive.", replicas)
	case int(replicas) > len(m.nodes):
		return nil, protocol.Reject(wire.InvalidReplicationFactor, "Unable to replicate the partition %d time(s): The target replication factor of %d cannot be reached because only %d broker(s) are registered or some brokers have all their log directories cordoned.", replicas, replicas, len(m.nodes))
	case len(alive) == 0:
		return nil, protocol.Reject(wire.InvalidReplicationFactor, "All brokers are currently fenced.")
	}
	all := make([][]int32, count)
	memory := make([]int32, int(count)*int(replicas))
	for i := range all {
		all[i] = memory[i*int(replicas) : i*int(replicas)+1 : (i+1)*int(replicas)]
		all[i][0] = alive[(int(first)+i)%len(alive)]
	}
	if replicas == 1 {
		return all, nil
	}
	racks := map[string][]*nodeInfo{} // of each rack those that run first
	for _, running := range []bool{true, false} {
		for _, n := range m.nodes {
			if n.alive == running {
				racks[n.rack] = append(racks[n.rack], n)
			}
		}
	}
	names := sorted.Keys(racks)
	for i := range all {
		leader := m.node(all[i][0])
		// What the n-th broker of a rack leads, the n-th of another copies, and in the next round the one after it: racks of one size share the copies evenly.
		start := slices.Index(racks[leader.rack], leader) + (int(first)+i)/len(alive)
		taken := map[string]int{}
		for rack := slices.Index(names, leader.rack) + 1; len(all[i]) < int(replicas); rack++ {
			name := names[rack%len(names)]
			if id := nextInRack(racks[name], start, taken[name], leader.id); id >= 0 {
				all[i] = append(all[i], id)
			}
			taken[name]++
		}
	}
	return all, nil
}

// nextInRack is the broker of a rack that a partition takes as this rack's n-th: those that run in turn, from the one after the leader or
// else from the start-th on; then the others. It is -1 when none is left, and for the leader itself.
func nextInRack(rack []*nodeInfo, start, n int, leader int32) int32 {
	if n >= len(rack) {
		return -1
	}
	running := 0
	for running < len(rack) && rack[running].alive {
		running++
	}
	if n >= running {
		return rack[n].id
	}
	if own := slices.IndexFunc(rack, func(i *nodeInfo) bool { return i.id == leader }); own >= 0 {
		start = own + 1
	}
	if id := rack[(start+n)%running].id; id != leader {
		return id
	}
	return -1
}

// createTopics makes planned topics, in one change of the metadata. On the loop (or before it runs).
func (st *store) createTopics(plans []*topicPlan) {
	st.change(func(m *metadata) {
		for _, p := range plans {
			st.config.CreateTopic(p.name, p.configs)
			t := &topic{name: p.name, id: p.id, internal: protocol.IsInternal(p.name), configs: st.config.Topic(p.name)}
			st.addTo(m, t, p.assignments)
			m.put(t)
		}
	})
}

// addTo makes further partitions of a topic that isn't published yet.
func (st *store) addTo(m *metadata, t *topic, assignments [][]int32) {
	cfg, now := logConfig(t.configs, st.clusterDerived()), st.Clock.NowMillis()
	t.partitions = slices.Grow(t.partitions, len(assignments))
	made := make([]partition, len(assignments))
	for i, replicas := range assignments {
		p := &made[i]
		p.store, p.topic, p.id, p.index = st, t.name, t.id, int32(len(t.partitions))
		p.seed.Seed(st.rand.Uint64(), 0)
		p.random = *rand.New(&p.seed)
		p.log = partitionlog.New(cfg, now, &p.random)
		p.minISR = t.configs.MinInsyncReplicas
		p.state.Store(newPartitionState(replicas, m))
		p.log.NewLeaderEpoch(p.state.Load().epoch, p.state.Load().leader)
		p.holdHighWatermark()
		t.partitions = append(t.partitions, p)
	}
}

// partitionsChanged puts other states of partitions into force. On the loop.
func (st *store) partitionsChanged(states map[*partition]*partitionState) {
	st.change(func(*metadata) {
		for p, s := range states { // in no order: they don't touch each other
			p.setState(s)
		}
	})
}

// addPartitions grows topics. On the loop.
func (st *store) addPartitions(growths []growth) {
	st.change(func(m *metadata) {
		for _, g := range growths {
			grown := *g.topic
			grown.partitions = slices.Clone(g.topic.partitions)
			st.addTo(m, &grown, g.assignments)
			m.put(&grown)
		}
	})
}

// deleteTopics removes topics; fetches that wait on them are woken. On the loop.
func (st *store) deleteTopics(ts []*topic) {
	st.change(func(m *metadata) {
		for _, t := range ts {
			m.remove(t)
			st.config.DeleteTopic(t.name)
		}
	})
	for _, t := range ts {
		for _, p := range t.partitions {
			p.delete()
		}
		st.Journal.Rejected.Forget(t.name)
	}
}

// topicConfigsChanged publishes the settings of a topic after a change; they take effect at once. On the loop.
func (st *store) topicConfigsChanged(names []string) {
	st.change(func(m *metadata) {
		for _, name := range names {
			t := m.topic(name)
			if t == nil {
				continue
			}
			changed := *t
			changed.configs = st.config.Topic(name)
			for _, p := range t.partitions {
				if s := *p.state.Load(); len(s.elr) > 0 && changed.configs.MinInsyncReplicas != t.configs.MinInsyncReplicas {
					s.elr, s.lastKnownELR = nil, nil // who was eligible was so by the old number
					p.setState(&s)
				}
				p.setConfig(logConfig(changed.configs, st.clusterDerived()), changed.configs.MinInsyncReplicas)
			}
			m.put(&changed)
		}
	})
}
