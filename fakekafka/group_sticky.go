package fakekafka

import (
	"cmp"
	"errors"
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Moved is a partition whose owner changed.
type Moved struct {
	Topic     string
	Partition int32
	From, To  string // client ID or group.instance.id; To is "" if there is no owner
}

// Moved returns the partitions that the latest rebalance took from members that are still in the
// group. A rebalance lasts until the group has settled. It includes the second round of the
// cooperative protocol and any change that happens meanwhile.
//
// The restart of a static member is no rebalance, unless its client starts one. A franz-go leader
// with cooperative-sticky often does.
func (g *Group) Moved() []Moved {
	g.awaitOwnMembers()
	var all []Moved
	for _, m := range readLedger(g, func(lg *ledger.Group) []ownership.Move { return lg.Ownership.Moved() }) {
		if !g.involvesGuest(m.From, m.To) {
			all = append(all, Moved{m.Topic, m.Partition, m.From, m.To})
		}
	}
	return all
}

// RequireSticky fails the test if [Group.Moved] lists more partitions than had to move to spread
// them as evenly as the members' subscriptions allow, or if no client has used the group. If the
// group changed again before it had settled, the moves that each change needed are added up.
//
// It judges the present moment, so wait for the end of the rebalance first.
func (g *Group) RequireSticky(tb testing.TB) {
	tb.Helper()
	g.k.skipIfReal(tb)
	fatalIfError(tb, unlessGuests(g, g.checkSticky))
}

func (g *Group) checkSticky() error {
	if err := g.checkKnown(); err != nil {
		return err
	}
	if g.snapshot().Protocol == groupstate.Streams {
		return g.wrapError(errors.New(g.k.pick(
			"RequireSticky does not apply to a streams group, which balances tasks; compare the members' ActiveTasks",
			"stickiness does not apply to a streams group, which balances tasks")))
	}
	var problem ownership.Problem
	members := map[string]MemberState{}
	moved := readLedger(g, func(lg *ledger.Group) []ownership.Move {
		s, _ := g.k.core.Backend.GroupState(g.id)
		c := g.k.progress()
		for _, m := range s.Members {
			members[m.ID] = m
		}
		problem = lg.Ownership.Problem(func(id, topic string) bool { return c.Subscribes(g.id, members[id], topic) })
		return lg.Ownership.Moved()
	})
	if len(moved) == 0 {
		return nil
	}
	needed := problem.MinMoves()
	if len(moved) <= needed {
		return nil
	}
	label := func(id, name string) string {
		return display.Name(cmp.Or(members[id].InstanceID, g.k.numbers().Label(g.id, id, name), "nobody"))
	}
	var moves []string
	for _, m := range moved[:min(len(moved), maxHints)] {
		moves = append(moves, fmt.Sprintf("%s-%d: from %s to %s",
			display.Name(m.Topic), m.Partition, label(m.FromID, m.From), label(m.ToID, m.To)))
	}
	return g.wrapError(fmt.Errorf("wanted at most %s to leave a member that stayed; got %d:%s",
		count(needed, "partition"), len(moved), lines(textfmt.FewOf(moves, len(moved), "partitions"))))
}
