package broker

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/display"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// ClientTrace is what a client has asked for so far, for messages to a test that waits for it.
type ClientTrace struct {
	Client    string     // as the log of requests keeps it (Bounded), as are groups
	Sent      []wire.Key // which requests, in the order of the first of each
	Joins     []string   // groups that it asked to join
	Groups    []string   // groups that it asked about otherwise: first for their coordinator
	Unknown   []string   // topics that it asked for and that there aren't
	AllTopics bool       // it asked for all of them, as clients with a pattern do
	Connected bool
}

// ClientTraces are those of all clients, and of scripted members, in the order in which they came.
func (c *Cluster) ClientTraces() []*ClientTrace {
	var order []*ClientTrace
	traces := map[string]*ClientTrace{}
	_, requests := c.Journal.Requests(journal.RequestQuery{Key: protocol.AnyKey})
	type noted struct { // a client may have asked about tens of thousands of groups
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
	for _, n := range c.Servers.All() {
		for _, cn := range n.Connections() {
			if t := traces[display.Bounded(cn.ClientID())]; t != nil {
				t.Connected = true
			}
		}
	}
	m := c.Meta.Load()
	for _, s := range c.Journal.UnknownTopics.All() {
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
	slices.Sort(busy)
	return busy
}
