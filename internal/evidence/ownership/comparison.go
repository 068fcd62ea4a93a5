package ownership

import (
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// maxRuns is how many assignor runs a comparison keeps while the group does not settle.
const maxRuns = 1 << 16

// comparison tracks the latest rebalance; partition.before has the owners at its start. It lasts
// until the group settles, so it includes the second round of a cooperative rebalance and any change
// that happens meanwhile.
type comparison struct {
	settled bool                 // the group has settled since the comparison began
	stable  bool                 // the coordinator has reported the group stable or empty
	waiting map[*member]struct{} // classic members that have yet to sync or to revoke partitions
	changed map[*member]struct{} // members that joined or resubscribed since the last assignor run

	first        []*member // the members of the first run
	runs         []run     // omits runs that had the same members and subscriptions as the last
	repeated     bool      // the assignor ran more than once
	resubscribed bool      // a member changed its subscription
	// planned has the partitions in a classic leader's first assignment. It is nil until then.
	planned map[TopicPartition]bool

	// The metadata versions when the group last got its first member, and at the last run.
	activeSince, ranAt int64
}

// run is one assignor run: its number of members, and how many were unchanged since the last run.
type run struct{ members, stayed int }

func newComparison() comparison {
	return comparison{settled: true, waiting: map[*member]struct{}{}, changed: map[*member]struct{}{}}
}

// beginComparison starts a comparison unless one is in progress.
func (g *Group) beginComparison() {
	c := &g.comparison
	if c.stable = false; !c.settled {
		return
	}
	c.settled, c.first, c.runs, c.repeated, c.planned = false, nil, nil, false, nil
	for p := range g.all {
		p.before = p.settled
	}
}

// assignorRan adds a run to the comparison.
func (g *Group) assignorRan() {
	c := &g.comparison
	r := run{len(g.members), len(g.members) - len(c.changed)}
	clear(c.changed)
	c.ranAt, c.repeated = g.env.MetadataVersion(), len(c.runs) > 0
	switch n := len(c.runs); {
	case n == 0:
		c.first, c.runs, c.resubscribed = slices.Collect(maps.Values(g.members)), []run{r}, false
	case r.stayed == r.members && r.members == c.runs[n-1].members: // nothing has to move
	case n < maxRuns:
		c.runs = append(c.runs, r)
	}
	if !g.consumer {
		for _, m := range g.members {
			g.expectAssignment(m)
			m.returned, m.isInRound = false, false
		}
	}
}

// notePlan records the partitions in a classic leader's first assignment of the comparison. If a
// partition appears only in a later run, that run may have to move others, which MinMoves allows.
func (g *Group) notePlan() {
	c := &g.comparison
	if g.consumer || c.settled || c.planned != nil {
		return
	}
	c.planned = map[TopicPartition]bool{}
	for _, assigned := range g.env.Plan(g.id) {
		for topic, indexes := range assigned {
			for _, index := range indexes {
				c.planned[TopicPartition{topic, index}] = true
			}
		}
	}
}

// expectAssignment keeps the group from settling until a classic member has synced.
func (g *Group) expectAssignment(m *member) {
	if m.classic {
		g.comparison.waiting[m] = struct{}{}
	} else {
		delete(g.comparison.waiting, m)
	}
}

func (g *Group) settleIfDone() {
	c := &g.comparison
	if c.settled || !c.stable || len(c.waiting) > 0 {
		return
	}
	// A client that was removed and has rejoined may claim partitions that it does not own. A
	// cooperative leader withholds them until the next round.
	for p := range g.all {
		if p.owner() == nil && p.topic.usage == InUse && !g.consumer {
			if g.env.AwaitsRevocation(g.id) {
				return
			}
			break
		}
	}
	g.settle()
}

// settle ends the comparison, and records the owners from which the next one starts.
func (g *Group) settle() {
	g.comparison.settled, g.comparison.stable = true, true
	for _, t := range g.topics {
		if len(g.members) > 0 {
			t.updateUsage()
		}
		for _, p := range t.partitions {
			p.settled = p.owner()
		}
	}
}

// MetadataVersions returns the metadata version at which the group last went from empty to having
// members, and the one at its latest assignor run.
func (g *Group) MetadataVersions() (activeSince, ranAt int64) {
	return g.comparison.activeSince, g.comparison.ranAt
}

// Move is a partition that left a member that is still in the group.
type Move struct {
	TopicPartition
	From, To     string // member names; To is empty if there is no owner
	FromID, ToID string // their member IDs
}

// Moved returns the moves of the latest comparison.
func (g *Group) Moved() (moves []Move) {
	if g.isShare {
		return nil
	}
	for p := range g.all {
		from, to := p.before, p.owner()
		if from == nil || from == to || from.gone || !g.exists(p) {
			continue
		}
		move := Move{TopicPartition: p.key(), From: from.name(), FromID: from.client.Member}
		if to != nil {
			move.To, move.ToID = to.name(), to.client.Member
		}
		moves = append(moves, move)
	}
	sorted.Func(moves, func(a, b Move) int { return a.Compare(b.TopicPartition) })
	return moves
}
