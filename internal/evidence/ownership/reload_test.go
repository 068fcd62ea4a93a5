package ownership

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
)

var bothOrders = map[string][]int32{"orders": {0, 1}}

// reloadAfter removes the static member a during a rebalance, and loads the group with it again. The broker
// does not know whether its client still runs.
func reloadAfter(assignor string, removal model.Event) *world {
	w := replay([]model.Event{
		{Kind: model.EventJoined, Member: "a", ClientID: "a", InstanceID: "pod"},
		{Kind: model.EventGeneration},
		{Kind: model.EventStable},
		{Kind: model.EventAssigned, Member: "a", ClientID: "a", Partitions: bothOrders},
	})
	w.members["a"].protocol = assignor
	w.play([]model.Event{{Kind: model.EventRebalance}, removal})
	w.known, w.absent = map[string]bool{"a": true}, "a"
	return w.play([]model.Event{{Kind: model.EventLoaded}})
}

func TestHeartbeatAfterAReloadShowsTheOwner(t *testing.T) {
	for _, removal := range []model.Event{
		{Kind: model.EventExpired, Member: "a"},
		{Kind: model.EventReplaced, Member: "a2", Replaces: "a", ClientID: "a2", InstanceID: "pod"},
	} {
		w := reloadAfter("range", removal)
		require.Empty(t, w.Owned("a"), removal.Kind)
		w.Reinstate("a", time.Time{})
		require.Equal(t, bothOrders, w.Owned("a"), removal.Kind)
		require.Equal(t, "a", w.Owner(TopicPartition{"orders", 0}).ClientID)
		require.Empty(t, w.doubles)
	}
}

func TestJoinAfterAReloadKeepsOnlyTheClaimedPartitions(t *testing.T) {
	claimed := map[string][]int32{"orders": {1}}
	for assignor, want := range map[string]map[string][]int32{"range": nil, "cooperative-sticky": claimed} {
		w := reloadAfter(assignor, model.Event{Kind: model.EventEvicted, Member: "a"})
		w.JoinRequested(joinRequest("a", offer(assignor, claimed)), time.Time{})
		require.Equal(t, want, w.Owned("a"), assignor)
		require.Len(t, w.Interruptions(), 2, "each partition has only that of the eviction")
	}
}
