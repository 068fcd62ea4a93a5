package broker_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// A long-running broker keeps seeing new clients, groups and topics. Apart from the partition logs,
// its state must not grow with their number.
func TestDepartedClientsLeaveNoState(t *testing.T) {
	long.Only(t)
	t.Parallel()
	before, after := afterChurn(t, 650), afterChurn(t, 900) // both fill the bounded structures, such as the request log
	for place, n := range after {
		limit := before[place] + 100
		if strings.HasSuffix(place, ".history.chunks") || place == "model.Event.Partitions" {
			limit = 2 * journal.ChunkSize // a full history drops one chunk at a time
		}
		require.LessOrEqual(t, n, limit, "%s grew from %d to %d entries after 250 more short-lived clients", place, before[place], n)
	}
}

// afterChurn runs n short-lived clients, closes the cluster, and counts the entries that it still
// refers to.
func afterChurn(t *testing.T, n int) map[string]int {
	t.Helper()
	c, err := broker.New(broker.Options{
		Bug: func(text string) { t.Error(text) }, MaxMemory: 1 << 20, // MaxMemory also bounds the history
		Config: map[string]string{"group.initial.rebalance.delay.ms": "0", "offsets.topic.num.partitions": "1"},
	})
	require.NoError(t, err)
	for i := range n {
		runShortLivedClient(t, c, fmt.Sprintf("churn-%d", i))
	}
	return closeAndVisit(t, c).entries
}

func closeAndVisit(t *testing.T, c *broker.Cluster) visitor {
	require.NoError(t, c.Close())
	seen := visitor{entries: map[string]int{}, bytes: map[string]int{}, visited: map[any]bool{}}
	seen.visit(reflect.ValueOf(c), "Cluster")
	return seen
}

// Groups remember the connections of their consumers. A closed connection must not keep its buffers
// or the records of its last response, which may have left the log long ago.
func TestClosedConnectionsKeepNoBuffers(t *testing.T) {
	t.Parallel()
	bytesAfter := func(cycles int) map[string]int {
		c, count := startForWorkloads(t, 0, nil), 0
		for range cycles {
			runCycle(t, c, &count)
		}
		return closeAndVisit(t, c).bytes
	}
	before := bytesAfter(1)
	for place, n := range bytesAfter(4) {
		assert.Less(t, n, before[place]+8<<10, "bytes in %s", place)
	}
}

