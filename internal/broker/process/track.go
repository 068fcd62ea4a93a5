package process

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Track is the request stage after fault injection. It discards the requests of a crashed process
// and records what the others create. Produce and Fetch pass without a lock, except for a connection's
// first Fetch.
func (reg *Registry) Track(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	if err := r.DropIfSevered(); err != nil {
		return nil, err
	}
	noteWork(r)
	noteLeave(r)
	reg.noteOutsideFetch(r)
	reg.noteJoin(r, nil)
	resp, err := next(r)
	reg.noteJoin(r, resp)
	reg.noteOutsideMember(r, resp)
	switch resp := resp.(type) {
	case *kmsg.JoinGroupResponse:
		if code := wire.Code(resp.ErrorCode); code == wire.None || code == wire.MemberIDRequired {
			reg.joined(r, &resp.MemberID, resp.ErrorCode)
		}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		reg.joined(r, resp.MemberID, resp.ErrorCode)
	case *kmsg.ShareGroupHeartbeatResponse:
		reg.joined(r, resp.MemberID, resp.ErrorCode)
	case *kmsg.StreamsGroupHeartbeatResponse:
		reg.joined(r, &resp.MemberID, resp.ErrorCode)
	case *kmsg.InitProducerIDResponse:
		if id := r.Body.(*kmsg.InitProducerIDRequest).TransactionalID; id != nil && resp.ErrorCode == 0 {
			reg.initialized(*id, r.Session.Owner)
		}
	default:
		reg.restoreClientIDs(resp)
	}
	return resp, err
}

func (reg *Registry) joined(r *transport.Request, id *string, code int16) {
	if r.Session.Owner == nil || id == nil || *id == "" {
		return
	}
	reg.mu.Lock()
	defer reg.mu.Unlock()
	group := wire.GroupOf(r.Body)
	reg.members[memberKey{group, *id}] = member{originOf(r.Session.Owner), r.SentClientID}
	if l := reg.latest[r.Session.Owner]; l != nil && code == 0 {
		if len(l.joined) == 0 { // a later fetch belongs to this group
			l.workedFirst = l.owner.Working.Load()
		}
		if !l.joined[group] {
			l.producedFirst[group] = l.owner.Produced.Load()
		}
		l.joined[group] = true
		l.outcomes.note(group, true)
	}
}

func (reg *Registry) initialized(id string, owner *transport.Owner) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if owner == nil {
		delete(reg.transactions, id)
	} else {
		reg.transactions[id] = originOf(owner)
	}
}

// SentClientID returns the client.id with which a supervised process has joined as a member.
func (reg *Registry) SentClientID(group, member string) (id string, ok bool) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	m, ok := reg.members[memberKey{group, member}]
	return m.clientID, ok
}

// restoreClientIDs puts the client.id that each member sent into a group's description. The
// coordinator has the process name instead, which makes assignments repeatable.
func (reg *Registry) restoreClientIDs(resp protocol.Response) {
	restore := func(group, id string, clientID *string) {
		if sent, ok := reg.SentClientID(group, id); ok {
			*clientID = sent
		}
	}
	switch resp := resp.(type) {
	case *kmsg.DescribeGroupsResponse:
		for _, g := range resp.Groups {
			for i, m := range g.Members {
				restore(g.Group, m.MemberID, &g.Members[i].ClientID)
			}
		}
	case *kmsg.ShareGroupDescribeResponse:
		for _, g := range resp.Groups {
			for i, m := range g.Members {
				restore(g.GroupID, m.MemberID, &g.Members[i].ClientID)
			}
		}
	case *kmsg.StreamsGroupDescribeResponse:
		for _, g := range resp.Groups {
			for i, m := range g.Members {
				restore(g.Group, m.MemberID, &g.Members[i].ClientID)
			}
		}
	case *kmsg.ConsumerGroupDescribeResponse:
		for _, g := range resp.Groups {
			for i, m := range g.Members {
				restore(g.Group, m.MemberID, &g.Members[i].ClientID)
			}
		}
	}
}
