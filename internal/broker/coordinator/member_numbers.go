package coordinator

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// maxNumbered is how many memberships keep their numbers. Beyond that, the oldest one that has ended
// loses its number.
const maxNumbered = 4096

// memberNumbers numbers the members that one incarnation of a process has in one group. Only the
// loop changes it. The lock lets messages and timelines read it from any goroutine.
type memberNumbers struct {
	mu    sync.Mutex
	seats map[membership]*seat
	order []membership // the keys of seats, oldest first
}

type membership struct{ group, member string }

// instance is an incarnation's part in one group.
type instance struct {
	group string
	owner *transport.Owner
	seats []*seat // by client ID, and then in order of joining
}

// seat is a place for one member. A client that joins again under a new member ID takes a free seat,
// so an instance has only as many seats as it has had members at one time.
type seat struct {
	of     *instance
	client string // the client.id of its first member
	member string // the ID of its latest member
}

// MemberNumber returns a present or former member's number among those of its process, from 1. It
// returns 0 unless that process has had several members in the group at once. The numbers follow the
// order in which lockstep admits clients. It is safe for concurrent use.
func (co *Groups) MemberNumber(group, member string) int {
	n := &co.numbers
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.seats[membership{group, member}]
	if s == nil || len(s.of.seats) == 1 {
		return 0
	}
	return slices.Index(s.of.seats, s) + 1
}

// numberMember gives a seat to the member that an event adds, if a process sent the request.
func (co *Groups) numberMember(ev *groups.Event, from *members.Request) {
	if from == nil || (ev.Kind != groups.EventJoined && ev.Kind != groups.EventReplaced) {
		return
	}
	if c := connected(from.Sender); c != nil && c.conn.Owner != nil {
		co.numbers.add(membership{ev.Group, ev.Member}, c.conn.Owner, c.Within, ledgerEnv{co}.HasMember)
	}
}

func (n *memberNumbers) add(m membership, owner *transport.Owner, client string, isMember func(group, member string) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	former := n.seats[m] // a KIP-848 client keeps its member ID when it joins again
	if former == nil {
		n.order = append(n.order, m)
	} else if former.of.owner == owner && former.member == m.member {
		return
	}
	s := n.instanceOf(m.group, owner).freeSeat(client, isMember)
	s.member = m.member
	if n.seats == nil {
		n.seats = map[membership]*seat{}
	}
	n.seats[m] = s
	if len(n.order) <= maxNumbered {
		return
	}
	if i := slices.IndexFunc(n.order, func(m membership) bool { return !isMember(m.group, m.member) }); i >= 0 {
		delete(n.seats, n.order[i])
		n.order = slices.Delete(n.order, i, i+1)
	}
}

// instanceOf returns an incarnation's instance in a group, which is new if it has had no member.
func (n *memberNumbers) instanceOf(group string, owner *transport.Owner) *instance {
	for _, s := range n.seats {
		if s.of.owner == owner && s.of.group == group {
			return s.of
		}
	}
	return &instance{group: group, owner: owner}
}

// freeSeat returns a seat without a member, preferably the client's own. It adds one if all are taken.
func (in *instance) freeSeat(client string, isMember func(group, member string) bool) *seat {
	free := slices.DeleteFunc(slices.Clone(in.seats), func(s *seat) bool { return isMember(in.group, s.member) })
	if len(free) > 0 {
		return free[max(slices.IndexFunc(free, func(s *seat) bool { return s.client == client }), 0)]
	}
	at := len(in.seats)
	for at > 0 && in.seats[at-1].client > client {
		at--
	}
	in.seats = slices.Insert(in.seats, at, &seat{of: in, client: client})
	return in.seats[at]
}
