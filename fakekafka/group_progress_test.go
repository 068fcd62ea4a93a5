package fakekafka_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestStableWaitsForAddedPartitions(t *testing.T) {
	eachStrategy(t, func(t *testing.T, _ string, g scriptedGroup) {
		a := g.add("a", "orders")
		require.NoError(t, a.FallSilent())
		require.NoError(t, g.k.Topic("orders").AddPartitions(2))
		require.Contains(t, canceledMessage(t, stableWith(g.Group, 1)), "no member owns orders 1 2 yet")
		require.Contains(t, canceledMessage(t, g.k.Idle), "no member owns orders 1 2 yet")
		require.NoError(t, a.Speak())
		require.NoError(t, g.Rebalance())
		g.AwaitStable(t, 1)
		require.Equal(t, map[string][]int32{"orders": {0, 1, 2}}, a.Owned())
	}, fakekafka.Topic("orders", 1))
}

func TestPatternCoversATopicBeforeItIsAssigned(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("events-a", 1), fakekafka.Topic("other", 1))
	g := k.Group("billing")
	m := k.Join("billing", fakekafka.Member{Regex: "events-.*", Protocol: fakekafka.Consumer})
	g.AwaitStable(t, 1)
	require.NoError(t, k.Topic("other").Produce(fakekafka.V("x")))
	g.AwaitLag(t, 0)
	require.NoError(t, m.FallSilent())
	require.NoError(t, k.Topic("events-b").Create(1))
	require.NoError(t, k.Topic("events-b").Produce(fakekafka.V("x")))
	require.Contains(t, canceledMessage(t, stableWith(g, 1)), "no member owns events-b 0 yet")
	require.Contains(t, canceledMessage(t, caughtUp(g)), "events-b-0: 1 (nothing committed, end 1)")
}

// The raw member assigns itself only partition 0.
func TestPartitionThatTheLeaderLeavesOutIsNotPending(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	joinRaw(t, k, "billing", "worker-1")
	k.Group("billing").AwaitStable(t, 1)
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("x").On(1)))
	k.Group("billing").RequireLag(t, 1)
}

func TestLagCoversPartitionsWithoutACommit(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	g := k.Group("billing")
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("a").On(0), fakekafka.V("b").On(1)))
	require.NoError(t, g.SetCommitted("orders", map[int32]int64{0: 1}))
	require.Contains(t, canceledMessage(t, caughtUp(g)), "a lag of 1: orders-1: 1 (nothing committed, end 1)")
	require.NoError(t, g.SetCommitted("orders", map[int32]int64{1: 1}))
	g.AwaitLag(t, 0)
}

func TestCommitBeyondTheEndCoversOnlyWhatWasSent(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	g := k.Group("billing")
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("a"), fakekafka.V("b")))
	m := joinRaw(t, k, "billing", "worker-1")
	m.Do(m.commit(1))
	m.Do(m.commit(100))
	require.Contains(t, canceledMessage(t, caughtUp(g)), "a lag of 1: orders-0: 1 (committed 100, beyond the log end, but not sent the records from offset 1 on")
	m.Do(fetchFrom(0, 0, 0, "orders", 0))
	g.AwaitLag(t, 0)
	require.NoError(t, k.Topic("orders").Produce(fakekafka.V("c")))
	g.RequireLag(t, 1)
}

func TestTopicOfADepartedMemberStillCounts(t *testing.T) {
	eachStrategy(t, func(t *testing.T, _ string, g scriptedGroup) {
		g.add("a", "orders")
		b := g.add("b", "refunds")
		require.NoError(t, g.k.Topic("refunds").Produce(fakekafka.V("x"), fakekafka.V("y")))
		require.Equal(t, fakekafka.NoError, b.Commit("refunds", 0, 1))
		require.Equal(t, fakekafka.NoError, b.Leave())
		g.AwaitStable(t, 1)
		g.RequireLag(t, 1)
	}, fakekafka.Topic("orders", 1), fakekafka.Topic("refunds", 1))
}

func TestMissingTopicFailsOnlyIfItLooksMisspelled(t *testing.T) {
	t.Parallel()
	for missing, misspelled := range map[string]bool{"oders": true, "invoices": false, "refund": false, "orders2": false} {
		t.Run(missing, func(t *testing.T) {
			t.Parallel()
			cluster := fakekafka.Start(t, fakekafka.AutoCreateTopics(false))
			cluster.Scope(t, fakekafka.Topic("invoice", 1)) // another test's topic
			k := cluster.Scope(t, fakekafka.Topic("orders", 1), fakekafka.Topic("refunds", 1))
			g := k.Group("billing")
			m := k.Join("billing", fakekafka.Member{Topics: []string{missing, "refunds"}})
			m.AwaitOwned(t, map[string][]int32{"refunds": {0}})
			for _, wait := range []func(context.Context) error{stableWith(g, 1), caughtUp(g), k.Idle} {
				if misspelled {
					require.Contains(t, canceledMessage(t, wait), `wants the topic "scope2-oders", which does not exist, and the group does not read "scope2-orders"`)
				} else {
					require.NoError(t, wait(t.Context()))
				}
			}
		})
	}
}

func TestGroupWithoutACoordinatorIsNotIdle(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	k.Join("billing", fakekafka.Member{Topics: []string{"orders"}})
	k.Group("billing").AwaitStable(t, 1)
	require.NoError(t, k.Broker(1).Stop())
	require.Contains(t, canceledMessage(t, k.Idle), "group billing is in an unknown state: its coordinator is not running")
	require.NoError(t, k.Broker(1).Start())
	k.AwaitIdle(t)
}

func TestGroupWhoseOnlyTopicIsDeletedHasNoLag(t *testing.T) {
	eachStrategy(t, func(t *testing.T, _ string, g scriptedGroup) {
		g.add("a", "orders")
		require.NoError(t, g.k.Topic("orders").Delete())
		g.AwaitLag(t, 0)
	}, fakekafka.Topic("orders", 1))
}

func TestAddedPartitionsStayPendingInADataDirectory(t *testing.T) {
	t.Parallel()
	dir := fakekafka.DataDir(t.TempDir())
	k, err := fakekafka.New(dir, fakekafka.Topic("orders", 1))
	require.NoError(t, err)
	joinRaw(t, k, "billing", "worker-1")
	require.NoError(t, k.Topic("orders").AddPartitions(1))
	k.Close()
	require.Contains(t, canceledMessage(t, stableWith(fakekafka.Start(t, dir).Group("billing"), 1)), "no member owns orders 1 yet")
}

// The raw member assigns itself only partition 0.
func TestFetchingNeedsAnOwnerForEveryPartition(t *testing.T) {
	t.Parallel()
	for partitions, want := range map[int]string{1: "", 3: "the assignment gives orders 1 2 to no member"} {
		k := fakekafka.Start(t, fakekafka.Topic("orders", partitions))
		joinRaw(t, k, "billing", "worker-1").Do(fetchFrom(0, 0, -1, "orders", 0))
		if g := k.Group("billing"); want == "" {
			g.AwaitFetching(t)
		} else {
			require.Contains(t, canceledMessage(t, g.Fetching), want)
		}
	}
}

func TestFetchingNeedsATopic(t *testing.T) {
	eachStrategy(t, func(t *testing.T, _ string, g scriptedGroup) {
		g.add("a", "orders")
		require.Contains(t, canceledMessage(t, g.Fetching), "no member owns a partition")
	}, fakekafka.AutoCreateTopics(false))
}
