package fakekafka_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// startBilling starts a cluster with a group of two scripted members that share six partitions.
func startBilling(t *testing.T, m fakekafka.Member, opts ...fakekafka.Option) (*fakekafka.Cluster, *fakekafka.Group, []*fakekafka.ScriptedMember) {
	opts = append([]fakekafka.Option{fakekafka.Topic("orders", 6), fakekafka.ManualClock(startTime), fakekafka.WaitLimit(5 * time.Second)}, opts...)
	k := fakekafka.Start(t, opts...)
	list := k.JoinAll("billing", members(2, m)...)
	g := k.Group("billing")
	g.AwaitStable(t, 2)
	return k, g, list
}

var rangeMember = fakekafka.Member{Topics: []string{"orders"}}

func TestAwaitStableFailureShowsState(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 6), fakekafka.ManualClock(startTime), fakekafka.WaitLimit(50*time.Millisecond))
	g := k.Group("billing")
	g.AwaitStable(t, 0)
	msg := failure(t, func(tb testing.TB) { g.AwaitStable(tb, 1) })
	require.Contains(t, msg, "group billing: wanted a stable group of 1 member; after")
	require.Contains(t, msg, "got: no such group")

	k.JoinAll("billing", members(2, rangeMember)...)
	msg = failure(t, func(tb testing.TB) { g.AwaitStable(tb, 3) })
	require.Contains(t, msg, "wanted a stable group of 3 members")
	require.Contains(t, msg, "Stable, classic protocol, epoch 1, 2 members")
	require.Contains(t, msg, "worker-2: epoch 1, owns orders 3-5")
	require.Contains(t, msg, "group billing · classic protocol · range assignor", "the timeline")
}

// Kafka reports a cooperative group as Stable between its two rounds, but it has not settled.
func TestAwaitStableWaitsForTheSecondRound(t *testing.T) {
	t.Parallel()
	eachKind(t, func(t *testing.T, m fakekafka.Member) {
		k, g, _ := startBilling(t, m)
		third := m
		third.ClientID = "worker-3"
		hold := g.Hold(fakekafka.RevokeAck)
		if m.Protocol == fakekafka.Classic {
			hold.Release()
			hold = g.Hold(fakekafka.JoinBarrier)
		}
		k.Join("billing", third)
		hold.Await(t)
		done := make(chan struct{})
		go func() {
			defer close(done)
			g.AwaitStable(t, 3)
			g.RequireBalanced(t)
		}()
		hold.Release()
		<-done
	})
}

func TestRequireAssignment(t *testing.T) {
	t.Parallel()
	_, g, _ := startBilling(t, rangeMember)
	g.RequireAssignment(t, fakekafka.Assignment{"worker-1": {"orders": {2, 1, 0}}, "worker-2": {"orders": {3, 4, 5}}})
	require.Equal(t, fakekafka.Assignment{"worker-1": {"orders": {0, 1, 2}}, "worker-2": {"orders": {3, 4, 5}}}, g.Assignment())

	msg := failure(t, func(tb testing.TB) {
		g.RequireAssignment(tb, fakekafka.Assignment{"worker-1": {"orders": {0, 1, 2}}, "worker-3": {"orders": {3, 4, 5}}})
	})
	require.Contains(t, msg, "group billing: wanted this assignment; got: Stable, epoch 1\n")
	require.Contains(t, msg, "    worker-1: orders 0-2, as wanted\n")
	require.Contains(t, msg, "    worker-3: wanted orders 3-5; ")
	require.Contains(t, msg, "    worker-2: not wanted in the group; owns orders 3-5\n")
	require.Contains(t, msg, "assigned orders 3-5", "the timeline")
}

