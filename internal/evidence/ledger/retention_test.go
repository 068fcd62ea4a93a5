package ledger

import (
	"fmt"
	"runtime"
	"testing"
	"time"
	"weak"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
)

// recreateTopic deletes the topic and creates it again.
func (w *world) recreateTopic() {
	w.p = &Partition{}
	if w.topic[0]++; w.topic[0] == 0 {
		w.topic[1]++
	}
	w.l.TopicsChanged([]string{"orders"}, time.Time{})
}

func (w *world) deleteGroup(id string) {
	w.l.Apply(&model.Event{Group: id, Kind: model.EventGroupDeleted}, &ownership.Sender{})
}

func (w *world) cleanUpGroup(id string) {
	w.l.Apply(&model.Event{Group: id, Kind: model.EventGroupDeleted}, nil)
}

// A connection has a reader in each group that its client ID is in. So consumers that overlap link
// their groups, and a group that exists must not keep all earlier ones in memory.
func TestDeletedGroupsWithOneClientIDAreReleased(t *testing.T) {
	w := newWorld()
	first := weak.Make(w.join("g0", "m", "c").accounts[orders0])
	for i := range 100 {
		w.join(fmt.Sprint("g", i+1), "m", "c")
		w.dial("c").fetch(0, 10).close()
		w.deleteGroup(fmt.Sprint("g", i))
	}
	runtime.GC()
	require.True(t, first.Value() == nil, "the first group's account is still reachable")
	runtime.KeepAlive(w)
}

// The cleanup keeps a group's accounts, but only as long as its findings.
func TestExpiredGroupsWithOneClientIDAreReleased(t *testing.T) {
	w := newWorld()
	first := weak.Make(w.join("g0", "m", "c").accounts[orders0])
	for i := range maxDeletedGroups + 100 {
		w.join(fmt.Sprint("g", i+1), "m", "c")
		w.dial("c").fetch(0, 10).close()
		w.cleanUpGroup(fmt.Sprint("g", i))
	}
	runtime.GC()
	require.True(t, first.Value() == nil, "the first group's account is still reachable")
	runtime.KeepAlive(w)
}

func TestDeletedTopicIsReleasedByAGroupThatNeverOwnedIt(t *testing.T) {
	w := newWorld()
	w.dial("c").fetch(6, 10)
	g := w.commitOutside("c", 10)
	w.recreateTopic()
	require.Empty(t, g.accounts)
	requireFinding(t, g.Skipped(), "never sent offsets 0-5")
}

func (w *world) accept(group string) {
	w.l.Accepted(group, "c", orders0, w.p, w, []Span{{0, 1}})
}

func TestReportsOfDeletedShareGroupsAreLimited(t *testing.T) {
	w := newWorld()
	for _, id := range []string{"gone", "again"} {
		w.accept(id)
		w.deleteGroup(id)
	}
	w.l.ApplyShared(&model.Event{Group: "again", Kind: model.EventJoined}, nil)
	for i := range 2 * maxDeletedGroups {
		w.accept(fmt.Sprint(i))
		w.deleteGroup(fmt.Sprint(i))
	}
	kept := 0
	for range w.l.reports.Range {
		kept++
	}
	require.Equal(t, maxDeletedGroups+1, kept)
	g, _ := w.l.Group("again")
	requireFinding(t, g.Unhandled(), "offset 0 never handled")
}

func TestReportsOfDeletedTopicsAreLimited(t *testing.T) {
	churn := func(first func(*world)) *Group {
		w := newWorld()
		first(w)
		for range 2 * maxDeletedPartitions {
			w.recreateTopic()
			w.l.MarkHandled("g", orders0, 0)
			w.accept("g")
		}
		g, _ := w.l.Group("g")
		require.LessOrEqual(t, len(g.reports().partitions), minFold)
		require.Len(t, g.reports().folded.partitions, maxDeletedPartitions)
		return g
	}
	t.Run("no finding", func(t *testing.T) {
		g := churn(func(*world) {})
		require.Empty(t, g.NotHandledOnce())
		require.Empty(t, g.InvalidReports())
	})
	t.Run("unhandled", func(t *testing.T) {
		g := churn(func(w *world) { w.accept("g") })
		requireFinding(t, g.Unhandled(), "offset 0 never handled")
		requireFinding(t, g.NotHandledOnce(), "offset 0 never handled")
	})
	t.Run("repeated", func(t *testing.T) {
		g := churn(func(w *world) { w.l.MarkHandled("g", orders0, 3); w.l.MarkHandled("g", orders0, 3) })
		require.Empty(t, g.Unhandled())
		requireFinding(t, g.NotHandledOnce(), "offset 3 handled more than once")
	})
	t.Run("late report of a deleted partition", func(t *testing.T) {
		old := TopicPartition{Topic: "old"}
		read := func(w *world) { w.l.Accepted("g", "c", old, &Partition{}, w, nil) }
		require.Empty(t, churn(func(w *world) { read(w); w.l.MarkHandled("g", old, 0) }).InvalidReports())

		w := newWorld()
		read(w)
		for range 2 * minFold {
			w.recreateTopic()
			w.accept("g")
		}
		w.l.MarkHandled("g", old, 0)
		g, _ := w.l.Group("g")
		require.Empty(t, g.InvalidReports())
	})
	t.Run("report of a partition that may have been forgotten", func(t *testing.T) {
		texts := churn(func(w *world) { w.l.MarkHandled("g", TopicPartition{Topic: "old"}, 0) }).InvalidReports()
		require.Len(t, texts, 1)
		require.Contains(t, texts[0], "cannot check")
	})
}

func TestADeletionDoesNotHideThatNothingWasReported(t *testing.T) {
	for _, remove := range []func(*world){(*world).recreateTopic, func(w *world) { w.deleteGroup("g") }} {
		w := newWorld()
		g := w.join("g", "m", "c")
		w.dial("c").fetch(0, 10)
		remove(w)
		all := g.NotHandledOnce()
		require.Len(t, all, 1)
		require.True(t, all[0].Uncertain)
		require.Contains(t, all[0].Text, "MarkHandled was never called")
		w.l.MarkHandled("g", orders0, 0)
		require.Empty(t, g.NotHandledOnce())
	}
}
