package ledger

import (
	"maps"
	"slices"
)

// change tracks a group's latest membership change: the owners before it and the assignor runs
// since. Members that join or leave while the group is rebalancing belong to the same change,
// because only the first and the last owner of a partition are visible.
type change struct {
	members map[*member]struct{}
	added   map[*member]struct{} // members that the assignor has not seen yet

	settled     bool                       // the group has settled since its members changed
	lastSettled map[TopicPartition]*member // the owners at that time
	before      map[TopicPartition]*member // lastSettled when the change began
	first       []*member                  // the members of the first run
	runs        []run

	// The state of a classic generation.
	stored  bool                 // the leader has sent the assignment
	waiting map[*member]struct{} // members that have yet to sync or to revoke partitions
}

// run is one assignor run: its number of members, and how many were also in the previous run.
type run struct{ members, stayed int }

func newChange() change {
	return change{settled: true, members: map[*member]struct{}{}, added: map[*member]struct{}{}}
}

// begin starts a change unless one is in progress.
func (c *change) begin() {
	if c.settled {
		c.before, c.first, c.runs, c.settled = c.lastSettled, nil, nil, false
	}
}

func (c *change) add(m *member) { c.members[m] = struct{}{} }

func (c *change) join(m *member) {
	c.begin()
	c.add(m)
	c.added[m] = struct{}{}
}

func (c *change) leave(m *member) {
	if _, ok := c.members[m]; ok {
		c.begin()
		delete(c.members, m)
		delete(c.added, m)
		delete(c.waiting, m)
	}
}

func (c *change) assignorRan(classic bool) {
	r := run{len(c.members), len(c.members) - len(c.added)}
	clear(c.added)
	switch n := len(c.runs); {
	case n == 0:
		c.first, c.runs = slices.Collect(maps.Keys(c.members)), []run{r}
	case r.stayed == r.members && r.members == c.runs[n-1].members: // nothing has to move
	case n < maxRuns:
		c.runs = append(c.runs, r)
	}
	if classic {
		c.stored, c.waiting = false, maps.Clone(c.members)
	}
}

// synced records that a member has its assignment, and reports whether that settles the group.
func (c *change) synced(m *member, mustRevoke bool) bool {
	if mustRevoke {
		return false
	}
	delete(c.waiting, m)
	return c.stored && len(c.waiting) == 0
}

func (c *change) settle(owners map[TopicPartition][]*member) {
	c.settled = true
	c.lastSettled = make(map[TopicPartition]*member, len(owners))
	for tp, all := range owners {
		c.lastSettled[tp] = all[len(all)-1]
	}
}

// Move is a partition that left a member that is still in the group.
type Move struct {
	TopicPartition
	From, To string // member names; To is empty if there is no owner
}

// Moved returns the moves of the latest membership change.
func (g *Group) Moved() []Move {
	var moves []Move
	for _, tp := range sortedPartitions(g.change.before) {
		from, to := g.change.before[tp], g.owner(tp)
		if from == to || g.members[from.id] != from {
			continue
		}
		move := Move{TopicPartition: tp, From: from.name()}
		if to != nil {
			move.To = to.name()
		}
		moves = append(moves, move)
	}
	return moves
}

// MinMoves returns how many moves the latest membership change needed for the group to be balanced
// after each assignor run.
func (g *Group) MinMoves() (moves int) {
	c := &g.change
	total := len(c.before)
	for tp := range g.owners {
		if c.before[tp] == nil {
			total++
		}
	}
	had := map[*member]int{}
	for _, m := range c.before {
		had[m]++
	}
	var counts []int // partitions per member before a run, largest first
	for _, m := range c.first {
		counts = append(counts, had[m])
	}
	slices.Sort(counts)
	slices.Reverse(counts)
	for i, r := range c.runs {
		if i > 0 { // which members had the larger shares is unknown: allow for those that stayed
			counts = counts[:min(r.stayed, len(counts))]
		}
		shares := evenShares(total, r.members)
		for j, n := range counts {
			moves += max(0, n-shares[j])
		}
		counts = shares
	}
	return moves
}

// evenShares spreads partitions over members, larger shares first.
func evenShares(partitions, members int) []int {
	shares := make([]int, members)
	for i := range shares {
		shares[i] = partitions / members
		if i < partitions%members {
			shares[i]++
		}
	}
	return shares
}