// The broker cannot decode a Kafka Connect assignment. Messages must not say that the member owns
// nothing.
func TestAssignmentsOfOtherProtocolTypes(t *testing.T) {
	t.Parallel()
	k := startRaw(t)
	m := &rawMember{raw: dialRaw(t, k, "worker-1"), group: "connect", software: "kgo", assignor: "sessioned", kind: "connect"}
	m.joinAndSync()
	g := k.Group("connect")
	size := len(m.sync().GroupAssignment[0].MemberAssignment)
	want := fmt.Sprintf("was assigned %d bytes, of the protocol type \"connect\": no partitions are known", size)
	require.Contains(t, timeoutMessage(t, stableWith(g, 2)), "\n    worker-1: epoch 1, "+want)
	msg := timeoutMessage(t, func(ctx context.Context) error {
		return g.Assigned(ctx, fakekafka.Assignment{"worker-1": {"orders": {0}}})
	})
	require.Contains(t, msg, "\n    worker-1: wanted orders 0; "+want)
	require.Regexp(t, fmt.Sprintf(`worker-1 +assigned: %d bytes, of the protocol type "connect"`, size), g.Timeline())
	require.Len(t, g.State().Members[0].Assignment, size)
}

func TestAwaitAssignmentWakesOnChange(t *testing.T) {
	t.Parallel()
	eachKind(t, func(t *testing.T, m fakekafka.Member) {
		_, g, list := startBilling(t, m)
		left := make(chan fakekafka.ErrorCode, 1)
		go func() { left <- list[1].Leave() }()
		g.AwaitAssignment(t, fakekafka.Assignment{"worker-1": {"orders": {0, 1, 2, 3, 4, 5}}})
		g.RequireOwner(t, "orders", 5, "worker-1")
		g.RequireNoDoubleOwner(t)
		require.Equal(t, fakekafka.NoError, <-left)
	})
}

func TestOwners(t *testing.T) {
	t.Parallel()
	_, g, _ := startBilling(t, rangeMember)
	g.AwaitOwner(t, "orders", 4, "worker-2")
	owner, ok := g.Owner("orders", 4)
	require.True(t, ok)
	require.Equal(t, "worker-2", owner)
	_, ok = g.Owner("refunds", 0)
	require.False(t, ok)
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireOwner(tb, "orders", 4, "worker-1") }),
		"wanted orders-4 owned by worker-1; got: worker-2 owns it: Stable")
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireOwner(tb, "refunds", 0, "worker-1") }), "it has no owner")
}

// Every other call accepts the name that Owner returns.
func TestOwnerOfAStaticMember(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	k.Join("billing", fakekafka.Member{ClientID: "worker-1", InstanceID: "pod-1", Topics: []string{"orders"}})
	g := k.Group("billing")
	g.AwaitStable(t, 1)
	owner, ok := g.Owner("orders", 0)
	require.True(t, ok)
	require.Equal(t, "worker-1", owner)
	g.RequireOwner(t, "orders", 0, owner)
	g.RequireAssignment(t, fakekafka.Assignment{owner: {"orders": {0}}})
}

func TestCommittedAndLag(t *testing.T) {
	t.Parallel()
	k, g, list := startBilling(t, rangeMember)
	g.RequireLag(t, 0)
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("a").On(0), fakekafka.V("b").On(0), fakekafka.V("c").On(4)))
	g.RequireLag(t, 3)
	require.Equal(t, int64(3), g.Lag())
	require.Equal(t, fakekafka.NoError, list[0].Commit("orders", 0, 1))
	g.RequireCommitted(t, "orders", 0, 1)
	msg := failure(t, func(tb testing.TB) { g.RequireLag(tb, 0) })
	require.Contains(t, msg, "wanted a lag of 0; got: a lag of 2: orders-0: 1 (committed 1")
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireCommitted(tb, "orders", 4, 1) }), "no committed offset")
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireCommitted(tb, "orders", 0, 2) }), "got: offset 1")

	done := make(chan struct{})
	go func() {
		defer close(done)
		list[0].Commit("orders", 0, 2)
		list[1].Commit("orders", 4, 1)
	}()
	g.AwaitLag(t, 0)
	<-done
	g.RequireLag(t, 0)
	g.AwaitCommitted(t, "orders", 0, 2)
	offset, ok := g.Committed("orders", 0)
	require.True(t, ok)
	require.Equal(t, int64(2), offset)
}

