package ownership

import (
	"maps"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// A classic group is stored only at the end of a rebalance. A coordinator that loads it before then gets
// back the members that were removed meanwhile. Their clients may never have noticed.

// departure is a removed member that the stored group still has.
type departure struct {
	member *member
	held   map[*partition]*Holding
}

// noteDeparture must be called before the member is removed.
func (g *Group) noteDeparture(m *member) {
	if !m.isStored || g.consumer {
		return
	}
	if g.departed == nil {
		g.departed = map[string]departure{}
	}
	g.departed[m.client.Member] = departure{m, maps.Clone(m.held)}
}

// noteReplacement must be called before a static member gets a new client. During a rebalance, the stored
// group keeps the ID of the previous client, which then counts as a member of its own.
func (g *Group) noteReplacement(m *member) {
	if g.comparison.stable {
		return
	}
	previous := *m
	g.noteDeparture(&previous)
	previous.held, previous.reserved = map[*partition]*Holding{}, map[*partition]struct{}{}
	m.isStored = false
}

// noteStored records that the coordinator has stored the group with its current members.
func (g *Group) noteStored() {
	g.departed = nil
	if !g.consumer {
		for _, m := range g.members {
			m.isStored = true
		}
	}
}

// reinstateRunning reinstates the members whose clients are known to run and to keep their partitions.
func (g *Group) reinstateRunning(now time.Time) {
	for _, id := range sorted.Keys(g.departed) {
		if g.env.HasClient(g.id, id) {
			g.Reinstate(id, now)
		}
	}
}

// Reinstate gives a member its partitions again, if it was removed and a load has brought it back. The
// caller has evidence that its client has kept them.
func (g *Group) Reinstate(memberID string, now time.Time) {
	d, hasDeparted := g.departed[memberID]
	if !hasDeparted || g.members[memberID] != nil || !g.env.HasMember(g.id, memberID) {
		return
	}
	delete(g.departed, memberID)
	m := d.member
	m.gone, g.members[memberID] = false, m
	for _, p := range inOrder(d.held) {
		if g.exists(p) && p.owner() == nil {
			h := d.held[p] // it continues, because the client has also kept its position
			h.member = m
			g.hold(m, p, h, now)
			g.observer.OwnerChanged(p.key(), model.EventAssigned)
		}
	}
	if len(m.held) > 0 {
		e := g.event(m, model.EventAssigned, now, "the load has undone its removal")
		e.Partitions = byTopic(inOrder(m.held))
		g.env.Record(e)
	}
}
