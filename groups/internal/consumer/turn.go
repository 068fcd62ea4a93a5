package consumer

import (
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// turn holds the work for the end of the driver's current turn of requests, by group ID.
type turn struct {
	resolving map[string]struct{} // the group's regexes must be resolved
	changed   map[string]struct{} // a target may be due
	// waiting holds the requests that wait for the turn's target. The group may be converted or deleted
	// before then.
	waiting map[string][]*request
}

func newTurn() turn {
	return turn{make(map[string]struct{}), make(map[string]struct{}), make(map[string][]*request)}
}

func (g *Group) markChanged() { g.turn.changed[g.id] = struct{}{} }

// Flush ends a turn. It first handles the changed groups, and repeats that because a redirected
// JoinGroup may change its group again. It then resolves regexes, so that their result comes after
// the responses to the requests that brought them.
func (co *Coordinator) Flush() { co.flush() }

func (e *env) flush() {
	for len(e.turn.changed) > 0 || len(e.turn.resolving) > 0 {
		for len(e.turn.changed) > 0 {
			ids := sorted.Keys(e.turn.changed)
			clear(e.turn.changed)
			for _, id := range ids {
				e.endTurn(id)
			}
		}
		for _, id := range sorted.Keys(e.turn.resolving) {
			delete(e.turn.resolving, id)
			if g := e.find(id); g != nil {
				g.resolveRegexes()
			}
		}
	}
}

// Unload rejects the requests that wait for the end of the turn, because the coordinator moves.
func (co *Coordinator) Unload() {
	for _, id := range sorted.Keys(co.turn.waiting) {
		for _, r := range co.turn.takeWaiting(id) {
			r.reject(&effects.Error{Code: errcode.NotCoordinator})
		}
	}
}

func (t *turn) takeWaiting(groupID string) []*request {
	waiting := t.waiting[groupID]
	delete(t.waiting, groupID)
	return waiting
}
