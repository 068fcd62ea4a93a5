package ownership

import (
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/model"
)

// The classic protocol has no message for a revocation. A client gives up partitions before it
// sends JoinGroup: all of them if it is eager, and otherwise those that the request does not list.

// isEager reports whether an assignor supports only the eager protocol. A client that uses one may
// still list its former partitions, as a hint for the next assignment.
func isEager(assignor string) bool {
	return assignor == "range" || assignor == "roundrobin" || assignor == "sticky"
}

// JoinRequested releases what a member's client has given up before its JoinGroup request. That
// holds whether or not the coordinator accepts the request or starts a rebalance.
func (g *Group) JoinRequested(req *kmsg.JoinGroupRequest, now time.Time) {
	if len(req.Protocols) == 0 {
		return
	}
	if d, hasDeparted := g.departed[req.MemberID]; hasDeparted {
		for p := range g.unclaimed(req, d.member.protocol, d.held) {
			delete(d.held, p)
		}
		g.Reinstate(req.MemberID, now)
	}
	m := g.members[req.MemberID]
	if m == nil || !m.classic {
		return
	}
	g.expectAssignment(m)
	reason := ""
	if req.Reason != nil {
		reason = *req.Reason
	}
	g.giveUp(m, g.unclaimed(req, m.protocol, m.held), g.loss(m, now, model.EventRejoined, reason), "before it rejoined")
}

// unclaimed returns the holdings that a client has given up before its JoinGroup request.
func (g *Group) unclaimed(req *kmsg.JoinGroupRequest, assignor string, held map[*partition]*Holding) map[*partition]*Holding {
	// The assignor in use decides. The others that the client offers say nothing about its state.
	inUse := req.Protocols[max(0, slices.IndexFunc(req.Protocols, func(p kmsg.JoinGroupRequestProtocol) bool {
		return p.Name == assignor
	}))]
	dropped := maps.Clone(held)
	if len(dropped) > 0 && !isEager(inUse.Name) {
		sub, _ := assignors.DecodeSubscription(inUse.Metadata) // an invalid one claims nothing
		for _, tp := range sub.Owned {
			delete(dropped, g.find(TopicPartition{tp.Topic, tp.Partition}))
		}
	}
	return dropped
}

// JoinAccepted records the assignor that a JoinGroup response names. A cooperative client that is
// told to use an eager assignor gives up all its partitions.
func (g *Group) JoinAccepted(memberID, assignor string, now time.Time) {
	m := g.members[memberID]
	if m == nil {
		return
	}
	m.protocol, m.isInRound = assignor, true
	if len(m.held) > 0 && isEager(assignor) {
		cause := "the group changed to the eager assignor " + assignor
		g.giveUp(m, m.held, g.loss(m, now, model.EventRevoked, cause), cause)
	}
}

func (g *Group) giveUp(m *member, held map[*partition]*Holding, why loss, cause string) {
	partitions := inOrder(held)
	for _, p := range partitions {
		g.release(m, p, why)
	}
	g.recordRevocation(m, partitions, why.at, cause)
}
