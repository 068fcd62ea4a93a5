package progress

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// BalancedNow reports whether the partitions that members own now are spread evenly.
func (c *Checker) BalancedNow(id string) (ok bool, saw string) {
	g, ok := c.group(id)
	if !ok {
		return false, Absence(c.b, id)
	}
	if why := g.imbalance(nil); why != "" {
		return false, why
	}
	return true, ""
}

// Balanced reports whether a group is stable, all its partitions have an owner, and each named topic is
// spread evenly. If none is named, it judges the topics of Only together.
func (c *Checker) Balanced(id string, named []string) (ok bool, saw string) {
	g, ok := c.group(id)
	if !ok {
		return false, Absence(c.b, id)
	}
	if ok, saw := g.stable(); !ok {
		return false, saw
	}
	if invalid := cmp.Or(g.invalidLimit(g.assignable), g.unreadTopic("the call", named, g.assignable)); invalid != "" {
		c.UnmetUntilChange(id)
		return false, "nothing to check: " + invalid
	}
	covered := g.only
	if covered != nil {
		covered = slices.Compact(sorted.Copy(slices.Concat(covered, named)))
	}
	if pending := g.unreadyPartitions(covered); len(pending) > 0 {
		return false, strings.Join(pending, "; ") + ": " + g.summary()
	}
	why := ""
	if len(named) == 0 {
		why = g.imbalance(g.only)
	}
	for _, topic := range named {
		why = cmp.Or(why, g.imbalance(ledger.Topics{topic}))
	}
	if why != "" {
		c.UnmetUntilChange(id)
	}
	return why == "", why
}

// imbalance describes a partition that could move to a subscriber with at least two fewer, or returns "".
// It counts only the partitions of these topics.
func (g group) imbalance(topics ledger.Topics) string {
	members := ClientView(g.b, g.State).Members
	load := make([]int, len(members))
	busiest := map[string]int{} // by topic, the index of the owner with the highest load
	for i, m := range members {
		load[i] = g.load(m, topics)
		for topic, partitions := range m.Owned {
			other, hasOwner := busiest[topic]
			if isBusiest := !hasOwner || load[i] > load[other]; isBusiest && len(partitions) > 0 && topics.Covers(topic) {
				busiest[topic] = i
			}
		}
	}
	if len(busiest) == 0 {
		return "no member owns a partition: " + g.summary()
	}
	for _, topic := range sorted.Keys(busiest) {
		from := busiest[topic]
		for to, m := range members {
			if load[to]+2 <= load[from] && g.Subscribes(g.ID, m, topic) {
				return fmt.Sprintf("%s\n    a partition of %s could move from %s, which has %d, to %s, which has %d",
					g.summary(), display.Name(topic), g.label(members[from]), load[from], g.label(m), load[to])
			}
		}
	}
	return ""
}

// load returns how many partitions of the topics a member owns. A streams group balances whole tasks.
func (g group) load(m groups.MemberState, topics ledger.Topics) (n int) {
	if g.Protocol == groupstate.Streams && topics == nil {
		return len(m.ActiveTasks)
	}
	for topic, partitions := range m.Owned {
		if topics.Covers(topic) {
			n += len(partitions)
		}
	}
	return n
}
