package diagnose

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// NotLeft describes why the latest members of a name cannot be said to have left the group. It returns
// "" if they have. process is the full name that a process of this name has.
func (g Group) NotLeft(name, process string) (got string, hints []string) {
	facts := g.facts(nil)
	s := facts.state
	if facts.unloaded {
		return "cannot check, because the group's coordinator is not running", nil
	}
	events := g.Broker.Journal.HistoryAround(g.id)
	name = g.nameInHistory(events, name)
	if present := display.MembersNamed(s, name); len(present) > 0 {
		var labels []string
		for _, m := range present {
			labels = append(labels, g.label(m))
		}
		got = "it still has " + textfmt.Count(len(present), "member") + ": " + textfmt.JoinFirst(labels, textfmt.MaxItems)
		return got, append(g.staysByDesign(s, present[0].InstanceID), facts.describeSilent(present, false)...)
	}
	latest, sawJoin := latestMemberships(events, name, process)
	if _, first, _ := g.Broker.Journal.Events(0, 0); !sawJoin && first > 0 {
		return "cannot check, because the history has dropped its oldest events and has no join of that name", nil
	}
	if len(latest) == 0 {
		return "no member has had that name; " + formerMembers(events), nil
	}
	for _, id := range sorted.Keys(latest) {
		switch m := latest[id]; m.end {
		case groups.EventLeft:
		case "":
			return g.label(m.MemberState) + " has joined, and has sent no leave", nil
		case groups.EventExpired:
			return fmt.Sprintf("%s expired instead of leaving: %s", g.label(m.MemberState), m.cause), g.staysByDesign(s, m.InstanceID)
		default:
			return fmt.Sprintf("%s was %s instead of leaving: %s", g.label(m.MemberState), m.end, m.cause), g.staysByDesign(s, m.InstanceID)
		}
	}
	return "", nil
}

// nameInHistory returns the form of a client's name that the group's events have. It prefers name.
func (g Group) nameInHistory(events []groups.Event, name string) string {
	has := func(name string) bool {
		return slices.ContainsFunc(events, func(e groups.Event) bool { return e.Group == g.id && (e.ClientID == name || e.InstanceID == name) })
	}
	if other := display.OtherName(g.Scope, name); !has(name) && has(other) {
		return other
	}
	return name
}

// membership is a member in a group's history.
type membership struct {
	groups.MemberState                  // only its IDs
	end                groups.EventKind // "" if it has not ended
	cause              string
}

// latestMemberships returns a name's latest members by ID: the one that joined last, and those of the
// same incarnation that were in the group then.
func latestMemberships(events []groups.Event, name, process string) (latest map[string]*membership, sawJoin bool) {
	latest = map[string]*membership{}
	var ended []string // since the name's last join
	end := func(id string, e *groups.Event) {
		if m := latest[id]; m != nil {
			m.end, m.cause, ended = e.Kind, display.OneLine(e.Cause), append(ended, id)
		}
	}
	add := func(e *groups.Event) {
		latest[e.Member] = &membership{MemberState: groups.MemberState{ID: e.Member, ClientID: e.ClientID, InstanceID: e.InstanceID}}
	}
	restarted := false
	for i := range events {
		e := &events[i]
		// The leave of a member ID that never joined has no client.
		hasName := e.ClientID == name || e.InstanceID == name || (e.Member == name && e.ClientID != "")
		switch m := latest[e.Member]; e.Kind {
		case journal.EventProcess:
			restarted = restarted || e.ClientID == process
		case groups.EventJoined, groups.EventReplaced:
			if end(e.Replaces, e); !hasName {
				continue
			}
			for _, id := range ended {
				if m := latest[id]; m != nil && m.end != "" {
					delete(latest, id)
				}
			}
			if restarted {
				clear(latest)
			}
			ended, restarted, sawJoin = nil, false, true
			add(e)
		case groups.EventRejoined: // a fenced KIP-848 member keeps its ID
			if m != nil {
				m.end = ""
			}
		case groups.EventLeft, groups.EventExpired, groups.EventEvicted:
			if isRestored := m == nil && hasName && !sawJoin; isRestored { // it joined before a restart of the broker
				add(e)
			}
			end(e.Member, e)
		case groups.EventFenced:
			if m != nil && m.end == "" { // the requests of a member that is gone are fenced too
				end(e.Member, e)
			}
		}
	}
	return latest, sawJoin
}

// staysByDesign explains a member that is not meant to leave.
func (g Group) staysByDesign(s groups.State, instance string) []string {
	switch {
	case !groupstate.StaysAtClose(s, instance):
		return nil
	case instance != "":
		return []string{fmt.Sprintf("it is a static member, with group.instance.id %q; such a member stays in the group when its client closes, "+
			"so that it keeps its partitions during a restart", display.Bounded(instance))}
	}
	return []string{"Kafka Streams stays in a classic group when it closes, unless its CloseOptions say to leave"}
}

// formerMembers lists the client IDs that have joined a group.
func formerMembers(events []groups.Event) string {
	names := map[string]bool{}
	for _, e := range events {
		if e.Kind == groups.EventJoined || e.Kind == groups.EventReplaced {
			names[display.Name(e.ClientID)] = true
		}
	}
	if len(names) == 0 {
		return "no client has joined the group"
	}
	return "these have joined: " + textfmt.JoinFirst(sorted.Keys(names), textfmt.MaxItems)
}
