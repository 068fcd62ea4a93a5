package broker_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/core"
)

// Produce, fetch and acknowledgements run beside the control loop. In these tests they change the
// state while a wait reads it, and the state that the wait wants never exists.

// changeDuring begins a wait, and calls change while its first check is probably in progress. On a
// slow machine the change comes first, which the wait must not pass on either.
func changeDuring(wait func(context.Context) error, change func()) (result <-chan error) {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	done := make(chan error, 1)
	go func() { done <- wait(ended) }()
	time.Sleep(20 * time.Millisecond)
	change()
	return done
}

// changeBetweenPartitions is changeDuring for a check that has read partition 0 of "in" and has yet
// to read partition 2.
func (fx shareFixture) changeBetweenPartitions(wait func(context.Context) error, change func()) error {
	var result <-chan error
	core.Of(fx.k).Embedded().Meta.Load().Partition("in", 1).WithLock(func(metadata.Locked) {
		result = changeDuring(wait, change)
	})
	return <-result
}

// openThreePartitions returns a member that has found its coordinator and has not joined.
func openThreePartitions(t *testing.T) (shareFixture, *shareMember) {
	fx := openShare(t, fakekafka.Config("group.share.assignment.interval.ms", "0"))
	fx.in.AddPartitions(1)
	fx.g.SetConfig("share.auto.offset.reset", "earliest")
	m := fx.member("a", 1)
	m.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
	return fx, m
}

func (fx shareFixture) joinShareGroup(m *shareMember) {
	require.Zero(fx.t, m.heartbeat(0))
	for s := fx.g.State(); len(s.Members[0].Owned) == 0; s = fx.g.State() {
		require.Zero(fx.t, m.heartbeat(s.Members[0].Epoch))
	}
}

func (m *shareMember) joinConsumerGroup() {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.RebalanceTimeoutMillis = 1, "g", m.ClientID, 60_000
	req.SubscribedTopicNames, req.Topics = []string{"in"}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	require.Zero(m.TB, m.Do(req).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
}

func TestLagOfAShareGroupThatForwardsARecord(t *testing.T) {
	t.Parallel()
	fx, m := openThreePartitions(t)
	fx.joinShareGroup(m)
	fx.produce(2, 1)
	require.Equal(t, "2:0-0/1", m.fetch(2))
	caughtUp := func(ctx context.Context) error { return fx.g.LagAtMost(ctx, 0) }
	require.ErrorContains(t, fx.changeBetweenPartitions(caughtUp, func() {
		m.Do(brokertest.ProduceRequest("in", 0, brokertest.Batch(t, 1, 1)))
		require.Zero(t, m.ackEach([]int32{2}, 0, ackAccept)[0])
	}), "a lag of 1: in-0")
}

// A scope cannot confirm its result by counting the cluster's Produce requests.
func TestIdleWhileAShareGroupForwardsARecordToAnotherGroup(t *testing.T) {
	t.Parallel()
	fx, m := openThreePartitions(t)
	fx.joinShareGroup(m)
	fx.k.Topic("out").Create(1)
	fx.k.Join("earlier", fakekafka.Member{Topics: []string{"out"}})
	fx.k.Group("earlier").AwaitStable(t, 1)
	fx.produce(2, 1)
	require.Equal(t, "2:0-0/1", m.fetch(2))
	c := core.Of(fx.k)
	var busy []string
	check := func(context.Context) error {
		c.Backend.Look(func() { busy = progress.NewChecker(c.Backend, "", 0).Busy() })
		return nil
	}
	require.NoError(t, fx.changeBetweenPartitions(check, func() {
		m.Do(brokertest.ProduceRequest("out", 0, brokertest.Batch(t, 1, 1)))
		require.Zero(t, m.ackEach([]int32{2}, 0, ackAccept)[0])
	}))
	require.Contains(t, strings.Join(busy, "; "), "group earlier has a lag of 1")
}

func TestRecordsThatAreAcquiredInTurn(t *testing.T) {
	t.Parallel()
	fx := startShare(t)
	m := fx.member("a", 1)
	require.Equal(t, "0:0-0/1", m.fetchAtMost(1, 0))
	require.Equal(t, "0:1-1/1", fx.member("b", 1).fetchAtMost(1, 0))
	offsets := slices.Concat([]int64{0}, slices.Repeat([]int64{1}, 300_000), []int64{2}) // the repetitions make the check slow
	both := func(ctx context.Context) error { return fx.g.DeliveredAs(ctx, fakekafka.Acquired, "in", 0, offsets...) }
	require.ErrorContains(t, <-changeDuring(both, func() {
		require.Zero(t, m.ack(0, ackAccept))
		require.Equal(t, "0:2-2/1", m.fetchAtMost(1, 0))
	}), "wanted 300002 records of in-0 acquired")
}

// The member always fetches partition 1. It fetches partition 0 first, and then partition 2 instead.
func TestPartitionsThatAreFetchedInTurn(t *testing.T) {
	t.Parallel()
	for name, begin := range map[string]func(shareFixture, *shareMember) (fetchOther func()){
		"no session": func(fx shareFixture, m *shareMember) func() {
			m.joinConsumerGroup()
			fetch := func(from *shareMember, partition int32) {
				req := brokertest.FetchRequest("in", 0, partition)
				req.SessionEpoch = -1
				from.Do(req)
			}
			fetch(fx.member("a", 1), 1)
			fetch(m, 0)
			return func() { fetch(m, 2) }
		},
		"session": func(fx shareFixture, m *shareMember) func() {
			m.joinConsumerGroup()
			fx.member("a", 1).Do(brokertest.FetchRequest("in", 0, 1))
			open, next := brokertest.FetchRequest("in", 0, 0), brokertest.FetchRequest("in", 0, 2)
			open.SessionEpoch = 0
			next.SessionID, next.SessionEpoch = m.Do(open).(*kmsg.FetchResponse).SessionID, 1
			next.ForgottenTopics = []kmsg.FetchRequestForgottenTopic{{Topic: "in", Partitions: []int32{0}}}
			return func() { require.Zero(fx.t, m.Do(next).(*kmsg.FetchResponse).ErrorCode) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			fx, m := openThreePartitions(t)
			require.ErrorContains(t, fx.changeBetweenPartitions(fx.g.Fetching, begin(fx, m)), "a is not fetching in 0")
		})
	}
}
