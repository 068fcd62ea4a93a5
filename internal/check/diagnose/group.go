package diagnose

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Group diagnoses one consumer group.
type Group struct {
	Cluster
	id string
}

// Group returns the diagnoses of a group, which need not exist.
func (c Cluster) Group(id string) Group { return Group{c, id} }

func (g Group) state() (s groups.State) {
	g.Broker.Loop.Inspect(func() { s, _ = g.Broker.Groups.State(g.id) })
	return s
}

// label names a member in a message.
func (g Group) label(m groups.MemberState) string {
	return MemberLabel(display.Numbers(g.Broker.Groups.MemberNumber).Member(g.id, m))
}

// Membership explains why the group is not stable with at least n members, including the named
// ones. n is 0 if no number is expected. The headline is "" unless an ExpectMembers is unmet.
func (g Group) Membership(n int, members ...string) (headline string, hints []string) {
	s := g.state()
	var expected groupcontrol.Expectation
	var unloaded bool
	g.Broker.Loop.Inspect(func() { expected, unloaded = g.Broker.Groups.Expected(g.id), g.Broker.Groups.Leaderless(g.id) })
	hints = append(g.badSubscriptions(s), textfmt.Few(g.silentMembers(s), "members")...)
	missing := slices.DeleteFunc(slices.Clone(members), func(name string) bool { return HasMember(s, name) })
	enough := len(s.Members) >= max(n, expected.N)
	// Without a coordinator, members would look like clients that failed to join.
	if !unloaded && (!enough || len(missing) > 0) {
		hints = slices.Concat(hints, g.nonMembers(s, missing, n > 0 && enough), textfmt.Few(g.duplicateInstances(s), "instance ids"))
	}
	return expectationText(expected, len(s.Members)), hints
}

// UnknownMember reports whether the group has members, and none of them has or has replaced this name.
func (g Group) UnknownMember(name string) bool {
	s := g.state()
	return len(s.Members) > 0 && !HasMember(s, name) && g.successor(s, name, g.departures()[display.Bounded(name)]) == ""
}

// expectationText describes an unmet ExpectMembers. An empty group has a more basic problem, so it
// gets "".
func expectationText(e groupcontrol.Expectation, members int) string {
	switch {
	case members >= e.N || members == 0:
		return ""
	case e.Missed == "":
		return fmt.Sprintf("ExpectMembers(%d) is still waiting, there %s", e.N, are(members, "member"))
	}
	return fmt.Sprintf("ExpectMembers(%d) was missed, %s", e.N, e.Missed)
}

func are(n int, thing string) string {
	if n == 1 {
		return "is 1 " + thing
	}
	return "are " + textfmt.Count(n, thing)
}

// badSubscriptions lists members that subscribe to unknown topics, or by a pattern that may match
// none.
func (g Group) badSubscriptions(s groups.State) (hints []string) {
	n := 0
	for _, m := range s.Members {
		unknown, pattern := slices.ContainsFunc(m.Subscribed, func(topic string) bool { return !g.Broker.Meta.HasTopic(topic) }), patternUnmatched(m)
		if !unknown && !pattern {
			continue
		}
		if n++; n > textfmt.MaxItems {
			continue
		}
		if unknown {
			hints = append(hints, fmt.Sprintf("%s subscribes to %s", g.label(m), g.missingTopics(m.Subscribed)))
		} else {
			hints = append(hints, fmt.Sprintf("%s subscribes to /%s/ and has no target partitions: does the pattern match a topic? %s", g.label(m), display.Name(m.SubscribedRegex), g.Broker.Meta.TopicsText()))
		}
	}
	return textfmt.FewOf(hints, n, "members")
}

// duplicateInstances lists instance IDs that two processes use. Kafka fences the older process.
func (g Group) duplicateInstances(s groups.State) (hints []string) {
	fenced := map[string]groups.Event{}
	for _, e := range g.Broker.Journal.History(g.id) {
		switch {
		case e.Kind == groups.EventReplaced:
			delete(fenced, e.InstanceID)
		case e.Kind == groups.EventFenced && e.InstanceID != "":
			fenced[e.InstanceID] = e
		}
	}
	for _, m := range s.Members {
		if e, ok := fenced[m.InstanceID]; ok && e.Member != m.ID {
			hints = append(hints, fmt.Sprintf("two processes have the instance id %q: client %q was fenced at +%.3fs, as client %q has taken its place",
				display.Bounded(m.InstanceID), display.Bounded(e.ClientID), e.At.Sub(g.Broker.Journal.StartedAt()).Seconds(), display.Bounded(m.ClientID)))
		}
	}
	return hints
}

// silentMembers lists members that have stopped sending heartbeats and have not expired yet.
func (g Group) silentMembers(s groups.State) (hints []string) {
	now := g.Broker.Clock.Now()
	g.Broker.Loop.Inspect(func() {
		for _, m := range s.Members {
			if left := m.SessionDeadline.Sub(now); left > 0 && !g.Broker.Groups.Status(g.id, m.ID).Heartbeats() {
				hints = append(hints, fmt.Sprintf("%s is not sending heartbeats; its session expires in %s of broker time; %s to skip the wait",
					g.label(m), left.Round(time.Millisecond), g.Broker.Audience.Pick("use FastForward", "fast-forward the clock")))
			}
		}
	})
	return hints
}