// A partition that no member fetches is not being consumed, whatever the assignment says.
func TestAwaitFetchingListsUnfetchedPartitions(t *testing.T) {
	t.Parallel()
	_, g, _ := startBilling(t, rangeMember, fakekafka.WaitLimit(50*time.Millisecond))
	require.Contains(t, failure(t, func(tb testing.TB) { g.AwaitFetching(tb) }),
		"wanted every partition to be fetched; after")
	require.Contains(t, failure(t, func(tb testing.TB) { g.AwaitFetching(tb) }),
		"worker-1 is not fetching orders 0-2; worker-2 is not fetching orders 3-5")
}

// Fetches of a client that is now paused or disconnected do not count, because a new record would
// not reach it.
func TestAwaitFetchingRequiresLiveClient(t *testing.T) {
	t.Parallel()
	k := startRaw(t)
	g := k.Group("billing")
	joinAndFetchFrom(t, k, 0)
	g.AwaitFetching(t)
	const unreachable = "got: worker-1 is unreachable: its client is disconnected or paused"
	require.NoError(t, g.Member("worker-1").Pause())
	require.Contains(t, timeoutMessage(t, g.Fetching), unreachable)
	require.NoError(t, g.Member("worker-1").Resume())
	g.AwaitFetching(t)
	k.DropConnections("worker-1")
	require.Contains(t, timeoutMessage(t, g.Fetching), "worker-1 has lost its coordinator and has not found it again")
}

// A third member joins. The rebalance is held for a second at the step where partitions have no
// owner, if the protocol has one.
func TestInterruptions(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		steps   []fakekafka.Step // each is held before the one before it is released
		initial int              // KIP-848 has no initial delay, so the first member gives three partitions to the second
		stopped int
		length  time.Duration
	}{
		"range":              {[]fakekafka.Step{fakekafka.Sync}, 0, 6, time.Second},                        // all members revoke all partitions
		"cooperative-sticky": {[]fakekafka.Step{fakekafka.Sync, fakekafka.JoinBarrier}, 0, 2, time.Second}, // the moved partitions, until the second round
		"consumer":           {[]fakekafka.Step{fakekafka.RevokeAck}, 3, 2, 0},                             // a member owns a partition until it acknowledges
	} {
		t.Run(name, func(t *testing.T) {
			k, g, _ := startBilling(t, memberKinds[name])
			before := g.Interruptions()
			require.Len(t, before, c.initial)
			hold := g.Hold(c.steps[0])
			third := memberKinds[name]
			third.ClientID = "worker-3"
			joined := make(chan struct{})
			go func() {
				defer close(joined)
				k.Join("billing", third)
			}()
			hold.Await(t)
			for _, step := range c.steps[1:] {
				next := g.Hold(step)
				hold.Release()
				next.Await(t)
				hold = next
			}
			require.NoError(t, k.FastForward(time.Second))
			hold.Release()
			<-joined
			g.AwaitStable(t, 3)
			stopped := g.Interruptions()[len(before):]
			require.Len(t, stopped, c.stopped)
			for _, i := range stopped {
				require.Equal(t, c.length, i.Duration(), i.String())
			}
			g.RequireNoDoubleOwner(t)
			if name != "range" {
				g.RequireSticky(t)
				require.Len(t, g.Moved(), 2)
			}
		})
	}
}

