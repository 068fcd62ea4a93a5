package diagnose

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// groupFacts is a snapshot of a group and its clients. The causes that concern its input also read
// the running broker.
type groupFacts struct {
	Group
	state     groups.State
	events    []groups.Event            // without commits
	topics    map[string]bool           // those that members subscribe to or own
	silent    map[string]string         // by member ID, the result of silence
	rejected  []journal.RejectedRequest // joins
	malformed []Finding                 // see malformedFindings
	expected  int                       // the argument of ExpectMembers
	unloaded  bool                      // its coordinator is not running

	lastCommit, lastFastForward time.Time
}

// facts takes the snapshot. history holds the events of the cluster.
func (g Group) facts(history []groups.Event) groupFacts {
	f := groupFacts{Group: g, topics: map[string]bool{}, silent: map[string]string{}}
	for _, e := range history {
		switch {
		case e.Kind == journal.EventTimeMoved:
			f.lastFastForward = e.At
		case e.Group != g.id:
		case e.Kind == groups.EventCommitted:
			f.lastCommit = e.At
		default:
			f.events = append(f.events, e)
		}
	}
	co := g.Broker.Groups
	g.Broker.Loop.Inspect(func() {
		f.state, _ = co.State(g.id)
		f.rejected, f.expected, f.unloaded = g.Broker.Journal.Unresolved.Of(g.id), co.Expected(g.id).N, co.Leaderless(g.id)
		f.malformed = g.malformedFindings(f.state)
		for _, m := range f.state.Members {
			if !co.Status(g.id, m.ID).Heartbeats() || co.Clients(g.id).IsLockedOut(m.ID) {
				f.silent[m.ID] = f.silence(m.ID)
			}
		}
		for _, id := range co.Stalled(f.state) {
			f.silent[id] = f.silence(id)
		}
	})
	for _, m := range f.state.Members {
		for _, topic := range m.Subscribed {
			f.topics[topic] = true
		}
		for topic := range m.Owned {
			f.topics[topic] = true
		}
	}
	return f
}

// silence says why the coordinator gets no heartbeats from a member, with %s for its label. It runs on
// the loop.
func (g groupFacts) silence(member string) string {
	clients := g.Broker.Groups.Clients(g.id)
	if clients.IsLockedOut(member) {
		return "%s was fenced, and a static KIP-848 member cannot rejoin; restart its client, or evict it"
	}
	c := clients.Client(member)
	if c != nil {
		// A pause stands for a client that hangs.
		link := c.Link()
		if isBlocked := link.Held || g.Broker.Groups.IsDelayed(g.id, member); isBlocked && link.Open && !link.Paused {
			return "the test blocks the heartbeats of %s"
		}
		if link.Reachable() && g.isRefused(member) {
			return "the coordinator rejects the requests of %s"
		}
	}
	return "%s is not sending heartbeats" + whySilent(c)
}

// isRefused reports whether the coordinator has rejected a member's request since its latest heartbeat.
func (g groupFacts) isRefused(member string) bool {
	i := slices.IndexFunc(g.state.Members, func(m groups.MemberState) bool { return m.ID == member })
	return i >= 0 && slices.ContainsFunc(g.events, func(e groups.Event) bool {
		return e.Kind == groups.EventRefused && e.Member == member && e.At.After(g.state.Members[i].LastHeartbeat)
	})
}

// whySilent returns "" if the reason is unknown, or is a pause, which has its own line.
func whySilent(c *members.Client) string {
	if c == nil || c.Scripted {
		return ""
	}
	switch link := c.Link(); {
	case link.Crashed:
		return "; its process ended without leaving the group"
	case link.SentUnserved:
		return "; it has not reconnected since its request with a version that is not served"
	case link.Reachable():
		return "; its client is still connected and has not left the group"
	case !link.Open && !link.Paused && link.DroppedAt.IsZero():
		return "; its client disconnected without leaving the group"
	}
	return ""
}

// live returns the number of members that send heartbeats.
func (g groupFacts) live() int { return len(g.state.Members) - len(g.silent) }

// missing returns the members that the wait names and the group lacks.
func (g groupFacts) missing(w Wait) []string {
	return slices.DeleteFunc(slices.Clone(w.Named), func(name string) bool { return HasMember(g.state, name) })
}

// lacksMembers reports whether the wait needs another running client.
func (g groupFacts) lacksMembers(w Wait) bool {
	return g.live() < max(w.Size, g.expected) || len(g.missing(w)) > 0
}

// isInUse reports whether a client or a running process of the test is or wants to be in the group.
func (g groupFacts) isInUse() bool {
	wasMember := func(p Process) bool {
		return p.Running && slices.ContainsFunc(g.events, func(e groups.Event) bool { return e.ClientID == p.Name })
	}
	asked := func(c *transport.Conn) bool {
		return c.Requests.Has(journal.RequestQuery{Key: protocol.AnyKey, Group: g.id})
	}
	isOut := func(r journal.RejectedRequest) bool { return !r.MayHaveJoined }
	return len(g.state.Members) > 0 || slices.ContainsFunc(g.rejected, isOut) ||
		slices.ContainsFunc(g.Processes, wasMember) || slices.ContainsFunc(g.Broker.Servers.Connections(), asked)
}
