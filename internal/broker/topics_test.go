package broker

import (
	"encoding/base64"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/admin"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/wire"
)

func createRequest(topics ...kmsg.CreateTopicsRequestTopic) *kmsg.CreateTopicsRequest {
	req := kmsg.NewPtrCreateTopicsRequest()
	req.Version, req.Topics = 7, topics
	return req
}

func newTopic(name string, partitions int32, replicas int16) kmsg.CreateTopicsRequestTopic {
	t := kmsg.NewCreateTopicsRequestTopic()
	t.Topic, t.NumPartitions, t.ReplicationFactor = name, partitions, replicas
	return t
}

// codes are the codes of a CreateTopics answer, by topic.
func createCodes(resp kmsg.Response) map[string]wire.Code {
	codes := map[string]wire.Code{}
	for _, t := range resp.(*kmsg.CreateTopicsResponse).Topics {
		codes[t.Topic] = wire.Code(t.ErrorCode)
	}
	return codes
}

func TestCreateTopicsChecksInOrder(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Topics: []metadata.TopicSpec{{Name: "a.b", Partitions: 1}, {Name: "plain", Partitions: 1}}})
	cl := dialRaw(t, c)
	require.Equal(t, map[string]wire.Code{
		"a_b":      wire.InvalidTopicException, // collides
		"a.b":      wire.TopicAlreadyExists,    // wins over the collision with itself
		"new.one":  wire.None,
		"new_one":  wire.None, // two new ones that collide both succeed
		"plain":    wire.TopicAlreadyExists,
		"too many": wire.InvalidTopicException, // the name is looked at before the counts
		"copies":   wire.InvalidReplicationFactor,
		"none":     wire.InvalidReplicationFactor, // before the count
		"twice":    wire.InvalidRequest,
	}, createCodes(cl.ask(createRequest(newTopic("a_b", 1, 1), newTopic("a.b", 1, 1), newTopic("new.one", 1, 1), newTopic("new_one", 1, 1),
		newTopic("plain", 0, 0), newTopic("too many", 0, 9), newTopic("copies", 1, 2), newTopic("none", 0, 0),
		newTopic("twice", 1, 1), newTopic("twice", 1, 1)))))
	require.Equal(t, map[string]wire.Code{"one": wire.PolicyViolation, "other": wire.PolicyViolation},
		createCodes(cl.ask(createRequest(newTopic("one", 10000, 1), newTopic("other", 1, 1)))))
}

func TestHugeCountsAreRefusedAtOnce(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Topics: []metadata.TopicSpec{{Name: "t", Partitions: 1}}})
	cl := dialRaw(t, c)
	require.Equal(t, map[string]wire.Code{"huge": wire.PolicyViolation}, createCodes(cl.ask(createRequest(newTopic("huge", 1<<31-1, 1)))))
	grow := kmsg.NewPtrCreatePartitionsRequest()
	grow.Version = 3
	g := kmsg.NewCreatePartitionsRequestTopic()
	g.Topic, g.Count = "t", 1<<31-1
	grow.Topics = append(grow.Topics, g)
	require.EqualValues(t, wire.UnknownServerError, cl.ask(grow).(*kmsg.CreatePartitionsResponse).Topics[0].ErrorCode)
}

