package broker_test

import (
	"fmt"
	"maps"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// startForWorkloads starts a cluster that has what the workloads need.
func startForWorkloads(tb testing.TB, maxMemory int64, config map[string]string) *broker.Cluster {
	o := broker.Options{
		MaxMemory: maxMemory, Topics: []metadata.TopicSpec{{Name: "steady", Partitions: 1}}, ManualClock: time.Now(),
		Security: authn.Options{OptionalSASL: true, Accounts: []authn.Account{{Mechanism: "PLAIN", User: "alice", Password: "secret"}}},
		Config: map[string]string{
			"auto.create.topics.enable": "false", "group.initial.rebalance.delay.ms": "0",
			"offsets.topic.num.partitions": "2", "transaction.state.log.num.partitions": "2",
			"share.coordinator.state.topic.num.partitions": "2",
		},
	}
	maps.Copy(o.Config, config)
	c := brokertest.Start(tb, o)
	cl := brokertest.Dial(tb, c)
	defer cl.Close()
	for _, kind := range []int8{0, 1} {
		cl.AwaitCoordinator(kind, "first")
	}
	return c
}

const transactionLeftOpen = "transaction left open"

// runCycle runs each workload once. It then skips a minute, in which abandoned members expire.
func runCycle(tb testing.TB, c *broker.Cluster, count *int) {
	var producer string // of the open transaction
	for _, name := range sorted.Keys(workloads) {
		l := newShortLivedClient(tb, c, count)
		workloads[name](l)
		if name == transactionLeftOpen {
			producer = l.name
		}
	}
	brokertest.Within(tb, "closing the connections", func() {
		assert.NoError(tb, c.Loop.Await(tb.Context(), func() bool { return len(c.Servers.All()[0].Connections()) == 0 }))
	})
	// FastForward waits a second of real time for an open transaction, unless its client is paused.
	require.NoError(tb, c.Faults.Pause(fault.Target{Client: producer, Shown: producer, Called: producer}))
	require.NoError(tb, c.FastForward(time.Minute, time.Second, nil))
	require.NoError(tb, c.Faults.Resume(fault.Target{Client: producer, Called: producer}))
}

// shortLivedClient is a client that connects once. The topics, groups and IDs that only it uses
// have its name.
type shortLivedClient struct {
	*brokertest.Client
	name   string
	number int
	c      *broker.Cluster
}

func newShortLivedClient(tb testing.TB, c *broker.Cluster, count *int) *shortLivedClient {
	nc, err := net.Dial("tcp", c.Servers.Addrs()[0])
	require.NoError(tb, err)
	*count++
	name := fmt.Sprintf("client-%06d", *count)
	client := brokertest.NewClient(tb, nc, 1)
	client.ClientID = name
	return &shortLivedClient{client, name, *count, c}
}

// reset closes the connection with a TCP reset.
func (l *shortLivedClient) reset() {
	l.Conn.(*net.TCPConn).SetLinger(0)
	l.Close()
}

func (l *shortLivedClient) classicJoin(group string, instance *string) (string, int32) {
	return l.classicJoinFor("steady", group, instance)
}

// classicJoinFor joins an empty group and assigns itself the topic's first partition.
func (l *shortLivedClient) classicJoinFor(topic, group string, instance *string) (string, int32) {
	j := brokertest.JoinRequest(group, "")
	j.InstanceID = instance
	r := l.Do(j).(*kmsg.JoinGroupResponse)
	if r.ErrorCode != 0 {
		j.MemberID = r.MemberID
		r = l.Do(j).(*kmsg.JoinGroupResponse)
	}
	require.Zero(l.TB, r.ErrorCode)
	s := kmsg.NewPtrSyncGroupRequest()
	s.Version, s.Group, s.MemberID, s.Generation = 3, group, r.MemberID, r.Generation
	s.InstanceID = instance
	assignment := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: topic, Partitions: []int32{0}}}}
	s.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{{MemberID: r.MemberID, MemberAssignment: assignment.AppendTo(nil)}}
	require.Zero(l.TB, l.Do(s).(*kmsg.SyncGroupResponse).ErrorCode)
	return r.MemberID, r.Generation
}

