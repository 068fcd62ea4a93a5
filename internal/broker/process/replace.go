package process

import (
	"cmp"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// origin is the start of a process that has created a member or a transaction.
type origin struct {
	owner *transport.Owner // nil for a client outside every process
	// restarts distinguishes the starts of an instance of the HTTP API, which share their owner.
	restarts uint64
}

func originOf(owner *transport.Owner) origin {
	if owner == nil {
		return origin{}
	}
	return origin{owner, owner.Restarts.Load()}
}

// isReplaced reports whether the process has started again since.
func (o origin) isReplaced() bool {
	return o.owner != nil && o.owner.IsReplacedSince(o.restarts)
}

func (l *Link) owns(o origin) bool { return o.owner == l.owner }

// Replaced removes the pause, transactions and members that would block the next incarnation. It is
// called after CutOff. unreleased.go describes an exception.
func (l *Link) Replaced() {
	l.owner.Replaced.Store(true)
	l.makeWay()
}

func (l *Link) makeWay() {
	l.Drain() // a request in progress may still create a member
	// Usually there is no pause.
	_ = l.reg.Faults.Resume(fault.Target{Client: l.owner.FullName, Called: "-"})
	l.reg.release(l.owner.FullName, func(string) bool { return true })
	l.reg.skipTimeouts(l.owns)
}

// FinishRestarts ends the transactions and members that restarts could not end, because their
// coordinator was down.
func (reg *Registry) FinishRestarts() { reg.skipTimeouts(origin.isReplaced) }

func (reg *Registry) skipTimeouts(of func(origin) bool) {
	if reg.KafkaTimings {
		return
	}
	reg.abortTransactions(of)
	found := reg.membersOf(of, nil, func(group string, m model.MemberState) bool {
		// Under KIP-848 a static member can be taken over only after it has left.
		if m.InstanceID != "" && m.Protocol != groupstate.Classic && m.Epoch >= 0 {
			reg.keepUnreleased(group, m, cmp.Or(reg.members[memberKey{group, m.ID}].owner, reg.Groups.OwnerOf(group, m.ID)))
		}
		return m.InstanceID != ""
	})
	evict(found, reg.Controls.EvictReplaced)
}
