package brokertest

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// Start starts a cluster that is closed when the test ends. A bug that the broker reports, such as
// a panic in a handler, fails the test.
func Start(tb testing.TB, o broker.Options) *broker.Cluster {
	tb.Helper()
	o.Bug = func(text string) { tb.Error(text) }
	c, err := broker.New(o)
	require.NoError(tb, err)
	tb.Cleanup(func() { require.NoError(tb, c.Close()) })
	return c
}

// Dial connects to broker 1 over TCP.
func Dial(tb testing.TB, c *broker.Cluster) *Client {
	tb.Helper()
	return DialNode(tb, c, 1)
}

// DialNode connects to a broker over TCP. The cluster's node IDs must start at 1 and have no gaps.
func DialNode(tb testing.TB, c *broker.Cluster, id int32) *Client {
	tb.Helper()
	return &Client{rawclient.Dial(tb, c.Servers.Listeners()[0].BoundAddrs()[id-1], ClientID), id}
}

// DialRunning connects to the first running broker.
func DialRunning(t testing.TB, c *broker.Cluster) *Client {
	return DialNode(t, c, c.Meta.Load().AliveIDs()[0])
}

// DescribePartition formats a partition of topic "t" as DescribeTopicPartitions reports it: leader
// (L), leader epoch (E), replicas (R), ISR (I), eligible leader replicas (ELR) and last known ELR
// (LK). It appends the first reassignment that ListPartitionReassignments reports for each topic.
func DescribePartition(t testing.TB, c *broker.Cluster, index int) string {
	cl := DialRunning(t, c)
	req := kmsg.NewPtrDescribeTopicPartitionsRequest()
	req.ResponsePartitionLimit = 10
	req.Topics = []kmsg.DescribeTopicPartitionsRequestTopic{{Topic: "t"}}
	p := cl.Do(req).(*kmsg.DescribeTopicPartitionsResponse).Topics[0].Partitions[index]
	require.Zero(t, p.ErrorCode, "a partition without a leader has no error either")
	out := fmt.Sprintf("L%d E%d R%v I%v", p.LeaderID, p.LeaderEpoch, p.Replicas, p.ISR)
	add := func(name string, list []int32) {
		if len(list) > 0 {
			out += fmt.Sprintf(" %s%v", name, list)
		}
	}
	add("ELR", p.EligibleLeaderReplicas)
	add("LK", p.LastKnownELR)
	for _, topic := range cl.Do(kmsg.NewPtrListPartitionReassignmentsRequest()).(*kmsg.ListPartitionReassignmentsResponse).Topics {
		add("adding", topic.Partitions[0].AddingReplicas)
		add("removing", topic.Partitions[0].RemovingReplicas)
	}
	return out
}

// CoordinatorOf returns the node ID of a group's coordinator.
func CoordinatorOf(t testing.TB, c *broker.Cluster, group string) int32 {
	find := kmsg.NewPtrFindCoordinatorRequest()
	find.Version, find.CoordinatorKey = 3, group
	found := DialRunning(t, c).Do(find).(*kmsg.FindCoordinatorResponse)
	require.Zero(t, found.ErrorCode)
	return found.NodeID
}

// Within fails the test with the stacks of all goroutines if fn does not return within three
// minutes. With the race detector on a busy machine, some callers compute for more than one.
func Within(tb testing.TB, what string, fn func()) {
	tb.Helper()
	done := make(chan struct{})
	go func() { defer close(done); fn() }()
	if !concurrent.ClosedWithin(done, 3*time.Minute) {
		stacks := make([]byte, 4<<20)
		tb.Fatalf("%s hangs\n%s", what, stacks[:runtime.Stack(stacks, true)])
	}
}
