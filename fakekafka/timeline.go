package fakekafka

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/timeline"
)

// Timeline returns the group's history as a table, with the test's changes to the clock, to brokers
// and to the group's clients. A failing test prints it automatically. Commits that repeat an offset
// share one row.
func (g *Group) Timeline() string { return g.timeline(timeline.All) }

func (g *Group) timeline(rows int) string {
	events := g.k.embedded().Journal.VisibleHistoryAround(g.id)
	return timeline.Group(g.snapshot(), events, g.k.numbers(), g.k.embedded().Journal.StartedAt(), rows)
}

// Timeline returns the history of the cluster and all its groups as a table.
// A scope omits the groups, topics and processes of other scopes.
func (k *Cluster) Timeline() string { return k.timeline(timeline.All) }

func (k *Cluster) timeline(rows int) string {
	events := slices.DeleteFunc(k.embedded().Journal.HistoryVisibleTo(k.core.Prefix), func(e Event) bool {
		return e.Group != "" && !k.owns(e.Group)
	})
	return timeline.Cluster(events, k.numbers(), k.embedded().Journal.StartedAt(), rows)
}

// recentTimeline formats the last of events[from:] for a failure.
func (g *Group) recentTimeline(events []Event, from int) string {
	if len(events) == 0 { // the name may be misspelled
		var others string
		g.k.core.Backend.Look(func() { others = g.k.diagnose().ExistingGroups() })
		return fmt.Sprintf("%s\n     (nothing has happened; %s)\n", timeline.Title(g.snapshot()), others)
	}
	source := g.k.pick(fmt.Sprintf("Group(%q).Timeline()", g.id), "the HTTP API's timeline.txt")
	return timeline.Recent(g.snapshot(), events, g.k.numbers(), from, g.k.embedded().Journal.StartedAt(), source)
}

// unreportedTimeline returns the part of the timeline that no failure has printed, or "".
func (g *Group) unreportedTimeline() string {
	events := g.k.embedded().Journal.HistoryAround(g.id)
	known := g.k.shown.Of(g.id)
	if known == 0 {
		return g.recentTimeline(events, 0)
	}
	if to := timeline.ShutdownStart(events, known); to > known {
		return "after the failure above, " + g.recentTimeline(events[:to], known)
	}
	return ""
}
