package fakekafka

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/display"
	"github.com/fakekafka/fakekafka/internal/ledger"
)

// Moved is a partition whose owner changed.
type Moved struct {
	Topic     string
	Partition int32
	From, To  string // client ID or group.instance.id; To is "" if there is no owner
}

// Moved returns the partitions that the latest membership change took from members that are still
// in the group. Members that join or leave while the group is rebalancing count as one change.
func (g *Group) Moved() []Moved {
	var all []Moved
	for _, m := range readLedger(g, (*ledger.Group).Moved) {
		all = append(all, Moved{m.Topic, m.Partition, m.From, m.To})
	}
	return all
}

// RequireSticky fails the test if [Group.Moved] lists more partitions than had to move to balance
// the group, or if the group never existed. If the assignor ran several times during the change, the
// moves that each run needed are added up. It assumes that all members subscribe to the same topics.
func (g *Group) RequireSticky(tb testing.TB) {
	tb.Helper()
	g.k.skipIfReal(tb)
	g.requireKnown(tb)
	if g.State().Protocol == "streams" {
		check(tb, g.failed(errors.New("RequireSticky does not apply to a streams group, which balances tasks; compare the members' ActiveTasks")))
	}
	var needed int
	moved := readLedger(g, func(lg *ledger.Group) []ledger.Move {
		needed = lg.MinMoves()
		return lg.Moved()
	})
	if len(moved) <= needed {
		return
	}
	var lines []string
	for _, m := range moved {
		lines = append(lines, fmt.Sprintf("    %s-%d: from %s to %s", display.Name(m.Topic), m.Partition, display.Name(m.From), display.Name(cmp.Or(m.To, "nobody"))))
	}
	check(tb, g.failed(fmt.Errorf("wanted at most %s to leave a member that stayed; got %d:\n%s", count(needed, "partition"), len(moved), strings.Join(lines, "\n"))))
}
