package broker

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// ClientTrace summarizes a client's requests, for the failure message of a wait.
type ClientTrace struct {
	Client    string     // shortened by display.Bounded, as are the group IDs
	Sent      []wire.Key // the APIs that it has used, in order of first use
	Joins     []string   // groups that it has tried to join
	Groups    []string   // groups that its other requests have named, such as FindCoordinator
	Unknown   []string   // requested topics that do not exist
	AllTopics bool       // it has requested all topics, as a regex subscription does
	Connected bool
	InScope   bool // one of its connections has used a name of the scope
}

// ClientTraces returns the traces of all clients and scripted members, in order of their first
// request. It omits those of other scopes.
func (c *Cluster) ClientTraces(scope string) []*ClientTrace {
	var order []*ClientTrace
	traces := map[string]*ClientTrace{}
	_, requests := c.Journal.Requests(journal.RequestQuery{Key: protocol.AnyKey, VisibleTo: scope})
	type noted struct { // a set, because a client may name tens of thousands of groups
		client, group string
		joins         bool
	}
	seen := map[noted]bool{}
	for i := range requests {
		e := &requests[i]
		t := traces[e.Client]
		if t == nil {
			t = &ClientTrace{Client: e.Client}
			traces[e.Client], order = t, append(order, t)
		}
		t.InScope = t.InScope || e.InScope(scope)
		if !slices.Contains(t.Sent, e.Key) {
			t.Sent = append(t.Sent, e.Key)
		}
		n := noted{e.Client, e.Group, e.Key == wire.JoinGroup || protocol.IsGroupHeartbeat(e.Key)}
		switch {
		case n.group == "" || seen[n]:
			continue
		case n.joins:
			t.Joins = append(t.Joins, n.group)
		default:
			t.Groups = append(t.Groups, n.group)
		}
		seen[n] = true
	}
	for _, cn := range c.Servers.Connections() {
		if t := traces[display.Bounded(cn.ClientID())]; t != nil && journal.Visible(scope, cn.Scope()) {
			t.Connected = true
		}
	}
	m := c.Meta.Load()
	for _, s := range append(c.Journal.ListedTopics.VisibleTo(scope), c.Journal.Discards.MissingTopics(scope)...) {
		switch t := traces[s.Client]; {
		case t == nil:
		case s.Topic == journal.AllTopics:
			t.AllTopics = true
		case m.Topic(s.Topic) == nil:
			t.Unknown = append(t.Unknown, s.Topic)
		}
	}
	return order
}

// Busy describes the requests in flight, including held and scripted ones. It runs on the loop.
func (c *Cluster) Busy() []string {
	busy := append(c.Servers.InFlight(), c.Scripts.InFlight()...)
	sorted.Sort(busy)
	return busy
}
