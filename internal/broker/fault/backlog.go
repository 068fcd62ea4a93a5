package fault

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// HasBacklog reports whether a request that q selects could be waiting, unread, behind one that a hold
// or pause blocks. It considers the connections that have sent any request with q's client, group and
// broker.
func (in *Injector) HasBacklog(q journal.RequestQuery) bool {
	q.Key = protocol.AnyKey
	return slices.ContainsFunc(in.Servers.Connections(), func(c *transport.Conn) bool { return c.Blocked.Load() != 0 && c.Requests.Has(q) })
}

// Senders returns a query for the requests of the clients that a rule selects.
func (r *Rule) Senders() journal.RequestQuery {
	return journal.RequestQuery{Key: protocol.AnyKey, Client: r.Client, Group: r.Group, Broker: r.Broker, Scope: r.Scope.prefix()}
}

// Withholding names the pauses and isolations, and the holds that block a request. It uses no
// channel, so it may be called from outside the cluster's bubble.
func (in *Injector) Withholding() []string {
	names := in.pauses.names("")
	for _, rule := range in.rules.all() {
		if gate := cmp.Or(rule.Action.Hold, rule.Action.HoldReply); gate != nil && len(gate.Waiting()) > 0 {
			names = append(names, gate.Name)
		}
	}
	return names
}
