package fakekafka_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// collapseSpaces replaces each run of white space with one space.
func collapseSpaces(text string) string { return strings.Join(strings.Fields(text), " ") + " " }

// The timeline shows a rejected join or commit, but not its retries.
func TestTimelineShowsRejections(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2))
	g := k.Group("billing")
	a := k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}, Assignors: []string{"range"}})
	g.AwaitStable(t, 1)
	b := k.Join("billing", fakekafka.Member{ClientID: "b", Topics: []string{"orders"}, Assignors: []string{"cooperative-sticky"}})
	require.Error(t, b.Err())
	require.NoError(t, a.FallSilent())
	require.NoError(t, g.Member("a").Evict())
	for range 3 {
		require.Equal(t, fakekafka.UnknownMemberID, a.Commit("orders", 1, 5))
	}
	text := collapseSpaces(g.Timeline())
	require.Contains(t, text, "b refused: JoinGroup failed with INCONSISTENT_GROUP_PROTOCOL: it offers [\"cooperative-sticky\"] for a group of type \"consumer\" +")
	require.Equal(t, 1, strings.Count(text, "a refused orders 1: OffsetCommit failed with UNKNOWN_MEMBER_ID "), text)
	require.NotContains(t, text, "MEMBER_ID_REQUIRED") // a step of the protocol
}

// A group's timeline includes control calls on the clock, on brokers and on the group's own
// clients.
func TestGroupTimelineIncludesControlCalls(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.Brokers(2))
	g := k.Group("billing")
	require.NoError(t, k.FastForward(time.Second)) // before the group
	k.Join("billing", fakekafka.Member{ClientID: "a", Topics: []string{"orders"}})
	k.Join("shipping", fakekafka.Member{ClientID: "stranger", Topics: []string{"orders"}})
	g.AwaitStable(t, 1)
	k.Group("shipping").AwaitStable(t, 1)
	require.NoError(t, g.Member("a").Pause())
	require.NoError(t, k.Group("shipping").Member("stranger").Pause())
	require.NoError(t, k.FastForward(20*time.Second))
	require.NoError(t, g.Member("a").Resume())
	require.NoError(t, k.Broker(2).Restart())
	text := collapseSpaces(g.Timeline())
	for _, line := range []string{"a paused: pause of a ", "time moved: FastForward(20s) ", "a resumed: end of the pause of a ", "broker stopped: broker 2", "broker started: broker 2"} {
		require.Contains(t, text, line)
	}
	require.NotContains(t, text, "stranger")
	require.NotContains(t, text, "FastForward(1s)")
	require.Contains(t, k.Group("nobody").Timeline(), "(nothing has happened)")
}

// A busy worker that does not rejoin gets REBALANCE_IN_PROGRESS with every heartbeat.
func TestTimelineMergesRepeatedRebalanceErrors(t *testing.T) {
	t.Parallel()
	k := startRaw(t)
	busy := joinRaw(t, k, "billing", "busy")
	require.NoError(t, k.Group("billing").Rebalance())
	for range 200 {
		require.Equal(t, fakekafka.RebalanceInProgress, heartbeatCode(t, busy.Do(busy.heartbeat()), nil))
	}
	text := k.Group("billing").Timeline()
	require.Equal(t, 1, strings.Count(text, "told to rebalance: in the response to its heartbeat (repeated until +"), text)
	require.Equal(t, 1, strings.Count(text, "told to rebalance"), text)
}

func TestCommitsDoNotHideTheRebalance(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.MaxMemory(8<<20))
	g, worker := k.Group("billing"), k.Join("billing", fakekafka.Member{Topics: []string{"orders"}})
	worker.AwaitOwned(t, map[string][]int32{"orders": {0, 1}})
	commit := func(from, to int64) {
		for offset := from; offset < to; offset++ {
			require.Zero(t, worker.Commit("orders", 0, 0))
			require.Zero(t, worker.Commit("orders", 1, offset))
		}
	}
	before := len(g.History())
	commit(0, 200)
	require.Len(t, g.History(), before+400, "the history has every commit")
	require.Equal(t, 1, strings.Count(g.Timeline(), "committed orders 0 at 0"))
	require.Equal(t, 200, strings.Count(g.Timeline(), "committed orders 1 at"))

	commit(200, 2000)
	require.Positive(t, k.Events(0, 0).First, "the history was trimmed")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.Regexp(t, `(?s)earlier commit events: .*assigned orders 0.*committed orders 1 at 1999\n`, g.Stable(ctx, 2).Error())
}

// A zombie that keeps retrying must not push the cause out of a failure's timeline.
func TestTimelineMergesRepeatedRejections(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	zombie := k.Join("billing", fakekafka.Member{ClientID: "one", InstanceID: "pod-1", Topics: []string{"orders"}})
	zombie.AwaitOwned(t, map[string][]int32{"orders": {0}})
	k.Join("billing", fakekafka.Member{ClientID: "two", InstanceID: "pod-1", Topics: []string{"orders"}}).AwaitOwned(t, map[string][]int32{"orders": {0}})
	for range 200 {
		require.Equal(t, fakekafka.FencedInstanceID, zombie.Commit("orders", 0, 1))
	}
	g := k.Group("billing")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	err := g.Stable(ctx, 2)
	require.ErrorContains(t, err, "  joined\n")
	require.NotContains(t, err.Error(), "earlier events")
	require.Regexp(t, ` one \(instance pod-1\) +fenced: instance id is held by pod-1-\S+ \(repeated until \+\d+\.\d{3}s\)\n`, err.Error())
	require.Equal(t, 1, strings.Count(err.Error(), "refused orders 0: OffsetCommit failed with FENCED_INSTANCE_ID"), err.Error())
	require.Equal(t, 1, strings.Count(g.Timeline(), "fenced: "))
	require.Regexp(t, `client "one" has been out of the group since \S+ replaced: `, err.Error()) // the cause of the later rejections
	for _, e := range g.History() {
		if e.Kind == groups.EventFenced {
			require.Equal(t, "one", e.ClientID, "the event names the sender")
		}
	}
	require.Equal(t, fakekafka.FencedInstanceID, zombie.Heartbeat())
	require.Contains(t, g.Timeline(), "refused: Heartbeat failed with FENCED_INSTANCE_ID\n") // a new kind of rejection gets its own row
}

func TestClusterTimelineNamesEachRowsGroup(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	for _, id := range []string{"billing", "shipping"} {
		k.Join(id, fakekafka.Member{ClientID: "app", Topics: []string{"orders"}})
		k.Group(id).AwaitStable(t, 1)
		require.Regexp(t, `(?m)^ +\+\S+ +`+id+` +\d+ +app .*joined`, k.Timeline())
	}
}