// An interruption lasts until the partition has an owner again.
func TestOngoingInterruption(t *testing.T) {
	t.Parallel()
	k, g, list := startBilling(t, memberKinds["consumer"])
	first := list[1].Owned()["orders"][0]
	before := len(g.Interruptions())
	require.NoError(t, list[0].FallSilent())
	require.Equal(t, fakekafka.NoError, list[1].Leave())
	stopped := g.Interruptions()[before:]
	require.Len(t, stopped, 3)
	require.Zero(t, stopped[0].Duration())
	require.Equal(t, fmt.Sprintf("orders-%d: no owner since worker-2 lost it (worker-2 left: left)", first), stopped[0].String())
	require.NoError(t, k.FastForward(time.Second))
	require.NoError(t, list[0].Speak())
	g.AwaitStable(t, 1)
	stopped = g.Interruptions()[before:]
	require.Len(t, stopped, 3)
	require.Equal(t, fmt.Sprintf("orders-%d: no owner for 1s, from worker-2 to worker-1 (worker-2 left: left)", first), stopped[0].String())
}

func TestInterruptionReportsFastForwardedTime(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	g := k.Group("billing")
	a := k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	g.AwaitStable(t, 1)
	require.NoError(t, a.FallSilent())
	require.NoError(t, k.FastForward(time.Minute)) // a expires after 45 s
	require.NoError(t, k.FastForward(time.Second))
	k.Join("billing", fakekafka.Member{ClientID: "b", Topics: []string{"orders"}})
	g.AwaitOwner(t, "orders", 0, "b")
	require.NoError(t, k.FastForward(time.Hour)) // not part of the interruption
	stopped := g.Interruptions()
	require.Len(t, stopped, 2)
	require.Greater(t, stopped[0].FastForwarded, 15*time.Second+900*time.Millisecond)
	require.Less(t, stopped[0].FastForwarded, stopped[0].Duration())
	require.Contains(t, stopped[0].String(), ", of which FastForward moved 1")
}

func TestRequireBalancedAndSticky(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 7), fakekafka.Topic("refunds", 7), fakekafka.ManualClock(startTime))
	g := k.Group("billing")
	m := fakekafka.Member{Topics: []string{"orders", "refunds"}}
	k.JoinAll("billing", members(2, m)...)
	g.AwaitStable(t, 2)
	// The range assignor gives the first member the extra partition of each topic.
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireBalanced(tb) }), "worker-1: epoch 1, owns orders 0-3, refunds 0-3")

	// The range assignor starts over, so a new first member shifts the partitions of all others.
	first := fakekafka.Member{ClientID: "worker-0", InstanceID: "aaa", Topics: m.Topics}
	k.Join("billing", first)
	g.AwaitStable(t, 3)
	msg := failure(t, func(tb testing.TB) { g.RequireSticky(tb) })
	require.Contains(t, msg, "wanted at most 4 partitions to leave a member that stayed; got")
	require.Contains(t, msg, "from worker-1 to")
}

// joinAndFetchFrom joins a group that has no committed offset and fetches from offset, as a client
// with auto.offset.reset=latest does.
func joinAndFetchFrom(t *testing.T, k *fakekafka.Cluster, offset int64) *rawMember {
	m := joinRaw(t, k, "billing", "worker-1")
	req := fetchFrom(0, 0, 0, "orders", 0)
	req.Topics[0].Partitions[0].FetchOffset = offset
	dialRaw(t, k, "worker-1").Do(req)
	return m
}

func TestRequireNothingSkipped(t *testing.T) {
	t.Parallel()
	k := startRaw(t)
	g := k.Group("billing")
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("a"), fakekafka.V("b")))
	joinAndFetchFrom(t, k, 2)
	g.AwaitFetching(t)
	msg := failure(t, func(tb testing.TB) { g.RequireNothingSkipped(tb) })
	require.Contains(t, msg, "wanted every record to be offered to an owner; skipped were: +")
	require.Contains(t, msg, "worker-1: orders-0 is fetched from 2 on, 2 records are skipped")
	require.Len(t, g.Skipped(), 1)
}