func TestControllerDropsWhatHasNoTime(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Topics: []metadata.TopicSpec{{Name: "t", Partitions: 1}}})
	cl := dialRaw(t, c)
	create := func(names ...string) (codes []wire.Code) {
		req := kmsg.NewPtrCreateTopicsRequest()
		req.Version, req.TimeoutMillis = 7, 0
		for _, n := range names {
			rt := kmsg.NewCreateTopicsRequestTopic()
			rt.Topic, rt.NumPartitions, rt.ReplicationFactor = n, 1, 1
			req.Topics = append(req.Topics, rt)
		}
		for _, rt := range cl.ask(req).(*kmsg.CreateTopicsResponse).Topics {
			codes = append(codes, wire.Code(rt.ErrorCode))
		}
		return codes
	}
	remove := func(names ...string) (codes []wire.Code) {
		req := kmsg.NewPtrDeleteTopicsRequest()
		req.Version, req.TimeoutMillis, req.TopicNames = 5, -1, names
		for _, rt := range cl.ask(req).(*kmsg.DeleteTopicsResponse).Topics {
			codes = append(codes, wire.Code(rt.ErrorCode))
		}
		return codes
	}
	grow := func(names ...string) (codes []wire.Code) {
		req := kmsg.NewPtrCreatePartitionsRequest()
		req.Version, req.TimeoutMillis = 3, -1
		for _, n := range names {
			rt := kmsg.NewCreatePartitionsRequestTopic()
			rt.Topic, rt.Count = n, 2
			req.Topics = append(req.Topics, rt)
		}
		for _, rt := range cl.ask(req).(*kmsg.CreatePartitionsResponse).Topics {
			codes = append(codes, wire.Code(rt.ErrorCode))
		}
		return codes
	}
	late, twice := wire.RequestTimedOut, wire.InvalidRequest
	for _, do := range []func(...string) []wire.Code{create, remove, grow} {
		require.Empty(t, do())
		require.Equal(t, []wire.Code{late, late, late}, do("t", "u", "u"), "every entry, as it stands")
		require.Equal(t, []wire.Code{twice}, do("t", "t"), "nothing is left to ask the controller")
	}
	require.Equal(t, []wire.Code{late}, create("new"))
	require.Equal(t, []wire.Code{late}, remove("t"))
	require.Equal(t, []wire.Code{late}, grow("t"))
	require.Len(t, c.Meta.Load().TopicNames(), 1)
	require.Len(t, c.Meta.Load().Topic("t").Partitions, 1)

	elect := kmsg.NewPtrElectLeadersRequest()
	elect.Version, elect.TimeoutMillis, elect.ElectionType = 2, 0, 5
	require.EqualValues(t, late, cl.ask(elect).(*kmsg.ElectLeadersResponse).ErrorCode, "before the type is judged")
	elect.Topics = []kmsg.ElectLeadersRequestTopic{}
	require.Zero(t, cl.ask(elect).(*kmsg.ElectLeadersResponse).ErrorCode)

	move := reassign("t", 0, 1)
	move.TimeoutMillis = 0
	moved := cl.ask(move).(*kmsg.AlterPartitionAssignmentsResponse)
	require.EqualValues(t, late, moved.ErrorCode)
	require.EqualValues(t, late, moved.Topics[0].Partitions[0].ErrorCode)
	move.Topics = nil
	require.Zero(t, cl.ask(move).(*kmsg.AlterPartitionAssignmentsResponse).ErrorCode)
}

func reassign(topic string, partition int32, replicas ...int32) *kmsg.AlterPartitionAssignmentsRequest {
	req := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	req.Version = 1
	t := kmsg.NewAlterPartitionAssignmentsRequestTopic()
	t.Topic = topic
	p := kmsg.NewAlterPartitionAssignmentsRequestTopicPartition()
	p.Partition, p.Replicas = partition, replicas
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	return req
}

func (c *rawClient) reassign(topic string, partition int32, replicas ...int32) wire.Code {
	c.tb.Helper()
	return wire.Code(c.ask(reassign(topic, partition, replicas...)).(*kmsg.AlterPartitionAssignmentsResponse).Topics[0].Partitions[0].ErrorCode)
}

func TestReassignments(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Brokers: 3, Topics: []metadata.TopicSpec{{Name: "t", Partitions: 1, ReplicationFactor: 2}}})
	cl := dialRaw(t, c)
	state := func() string {
		s := c.Meta.Load().Partition("t", 0).State.Load()
		return fmt.Sprintf("leader %d epoch %d replicas %v isr %v adding %v removing %v", s.Leader, s.Epoch, s.Replicas, s.ISR, s.Adding, s.Removing)
	}
	list := func() int {
		req := kmsg.NewPtrListPartitionReassignmentsRequest()
		return len(cl.ask(req).(*kmsg.ListPartitionReassignmentsResponse).Topics)
	}
	require.Equal(t, "leader 1 epoch 0 replicas [1 2] isr [1 2] adding [] removing []", state())
	require.Equal(t, wire.UnknownTopicOrPartition, cl.reassign("t", 5, 1))
	require.Equal(t, wire.InvalidReplicaAssignment, cl.reassign("t", 0, 1, 1))
	require.Equal(t, wire.InvalidReplicaAssignment, cl.reassign("t", 0, 9))
	require.Equal(t, wire.NoReassignmentInProgress, cl.reassign("t", 0))

	require.Equal(t, wire.None, cl.reassign("t", 0, 2, 1))
	require.Equal(t, "leader 1 epoch 0 replicas [2 1] isr [1 2] adding [] removing []", state(), "another order only")
	require.Equal(t, wire.None, cl.reassign("t", 0, 1, 2, 3))
	require.Equal(t, "leader 1 epoch 0 replicas [1 2 3] isr [1 2 3] adding [] removing []", state(), "adding keeps the epoch")
	require.Equal(t, wire.None, cl.reassign("t", 0, 2, 3))
	require.Equal(t, "leader 2 epoch 1 replicas [2 3] isr [2 3] adding [] removing []", state(), "the leader was removed")
	require.Zero(t, list())

	require.NoError(t, c.StopBroker(3, true))
	require.Equal(t, wire.None, cl.reassign("t", 0, 1, 3))
	require.Equal(t, "leader 1 epoch 2 replicas [1 3] isr [1] adding [] removing []", state(), "broker 3 is not running, but was one before")
	require.Equal(t, wire.None, cl.reassign("t", 0, 1, 2))
	require.Equal(t, wire.None, cl.reassign("t", 0, 2, 3))
	require.Equal(t, "leader 1 epoch 3 replicas [2 3 1] isr [1 2] adding [3] removing [1]", state(), "broker 3 is not running")
	require.Equal(t, 1, list())
	require.Equal(t, wire.None, cl.reassign("t", 0))
	require.Equal(t, "leader 1 epoch 4 replicas [2 1] isr [1 2] adding [] removing []", state(), "cancelled: broker 3 is no replica any more")
	require.Equal(t, wire.None, cl.reassign("t", 0, 1, 3))
	require.NoError(t, c.StartBroker(3))
	require.Equal(t, "leader 1 epoch 5 replicas [1 3] isr [1 3] adding [] removing []", state(), "complete once it runs")
	require.Zero(t, list())

	fixed := reassign("t", 0, 1)
	fixed.AllowReplicationFactorChange = false
	require.EqualValues(t, wire.InvalidReplicationFactor, cl.ask(fixed).(*kmsg.AlterPartitionAssignmentsResponse).Topics[0].Partitions[0].ErrorCode)
	fixed.Version, fixed.Topics = 1, nil
	require.True(t, cl.ask(fixed).(*kmsg.AlterPartitionAssignmentsResponse).AllowReplicationFactorChange, "nothing was asked, so nothing is repeated")
}