func (l *shortLivedClient) leave(group, id string, instance *string) {
	q := kmsg.NewPtrLeaveGroupRequest()
	q.Version, q.Group, q.Members = 3, group, []kmsg.LeaveGroupRequestMember{{MemberID: id, InstanceID: instance}}
	require.Zero(l.TB, l.Do(q).(*kmsg.LeaveGroupResponse).ErrorCode)
}

func (l *shortLivedClient) consumer(group, member string, epoch int32, instance *string, topics ...string) int32 {
	q := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	q.Version, q.Group, q.MemberID, q.MemberEpoch, q.RebalanceTimeoutMillis, q.InstanceID = 1, group, member, epoch, -1, instance
	if epoch == 0 {
		q.RebalanceTimeoutMillis, q.SubscribedTopicNames, q.Topics = 5000, topics, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	}
	r := l.Do(q).(*kmsg.ConsumerGroupHeartbeatResponse)
	require.Zero(l.TB, r.ErrorCode, fmt.Sprint(r.ErrorMessage))
	return r.MemberEpoch
}

func (l *shortLivedClient) deleteGroup(g string) {
	d := kmsg.NewPtrDeleteGroupsRequest()
	d.Version, d.Groups = 2, []string{g}
	require.Zero(l.TB, l.Do(d).(*kmsg.DeleteGroupsResponse).Groups[0].ErrorCode)
}

func (l *shortLivedClient) commit(group, member string, gen int32, topic string) {
	l.commitAt(1, group, member, gen, topic)
}

