package progress

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// A wait is evaluated after every change, and its condition reads whole groups. A check that fails
// therefore leaves an obstacle: one reason for the failure that is cheap to check again. While that
// reason holds, the wait skips its condition. An obstacle never lets a wait pass. It must end no later
// than its reason, or the wait would miss a state.

// Evaluate calls a wait's condition, unless it would fail for the same reason as in its last evaluation.
// The checks describe what they see only if explain is set.
func (c *Checker) Evaluate(explain bool, condition func() (met bool)) {
	if !explain && c.obstacle != nil && c.obstacle() {
		return
	}
	c.obstacle, c.nextWakeUp, c.isBrief = nil, time.Time{}, !explain && c.broker != nil
	if condition() { // it may accept a state that one of its checks rejects
		c.obstacle = nil
	}
}

// Explains reports whether a check must describe why it fails.
func (c *Checker) Explains() bool { return !c.isBrief }

// unmetWhile sets the obstacle. A later one replaces it, because each is enough for a failure.
func (c *Checker) unmetWhile(holds func() bool) {
	if c.isBrief {
		c.obstacle = holds
	}
}

// UnmetUntilChange records that the condition fails until a group's coordinator.Revision changes, or one of
// the time limits ends that the evaluation has met so far.
func (c *Checker) UnmetUntilChange(id string) {
	limit := c.nextWakeUp
	c.unmetAtRevision(id, func() bool { return limit.IsZero() || time.Now().Before(limit) })
}

// unmetAtRevision is unmetWhile for a reason that assumes a group's current revision.
func (c *Checker) unmetAtRevision(id string, holds func() bool) {
	if c.isBrief {
		at := c.broker.Groups.Revision(id)
		c.obstacle = func() bool { return c.broker.Groups.Revision(id) == at && holds() }
	}
}

// reasons returns the result of find, which is the obstacle if it is not empty.
func (c *Checker) reasons(find func() []string) []string {
	found := find()
	if len(found) > 0 {
		c.unmetWhile(func() bool { return len(find()) > 0 })
	}
	return found
}

// reasons is Checker.reasons for a function that reads the group's snapshot.
func (g group) reasons(find func() []string) []string {
	found := find()
	if len(found) > 0 {
		g.unmetAtRevision(g.ID, func() bool { return len(find()) > 0 })
	}
	return found
}

// UnmetUntilSettled records that the condition fails because a group is not settled. The members' requests
// then cost the wait nothing until the coordinator calls the group stable.
func (c *Checker) UnmetUntilSettled(id string) {
	isRebalancing := func() bool {
		size, state := c.broker.Groups.Outline(id)
		return size > 0 && state != groupstate.Stable
	}
	if c.isBrief && isRebalancing() {
		c.unmetWhile(isRebalancing)
	} else {
		c.UnmetUntilChange(id)
	}
}

// unmetWhileLagExceeds records that the condition fails while the group's lag in some topics exceeds n,
// and while applies returns true. It measures only as many partitions as prove that, and passes each
// of the others once.
func (g group) unmetWhileLagExceeds(n int64, lag Lag, applies func() bool) {
	topics := sorted.Keys(lag.topics)
	var behind []ledger.TopicPartition
	var index int32 // the next partition of topics[0]
	addNext := func() bool {
		for ; len(topics) > 0; topics, index = topics[1:], 0 {
			if count, _ := g.b.Partitions(topics[0]); index < count {
				behind, index = append(behind, ledger.TopicPartition{Topic: topics[0], Partition: index}), index+1
				return true
			}
		}
		return false
	}
	g.unmetAtRevision(g.ID, func() bool {
		var total int64
		for i := 0; total <= n && (i < len(behind) || addNext()); {
			if records := g.leastLag(behind[i], n-total); records > 0 {
				total, i = total+records, i+1
			} else {
				behind[i], behind = behind[len(behind)-1], behind[:len(behind)-1]
			}
		}
		return total > n && applies()
	})
}

// leastLag returns a partition's lag now, without the records that only a new member might read.
func (g group) leastLag(tp ledger.TopicPartition, limit int64) int64 {
	p := Partition{TopicPartition: tp, Committed: -1}
	if offset, ok := g.broker.Groups.Committed(g.ID, tp.Topic, tp.Partition); ok {
		p.Committed = offset
	}
	g.measure(&p, func(ledger.TopicPartition) bool { return false }, limit)
	return p.Lag
}

func always() bool { return true }

// revised is a snapshot of a group and its revision.
type revised struct {
	group
	exists bool
	at     coordinator.Revision
}

// members is like group, but reuses a snapshot for as long as its revision lasts. Its offsets and the
// times of its members' sessions may therefore be out of date.
func (c *Checker) members(id string) (g group, ok bool) {
	now := c.broker.Groups.Revision(id)
	last, known := c.snapshots[id]
	if !known || last.at != now {
		last.group, last.exists = c.group(id)
		last.at = now
		c.snapshots[id] = last
	}
	return last.group, last.exists
}