func TestElections(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Brokers: 2, Topics: []metadata.TopicSpec{{Name: "t", Partitions: 2, ReplicationFactor: 2}}})
	cl := dialRaw(t, c)
	elect := func(kind int8) map[int32]wire.Code {
		req := kmsg.NewPtrElectLeadersRequest()
		req.Version, req.ElectionType = 2, kind
		codes := map[int32]wire.Code{}
		for _, rt := range cl.ask(req).(*kmsg.ElectLeadersResponse).Topics {
			for _, p := range rt.Partitions {
				codes[p.Partition] = wire.Code(p.ErrorCode)
			}
		}
		return codes
	}
	require.NoError(t, c.StopBroker(2, true))
	require.Equal(t, map[int32]wire.Code{1: wire.PreferredLeaderNotAvailable}, elect(admin.PreferredElection))
	require.NoError(t, c.StartBroker(2))
	require.EqualValues(t, 1, c.Meta.Load().Partition("t", 1).State.Load().Leader)
	require.Equal(t, map[int32]wire.Code{1: wire.None}, elect(admin.PreferredElection))
	s := c.Meta.Load().Partition("t", 1).State.Load()
	require.EqualValues(t, 2, s.Leader)
	require.EqualValues(t, 2, s.Epoch)
	require.Empty(t, elect(admin.PreferredElection), "all are led as preferred")
	require.Empty(t, elect(admin.UncleanElection), "all are led")
}

// The name of the controller's log is free, and stays so, whichever way somebody wants a topic of it.
func TestNobodyMakesTheControllersTopic(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{Config: map[string]string{"auto.create.topics.enable": "true"}})
	cl := dialRaw(t, c)
	ask := kmsg.NewPtrMetadataRequest()
	ask.Version = 1 // a version that always creates
	for _, name := range []string{protocol.ControllerTopic, "beside"} {
		rt := kmsg.NewMetadataRequestTopic()
		rt.Topic = &name
		ask.Topics = append(ask.Topics, rt)
	}
	require.Len(t, cl.ask(ask).(*kmsg.MetadataResponse).Topics, 2)
	c.Loop.Inspect(func() {}) // behind the creation
	require.Equal(t, []string{"beside"}, c.Meta.Load().TopicNames())
	var order []string
	for _, rt := range cl.ask(createRequest(newTopic(protocol.ControllerTopic, 1, 1), newTopic("twice", 1, 1), newTopic("twice", 1, 1), newTopic("new", 1, 1))).(*kmsg.CreateTopicsResponse).Topics {
		order = append(order, rt.Topic)
	}
	require.Equal(t, []string{"new", "twice", protocol.ControllerTopic}, order)
	_, err := New(Options{Topics: []metadata.TopicSpec{{Name: protocol.ControllerTopic, Partitions: 1}}})
	require.ErrorContains(t, err, "prohibited")
}

func TestTopicIDsDoNotStartWithADash(t *testing.T) {
	t.Parallel()
	c, err := build(Options{Seed: 1})
	require.NoError(t, err)
	for range 2000 {
		id := c.Meta.NewUUID()
		require.NotEqual(t, "-", base64.RawURLEncoding.EncodeToString(id[:])[:1])
	}
}
