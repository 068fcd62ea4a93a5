package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// nonMembers says what each client outside the group did instead of joining, starting with the
// wanted ones, even if the request log has dropped them.
func (g groupFacts) nonMembers(w Wait, traces []*broker.ClientTrace) []Cause {
	s, wanted := g.state, g.missing(w)
	enough := len(s.Members) >= max(w.Size, g.expected)
	// Without a coordinator, members would look like clients that failed to join.
	if g.unloaded || (enough && len(wanted) == 0) {
		return nil
	}
	var hints []string
	out, asked, n := g.departures(), g.duplicateInstances().total > 0, 0
	members := map[string]bool{}
	for _, m := range s.Members {
		members[display.Bounded(m.ClientID)] = true
	}
	byName := map[string]string{}
	for _, name := range wanted {
		byName[display.Bounded(name)] = name
	}
	for _, c := range g.byRelevance(traces, byName) {
		did, forThis := "", false
		isRejected := func(r journal.RejectedRequest) bool {
			return r.ClientID == c.Client && (!r.MayHaveJoined || members[c.Client])
		}
		if slices.ContainsFunc(g.rejected, isRejected) {
			asked = true // rejectedJoins has its line
		} else if members[c.Client] {
			did = g.otherGroups(c)
		} else {
			did, forThis = g.activity(c, out[c.Client])
		}
		if did == "" {
			continue
		}
		asked = asked || forThis
		if n++; n > MaxCauses {
			continue
		}
		if topics := g.missingTopics(c.Unknown); topics != "" {
			did += "; it asked for " + topics
		}
		if name, ok := byName[c.Client]; ok {
			did += g.successor(s, name, out[c.Client])
			delete(byName, c.Client)
		}
		hints = append(hints, fmt.Sprintf("client %q %s", c.Client, did))
	}
	for _, name := range sorted.ValuesFunc(byName, strings.Compare) {
		if n >= MaxCauses {
			break
		}
		if after := g.successor(s, name, out[display.Bounded(name)]); after != "" {
			n++
			hints = append(hints, fmt.Sprintf("client %q is no longer a member%s", name, after))
		}
	}
	all := []Cause{{Possible, hints, "clients", n}}
	if asked || (w.Size > 0 && enough) {
		return all
	}
	return append(all, Fallback.Of("", g.setupQuestion(len(s.Members) > 0, len(traces) > 0)))
}

// byRelevance returns the named clients first, then those that asked for the group or may have
// misspelled it, and then those that asked for a missing topic.
func (g Group) byRelevance(traces []*broker.ClientTrace, names map[string]string) []*broker.ClientTrace {
	traces = slices.Clone(traces)
	id := display.Bounded(g.id)
	isMeant := func(other string) bool { return other == id || g.misspelled(other) }
	later := func(c *broker.ClientTrace) int {
		_, wanted := names[c.Client]
		switch {
		case wanted:
			return 0
		case slices.ContainsFunc(c.Joins, isMeant), slices.ContainsFunc(c.Groups, isMeant):
			return 1
		case len(c.Unknown) > 0:
			return 2
		}
		return 3
	}
	sorted.Stable(traces, func(x, y *broker.ClientTrace) int { return later(x) - later(y) })
	return traces
}

// misspelled reports whether id may be a typo for this group's ID.
func (g Group) misspelled(id string) bool { return g.mayMean(id, g.id) }

// setupQuestion is the hint for a group that no client outside it has asked for. It asks about the
// cluster's address only if no request has arrived and the test has no process, which has its own.
func (g Group) setupQuestion(members, clients bool) string {
	switch {
	case members:
		return "no other client has asked for this group"
	case clients || len(g.Processes) > 0:
		return "no client has asked for this group"
	}
	dialer := ""
	if g.InMemory {
		dialer = " the cluster's DialContext as its dialer,"
	}
	return fmt.Sprintf("no client has connected: was one started, with the address of this cluster, %s,%s and with group.id %q?",
		g.Broker.Servers.Addrs()[0], dialer, display.Bounded(g.id))
}

