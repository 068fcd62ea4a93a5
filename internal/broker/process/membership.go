package process

import (
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Membership is what an incarnation that has ended has done with its group members.
type Membership int

// The values of Membership.
const (
	Unseen    Membership = iota // no client can be attributed to it
	Unknown                     // it had clients, but neither of the following applies
	Left                        // it has left a group, and has no member now
	Abandoned                   // a member that is meant to leave is still in its group
)

// noteLeave records a request with which a member of a process leaves its group for good.
func noteLeave(r *transport.Request) {
	if owner := r.Session.Owner; owner != nil {
		if leave, _ := wire.LeaveOf(r.Body); leave.Final {
			owner.Left.Store(true)
		}
	}
}

// Membership inspects the groups, so it must not run on the loop.
func (l *Link) Membership() Membership {
	reg := l.reg
	members := reg.membersOf(l.owns, nil, func(string, model.MemberState) bool { return false })
	abandons := false
	reg.Loop.Inspect(func() {
		for group, own := range members {
			state, _ := reg.Groups.State(group)
			for _, m := range own {
				abandons = abandons || !groupstate.StaysAtClose(state, m.InstanceID)
			}
		}
	})
	reg.mu.Lock()
	defer reg.mu.Unlock()
	switch {
	case abandons:
		return Abandoned
	case len(members) == 0 && l.owner.Left.Load():
		return Left
	case l.HasConnected() || l.suspect != nil: // a program with a fixed address uses the cluster's
		return Unknown
	}
	return Unseen
}
