package ownership

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
)

// story is a history in which one second passes with each event.
func story(events ...model.Event) []model.Event {
	at := time.Unix(1000, 0)
	for i := range events {
		events[i].At = at.Add(time.Duration(i) * time.Second)
		if events[i].ClientID == "" {
			events[i].ClientID = "client-" + events[i].Member
		}
	}
	return events
}

func describe(i Interruption) string {
	if i.Regained.IsZero() {
		return fmt.Sprintf("%s-%d: no owner since %s lost it (%s)", i.Topic, i.Partition, i.From, i.Cause)
	}
	return fmt.Sprintf("%s-%d: no owner for %s, from %s to %s (%s)", i.Topic, i.Partition, i.Regained.Sub(i.Lost), i.From, i.To, i.Cause)
}

func orders(ps ...int32) map[string][]int32 { return map[string][]int32{"orders": ps} }

func TestOwnershipOfAnEagerRebalance(t *testing.T) {
	t.Parallel()
	o := replay(story(
		model.Event{Kind: model.EventJoined, Member: "a"},
		model.Event{Kind: model.EventGeneration, Member: "a"},
		model.Event{Kind: model.EventStable, Member: "a"},
		model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0, 1)},
		model.Event{Kind: model.EventJoined, Member: "b"},
		model.Event{Kind: model.EventRejoined, Member: "a"},
		model.Event{Kind: model.EventGeneration, Member: "a"},
		model.Event{Kind: model.EventStable, Member: "a"},
		model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0)},
		model.Event{Kind: model.EventAssigned, Member: "b", Partitions: orders(1)},
	))
	assert.Empty(t, o.doubles)
	in := o.Interruptions()
	if assert.Len(t, in, 2, "an eager member gives everything up") {
		assert.Equal(t, "orders-0: no owner for 3s, from client-a to client-a (client-a rejoined)", describe(in[0]))
		assert.Equal(t, "orders-1: no owner for 4s, from client-a to client-b (client-a rejoined)", describe(in[1]))
	}
	assert.Equal(t, []Move{{TopicPartition{"orders", 1}, "client-a", "client-b", "a", "b"}}, o.Moved())
	assert.Equal(t, 1, o.minMoves())
}

func TestOwnershipOfACooperativeRebalance(t *testing.T) {
	t.Parallel()
	o := replay(story(
		model.Event{Kind: model.EventJoined, Member: "a"},
		model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0, 1)},
		model.Event{Kind: model.EventJoined, Member: "b"},
		model.Event{Kind: model.EventRejoined, Member: "a", Partitions: orders(0, 1)},
		model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0)},
		model.Event{Kind: model.EventAssigned, Member: "b"},
		model.Event{Kind: model.EventRejoined, Member: "a", Partitions: orders(0)},
		model.Event{Kind: model.EventRejoined, Member: "b"},
		model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0)},
		model.Event{Kind: model.EventAssigned, Member: "b", Partitions: orders(1)},
	))
	assert.Empty(t, o.doubles)
	in := o.Interruptions()
	if assert.Len(t, in, 1, "only the moved one stops") {
		assert.EqualValues(t, 1, in[0].Partition)
	}
}

func TestDoubleOwnerIsSeen(t *testing.T) {
	t.Parallel()
	o := replay(story(
		model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0)},
		model.Event{Kind: model.EventAssigned, Member: "b", Partitions: orders(0)},
	))
	assert.Equal(t, []string{"orders-0 was given to client-b (b) while client-a (a) still owned it"}, o.doubles)
}

func TestConsumerGroupRevokesOneByOne(t *testing.T) {
	t.Parallel()
	o := replay(story(
		model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0, 1, 2)},
		model.Event{Kind: model.EventJoined, Member: "b"},
		model.Event{Kind: model.EventAssigned, Member: "b"},
		model.Event{Kind: model.EventToldToRevoke, Member: "a", Partitions: orders(2)},
		model.Event{Kind: model.EventRevoked, Member: "a", Partitions: orders(2), Cause: "acknowledged the revocation"},
		model.Event{Kind: model.EventAssigned, Member: "b", Partitions: orders(2)},
		model.Event{Kind: model.EventExpired, Member: "b", Cause: "session timeout of 45s passed"},
	))
	assert.Empty(t, o.doubles)
	in := o.Interruptions()
	if assert.Len(t, in, 2) {
		assert.Equal(t, "orders-2: no owner for 1s, from client-a to client-b (client-a revoked: acknowledged the revocation)", describe(in[0]))
		assert.Equal(t, "orders-2: no owner since client-b lost it (client-b expired: session timeout of 45s passed)", describe(in[1]))
	}
}