func (l *shortLivedClient) commitAt(offset int64, group, member string, gen int32, topic string) {
	q := kmsg.NewPtrOffsetCommitRequest()
	q.Version, q.Group, q.MemberID, q.Generation = 9, group, member, gen
	q.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset, LeaderEpoch: -1}}}}
	require.Zero(l.TB, l.Do(q).(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
}

func (l *shortLivedClient) topic(name string) {
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, 1, 1
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Version, create.TimeoutMillis, create.Topics = 7, 5000, []kmsg.CreateTopicsRequestTopic{topic}
	require.Zero(l.TB, l.Do(create).(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode)
}

func (l *shortLivedClient) dropTopic(name string) {
	gone := kmsg.NewPtrDeleteTopicsRequest()
	gone.Version, gone.TimeoutMillis, gone.TopicNames = 5, 5000, []string{name}
	require.Zero(l.TB, l.Do(gone).(*kmsg.DeleteTopicsResponse).Topics[0].ErrorCode)
}

// consume produces a record of 8 KiB, fetches it, and returns the offset after it.
func (l *shortLivedClient) consume(topic string) int64 {
	batch, err := partitionlog.BuildBatch([]partitionlog.Record{{Timestamp: l.c.Clock.NowMillis(), Value: make([]byte, 8<<10)}},
		partitionlog.BatchOptions{ProducerID: -1, ProducerEpoch: -1, BaseSequence: -1})
	require.NoError(l.TB, err)
	offset := l.Produce(topic, 0, batch)
	f := brokertest.FetchRequest(topic, 0, 0)
	f.Topics[0].Partitions[0].FetchOffset = offset
	require.NotEmpty(l.TB, l.Do(f).(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches)
	return offset + 1
}

// consumeAndLeave is the life of a classic consumer.
func (l *shortLivedClient) consumeAndLeave(topic, group string) {
	id, gen := l.classicJoinFor(topic, group, nil)
	l.commitAt(l.consume(topic), group, id, gen, topic)
	l.leave(group, id, nil)
}

// consumeShared joins a share group, accepts one record and leaves.
func (l *shortLivedClient) consumeShared(topic, group string) {
	heartbeat := &kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: group, MemberID: l.name, SubscribedTopicNames: []string{topic}}
	require.Zero(l.TB, l.Do(heartbeat).(*kmsg.ShareGroupHeartbeatResponse).ErrorCode)
	id := l.c.Meta.Load().Topic(topic).ID
	fetch := &kmsg.ShareFetchRequest{
		Version: 2, GroupID: &group, MemberID: &l.name, MaxBytes: 1 << 20, MaxRecords: 1, BatchSize: 1,
		Topics: []kmsg.ShareFetchRequestTopic{{TopicID: id, Partitions: []kmsg.ShareFetchRequestTopicPartition{{}}}},
	}
	require.Zero(l.TB, l.Do(fetch).(*kmsg.ShareFetchResponse).ErrorCode) // sets the start offset
	l.consume(topic)
	fetch.ShareSessionEpoch = 1
	acquired := l.Do(fetch).(*kmsg.ShareFetchResponse).Topics[0].Partitions[0].AcquiredRecords[0]
	accept := &kmsg.ShareAcknowledgeRequest{Version: 2, GroupID: &group, MemberID: &l.name, ShareSessionEpoch: -1}
	accept.Topics = []kmsg.ShareAcknowledgeRequestTopic{{TopicID: id, Partitions: []kmsg.ShareAcknowledgeRequestTopicPartition{{
		AcknowledgementBatches: []kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{
			{FirstOffset: acquired.FirstOffset, LastOffset: acquired.LastOffset, AcknowledgeTypes: []int8{1}},
		},
	}}}}
	require.Zero(l.TB, l.Do(accept).(*kmsg.ShareAcknowledgeResponse).Topics[0].Partitions[0].ErrorCode)
	heartbeat.MemberEpoch = -1
	require.Zero(l.TB, l.Do(heartbeat).(*kmsg.ShareGroupHeartbeatResponse).ErrorCode)
}

func (l *shortLivedClient) streamsJoin(group string) {
	q := kmsg.NewPtrStreamsGroupHeartbeatRequest()
	q.Group, q.MemberID, q.ProcessID, q.RebalanceTimeoutMillis = group, l.name, &l.name, 5000
	q.ActiveTasks, q.StandbyTasks, q.WarmupTasks = []kmsg.TaskIDs{}, []kmsg.TaskIDs{}, []kmsg.TaskIDs{}
	q.Topology = &kmsg.StreamsGroupHeartbeatRequestTopology{
		Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{SubtopologyID: "0", SourceTopics: []string{"steady"}}},
	}
	require.Zero(l.TB, l.Do(q).(*kmsg.StreamsGroupHeartbeatResponse).ErrorCode)
}

// workloads lists what a short-lived client may do.
var workloads = map[string]func(l *shortLivedClient){
	"connection":                   func(l *shortLivedClient) { v := kmsg.NewPtrApiVersionsRequest(); v.Version = 3; l.Do(v); l.Close() },
	"connection without a request": func(l *shortLivedClient) { l.reset() },
	"half a frame":                 func(l *shortLivedClient) { l.Write([]byte{0, 0, 1, 0, 3, 3}); l.reset() },
	"reset during a fetch":         func(l *shortLivedClient) { l.Send(brokertest.FetchRequest("steady", 5*time.Second, 0)); l.reset() },
	"fetch session left open": func(l *shortLivedClient) {
		f := brokertest.FetchRequest("steady", 0, 0)
		f.SessionEpoch = 0
		l.Do(f)
		l.reset()
	},
	"fetch session of a deleted topic": func(l *shortLivedClient) {
		l.topic(l.name)
		f := brokertest.FetchRequest(l.name, 0, 0)
		f.SessionEpoch = 0
		l.Do(f)
		l.dropTopic(l.name)
		l.reset()
	},
	"classic member": func(l *shortLivedClient) {
		id, _ := l.classicJoin("one", nil)
		l.leave("one", id, nil)
		l.Close()
	},
	"classic group": func(l *shortLivedClient) {
		id, _ := l.classicJoin(l.name, nil)
		l.leave(l.name, id, nil)
		l.deleteGroup(l.name)
		l.Close()
	},
	"abandoned classic group": func(l *shortLivedClient) {
		id, gen := l.classicJoin(l.name, nil)
		l.commit(l.name, id, gen, "steady")
		l.reset()
	},
	"abandoned classic join": func(l *shortLivedClient) {
		r := l.Do(brokertest.JoinRequest(l.name, "")).(*kmsg.JoinGroupResponse)
		l.Send(brokertest.JoinRequest(l.name, r.MemberID))
		l.reset()
	},
	"classic static": func(l *shortLivedClient) {
		id, _ := l.classicJoin("static", &l.name)
		l.leave("static", id, &l.name)
		l.Close()
	},
	"consumer member": func(l *shortLivedClient) {
		l.consumer("two", l.name, 0, nil, "steady")
		l.consumer("two", l.name, -1, nil)
		l.Close()
	},
	"consumer group": func(l *shortLivedClient) {
		e := l.consumer(l.name, l.name, 0, nil, "steady")
		l.commit(l.name, l.name, e, "steady")
		l.consumer(l.name, l.name, -1, nil)
		l.deleteGroup(l.name)
		l.Close()
	},
	"abandoned consumer group": func(l *shortLivedClient) { l.consumer(l.name, l.name, 0, nil, "steady"); l.reset() },
	"consumer static": func(l *shortLivedClient) {
		l.consumer("twostatic", l.name, 0, &l.name, "steady")
		l.consumer("twostatic", l.name, -2, &l.name)
		l.reset()
	},
	"consumer of a deleted topic": func(l *shortLivedClient) {
		l.topic(l.name)
		e := l.consumer("three", l.name, 0, nil, l.name)
		l.commit("three", l.name, e, l.name)
		l.dropTopic(l.name)
		l.consumer("three", l.name, -1, nil)
		l.reset()
	},
	"mixed": func(l *shortLivedClient) { // a classic member in a consumer group
		l.consumer(l.name, l.name, 0, nil, "steady")
		j := brokertest.JoinRequest(l.name, "")
		j.Protocols[0].Metadata = []byte("\x00\x01\x00\x00\x00\x01\x00\x06steady\xff\xff\xff\xff\x00\x00\x00\x00")
		r := l.Do(j).(*kmsg.JoinGroupResponse)
		if r.ErrorCode != 0 {
			j.MemberID = r.MemberID
			r = l.Do(j).(*kmsg.JoinGroupResponse)
		}
		require.Zero(l.TB, r.ErrorCode)
		l.consumer(l.name, l.name, -1, nil)
		l.leave(l.name, r.MemberID, nil)
		l.reset()
	},
	"regex": func(l *shortLivedClient) {
		q := kmsg.NewPtrConsumerGroupHeartbeatRequest()
		q.Version, q.Group, q.MemberID, q.RebalanceTimeoutMillis = 1, "regex", l.name, 5000
		re := "ste.*|" + l.name
		q.SubscribedTopicRegex, q.Topics = &re, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		require.Zero(l.TB, l.Do(q).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
		l.consumer("regex", l.name, -1, nil)
		l.reset()
	},
	"consumer with a new group": func(l *shortLivedClient) { l.consumeAndLeave("steady", l.name); l.Close() },
	"consumer with a deleted group": func(l *shortLivedClient) {
		l.consumeAndLeave("steady", l.name)
		l.deleteGroup(l.name)
		l.Close()
	},
	"consumer that restarts": func(l *shortLivedClient) { l.consumeAndLeave("steady", "restarts"); l.Close() },
	"consumer that crashes": func(l *shortLivedClient) {
		epoch := l.consumer(l.name, l.name, 0, nil, "steady")
		l.commitAt(l.consume("steady"), l.name, l.name, epoch, "steady")
		l.reset()
	},
	"consumers with one client ID": func(l *shortLivedClient) { // each overlaps with the one before it
		l.ClientID = "default"
		l.classicJoin(l.name, nil)
		l.consume("steady")
		l.reset()
	},
	"consumer of a new topic": func(l *shortLivedClient) {
		l.topic(l.name)
		l.consumeAndLeave(l.name, "new topics")
		l.dropTopic(l.name)
		l.Close()
	},
	"standalone consumer": func(l *shortLivedClient) { l.commitAt(l.consume("steady"), l.name, "", -1, "steady"); l.Close() },
	"standalone consumer of a new topic": func(l *shortLivedClient) {
		l.topic(l.name)
		l.commitAt(l.consume(l.name), "standalone", "", -1, l.name)
		l.commit("standalone", "", -1, "steady") // keeps the group
		d := &kmsg.OffsetDeleteRequest{Group: "standalone"}
		d.Topics = []kmsg.OffsetDeleteRequestTopic{{Topic: l.name, Partitions: []kmsg.OffsetDeleteRequestTopicPartition{{}}}}
		require.Zero(l.TB, l.Do(d).(*kmsg.OffsetDeleteResponse).Topics[0].Partitions[0].ErrorCode)
		l.dropTopic(l.name)
		l.Close()
	},
	"fenced member": func(l *shortLivedClient) {
		id, gen := l.classicJoin("fenced", nil)
		require.NoError(l.TB, l.c.Controls.Fence("fenced", id))
		require.NotZero(l.TB, l.Do(&kmsg.HeartbeatRequest{Group: "fenced", MemberID: id, Generation: gen}).(*kmsg.HeartbeatResponse).ErrorCode)
		l.Close()
	},
	"evicted member": func(l *shortLivedClient) {
		id, gen := l.classicJoin("evicted", nil)
		l.commitAt(l.consume("steady"), "evicted", id, gen, "steady")
		_, err := l.c.Controls.Evict("evicted", "evicted", id)
		require.NoError(l.TB, err)
		l.Close()
	},
	"share member": func(l *shortLivedClient) { l.consumeShared("steady", "shared"); l.Close() },
	"share group":  func(l *shortLivedClient) { l.consumeShared("steady", l.name); l.deleteGroup(l.name); l.Close() },
	"share member of a new topic": func(l *shortLivedClient) {
		l.topic(l.name)
		l.consumeShared(l.name, "shared new topics")
		l.dropTopic(l.name)
		l.Close()
	},
	"abandoned streams member": func(l *shortLivedClient) { l.streamsJoin("streams"); l.reset() },
	"abandoned streams group":  func(l *shortLivedClient) { l.streamsJoin(l.name); l.reset() },
	"telemetry": func(l *shortLivedClient) {
		require.Zero(l.TB, l.Do(&kmsg.GetTelemetrySubscriptionsRequest{}).(*kmsg.GetTelemetrySubscriptionsResponse).ErrorCode)
		l.Close()
	},
	"SASL login": func(l *shortLivedClient) {
		require.Zero(l.TB, l.Do(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"}).(*kmsg.SASLHandshakeResponse).ErrorCode)
		login := &kmsg.SASLAuthenticateRequest{Version: 1, SASLAuthBytes: []byte("\x00alice\x00secret")}
		require.Zero(l.TB, l.Do(login).(*kmsg.SASLAuthenticateResponse).ErrorCode)
		l.consumeAndLeave("steady", l.name)
		l.Close()
	},
	"commit of a simple group": func(l *shortLivedClient) { l.commit(l.name, "", -1, "steady"); l.Close() },
	"topic": func(l *shortLivedClient) {
		l.topic(l.name)
		l.Do(brokertest.ProduceRequest(l.name, 0, brokertest.Batch(l.TB, 1, 10)))
		l.dropTopic(l.name)
		l.Close()
	},
	"topic with rejected batches": func(l *shortLivedClient) {
		l.topic(l.name)
		b := brokertest.Batch(l.TB, 1, 10)
		b[20]++
		require.NotZero(l.TB, l.Do(brokertest.ProduceRequest(l.name, 0, b)).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode)
		l.dropTopic(l.name)
		l.Close()
	},
	"unknown topic": func(l *shortLivedClient) {
		m := kmsg.NewPtrMetadataRequest()
		m.Version, m.Topics = 9, []kmsg.MetadataRequestTopic{{Topic: &l.name}}
		l.Do(m)
		l.Do(brokertest.ProduceRequest(l.name, 0, brokertest.Batch(l.TB, 1, 10)))
		l.Close()
	},
	"producer": func(l *shortLivedClient) {
		ids := kmsg.NewPtrInitProducerIDRequest()
		ids.Version = 4
		r := l.Do(ids).(*kmsg.InitProducerIDResponse)
		require.Zero(l.TB, r.ErrorCode)
		b, err := partitionlog.BuildBatch([]partitionlog.Record{{Timestamp: l.c.Clock.NowMillis(), Value: []byte("x")}}, partitionlog.BatchOptions{Idempotent: true, ProducerID: r.ProducerID, ProducerEpoch: r.ProducerEpoch})
		require.NoError(l.TB, err)
		require.Zero(l.TB, l.Do(brokertest.ProduceRequest("steady", 0, b)).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode)
		l.Close()
	},
	"transaction":       func(l *shortLivedClient) { l.transaction(true) },
	transactionLeftOpen: func(l *shortLivedClient) { l.transaction(false) },
	"quota": func(l *shortLivedClient) {
		q := kmsg.NewPtrAlterClientQuotasRequest()
		q.Version = 1
		for _, remove := range []bool{false, true} {
			q.Entries = []kmsg.AlterClientQuotasRequestEntry{{Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "client-id", Name: &l.name}}, Ops: []kmsg.AlterClientQuotasRequestEntryOp{{Key: "producer_byte_rate", Value: 1e9, Remove: remove}}}}
			require.Zero(l.TB, l.Do(q).(*kmsg.AlterClientQuotasResponse).Entries[0].ErrorCode)
			l.Do(brokertest.ProduceRequest("steady", 0, brokertest.Batch(l.TB, 1, 10)))
		}
		l.Close()
	},
	"group configs": func(l *shortLivedClient) { l.setAndDeleteConfig(32, "consumer.session.timeout.ms", "46000") },
	"read-only requests": func(l *shortLivedClient) {
		d := kmsg.NewPtrDescribeGroupsRequest()
		d.Version, d.Groups = 5, []string{l.name}
		l.Do(d)
		f := kmsg.NewPtrFindCoordinatorRequest()
		f.Version, f.CoordinatorType, f.CoordinatorKeys = 4, 1, []string{l.name}
		l.Do(f)
		o := kmsg.NewPtrOffsetFetchRequest()
		o.Version, o.Groups = 8, []kmsg.OffsetFetchRequestGroup{{Group: l.name}}
		l.Do(o)
		b := kmsg.NewPtrHeartbeatRequest()
		b.Version, b.Group, b.MemberID = 3, "one", l.name
		l.Do(b)
		l.Close()
	},
}

func (l *shortLivedClient) setAndDeleteConfig(kind kmsg.ConfigResourceType, config, value string) {
	gc := kmsg.NewPtrIncrementalAlterConfigsRequest()
	gc.Version = 1
	for _, op := range []kmsg.IncrementalAlterConfigOp{0, 1} {
		gc.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{ResourceType: kind, ResourceName: l.name, Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: config, Op: op, Value: &value}}}}
		require.Zero(l.TB, l.Do(gc).(*kmsg.IncrementalAlterConfigsResponse).Resources[0].ErrorCode)
	}
	l.Close()
}

