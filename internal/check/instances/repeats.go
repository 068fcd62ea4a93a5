package instances

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// churn counts what has repeated in one group.
type churn struct {
	clients    map[string]*cycles
	members    int
	rebalances int // of a classic group, since its latest commit
}

// cycles counts how often a client has returned to a group without a restart of its process.
type cycles struct {
	out       *groups.Event // its latest departure, if no join has followed
	lifecycle int           // see observe
	last      *groups.Event // the departure before its latest return
	returns   int           // in a row, after departures of one kind
}

// minReturns is the number of returns from which a client counts as repeating.
const minReturns = 2

func isJoin(kind groups.EventKind) bool {
	return kind == groups.EventJoined || kind == groups.EventReplaced
}

// churnOf returns the churn of each group.
func churnOf(events []groups.Event) map[string]*churn {
	all, lifecycle := map[string]*churn{}, map[string]int{}
	for i := range events {
		e := &events[i]
		if e.Kind == journal.EventProcess {
			lifecycle[e.ClientID]++
		}
		if e.Group == "" {
			continue
		}
		if all[e.Group] == nil {
			all[e.Group] = &churn{clients: map[string]*cycles{}}
		}
		all[e.Group].observe(e, lifecycle[e.ClientID]+lifecycle[journal.ScopeOf(e.Group)+e.ClientID])
	}
	return all
}

// observe counts an event. lifecycle changes whenever the process of its client starts or ends.
func (g *churn) observe(e *groups.Event, lifecycle int) {
	c := g.clients[e.ClientID]
	switch e.Kind {
	case groups.EventCommitted:
		g.rebalances = 0
	case groups.EventGeneration:
		g.rebalances++
	case groups.EventLeft, groups.EventExpired, groups.EventEvicted:
		g.members = max(0, g.members-1)
		if c != nil {
			c.out = e
		}
	case groups.EventJoined:
		g.members++
		if c == nil || c.lifecycle != lifecycle {
			g.clients[e.ClientID] = &cycles{lifecycle: lifecycle}
			return
		}
		if c.out == nil {
			return
		}
		if c.last != nil && c.last.Kind != c.out.Kind {
			c.returns = 0
		}
		c.last = c.out
		c.out = nil
		c.returns++
	}
}

// lines describes the repetitions, or returns nil if there are none.
func (g *churn) lines() (lines []string) {
	for _, kind := range []groups.EventKind{groups.EventLeft, groups.EventExpired} {
		var names []string
		var latest *groups.Event
		total, most := 0, 0
		for _, name := range sorted.Keys(g.clients) {
			c := g.clients[name]
			if c.last == nil || c.last.Kind != kind {
				continue
			}
			names, total, most = append(names, name), total+c.returns, max(most, c.returns)
			if latest == nil || c.last.At.After(latest.At) {
				latest = c.last
			}
		}
		if most >= minReturns {
			lines = append(lines, fmt.Sprintf("%s %s and joined %d times; most recently, %s %s",
				list(names), kind, total, list([]string{latest.ClientID}), display.OneLine(timeline.Describe(*latest))))
		}
	}
	const perMember, allowance = 2, 10 // a cooperative join takes two rebalances
	if len(lines) == 0 && g.rebalances >= perMember*g.members+allowance {
		lines = append(lines, fmt.Sprintf("it has rebalanced %d times without a commit", g.rebalances))
	}
	return lines
}

// Repeats reports whether a group's clients keep returning to it, or keep it rebalancing.
func Repeats(events []groups.Event, group string) bool {
	g := churnOf(events)[group]
	return g != nil && len(g.lines()) > 0
}

func (s Source) repeats() (lines []string) {
	all := churnOf(s.Events)
	for _, id := range sorted.Keys(all) {
		if id == s.Group || (s.Group == "" && strings.HasPrefix(id, s.Scope)) {
			for _, line := range all[id].lines() {
				lines = append(lines, "group "+display.Name(id)+": "+line)
			}
		}
	}
	return lines[:min(len(lines), maxEntries)]
}
