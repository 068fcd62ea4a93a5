package assignors

import (
	"cmp"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// generalState is the state of the general sticky algorithm, which applies when members have
// different subscriptions.
type generalState struct {
	r            *round
	load         *loadIndex
	topicOf      []int32
	earlierOwner []int32 // by partition: its owner in an older generation, or -1
	moves        moveHistory
}

// assignGeneral runs the general algorithm. Each unassigned partition goes to its least loaded
// subscriber. Partitions then move from more loaded to less loaded members until no move improves
// the balance.
func assignGeneral(r *round, c *claims) {
	g := &generalState{r: r, topicOf: r.topicsByPartition(), earlierOwner: earlierOwners(c, len(r.owner))}
	g.moves.init(len(r.owner))
	count := make([]int32, len(r.members))
	revocation := g.retain(c, count)
	initializing := true
	for _, n := range count {
		initializing = initializing && n == 0
	}
	g.load = newLoadIndex(r, count)

	topics := g.topicOrder()
	free := g.unassigned(topics)
	g.distribute(free)

	// Partitions of a topic with a single subscriber cannot move.
	shared := slices.DeleteFunc(topics, func(t int32) bool { return len(r.subscribers[t]) < 2 })
	free = slices.DeleteFunc(free, func(p int32) bool { return len(r.subscribers[g.topicOf[p]]) < 2 })
	all := make([]int32, 0, len(r.owner))
	for _, t := range shared {
		for p := r.first[t]; p < r.first[t+1]; p++ {
			all = append(all, p)
		}
	}
	start := g.save()
	changed, terminates := g.rebalance(free, all, revocation)
	if !terminates {
		// Kafka's leader loops forever on this group. Start again without the move history, which
		// caused the cycle. Every move then goes to a less loaded member, so balancing terminates.
		g.restore(start)
		g.moves.disabled = true
		changed, _ = g.rebalance(free, all, revocation)
	}
	if changed && !initializing {
		participates := g.participants()
		if imbalance(g.load.count, participates) >= imbalance(start.count, participates) {
			g.restore(start)
		}
	}
}

// rebalance balances all partitions. If nothing was revoked, it first tries to move only the newly
// assigned ones in free. changed reports whether the passes over all partitions moved any.
// terminates is false if balancing would loop forever.
func (g *generalState) rebalance(free, all []int32, revocation bool) (changed, terminates bool) {
	if !revocation {
		if _, terminates := g.improve(free); !terminates {
			return false, false
		}
	}
	return g.improve(all)
}

// snapshot is a copy of the partitions' owners and reasons, and of the members' loads.
type snapshot struct {
	owner, count []int32
	reasons      []placementReason
}

func (g *generalState) save() snapshot {
	return snapshot{slices.Clone(g.r.owner), slices.Clone(g.load.count), slices.Clone(g.r.reasons)}
}

func (g *generalState) restore(s snapshot) {
	copy(g.r.owner, s.owner)
	copy(g.r.reasons, s.reasons)
	g.load = newLoadIndex(g.r, slices.Clone(s.count))
}

// earlierOwners returns, for each partition, the member that claims it in a generation older than
// the latest, or -1. The newest such claim wins, and the first member wins a tie.
func earlierOwners(c *claims, partitions int) []int32 {
	owner, generation := make([]int32, partitions), make([]int32, partitions)
	for p := range owner {
		owner[p], generation[p] = -1, -2
	}
	for m, claim := range c.byMember {
		if claim.generation >= c.maxGeneration {
			continue
		}
		for _, p := range claim.owned {
			if claim.generation > generation[p] {
				owner[p], generation[p] = int32(m), claim.generation
			}
		}
	}
	return owner
}

// retain lets each member keep its previous partitions, unless it has unsubscribed from the topic
// or the partition has no replica in its rack. It reports whether any partition was revoked.
func (g *generalState) retain(c *claims, count []int32) (revocation bool) {
	for p, m := range c.owner {
		if m < 0 {
			continue
		}
		if !g.r.subscribed(m, g.topicOf[p]) || g.r.rackAware != nil && g.r.rackAware.mismatch(m, int32(p)) {
			revocation = true
			continue
		}
		g.r.setOwner(int32(p), m, reasonRetained)
		count[m]++
	}
	return revocation
}

// topicOrder returns the topics sorted by their number of subscribers, then by name.
func (g *generalState) topicOrder() []int32 {
	topics := upTo(int32(len(g.r.topics)))
	slices.SortFunc(topics, func(a, b int32) int {
		if c := cmp.Compare(len(g.r.subscribers[a]), len(g.r.subscribers[b])); c != 0 {
			return c
		}
		return cmp.Compare(a, b)
	})
	return topics
}

func (g *generalState) unassigned(topics []int32) []int32 {
	var free []int32
	for _, t := range topics {
		for p := g.r.first[t]; p < g.r.first[t+1]; p++ {
			if g.r.owner[p] < 0 {
				free = append(free, p)
			}
		}
	}
	return free
}

// distribute gives each free partition to its least loaded subscriber. If racks are in use, it
// first assigns the partitions that match a subscriber's rack.
func (g *generalState) distribute(free []int32) {
	if racks := g.r.rackAware; racks != nil {
		byRack := newRackSets(racks, len(g.r.members))
		for _, p := range free {
			if m := g.load.leastLoaded(g.topicOf[p], byRack.matching(racks, p)); m >= 0 {
				g.r.setOwner(p, m, reasonLeastLoadedRack)
				g.load.add(m, 1)
			}
		}
	}
	for _, p := range free {
		if g.r.owner[p] >= 0 {
			continue
		}
		m := g.load.leastLoaded(g.topicOf[p], nil)
		g.r.setOwner(p, m, reasonLeastLoaded)
		g.load.add(m, 1)
	}
}

// improve makes passes over the listed partitions until none moves. A partition moves to its owner
// from an older generation, or else to its least loaded subscriber. That member must have at least
// two partitions fewer than the current owner.
//
// Kafka ends a pass as soon as the group is balanced. No partition can move in a balanced group, so
// the result is the same. Kafka also returns partitions to members that have unsubscribed from the
// topic; improve does not copy that defect.
//
// terminates is false if the passes would repeat forever, as they do in Kafka. Swap avoidance can
// replace a move with one that does not improve the balance, and such moves can form a cycle.
func (g *generalState) improve(list []int32) (changed, terminates bool) {
	var cycle cycleDetector
	budget := 64 * (len(list) + 1) // limits the moves in case the cycle is too long to detect
	for {
		moved, diverted := false, false
		for _, p := range list {
			owner, t := g.r.owner[p], g.topicOf[p]
			ownerLoad := g.load.count[owner]
			if ownerLoad <= g.load.minLoad+1 {
				continue
			}
			to, reason := g.earlierOwner[p], reasonEarlierOwner
			if to < 0 || ownerLoad <= g.load.count[to]+1 || !g.r.subscribed(to, t) {
				to, reason = g.load.leastLoaded(t, nil), reasonBalance
				if ownerLoad <= g.load.count[to]+1 {
					continue
				}
			}
			moved = true
			if !g.move(p, to, reason) {
				diverted = true
			}
			if budget--; budget == 0 && !g.moves.disabled {
				return true, false
			}
		}
		if !moved {
			return changed, true
		}
		changed = true
		if diverted && cycle.repeats(g.r.owner, &g.moves) {
			return true, false
		}
	}
}

// move moves partition p to the member to. To avoid a swap, it moves another partition of the topic
// back instead, if that one moved in the opposite direction earlier. That partition can have a
// different owner than p, with no higher load than the destination. move reports whether the loads
// became more even.
func (g *generalState) move(p, to int32, reason placementReason) (improves bool) {
	if q := g.moves.findReverse(g.r, g.topicOf[p], p, g.r.owner[p], to); q >= 0 {
		p = q
	}
	from := g.r.owner[p]
	improves = g.load.count[from] > g.load.count[to]+1
	g.moves.record(g.topicOf[p], p, from, to)
	g.r.setOwner(p, to, reason)
	g.load.add(from, -1)
	g.load.add(to, 1)
	return improves
}

// cycleDetector detects that balancing has returned to an earlier state. It saves one state and
// replaces it at doubling intervals, so it finds a cycle in a number of checks proportional to the
// cycle's length.
//
// Every cycle contains a move that does not improve the balance, so only passes with such a move
// need a check.
type cycleDetector struct {
	owner, from, to  []int32
	checks, nextSave int
}

// repeats reports whether the owners and the move history equal the saved state.
func (c *cycleDetector) repeats(owner []int32, v *moveHistory) bool {
	if slices.Equal(c.owner, owner) && slices.Equal(c.from, v.from) && slices.Equal(c.to, v.to) {
		return true
	}
	if c.checks++; c.checks > c.nextSave {
		c.nextSave = 2*c.nextSave + 1
		c.owner, c.from, c.to = append(c.owner[:0], owner...), append(c.from[:0], v.from...), append(c.to[:0], v.to...)
	}
	return false
}

// participants reports, for each member, whether balancing can change its partitions. That requires
// a subscribed topic with at least one other subscriber.
func (g *generalState) participants() []bool {
	participates := make([]bool, len(g.r.members))
	for m, topics := range g.r.subscriptions {
		for _, t := range topics {
			participates[m] = participates[m] || len(g.r.subscribers[t]) >= 2
		}
	}
	return participates
}

// imbalance returns the sum of the load differences between all pairs of participating members.
func imbalance(count []int32, participates []bool) int64 {
	loads := make([]int32, 0, len(count))
	for m, n := range count {
		if participates[m] {
			loads = append(loads, n)
		}
	}
	sorted.Sort(loads)
	sum, score := int64(0), int64(0)
	for i, n := range loads {
		score += int64(n)*int64(i) - sum
		sum += int64(n)
	}
	return score
}

// moveHistory records the moves of one assignment, so that two members do not swap partitions of
// the same topic.
type moveHistory struct {
	from, to []int32            // by partition: its original and current owner, or -1
	pairs    map[movePair]int32 // the number of partitions that made each move
	disabled bool               // turns swap avoidance off
}

type movePair struct{ topic, from, to int32 }

func (v *moveHistory) init(partitions int) {
	v.from, v.to = make([]int32, partitions), make([]int32, partitions)
	for p := range v.from {
		v.from[p], v.to[p] = -1, -1
	}
	v.pairs = map[movePair]int32{}
}

// findReverse returns the lowest partition of the topic that moved from dst to p's original owner,
// or -1. The original owner is src unless p has already moved.
func (v *moveHistory) findReverse(r *round, topic, p, src, dst int32) int32 {
	if v.disabled {
		return -1
	}
	if v.from[p] >= 0 {
		src = v.from[p]
	}
	if len(v.pairs) == 0 || v.pairs[movePair{topic, dst, src}] == 0 {
		return -1
	}
	for q := r.first[topic]; q < r.first[topic+1]; q++ {
		if v.from[q] == dst && v.to[q] == src {
			return q
		}
	}
	return -1
}

// record notes that partition p moved from src to dst. It merges successive moves of a partition,
// and forgets a partition that returns to its original owner.
func (v *moveHistory) record(topic, p, src, dst int32) {
	if v.disabled {
		return
	}
	if from := v.from[p]; from >= 0 {
		v.drop(movePair{topic, from, v.to[p]})
		v.from[p], v.to[p] = -1, -1
		if from == dst {
			return
		}
		src = from
	}
	v.from[p], v.to[p] = src, dst
	v.pairs[movePair{topic, src, dst}]++
}

func (v *moveHistory) drop(pair movePair) {
	if v.pairs[pair]--; v.pairs[pair] == 0 {
		delete(v.pairs, pair)
	}
}
