package api

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// maxPartitions is Kafka's limit for one CreateTopics request.
const maxPartitions = 10_000

type topic struct {
	Name           string      `json:"name"`
	Internal       bool        `json:"internal"`
	PartitionCount int         `json:"partition_count"`
	Records        int64       `json:"records"`
	Bytes          int64       `json:"bytes"`
	Replicas       int         `json:"replicas,omitempty"`
	Partitions     []partition `json:"partitions,omitempty"`

	Subjects map[schemas.Part]string `json:"subjects,omitempty"`
}

type partition struct {
	Partition    int32 `json:"partition"`
	Leader       int   `json:"leader"`
	StartOffset  int64 `json:"start_offset"`
	StableOffset int64 `json:"stable_offset"`
	EndOffset    int64 `json:"end_offset"`
	Records      int64 `json:"records"`
	Bytes        int64 `json:"bytes"`
	Unreplicated int64 `json:"unreplicated,omitempty"`
}

func (s *server) topicSummary(info fakekafka.TopicInfo) topic {
	t := s.topicWithPartitions(info)
	t.Partitions = nil
	return t
}

func (s *server) topicDetails(info fakekafka.TopicInfo) topic {
	t := s.topicWithPartitions(info)
	t.Subjects = s.subjectsOf(info.Name)
	var unreplicated []int64
	t.Replicas, unreplicated = s.core.Embedded().Meta.Replication(info.Name)
	for i := range min(len(t.Partitions), len(unreplicated)) { // the topic may have changed meanwhile
		t.Partitions[i].Unreplicated = unreplicated[i]
	}
	return t
}

func (s *server) topicWithPartitions(info fakekafka.TopicInfo) topic {
	t := topic{Name: info.Name, Internal: info.Internal, PartitionCount: len(info.Partitions)}
	counts := make([]int64, len(info.Partitions)) // the topic may have changed since the snapshot
	copy(counts, s.core.RecordCounts(info.Name))
	for i, p := range info.Partitions {
		t.Records += counts[i]
		t.Bytes += p.Bytes
		t.Partitions = append(t.Partitions, partition{p.Partition, p.Leader, p.LogStart, p.LastStable, p.EndOffset, counts[i], p.Bytes, 0})
	}
	return t
}

// topic returns the topic in the request's path.
func (s *server) topic(r *http.Request) (fakekafka.TopicInfo, error) {
	info, err := s.k.Topic(r.PathValue("topic")).Describe()
	return info, notFound(err)
}

// writableTopic is like topic, but rejects the topics that hold the coordinators' state.
func (s *server) writableTopic(r *http.Request) (*fakekafka.TopicHandle, error) {
	info, err := s.topic(r)
	if info.Internal {
		err = fmt.Errorf("topic %q is internal and cannot be changed", info.Name)
	}
	return s.k.Topic(info.Name), err
}

// usersTopic also rejects the topic of a running schema registry, which a change could keep from
// starting again.
func (s *server) usersTopic(r *http.Request) (*fakekafka.TopicHandle, error) {
	t, err := s.writableTopic(r)
	if err == nil && s.core.Registry() != nil && t.Name() == s.k.Name(schemas.Topic) {
		err = fmt.Errorf("topic %q holds the schema registry's state; change subjects through the registry", t.Name())
	}
	return t, err
}

func (s *server) listTopics(*http.Request) (any, error) {
	return object{"topics": convert(s.k.Topics(), s.topicSummary)}, nil
}

func (s *server) getTopic(r *http.Request) (any, error) {
	info, err := s.topic(r)
	return s.topicDetails(info), err
}

