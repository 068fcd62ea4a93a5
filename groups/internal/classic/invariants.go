package classic

import (
	"bytes"
	"fmt"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Tests and simulations use this file. The broker does not.

// Stored returns the group's last record, or nil for a simple group.
func (g *Group) Stored() *records.GroupValue { return g.stored }

// CheckInvariants returns an error if the group violates the package's invariants. It adds the
// tickets of the group's waiting requests to waiting. Call it at the end of a turn.
func (g *Group) CheckInvariants(waiting map[model.Ticket]bool) error {
	if g.stored != nil && g.generation < g.stored.Generation {
		return fmt.Errorf("the group has generation %d, but its record has %d", g.generation, g.stored.Generation)
	}
	joining := 0
	for _, m := range g.order {
		if m.join != nil {
			joining++
			waiting[m.join.ticket] = true
		}
		if m.sync != nil {
			waiting[m.sync.ticket] = true
		}
		if m.join != nil && g.state != statePreparing || m.sync != nil && g.state != stateCompleting {
			return fmt.Errorf("a request of %s waits in state %s (join %t, sync %t)", m.id, g.state, m.join != nil, m.sync != nil)
		}
	}
	if g.joining != joining {
		return fmt.Errorf("%d joins wait, but the group counts %d", joining, g.joining)
	}
	if g.state == stateStable {
		return g.checkStable()
	}
	return nil
}

func (g *Group) checkStable() error {
	if g.stored.Generation != g.generation || len(g.stored.Members) != len(g.members) {
		return fmt.Errorf("the group is Stable in generation %d with %d members, but its record has generation %d and %d members",
			g.generation, len(g.members), g.stored.Generation, len(g.stored.Members))
	}
	for _, stored := range g.stored.Members {
		if m := g.members[stored.ID]; m == nil || !bytes.Equal(m.assignment, stored.Assignment) {
			return fmt.Errorf("member %s does not have the assignment in the group's record", stored.ID)
		}
	}
	return nil
}