func TestCommittedRecordsAreNotSkipped(t *testing.T) {
	t.Parallel()
	k := startRaw(t)
	g := k.Group("billing")
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("a"), fakekafka.V("b")))
	m := joinRaw(t, k, "billing", "worker-0")
	require.NotNil(t, m.Do(m.commit(2)))
	require.NoError(t, g.Member("worker-0").Evict())
	joinAndFetchFrom(t, k, 2)
	g.AwaitFetching(t)
	g.RequireNothingSkipped(t)
}

// An assertion on a missing group, topic, partition or member fails and names it.
func TestFailureNamesMisspelledArgument(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 6), fakekafka.ManualClock(startTime), fakekafka.WaitLimit(50*time.Millisecond))
	k.JoinAll("billing", members(2, rangeMember)...)
	g, biling := k.Group("billing"), k.Group("biling")
	g.AwaitStable(t, 2)
	released := g.Hold(fakekafka.Commit)
	released.Release()
	for _, c := range []struct {
		want string
		do   func(tb testing.TB)
	}{
		{`the groups are ["billing"]`, func(tb testing.TB) { biling.AwaitStable(tb, 2) }},
		{"got: no such group", func(tb testing.TB) { biling.RequireLag(tb, 0) }},
		{"got: no such group", biling.RequireNoDoubleOwner},
		{"got: no such group", biling.RequireNothingSkipped},
		{"got: no such group", biling.RequireSticky},
		{"must be at least 0", func(tb testing.TB) { g.AwaitStable(tb, -1) }},
		{`it has no owner; there is no topic "ordres"; there are ["__consumer_offsets" "orders"]; did you mean "orders"?`, func(tb testing.TB) { g.RequireOwner(tb, "ordres", 0, "worker-1") }},
		{`topic "orders" has no partition 6; it has 6, counted from 0`, func(tb testing.TB) { g.AwaitOwner(tb, "orders", 6, "worker-1") }},
		{"worker-1 owns it: Stable, ", func(tb testing.TB) { g.RequireOwner(tb, "orders", 0, "wroker-1") }},
		{"owns orders 3-5\n    no member is named \"wroker-1\"\n    no other client", func(tb testing.TB) { g.RequireOwner(tb, "orders", 0, "wroker-1") }},
		{`no committed offset; there is no topic "ordres"`, func(tb testing.TB) { g.RequireCommitted(tb, "ordres", 0, 1) }},
		{`fakekafka: wanted no more records in topic ordres: there is no topic`, func(tb testing.TB) { k.Topic("ordres").RequireNoMore(tb) }},
		{"it was released", released.Await},
		{"worker-9: epoch 1, owns nothing, subscribes to ordres", func(tb testing.TB) {
			k.Join("slips", fakekafka.Member{ClientID: "worker-9", Topics: []string{"ordres"}})
			k.Group("slips").AwaitOwner(tb, "orders", 0, "worker-9")
		}},
		{"scripted member worker-8 has stopped: JoinGroup failed with INVALID_SESSION_TIMEOUT", func(tb testing.TB) {
			k.Join("refused", fakekafka.Member{ClientID: "worker-8", Topics: []string{"orders"}, SessionTimeout: time.Millisecond})
			k.Group("refused").AwaitStable(tb, 1)
		}},
		{"0; no client sent any", func(tb testing.TB) { k.Requests(fakekafka.Produce).From("worker-1").AwaitCount(tb, 1) }},
	} {
		require.Contains(t, failure(t, c.do), c.want)
	}
}

func TestSingleSkippedRecordMessage(t *testing.T) {
	t.Parallel()
	k := startRaw(t)
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("a")))
	joinAndFetchFrom(t, k, 1)
	k.Group("billing").AwaitFetching(t)
	msg := failure(t, func(tb testing.TB) { k.Group("billing").RequireNothingSkipped(tb) })
	require.Contains(t, msg, "orders-0 is fetched from 1 on, 1 record is skipped: ")
}
