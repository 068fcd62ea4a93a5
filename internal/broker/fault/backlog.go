package fault

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// HasBacklog reports whether a request that q selects could be waiting, unread, behind one that a hold
// or pause blocks. It considers the connections that have sent any request with q's client, group and
// broker.
func (in *Injector) HasBacklog(q journal.RequestQuery) bool {
	q.Key = protocol.AnyKey
	return slices.ContainsFunc(in.Servers.Connections(), func(c *transport.Conn) bool { return c.Blocked.Load() != 0 && c.Requests.Has(q) })
}

// RepeatedDelay returns the longest delay of the active rules that select the requests of an API from
// a group's client, and have delayed more than one request. It returns 0 if there is none.
func (in *Injector) RepeatedDelay(key wire.Key, group, client string, broker int32) (longest time.Duration) {
	for _, r := range in.rules.all() {
		isForGroup := (r.Group == "" || r.Group == group) && strings.HasPrefix(group, r.Scope.prefix())
		if isForGroup && r.selectsHeader(key, client, broker) && !r.spent() && r.Acted() > 1 {
			longest = max(longest, r.Action.Delay)
		}
	}
	return longest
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