func TestStaticMemberKeepsItsPartitions(t *testing.T) {
	t.Parallel()
	o := replay(story(
		model.Event{Kind: model.EventAssigned, Member: "a1", InstanceID: "a", Partitions: orders(0)},
		model.Event{Kind: model.EventReplaced, Member: "a2", InstanceID: "a", Replaces: "a1"},
		model.Event{Kind: model.EventAssigned, Member: "a2", InstanceID: "a", Partitions: orders(0)},
	))
	assert.Empty(t, o.doubles)
	assert.Empty(t, o.Interruptions())
}

// A fourth member comes before a and b have given up what the third shall have. The assignor takes from c's target then, or from a's or b's; a and b lose one more
// than they would have, had both come at once.
func TestMovesOfOverlappingChanges(t *testing.T) {
	t.Parallel()
	began := []model.Event{
		{Kind: model.EventJoined, Member: "a"},
		{Kind: model.EventJoined, Member: "b"},
		{Kind: model.EventTarget},
		{Kind: model.EventAssigned, Member: "a", Partitions: orders(0, 1, 2)},
		{Kind: model.EventAssigned, Member: "b", Partitions: orders(3, 4, 5)},
		{Kind: model.EventStable},
		{Kind: model.EventJoined, Member: "c"},
		{Kind: model.EventTarget},
		{Kind: model.EventToldToRevoke, Member: "a", Partitions: orders(2)},
		{Kind: model.EventJoined, Member: "d"},
		{Kind: model.EventTarget},
	}
	ended := []model.Event{
		{Kind: model.EventRevoked, Member: "a", Partitions: orders(1, 2)},
		{Kind: model.EventRevoked, Member: "b", Partitions: orders(5)},
		{Kind: model.EventAssigned, Member: "c", Partitions: orders(2, 5)},
		{Kind: model.EventAssigned, Member: "d", Partitions: orders(1)},
		{Kind: model.EventStable},
	}
	o := replay(story(append(began, ended...)...))
	assert.Equal(t, []Move{{TopicPartition{"orders", 1}, "client-a", "client-d", "a", "d"}, {TopicPartition{"orders", 2}, "client-a", "client-c", "a", "c"}, {TopicPartition{"orders", 5}, "client-b", "client-c", "b", "c"}},
		o.Moved())
	assert.Equal(t, 2+1, o.minMoves())

	// At once.
	at := slices.Delete(slices.Clone(began), 7, 9)
	assert.Equal(t, 2, replay(story(append(at, ended...)...)).minMoves())

	// One after the other.
	settled := slices.Insert(slices.Clone(began), 9, model.Event{Kind: model.EventStable})
	assert.Equal(t, 2, replay(story(append(settled, ended...)...)).minMoves())

	// A member that goes meanwhile makes room.
	gone := slices.Clone(began)
	gone[9] = model.Event{Kind: model.EventLeft, Member: "c"}
	assert.Equal(t, 2, replay(story(append(gone, model.Event{Kind: model.EventStable})...)).minMoves())
}

// A third member joins, and the topic has grown from four partitions to six. The new member needs
// only the new partitions, unless the leader learns of them after the first round.
func TestSecondRoundAllowsMoreMovesOnlyForPartitionsThatTheFirstLacked(t *testing.T) {
	t.Parallel()
	for known, want := range map[int32]int{6: 0, 4: 1} {
		w := newWorld()
		w.plan = map[string]map[string][]int32{"any": {"orders": []int32{0, 1, 2, 3, 4, 5}[:known]}}
		w.play(story(
			model.Event{Kind: model.EventJoined, Member: "a"},
			model.Event{Kind: model.EventJoined, Member: "b"},
			model.Event{Kind: model.EventGeneration},
			model.Event{Kind: model.EventStable},
			model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0, 1)},
			model.Event{Kind: model.EventAssigned, Member: "b", Partitions: orders(2, 3)},

			model.Event{Kind: model.EventJoined, Member: "c"},
			model.Event{Kind: model.EventGeneration},
			model.Event{Kind: model.EventStable},
			model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0)},
			model.Event{Kind: model.EventRejoined, Member: "a", Partitions: orders(0)},
			model.Event{Kind: model.EventGeneration},
			model.Event{Kind: model.EventStable},
			model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0, 4)},
			model.Event{Kind: model.EventAssigned, Member: "b", Partitions: orders(2, 3)},
			model.Event{Kind: model.EventAssigned, Member: "c", Partitions: orders(1, 5)},
		))
		assert.Len(t, w.Moved(), 1)
		assert.Equal(t, want, w.minMoves(), "the first round had %d partitions", known)
	}
}

