package main

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// prepare creates the area's topics, and everything else that its requests rely on.
func (s *session) prepare() (*difference, error) {
	states := []*brokerState{s.kafka.state, s.ours.state}
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Version, create.TimeoutMillis = 7, 9000
	for _, name := range slices.Sorted(maps.Keys(s.area.topics)) {
		t := kmsg.NewCreateTopicsRequestTopic()
		t.Topic, t.NumPartitions, t.ReplicationFactor = s.kafka.state.prefix+name, s.area.partitions, 1
		for _, key := range slices.Sorted(maps.Keys(s.area.topics[name])) {
			t.Configs = append(t.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: kmsg.StringPtr(s.area.topics[name][key])})
		}
		create.Topics = append(create.Topics, t)
		for _, state := range states {
			state.topics = append(state.topics, t.Topic)
		}
	}
	if d, err := s.exchangeInSetup(create, create); d != nil || err != nil {
		return d, err
	}
	if err := s.awaitLeaders(); err != nil {
		return nil, err
	}
	for _, name := range []string{"g1", "g2", "c1", "e1", "x1", "x2"} { // a coordinator serves nothing while it loads
		find := kmsg.NewPtrFindCoordinatorRequest()
		find.Version, find.CoordinatorKey = 3, s.kafka.state.prefix+name
		if name[0] == 'x' {
			find.CoordinatorType = 1
		}
		if d, err := s.exchangeInSetup(find, find); d != nil || err != nil {
			return d, err
		}
	}
	if slices.ContainsFunc(s.area.kinds, func(k kind) bool { return k.key == int16(kmsg.ConsumerGroupHeartbeat) }) {
		if err := s.awaitCoordinators(); err != nil {
			return nil, err
		}
	}
	if s.area.setup == nil {
		return nil, nil
	}
	for i := 0; ; i++ { // the requests are generated again, because each may use earlier responses
		kafkaReq, ourReq := s.area.setup(&gen{state: s.kafka.state}), s.area.setup(&gen{state: s.ours.state})
		if i == len(kafkaReq) {
			return nil, nil
		}
		if d, err := s.exchangeInSetup(kafkaReq[i], ourReq[i]); d != nil || err != nil {
			return d, err
		}
	}
}

// cleanUp deletes the sequence's topics, so that a long run does not slow the brokers down.
func (s *session) cleanUp() {
	for _, broker := range []*side{s.kafka, s.ours} {
		q := kmsg.NewPtrDeleteTopicsRequest()
		q.Version, q.TopicNames, q.TimeoutMillis = 5, slices.Sorted(maps.Keys(broker.state.created)), 9000
		if c, err := dial(broker.addr); err == nil {
			c.call(q)
			c.close()
		}
	}
}

// exchangeInSetup sends and compares one request of the preparation.
func (s *session) exchangeInSetup(kafkaReq, ourReq kmsg.Request) (*difference, error) {
	d, err := s.exchange(0, kafkaReq, ourReq, nil)
	if d != nil {
		d.step = -1
	}
	return d, err
}

// awaitLeaders waits until each broker leads the partitions of the new topics. Metadata names the
// leader a moment earlier.
func (s *session) awaitLeaders() error {
	q := kmsg.NewPtrListOffsetsRequest()
	q.Version, q.ReplicaID = 5, -1
	for _, name := range s.kafka.state.topics {
		t := kmsg.NewListOffsetsRequestTopic()
		t.Topic = name
		for i := range s.area.partitions {
			p := kmsg.NewListOffsetsRequestTopicPartition()
			p.Partition, p.Timestamp, p.CurrentLeaderEpoch = i, -1, -1
			t.Partitions = append(t.Partitions, p)
		}
		q.Topics = append(q.Topics, t)
	}
	for _, broker := range []*side{s.kafka, s.ours} {
		for try := 0; ; try++ {
			r, err := broker.conns[0].call(q)
			if err != nil {
				return err
			}
			if allPartitionsServed(r.(*kmsg.ListOffsetsResponse)) {
				break
			}
			if try == 200 {
				return fmt.Errorf("%s: no leader for new topics", broker.addr)
			}
			time.Sleep(20 * time.Millisecond)
		}
	}
	return nil
}

// awaitCoordinators waits until the group coordinators know the new topics, which they learn of
// last. It joins otherwise unused groups until their member is assigned all the topics.
func (s *session) awaitCoordinators() error {
	for i := range 8 { // enough groups to be likely to cover all partitions of __consumer_offsets
		q := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		q.Group, q.MemberID, q.RebalanceTimeoutMillis = fmt.Sprintf("probe-%s%d", s.kafka.state.prefix, i), "probe", 300000
		q.SubscribedTopicNames, q.Topics = s.kafka.state.topics, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		for _, broker := range []*side{s.kafka, s.ours} {
			for try := 0; ; try++ {
				r, err := broker.conns[0].call(q)
				if err != nil {
					return err
				}
				if a := r.(*kmsg.ConsumerGroupHeartbeatResponse); a.Assignment != nil && len(a.Assignment.Topics) == len(q.SubscribedTopicNames) {
					break
				}
				if try == 200 {
					return fmt.Errorf("%s: the coordinator of %s doesn't know new topics", broker.addr, q.Group)
				}
				time.Sleep(20 * time.Millisecond)
			}
			leave := kmsg.NewPtrConsumerGroupHeartbeatRequest()
			leave.Group, leave.MemberID, leave.MemberEpoch, leave.RebalanceTimeoutMillis = q.Group, q.MemberID, -1, -1
			broker.conns[0].call(leave)
			gone := kmsg.NewPtrDeleteGroupsRequest()
			gone.Groups = []string{q.Group}
			broker.conns[0].call(gone)
		}
	}
	return nil
}

func allPartitionsServed(r *kmsg.ListOffsetsResponse) bool {
	for _, t := range r.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 {
				return false
			}
		}
	}
	return true
}
