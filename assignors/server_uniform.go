package assignors

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// NewUniform returns the default KIP-848 assignor. Members keep their partitions up to a fair
// share, and unassigned partitions go to members below that share. With equal subscriptions, the
// members' partition counts differ by at most 1 and as few partitions as possible move. It ignores
// racks. An unchanged target is returned as the same map.
//
// As in Kafka, it fails if a previous target has a partition that does not exist. With equal
// subscriptions, it also fails if two previous targets have the same partition.
func NewUniform() ServerAssignor { return uniform{} }

type uniform struct{}

func (uniform) Name() string { return "uniform" }

func (a uniform) Assign(in ServerInput) (map[string]Partitions, error) {
	shares, err := a.assign(in, false)
	if err != nil {
		return nil, err
	}
	return targetsByMember(in, shares), nil
}

func (a uniform) AssignOrdered(in ServerInput) ([][]Share, error) { return a.assign(in, true) }

func (a uniform) assign(in ServerInput, ordered bool) ([][]Share, error) {
	if len(in.Members) == 0 {
		return nil, nil
	}
	order := upTo(int32(len(in.Members)))
	if !ordered {
		byID, err := membersByID(a.Name(), in.Members)
		if err != nil {
			return nil, err
		}
		order = byID
	}
	in.Homogeneous = in.Homogeneous && homogeneous(in.Members)
	table, err := newTopicTable(a.Name(), in)
	if err != nil {
		return nil, err
	}
	if in.Homogeneous {
		table.ordered = ordered
		return a.homogeneous(in, table, order)
	}
	return a.mixed(in, table, order)
}

// targetSummary summarizes a member's previous target.
type targetSummary struct {
	count int32 // the number of partitions in subscribed topics
	// stale is true if the target has a topic that is no longer subscribed. The target then cannot
	// be returned unchanged.
	stale bool
}

// homogeneous assigns a group with equal subscriptions. Members above their quota add their surplus
// to the pool of unassigned partitions, and members below their quota take from that pool.
//
// previous and changes have an element for each member, in the given order. This function creates all
// the slices, so that those of a small group stay on the stack.
func (a uniform) homogeneous(in ServerInput, table *topicTable, order []int32) ([][]Share, error) {
	owned := newBitset(table.total())
	previous := make([]targetSummary, len(order))
	valid := table.markTargets(owned, in.Members, order, previous)
	if !valid {
		return nil, a.invalidTargetError(in, table, order)
	}
	pool := owned.zerosBelow(table.total())
	changes := make([]int32, len(order))
	rebuilt := planChanges(changes, previous, table.total())

	// A member above its quota gives up its last partitions, which go to the end of the pool.
	var trimmed []int32 // the partitions that those members keep, one member after another
	for k, change := range changes {
		if change < 0 {
			trimmed = table.appendIndices(in.Members[order[k]].Target, trimmed)
			end := len(trimmed) + int(change)
			pool = append(pool, trimmed[end:]...)
			trimmed = trimmed[:end]
		}
	}

	out := make([][]Share, len(order))
	b := targetBuilder{table: table, arena: shareArena{remaining: rebuilt}, numbers: make([]int32, rebuilt)}
	var own []int32 // reused for each member
	for k, i := range order {
		target, change := in.Members[i].Target, changes[k]
		switch {
		case change < 0:
			quota := previous[k].count + change
			out[i] = b.build(trimmed[:quota], nil)
			trimmed = trimmed[quota:]
		case change > 0 || previous[k].stale || target == nil:
			own = own[:0]
			if previous[k].count > 0 {
				own = table.appendIndices(target, own)
			}
			out[i] = b.build(own, pool[:change])
			pool = pool[change:]
		}
	}
	return out, nil
}

