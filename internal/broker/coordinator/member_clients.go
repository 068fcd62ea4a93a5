package coordinator

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file tracks each member's current client. Kafka keeps reporting the client ID of a static
// classic member's first process. A test that pauses the member, or waits for it to fetch, means
// the process that is the member now.

type memberKey struct{ group, member string }

// MemberClient sends a member's requests. It is a client on a connection, or a scripted member.
type MemberClient interface {
	// ClientID returns the client ID of its requests.
	ClientID() string
	// Alive reports whether the member's heartbeats reach the coordinator: it is connected and not
	// paused, and no hold blocks its heartbeat.
	Alive() bool
	// Acts reports whether it can still send requests without the test's help.
	Acts() bool
	// Automatic reports whether it decides by itself which requests it sends.
	Automatic() bool
	// Prompt makes a client that has no heartbeat interval send a heartbeat.
	Prompt()
}

// MemberPeer is implemented by every transport.Peer that is not a connection.
type MemberPeer interface{ Member() MemberClient }

// memberOf returns the member that a group request names. ok is false if it names none.
func memberOf(body kmsg.Request) (k memberKey, ok bool) {
	k.group, k.member, _ = wire.MemberOf(body)
	return k, k.member != ""
}

// senderOf returns the client that sent a member's request.
func (co *Groups) senderOf(r *transport.Request) MemberClient {
	if p, ok := r.Peer.(MemberPeer); ok {
		return p.Member()
	}
	last := transport.Slot[*connClient](r.Session)
	if *last == nil || (*last).client != r.ClientID || (*last).within != r.ClientInProcess() {
		*last = &connClient{
			conn: r.Peer.(*transport.Conn), client: r.ClientID, pauser: co.pauser,
			within: r.ClientInProcess(), subject: r.Subject(), named: r.Session.Software != "",
		}
	}
	return *last
}

// connClient is a client on a connection. Several clients can share a connection, for example
// through a proxy. Each of them gets its own connClient.
type connClient struct {
	conn   *transport.Conn
	client string
	pauser Pauser

	within  string // see transport.Request.ClientInProcess
	subject string // see transport.Request.Subject
	named   bool   // it has sent a software name
}

func (s *connClient) ClientID() string { return s.client }

// Alive reports whether the client is connected and its heartbeats reach the coordinator.
func (s *connClient) Alive() bool {
	return s.conn.IsOpen() && !s.conn.Blocked.Heartbeat() && !s.paused()
}

func (s *connClient) Acts() bool      { return s.Alive() && s.conn.Blocked.Load() == 0 }
func (s *connClient) Automatic() bool { return true }
func (s *connClient) Prompt()         {}

func (s *connClient) paused() bool {
	return s.pauser.Paused(s.conn.FullName(s.client), s.conn.NodeID(), wire.Heartbeat)
}

// crashed reports whether the client belongs to a supervised process that has ended.
func (s *connClient) crashed() bool { return s.conn.Owner != nil && s.conn.Owner.CutOff.Load() }

// bindClient makes a request's sender the current client of the member that it names. It ignores
// member IDs that the group does not know: a client can send any number of them, and their entries
// would never be removed. It runs on the loop.
func (co *Groups) bindClient(sh *shard, w *waitingRequest) {
	if k, ok := memberOf(w.body); ok && w.sender != nil && sh.HasMember(k.group, k.member) {
		w.before = co.clients[k]
		co.clients[k] = w.sender
	}
}

// unbindClient undoes bindClient for a rejected request, so that a different client cannot take
// over a member just by naming it. It runs on the loop.
func (co *Groups) unbindClient(w *waitingRequest) {
	if k, ok := memberOf(w.body); ok && w.before != nil && w.before.ClientID() != w.sender.ClientID() && co.clients[k] == w.sender {
		co.clients[k] = w.before
	}
}

// trackClient records the client of a new member, which bindClient skipped because the member did
// not exist yet. It also forgets removed members, and sets the event's ClientID to the member's
// current client.
func (co *Groups) trackClient(sh *shard, ev *groups.Event) {
	k := memberKey{ev.Group, ev.Member}
	switch ev.Kind {
	case groups.EventJoined, groups.EventReplaced:
		co.forgetClient(memberKey{ev.Group, ev.Replaces})
		if w := co.handling; w != nil && w.sender != nil {
			co.clients[k] = w.sender
		}
	case groups.EventCommitted, groups.EventOffsetsPending:
		return // these already name their sender, which for a transaction is the producer
	}
	if v := co.clients[k]; v != nil {
		ev.ClientID = v.ClientID()
	}
	if w := co.handling; w != nil && ev.Kind == groups.EventFenced && ev.ClientID == "" {
		ev.ClientID = w.client.ID // a fenced member has no current client
	}
	switch ev.Kind {
	case groups.EventLeft, groups.EventExpired, groups.EventEvicted:
		co.forgetClient(k)
	case groups.EventFenced:
		if !sh.HasMember(k.group, k.member) {
			co.forgetClient(k)
		}
	}
}

func (co *Groups) forgetClient(k memberKey) {
	delete(co.clients, k)
	delete(co.paces, k)
}

// forgetLostClients forgets the members that the previous coordinator had not written to the log of
// a newly loaded shard. No event reports their removal.
func (co *Groups) forgetLostClients(sh *shard) {
	for k := range co.clients {
		if co.partitionOf(sh.node, k.group) == sh.partition && !sh.HasMember(k.group, k.member) {
			co.forgetClient(k)
		}
	}
}

// setClientIDs gives each member the ID of its current client. A member that is known only from the
// log keeps the ID that Kafka would report. It runs on the loop.
func (co *Groups) setClientIDs(s *groups.State) {
	for i := range s.Members {
		m := &s.Members[i]
		if v := co.clients[memberKey{s.ID, m.ID}]; v != nil {
			m.ClientID = v.ClientID()
		}
	}
}

// isHeartbeating reports whether a member counts as heartbeating: its client is connected, not
// paused and not known to have stopped, or it is a scripted member that is not silent. It runs on
// the loop.
func (co *Groups) isHeartbeating(group, member string) bool {
	k := memberKey{group, member}
	v, p := co.clients[k], co.paces[k]
	return v != nil && v.Alive() && (p == nil || !p.stopped)
}

// Silent reports whether a member does not count as heartbeating. See isHeartbeating. It runs on
// the loop.
func (co *Groups) Silent(group, member string) bool { return !co.isHeartbeating(group, member) }

// ClientOf returns a member's current client, or nil. It runs on the loop.
func (co *Groups) ClientOf(group, member string) MemberClient {
	return co.clients[memberKey{group, member}]
}

// MemberConns returns the open connections of all members. It runs on the loop.
func (co *Groups) MemberConns() (conns []*transport.Conn) {
	for _, v := range co.clients {
		if s, ok := v.(*connClient); ok && s.conn.IsOpen() {
			conns = append(conns, s.conn)
		}
	}
	return conns
}

// ClientCount returns the number of members whose client is known. It runs on the loop.
func (co *Groups) ClientCount() int { return len(co.clients) }