func (s *server) createTopic(r *http.Request) (any, error) {
	body := struct {
		Name       string            `json:"name"`
		Partitions int               `json:"partitions"`
		Replicas   *int              `json:"replicas"`
		Configs    map[string]string `json:"configs"`
	}{Partitions: 1}
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if body.Partitions < 1 || body.Partitions > maxPartitions {
		return nil, fmt.Errorf("partitions must be from 1 to %d", maxPartitions)
	}
	t := s.k.Topic(body.Name)
	if t.Partitions() > 0 {
		return nil, conflict(fmt.Errorf("topic %q already exists", body.Name))
	}
	var configs []fakekafka.TopicConfig
	if body.Replicas != nil {
		if brokers := len(s.k.NodeIDs()); *body.Replicas < 1 || *body.Replicas > brokers {
			return nil, fmt.Errorf("replicas must be from 1 to %d, which is the number of brokers", brokers)
		}
		configs = append(configs, fakekafka.Replicas(*body.Replicas))
	}
	for name, value := range body.Configs {
		configs = append(configs, fakekafka.With(name, value))
	}
	if err := t.Create(body.Partitions, configs...); core.IsOutOfMemory(err) {
		return nil, conflict(err)
	} else if err != nil {
		return nil, err
	}
	info, err := t.Describe()
	return s.topicDetails(info), conflict(err)
}

func (s *server) growTopic(r *http.Request) (any, error) {
	var body struct {
		Count int `json:"count"`
	}
	t, err := s.usersTopic(r)
	if err := cmp.Or(err, decode(r, &body)); err != nil {
		return nil, err
	}
	if body.Count < 1 || body.Count > maxPartitions {
		return nil, fmt.Errorf("count must be from 1 to %d", maxPartitions)
	}
	s.growing.Lock() // two requests must not both add the difference
	defer s.growing.Unlock()
	switch has := t.Partitions(); {
	case body.Count < has:
		return nil, conflict(fmt.Errorf("topic %q has %d partitions, and none can be removed", t.Name(), has))
	case body.Count > has:
		if err := t.AddPartitions(body.Count - has); err != nil {
			return nil, conflict(err)
		}
	}
	return s.getTopic(r)
}

func (s *server) moveLeader(r *http.Request) (any, error) {
	var body struct {
		Partition *int32 `json:"partition"`
		Broker    *int32 `json:"broker"`
	}
	info, err := s.topic(r)
	if err := cmp.Or(err, decode(r, &body)); err != nil {
		return nil, err
	}
	if body.Partition == nil || body.Broker == nil {
		return nil, errors.New(`partition and broker are required, as in {"partition": 0, "broker": 2}`)
	}
	partition, broker := *body.Partition, int(*body.Broker)
	if partition < 0 || int(partition) >= len(info.Partitions) {
		return nil, fmt.Errorf("partition must be from 0 to %d", len(info.Partitions)-1)
	}
	if err := s.checkBrokerID(broker); err != nil {
		return nil, err
	}
	if err := s.k.Topic(info.Name).MoveLeader(partition, broker); err != nil {
		return nil, conflict(err)
	}
	return s.getTopic(r)
}

func (s *server) deleteTopic(r *http.Request) (any, error) {
	t, err := s.writableTopic(r)
	if err != nil {
		return nil, err
	}
	return nil, conflict(t.Delete())
}

func (s *server) emptyTopic(r *http.Request) (any, error) {
	t, err := s.usersTopic(r)
	if err != nil {
		return nil, err
	}
	return nil, conflict(s.core.EmptyTopic(t.Name()))
}

func (s *server) compactTopic(r *http.Request) (any, error) {
	t, err := s.writableTopic(r)
	if err := cmp.Or(err, noBody(r)); err != nil {
		return nil, err
	}
	return nil, conflict(t.Compact())
}

func (s *server) topicConfigs(r *http.Request) (any, error) {
	configs, err := s.core.TopicConfigs(s.k.Name(r.PathValue("topic")))
	return object{"configs": convert(configs, func(c core.TopicConfig) object {
		return object{"name": c.Name, "value": c.Value, "source": c.Source, "default": c.Default}
	})}, notFound(err)
}
