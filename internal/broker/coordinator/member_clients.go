package coordinator

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// Who speaks for a member, and what the test may call it. Kafka keeps the client id of a static classic member's first process and shows it for good; a test that pauses the
// member, or waits for it to fetch, means the process that has the member's place now.

type memberKey struct{ group, member string }

// MemberClient is who speaks for a member: a client on a connection, or a script.
type MemberClient interface {
	// ClientID is the client id under which it speaks.
	ClientID() string
	// Alive reports whether the member's heartbeats come through: it is connected, not paused, and its heartbeat does not stand at a hold.
	Alive() bool
	// Acts reports whether it may still do something by itself.
	Acts() bool
}

// MemberPeer is implemented by every transport.Peer that is not a connection.
type MemberPeer interface{ Member() MemberClient }

// memberOf is the member that a group request speaks for; ok is false where it names none.
func memberOf(body kmsg.Request) (k memberKey, ok bool) {
	switch req := body.(type) {
	case *kmsg.JoinGroupRequest:
		k = memberKey{req.Group, req.MemberID}
	case *kmsg.SyncGroupRequest:
		k = memberKey{req.Group, req.MemberID}
	case *kmsg.HeartbeatRequest:
		k = memberKey{req.Group, req.MemberID}
	case *kmsg.OffsetCommitRequest:
		k = memberKey{req.Group, req.MemberID}
	case *kmsg.ConsumerGroupHeartbeatRequest:
		k = memberKey{req.Group, req.MemberID}
	case *kmsg.ShareGroupHeartbeatRequest:
		k = memberKey{req.GroupID, req.MemberID}
	case *kmsg.StreamsGroupHeartbeatRequest:
		k = memberKey{req.Group, req.MemberID}
	}
	return k, k.member != ""
}

// senderOf is who speaks in a request of a member.
func (co *Groups) senderOf(r *transport.Request) MemberClient {
	if p, ok := r.Peer.(MemberPeer); ok {
		return p.Member()
	}
	last := transport.Slot[*connClient](r.Session)
	if *last == nil || (*last).client != r.ClientID || (*last).within != r.ClientInProcess() {
		*last = &connClient{
			conn: r.Peer.(*transport.Conn), client: r.ClientID, pauser: co.pauser,
			within: r.ClientInProcess(), subject: r.Subject(),
		}
	}
	return *last
}

// connClient is a client on a connection. Another may use the same connection, such as that of a proxy, and is not heard for it.
type connClient struct {
	conn   *transport.Conn
	client string
	pauser Pauser

	within  string // see transport.Request.ClientInProcess
	subject string // see transport.Request.Subject
}

func (s *connClient) ClientID() string { return s.client }

// Alive reports whether the client is connected and its heartbeats come through.
func (s *connClient) Alive() bool {
	c := s.conn
	return c.IsOpen() && !c.Blocked.Heartbeat() && !s.pauser.Paused(c.FullName(s.client), c.NodeID(), wire.Heartbeat)
}

func (s *connClient) Acts() bool { return s.Alive() && s.conn.Blocked.Load() == 0 }

// bindClient notes who speaks for the member that a request names. Ids that the group doesn't know are left out: a client may name any number of them,
// and whoever speaks for one would be kept for as long as the cluster runs. On the loop.
func (co *Groups) bindClient(sh *shard, w *waitingRequest) {
	if k, ok := memberOf(w.body); ok && w.sender != nil && sh.HasMember(k.group, k.member) {
		w.before = co.clients[k]
		co.clients[k] = w.sender
	}
}

// unbindClient takes back what heard noted: the coordinator rejected the request, so that another client than before that names the member doesn't speak for it. On the loop.
func (co *Groups) unbindClient(w *waitingRequest) {
	if k, ok := memberOf(w.body); ok && w.before != nil && w.before.ClientID() != w.sender.ClientID() && co.clients[k] == w.sender {
		co.clients[k] = w.before
	}
}

// trackClient notes who speaks for a new member (heard can't: it wasn't one yet), forgets members that are gone, and names in the event who speaks.
func (co *Groups) trackClient(ev *groups.Event) {
	k := memberKey{ev.Group, ev.Member}
	switch ev.Kind {
	case groups.EventJoined, groups.EventReplaced:
		delete(co.clients, memberKey{ev.Group, ev.Replaces})
		delete(co.paces, memberKey{ev.Group, ev.Replaces})
		if w := co.handling; w != nil && w.sender != nil {
			co.clients[k] = w.sender
		}
	case groups.EventCommitted, groups.EventOffsetsPending:
		return // they name who asked: of a transaction that is its producer
	}
	if v := co.clients[k]; v != nil {
		ev.ClientID = v.ClientID()
	}
	if w := co.handling; w != nil && ev.Kind == groups.EventFenced && ev.ClientID == "" {
		ev.ClientID = w.client.ID // nobody speaks for a member that has lost its place
	}
	switch ev.Kind {
	case groups.EventLeft, groups.EventExpired, groups.EventEvicted:
		delete(co.clients, k)
		delete(co.paces, k)
	}
}

// setClientIDs gives the members the client ids of those who speak for them. A member that was only read from the log keeps Kafka's. On the loop.
func (co *Groups) setClientIDs(s *groups.State) {
	for i := range s.Members {
		m := &s.Members[i]
		if v := co.clients[memberKey{s.ID, m.ID}]; v != nil {
			m.ClientID = v.ClientID()
		}
	}
}

// living reports whether a member counts as heartbeating: its client is connected, not paused and
// not known to have stopped, or its script is not silent. It runs on the loop.
func (co *Groups) living(group, member string) bool {
	k := memberKey{group, member}
	v, p := co.clients[k], co.paces[k]
	return v != nil && v.Alive() && (p == nil || !p.stopped)
}

// Silent reports whether a member can't be heard: its client isn't connected, or is paused, or its script is silent. On the loop.
func (co *Groups) Silent(group, member string) bool { return !co.living(group, member) }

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
