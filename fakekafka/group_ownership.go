package fakekafka

import (
	"fmt"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Interruption is a period in which a partition that once had an owner had none.
type Interruption struct {
	Topic     string
	Partition int32
	From      string    // the previous owner's client ID or group.instance.id
	To        string    // the next owner; "" while there is none
	Lost      time.Time // by the brokers' clock
	Regained  time.Time // zero while there is no owner
	Cause     string    // how the previous owner lost the partition
	// FastForwarded is the part of Duration that FastForward skipped. Under ManualClock it equals
	// Duration.
	FastForwarded time.Duration
}

// Duration returns how long the partition had no owner, or 0 if it still has none. It is also 0 if
// the brokers' clock did not move meanwhile; To tells the two cases apart.
func (i Interruption) Duration() time.Duration {
	if i.Regained.IsZero() {
		return 0
	}
	return i.Regained.Sub(i.Lost)
}

// String describes the interruption in one line.
func (i Interruption) String() string {
	if i.Regained.IsZero() {
		return fmt.Sprintf("%s-%d: no owner since %s lost it (%s)",
			display.Name(i.Topic), i.Partition, display.Name(i.From), display.OneLine(i.Cause))
	}
	skipped := ""
	if i.FastForwarded > 0 && i.FastForwarded < i.Duration() { // under ManualClock the two are always equal
		skipped = fmt.Sprintf(", of which FastForward moved %s", i.FastForwarded)
	}
	return fmt.Sprintf("%s-%d: no owner for %s%s, from %s to %s (%s)",
		display.Name(i.Topic), i.Partition, i.Duration(), skipped, display.Name(i.From), display.Name(i.To), display.OneLine(i.Cause))
}

// Interruptions returns the periods in which a partition had no owner, ordered by their start. It
// keeps the latest 4,096 that have ended, or four per partition if that is more.
//
// An eager rebalance interrupts every partition, and any other rebalance those that move. A
// partition is not interrupted if it returns to a static member after its restart, or if its topic
// is deleted.
//
// The number and order of the periods do not depend on the clock. In a synctest bubble or under
// ManualClock, a period can have a Duration of zero.
func (g *Group) Interruptions() []Interruption {
	g.awaitOwnMembers()
	var all []Interruption
	for _, in := range readLedger(g, func(lg *ledger.Group) []ownership.Interruption { return lg.Ownership.Interruptions() }) {
		if g.involvesGuest(in.From, in.To) {
			continue
		}
		out := Interruption{
			Topic: in.Topic, Partition: in.Partition, From: in.From, To: in.To,
			Lost: in.Lost, Regained: in.Regained, Cause: in.Cause,
		}
		if !in.Regained.IsZero() {
			out.FastForwarded = g.k.skipped.between(in.Lost, in.Regained)
		}
		all = append(all, out)
	}
	return all
}

// DoubleOwners describes each time a partition was assigned to a member while another member still
// owned it. A member owns a partition until it gives it up, leaves or is removed. A static member
// whose client has stopped is no second owner. In a cooperative rebalance, the leader's assignment counts,
// even if the owner releases the partition before the other member has received that assignment.
//
//go:noinline
func (g *Group) DoubleOwners() []string {
	return unlessGuests(g, func() []string {
		var all []string
		for _, f := range readLedger(g, (*ledger.Group).DoubleOwners) {
			all = append(all, f.Text)
		}
		return all
	})
}

// RequireNoDoubleOwner fails the test if [Group.DoubleOwners] is not empty or no client has used
// the group.
func (g *Group) RequireNoDoubleOwner(tb testing.TB) {
	tb.Helper()
	g.k.skipIfReal(tb)
	whole := g.k.Group(g.id) // Only does not apply
	fatalIfError(tb, unlessGuests(g, func() error {
		return whole.checkNoFindings("wanted never two owners of a partition", "got", (*ledger.Group).DoubleOwners)
	}))
}

// ownedState is State with what the clients own; see [progress.ClientView].
func (g *Group) ownedState() GroupState {
	s := GroupState{ID: g.id}
	g.k.core.Backend.Look(func() {
		if have, ok := g.k.core.Backend.GroupState(g.id); ok {
			s = g.withoutGuests(g.clientView(have))
		}
	})
	return s
}

// clientView runs on the control loop.
func (g *Group) clientView(s GroupState) GroupState { return progress.ClientView(g.k.core.Backend, s) }