// planChanges sets changes[k] to the number of partitions that member k gains. The number is negative
// if the member gives up partitions. It returns the total size of the targets that must be rebuilt.
//
// Each member's quota is an equal share of the partitions. If the division leaves a remainder, that
// many members get one extra partition each.
func planChanges(changes []int32, previous []targetSummary, partitions int) (rebuilt int) {
	members := len(previous)
	share, extras := int32(partitions/members), partitions%members
	for k, target := range previous {
		quota := share
		// An extra partition saves a move if the member already owns it. Other members get one only
		// when no more members remain than extras.
		ownsExtra := target.count > share
		if extras > 0 && (ownsExtra || members-k <= extras) {
			quota++
			extras--
		}
		changes[k] = quota - target.count
		if changes[k] != 0 || target.stale {
			rebuilt += int(quota)
		}
	}
	return rebuilt
}

// markTargets calls markTarget for each member in the given order, and stores the results in summaries.
// It reports whether all targets are valid.
func (t *topicTable) markTargets(owned bitset, members []ServerMember, order []int32, summaries []targetSummary) bool {
	hint := 0
	for k, i := range order {
		summary, valid := t.markTarget(owned, members[i].Target, &hint)
		if !valid {
			return false
		}
		summaries[k] = summary
	}
	return true
}

// markTarget adds a target's partitions to owned. valid is false if a partition does not exist or
// is already in owned. Kafka's assignor fails on such targets too. They can come from the faulty
// leader of a classic group that was converted to a consumer group.
//
// hint is the index of the last topic found. It is tried first because adjacent members often own
// partitions of the same single topic, and a map lookup costs half as much as an iteration.
func (t *topicTable) markTarget(owned bitset, target Partitions, hint *int) (h targetSummary, valid bool) {
	if len(target) == 1 && *hint < len(t.ids) {
		if ps, ok := target[t.ids[*hint]]; ok {
			valid = t.markPartitions(owned, *hint, ps, &h)
			return h, valid
		}
	}
	for id, ps := range target {
		topic := t.find(&id)
		if topic < 0 {
			h.stale = true
			continue
		}
		*hint = topic
		if !t.markPartitions(owned, topic, ps, &h) {
			return h, false
		}
	}
	return h, true
}

func (t *topicTable) markPartitions(owned bitset, topic int, ps []int32, h *targetSummary) (valid bool) {
	first, count := t.first[topic], t.counts[topic]
	for _, p := range ps {
		if uint32(p) >= uint32(count) { // the conversion also rejects a negative number
			return false
		}
		wasOwned := owned.set(int(first + p))
		if wasOwned {
			return false
		}
		h.count++
	}
	return true
}

// invalidTargetError returns the error for invalid previous targets. It names the first partition
// that does not exist, or else the first that is listed twice, in one target or in two.
func (a uniform) invalidTargetError(in ServerInput, table *topicTable, order []int32) error {
	for _, i := range order {
		m := &in.Members[i]
		for _, share := range m.Target.Shares() {
			if !slices.Contains(m.Topics, share.Topic) {
				continue
			}
			count := table.counts[table.find(&share.Topic)]
			for _, p := range share.Partitions {
				if uint32(p) >= uint32(count) {
					return fmt.Errorf(
						"assignors: uniform: the previous target gives partition %d of topic %s to %q; the topic has %d",
						p, in.topicName(share.Topic), m.ID, count)
				}
			}
		}
	}
	owner := make([]string, table.total())
	owned := newBitset(table.total())
	first := int32(math.MaxInt32)
	var members [2]string
	for _, i := range order {
		m := &in.Members[i]
		for _, p := range table.appendIndices(m.Target, nil) {
			wasOwned := owned.set(int(p))
			if wasOwned && p < first {
				first, members = p, [2]string{owner[p], m.ID}
			}
			owner[p] = cmp.Or(owner[p], m.ID)
		}
	}
	topic := table.topicOf(first)
	return fmt.Errorf("assignors: uniform: the previous target gives partition %d of topic %s to %q and to %q",
		first-table.first[topic], in.topicName(table.ids[topic]), members[0], members[1])
}

func (in ServerInput) topicName(id TopicID) string {
	if t, ok := in.Topics[id]; ok && t.Name != "" {
		return t.Name
	}
	return TopicIDString(id)
}