func TestReloadKeepsOnlyStoredMembers(t *testing.T) {
	t.Parallel()
	for stored, owners := range map[string]int{"a": 1, "other": 0} {
		w := newWorld()
		w.known = map[string]bool{stored: true}
		w.play(story(
			model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0)},
			model.Event{Kind: model.EventLoaded},
		))
		assert.Len(t, w.Holdings(TopicPartition{"orders", 0}), owners, "stored member: %s", stored)
	}
}

func TestAssignorInUseDecidesWhatARejoinReleases(t *testing.T) {
	t.Parallel()
	for inUse, kept := range map[string]map[string][]int32{"cooperative-sticky": orders(0), "range": nil} {
		for _, reversed := range []bool{false, true} {
			w := replay(story(model.Event{Kind: model.EventJoined, Member: "a"}))
			w.JoinAccepted("a", inUse, time.Time{})
			w.play(story(model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0, 1)}))
			offers := []kmsg.JoinGroupRequestProtocol{offer("cooperative-sticky", orders(0)), offer("range", nil)}
			if reversed {
				slices.Reverse(offers)
			}
			w.JoinRequested(joinRequest("a", offers...), time.Time{})
			assert.Equal(t, kept, w.Owned("a"), inUse)
		}
	}
}

func TestChangeToAnEagerAssignorReleasesEverything(t *testing.T) {
	t.Parallel()
	w := replay(story(model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0, 1)}))
	w.JoinAccepted("a", "range", time.Time{})
	assert.Empty(t, w.Owned("a"))
	assert.Equal(t, orders(0, 1), w.history[len(w.history)-1].Partitions)
}

func TestReservedPartitionThatGoesElsewhereIsInterruptedSinceTheRestart(t *testing.T) {
	t.Parallel()
	w := replay(story(
		model.Event{Kind: model.EventAssigned, Member: "a1", InstanceID: "a", Partitions: orders(0, 1, 2)},
		model.Event{Kind: model.EventReplaced, Member: "a2", InstanceID: "a", Replaces: "a1"},
		model.Event{Kind: model.EventAssigned, Member: "b", Partitions: orders(1)},
		model.Event{Kind: model.EventAssigned, Member: "a2", InstanceID: "a", Partitions: orders(0)},
	))
	assert.Empty(t, w.doubles)
	if in := w.Interruptions(); assert.Len(t, in, 2) {
		assert.Equal(t, "orders-1: no owner for 1s, from a to client-b (a replaced)", describe(in[0]))
		assert.Equal(t, "orders-2: no owner since a lost it (a replaced)", describe(in[1]))
	}
}

func TestRecreatedTopicBelongsOnlyToClassicHolders(t *testing.T) {
	t.Parallel()
	for run, want := range map[model.EventKind]map[string][]int32{model.EventGeneration: orders(0), model.EventTarget: nil} {
		w := replay(story(
			model.Event{Kind: model.EventJoined, Member: "a"},
			model.Event{Kind: run},
			model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0)},
		))
		delete(w.topics, "orders")
		w.TopicChanged("orders", time.Time{})
		w.topics["orders"] = TopicID{2}
		w.TopicChanged("orders", time.Time{})
		assert.Equal(t, want, w.Owned("a"), run)
		assert.Empty(t, w.Interruptions(), run)
	}
}

func TestRevocationListsOnlyWhatTheClientStillHeld(t *testing.T) {
	t.Parallel()
	w := replay(story(
		model.Event{Kind: model.EventTarget},
		model.Event{Kind: model.EventAssigned, Member: "a", Partitions: orders(0, 1)},
		model.Event{Kind: model.EventRevoked, Member: "a", Partitions: map[string][]int32{"orders": {1}, "refunds (deleted)": {0}}},
	))
	assert.Equal(t, orders(1), w.history[len(w.history)-1].Partitions)
}
