package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file tells package members about the faults that no request or event of a shard shows.
// FastForward and the waits would otherwise lose a live member, or keep a silent one.

// BrokerStops notes the live members of a broker's groups. Call it before their clients can notice the
// stop, because a client that then closes its connection would count as gone. It runs on the loop.
func (co *Groups) BrokerStops(broker int32) {
	for _, id := range co.clients.Occupied() {
		if sh := co.shardNow(id); sh != nil && sh.node == broker {
			co.clients.Group(id).Displace(time.Now(), sh)
		}
	}
}

// inRebalance returns the members whose JoinGroup or SyncGroup waits in a shard.
func (sh *shard) inRebalance() (all []membership) {
	for _, w := range sh.waiting {
		if key := wire.Key(w.Body.Key()); key == wire.JoinGroup || key == wire.SyncGroup {
			group, member, _ := wire.MemberOf(w.Body)
			all = append(all, membership{group, member})
		}
	}
	return all
}

// Resumed gives the disconnected members of some clients time to reconnect. triedToReconnect gets a
// client's full name and its coordinator. It runs on the loop.
func (co *Groups) Resumed(triedToReconnect func(client string, broker int32) bool) {
	for _, id := range co.clients.Occupied() {
		co.clients.Group(id).ExpectReconnects(time.Now(), func(client *members.Client) bool {
			c := connected(client)
			return c != nil && triedToReconnect(c.conn.FullName(c.ID), c.conn.NodeID())
		})
	}
}

// Blocked records that a hold or pause blocks a request. A member's heartbeat may be the first request
// on its connection. It runs on the connection's goroutine.
func (co *Groups) Blocked(r *transport.Request) {
	if _, isHeartbeat := r.Body.(*kmsg.HeartbeatRequest); !isHeartbeat || r.Conn() == nil {
		return
	}
	group, member, _ := wire.MemberOf(r.Body)
	sender := co.senderOf(r)
	co.Loop.Post(func() {
		clients := co.clients.Group(group)
		if current := clients.Client(member); current != nil && current.ID == sender.ID {
			clients.NoteSender(member, sender)
		}
	})
}
