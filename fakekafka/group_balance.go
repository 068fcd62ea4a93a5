package fakekafka

import (
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// RequireBalanced fails the test if a partition could move to a subscriber of its topic that owns
// at least two partitions fewer than its owner, or if no member owns a partition. In a streams group
// it counts active tasks.
func (g *Group) RequireBalanced(tb testing.TB) {
	tb.Helper()
	fatalIfError(tb, g.explainMembers(g.checkMembersNow("partitions spread evenly", g.balanced), 1))
}

// balanced runs on the control loop.
func (g *Group) balanced() (ok bool, got string) {
	s, ok := g.k.core.Backend.GroupState(g.id)
	if !ok {
		return false, g.describeAbsence()
	}
	s = g.clientView(s)
	load := make([]int, len(s.Members))
	busiest := map[string]int{} // by topic, the index of the owner with the highest load
	for i, m := range s.Members {
		for _, partitions := range m.Owned {
			load[i] += len(partitions)
		}
		if s.Protocol == groupstate.Streams {
			load[i] = len(m.ActiveTasks)
		}
		for topic, partitions := range m.Owned {
			if other, ok := busiest[topic]; len(partitions) > 0 && (!ok || load[i] > load[other]) {
				busiest[topic] = i
			}
		}
	}
	if len(busiest) == 0 {
		return false, "no member owns a partition: " + g.summary(s)
	}
	c := g.k.progress()
	for _, topic := range sorted.Keys(busiest) {
		from := busiest[topic]
		for to, m := range s.Members {
			if load[to]+2 <= load[from] && c.Subscribes(g.id, m, topic) {
				return false, fmt.Sprintf("%s\n    a partition of %s could move from %s, which has %d, to %s, which has %d",
					g.summary(s), display.Name(topic), g.memberLabel(s.Members[from]), load[from], g.memberLabel(m), load[to])
			}
		}
	}
	return true, ""
}
