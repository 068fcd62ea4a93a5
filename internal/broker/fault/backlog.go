package fault

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// Backlog describes the connections on which a request that q selects could be waiting, unread,
// behind one that a hold or pause blocks. It considers the connections that have sent any request
// with q's client, group and broker.
func (in *Injector) Backlog(q journal.RequestQuery) (blocked []string) {
	q.Key = protocol.AnyKey
	for _, c := range in.Servers.Connections() {
		if key := c.Blocked.Load(); key != 0 && c.Requests.Has(q) {
			blocked = append(blocked, fmt.Sprintf("a hold or pause blocks the %s of client %q, and with it all later requests on that connection",
				wire.Key(key-1), c.ClientID()))
		}
	}
	sorted.Sort(blocked)
	return slices.Compact(blocked)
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
