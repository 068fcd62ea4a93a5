package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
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
// client's full name, its member ID and its coordinator. It runs on the loop.
func (co *Groups) Resumed(triedToReconnect func(client, member string, broker int32) bool) {
	for _, id := range co.clients.Occupied() {
		co.clients.Group(id).ExpectReconnects(time.Now(), func(client *members.Client) bool {
			c := connected(client)
			return c != nil && triedToReconnect(c.conn.FullName(c.ID), c.member, c.conn.NodeID())
		})
	}
}

// Blocked records that a hold or pause blocks a request. It runs on the connection's goroutine.
func (co *Groups) Blocked(r *transport.Request) {
	if r.Conn() == nil {
		return
	}
	switch req := r.Body.(type) {
	case *kmsg.HeartbeatRequest:
		co.heartbeatBlocked(r)
	case *kmsg.FetchRequest:
		co.fetchBlocked(r, req)
	}
}

// fetchBlocked finds the member that has sent a fetch by the first partition that the fetch lists.
func (co *Groups) fetchBlocked(r *transport.Request, req *kmsg.FetchRequest) {
	if len(req.Topics) == 0 || len(req.Topics[0].Partitions) == 0 { // it is not the first of its session
		return
	}
	first := req.Topics[0]
	tp := ledger.TopicPartition{Topic: first.Topic, Partition: first.Partitions[0].Partition}
	if t := co.Meta.Load().TopicByID(first.TopicID); t != nil {
		tp.Topic = t.Name
	}
	// senderOf would keep the client for later requests, with only the traits that a fetch shows.
	sender := &members.Client{ID: r.ClientID, Within: r.ClientInProcess()}
	if owner := r.Conn().Owner; owner != nil {
		sender.Process = processOf(owner)
	}
	co.Loop.Post(func() {
		for _, id := range co.clients.Occupied() {
			if owners := co.ledger.Ownership(id); owners != nil && owners.Owner(tp) != nil {
				co.clients.Group(id).NoteHeldFetch(owners.Owner(tp).Member, sender)
			}
		}
	})
}

// heartbeatBlocked notes the connection of a member's heartbeat, which may be the first request on it.
func (co *Groups) heartbeatBlocked(r *transport.Request) {
	group, member, _ := wire.MemberOf(r.Body)
	sender := co.senderOf(r)
	co.Loop.Post(func() {
		clients := co.clients.Group(group)
		if current := clients.Client(member); current != nil && current.ID == sender.ID {
			clients.NoteSender(member, sender)
		}
	})
}