func (l *shortLivedClient) transaction(end bool) {
	ids := kmsg.NewPtrInitProducerIDRequest()
	ids.Version, ids.TransactionalID, ids.TransactionTimeoutMillis = 4, &l.name, 5000
	r := l.Do(ids).(*kmsg.InitProducerIDResponse)
	require.Zero(l.TB, r.ErrorCode)
	b, err := partitionlog.BuildBatch([]partitionlog.Record{{Timestamp: l.c.Clock.NowMillis(), Value: []byte("x")}}, partitionlog.BatchOptions{Idempotent: true, Transactional: true, ProducerID: r.ProducerID, ProducerEpoch: r.ProducerEpoch})
	require.NoError(l.TB, err)
	p := brokertest.ProduceRequest("steady", 0, b)
	p.TransactionID = &l.name
	require.Zero(l.TB, l.Do(p).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode)
	o := kmsg.NewPtrTxnOffsetCommitRequest()
	o.Version, o.TransactionalID, o.Group, o.ProducerID, o.ProducerEpoch, o.Generation = 5, l.name, l.name, r.ProducerID, r.ProducerEpoch, -1
	o.Topics = []kmsg.TxnOffsetCommitRequestTopic{{Topic: "steady", Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: 1}}}}
	require.Zero(l.TB, l.Do(o).(*kmsg.TxnOffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
	if end {
		e := kmsg.NewPtrEndTxnRequest()
		e.Version, e.TransactionalID, e.ProducerID, e.ProducerEpoch, e.Commit = 5, l.name, r.ProducerID, r.ProducerEpoch, l.number%2 == 0
		require.Zero(l.TB, l.Do(e).(*kmsg.EndTxnResponse).ErrorCode)
	}
	l.reset()
}