// runShortLivedClient creates a topic, a producer ID, a fetch session, a classic group and a
// consumer group under one name, and removes those that a client can remove.
func runShortLivedClient(t *testing.T, c *broker.Cluster, name string) {
	t.Helper()
	raw := brokertest.Dial(t, c)
	defer raw.Close()
	raw.ClientID = name
	ask := raw.Do

	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic, topic.NumPartitions, topic.ReplicationFactor = name, 1, 1
	create := kmsg.NewPtrCreateTopicsRequest()
	create.Version, create.TimeoutMillis, create.Topics = 7, 5000, []kmsg.CreateTopicsRequestTopic{topic}
	require.Zero(t, ask(create).(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode)
	ids := kmsg.NewPtrInitProducerIDRequest()
	ids.Version = 4
	require.Zero(t, ask(ids).(*kmsg.InitProducerIDResponse).ErrorCode)
	require.Zero(t, ask(brokertest.ProduceRequest(name, 0, brokertest.Batch(t, 1, 10))).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode)
	damaged := brokertest.Batch(t, 1, 10)
	damaged[len(damaged)-1]++
	require.Equal(t, wire.CorruptMessage, wire.Code(ask(brokertest.ProduceRequest(name, 0, damaged)).(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode))
	fetch := brokertest.FetchRequest(name, 0, 0)
	fetch.SessionEpoch = 0
	opened := ask(fetch).(*kmsg.FetchResponse)
	require.NotZero(t, opened.SessionID)
	fetch.SessionID, fetch.SessionEpoch = opened.SessionID, -1
	require.Zero(t, ask(fetch).(*kmsg.FetchResponse).ErrorCode)

	require.Zero(t, ask(&kmsg.FindCoordinatorRequest{CoordinatorKey: name}).(*kmsg.FindCoordinatorResponse).ErrorCode)
	id := ask(brokertest.JoinRequest(name, "")).(*kmsg.JoinGroupResponse).MemberID
	joined := ask(brokertest.JoinRequest(name, id)).(*kmsg.JoinGroupResponse)
	require.Zero(t, joined.ErrorCode)
	sync := kmsg.NewPtrSyncGroupRequest()
	sync.Version, sync.Group, sync.MemberID, sync.Generation = 3, name, id, joined.Generation
	require.Zero(t, ask(sync).(*kmsg.SyncGroupResponse).ErrorCode)
	heartbeat := kmsg.NewPtrHeartbeatRequest()
	heartbeat.Version, heartbeat.Group, heartbeat.MemberID, heartbeat.Generation = 3, name, id, joined.Generation
	require.Zero(t, ask(heartbeat).(*kmsg.HeartbeatResponse).ErrorCode)
	leave := kmsg.NewPtrLeaveGroupRequest()
	leave.Version, leave.Group, leave.Members = 3, name, []kmsg.LeaveGroupRequestMember{{MemberID: id}}
	require.Zero(t, ask(leave).(*kmsg.LeaveGroupResponse).ErrorCode)

	consumers := name + "-consumers"
	consume := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	consume.Version, consume.Group, consume.MemberID, consume.RebalanceTimeoutMillis = 1, consumers, name, 5000
	consume.SubscribedTopicNames, consume.Topics = []string{name}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	require.Zero(t, ask(consume).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	consume.MemberEpoch, consume.SubscribedTopicNames, consume.Topics = -1, nil, nil
	require.Zero(t, ask(consume).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)

	instance := "pod of " + name // a static member that another process replaces
	consume.InstanceID, consume.MemberID, consume.MemberEpoch = &instance, name+"-one", 0
	consume.SubscribedTopicNames, consume.Topics = []string{name}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	require.Zero(t, ask(consume).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	consume.MemberEpoch, consume.SubscribedTopicNames, consume.Topics = -2, nil, nil
	require.Zero(t, ask(consume).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	consume.MemberID, consume.MemberEpoch, consume.SubscribedTopicNames, consume.Topics = name+"-two", 0, []string{name}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	require.Zero(t, ask(consume).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	consume.MemberEpoch, consume.SubscribedTopicNames, consume.Topics = -1, nil, nil
	require.Zero(t, ask(consume).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)

	missing := "no-" + name
	stray := kmsg.NewPtrMetadataRequest()
	stray.Version, stray.Topics = 9, []kmsg.MetadataRequestTopic{{Topic: &missing}}
	require.Equal(t, wire.UnknownTopicOrPartition, wire.Code(ask(stray).(*kmsg.MetadataResponse).Topics[0].ErrorCode))
	heartbeat.Group = missing
	require.Equal(t, wire.UnknownMemberID, wire.Code(ask(heartbeat).(*kmsg.HeartbeatResponse).ErrorCode))

	drop := kmsg.NewPtrDeleteGroupsRequest()
	drop.Version, drop.Groups = 2, []string{name, consumers}
	for _, g := range ask(drop).(*kmsg.DeleteGroupsResponse).Groups {
		require.Zero(t, g.ErrorCode, g.Group)
	}
	gone := kmsg.NewPtrDeleteTopicsRequest()
	gone.Version, gone.TimeoutMillis, gone.TopicNames = 5, 5000, []string{name}
	require.Zero(t, ask(gone).(*kmsg.DeleteTopicsResponse).Topics[0].ErrorCode)
}

// visitor counts the entries of all reachable maps and slices, by the struct field that holds them.
// It omits the partition logs.
type visitor struct {
	entries map[string]int
	bytes   map[string]int // the lengths of byte slices, which are not in entries
	visited map[any]bool
}

func (s *visitor) visit(v reflect.Value, place string) {
	type pointer struct {
		at  uintptr
		typ reflect.Type
	}
	if v.IsValid() && v.Type() == reflect.TypeFor[*partitionlog.Log]() {
		return
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Map, reflect.Slice:
		if v.IsNil() || v.Kind() == reflect.Slice && v.Len() == 0 {
			return
		}
		key := pointer{v.Pointer(), v.Type()}
		if s.visited[key] {
			return
		}
		s.visited[key] = true
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			s.visit(v.Elem(), place)
		}
	case reflect.Map:
		s.entries[place] += v.Len()
		for it := v.MapRange(); it.Next(); {
			s.visit(it.Key(), place)
			s.visit(it.Value(), place)
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			if v.Kind() == reflect.Slice {
				s.bytes[place] += v.Len()
			}
			return
		}
		if v.Kind() == reflect.Slice {
			s.entries[place] += v.Len()
		}
		for i := range v.Len() {
			s.visit(v.Index(i), place)
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			return
		}
		for i := range v.NumField() {
			s.visit(v.Field(i), v.Type().String()+"."+v.Type().Field(i).Name)
		}
	}
}