// successor returns a clause that names the member that replaced a client, or "".
func (g Group) successor(s groups.State, name string, out groups.Event) string {
	successor, ok := display.Successor(s, name)
	if !ok && out.Kind == groups.EventReplaced && out.InstanceID != "" {
		at := slices.IndexFunc(s.Members, func(m groups.MemberState) bool { return m.InstanceID == out.InstanceID })
		if ok = at >= 0; ok {
			successor = s.Members[at]
		}
	}
	if !ok {
		return ""
	}
	called := successor.ClientID
	if len(display.MembersNamed(s, called)) != 1 {
		called = successor.InstanceID
	}
	return fmt.Sprintf("; client %q has replaced it: use the name %q", successor.ClientID, called)
}

// departures returns, by client ID, the last event that removed the client.
func (g groupFacts) departures() map[string]groups.Event {
	out := map[string]groups.Event{}
	clients := map[string]string{}
	for _, e := range g.events {
		e.ClientID = display.Bounded(cmp.Or(e.ClientID, clients[e.Member]))
		switch e.Kind {
		case groups.EventJoined:
			clients[e.Member] = e.ClientID
		case groups.EventReplaced:
			out[clients[e.Replaces]] = e
			delete(out, e.ClientID)
			clients[e.Member] = e.ClientID
		case groups.EventLeft, groups.EventExpired, groups.EventEvicted:
			out[e.ClientID] = e
		}
	}
	return out
}

// otherGroups describes the other groups of a member's client ID, which the missing client may
// share.
func (g Group) otherGroups(c *broker.ClientTrace) string {
	others := slices.DeleteFunc(slices.Clone(c.Joins), func(id string) bool { return id == display.Bounded(g.id) })
	if len(others) == 0 {
		return ""
	}
	return "is a member and has also joined another group: " + g.groupList(others)
}

// activity describes what a non-member did, and reports whether that concerned this group.
func (g groupFacts) activity(c *broker.ClientTrace, out groups.Event) (did string, forThis bool) {
	closed := ""
	if !c.Connected {
		closed = "; its connections are closed"
	}
	switch {
	case !out.At.IsZero():
		return fmt.Sprintf("has been out of the group since %s: %s", g.timeOf(out.At), timeline.Describe(out)) + g.ignoredRebalance(c, out), true
	case slices.Contains(c.Joins, display.Bounded(g.id)):
		return "has sent a join request and is not a member yet", true
	case slices.Contains(c.Groups, display.Bounded(g.id)):
		return fmt.Sprintf("looked up the coordinator but has not tried to join; it sent %s%s", apiList(c.Sent), closed), true
	case len(c.Joins) > 0:
		return fmt.Sprintf("has joined another group: %s", g.groupList(c.Joins)), false
	case len(c.Groups) > 0:
		return fmt.Sprintf("has asked for another group: %s%s", g.groupList(c.Groups), closed), false
	case !c.InScope && len(c.Unknown) == 0: // it may belong to any scope
		return "", false
	}
	pattern := ""
	if c.AllTopics {
		pattern = "; it asked for all topics, and " + g.Broker.Meta.Load().TopicsText(g.Scope)
	}
	return fmt.Sprintf("has sent no group request; it sent %s%s%s", apiList(c.Sent), closed, pattern), false
}

// ignoredRebalance returns a clause if a connected client expired after it was told to rejoin.
func (g groupFacts) ignoredRebalance(c *broker.ClientTrace, out groups.Event) string {
	var previous groups.EventKind
	for _, e := range g.events {
		if e.Member == out.Member && e.Kind != out.Kind {
			previous = e.Kind
		}
	}
	if out.Kind != groups.EventExpired || previous != groups.EventToldToRebalance || !c.Connected {
		return ""
	}
	return "; it is still connected, but never rejoined after it was told of a rebalance"
}

// groupList formats group IDs and points out a likely typo.
func (g Group) groupList(ids []string) string {
	text := fmt.Sprintf("%q", ids)
	switch more := len(ids) - textfmt.MaxItems; {
	case len(ids) == 1:
		text = fmt.Sprintf("%q", ids[0])
	case more > 0:
		text = fmt.Sprintf("%q and %d more", ids[:textfmt.MaxItems], more)
	}
	if slices.ContainsFunc(ids, g.misspelled) {
		text += fmt.Sprintf(" (here it is %q: is one of them misspelled?)", g.id)
	}
	return text
}

func apiList(keys []wire.Key) string {
	var names []string
	for _, k := range keys {
		names = append(names, k.String())
	}
	return strings.Join(names, ", ")
}
