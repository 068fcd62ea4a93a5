package fakekafka

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/ledger"
)

// Committed returns the group's committed offset for a partition. ok is false if there is none.
func (g *Group) Committed(topic string, partition int32) (offset int64, ok bool) {
	topic = g.k.Name(topic)
	return committedIn(g.State(), topic, partition)
}

func committedIn(s GroupState, topic string, partition int32) (int64, bool) {
	for _, o := range s.Offsets {
		if o.Topic == topic && o.Partition == partition {
			return o.Offset, true
		}
	}
	return 0, false
}

// offsetText says which offset is committed, and where the log ends: at the offset that a group has committed that has read all.
func (g *Group) offsetText(topic string, partition int32, offset int64) string {
	if _, end, ok := g.k.b.LogEnds(topic, partition); ok {
		return fmt.Sprintf("offset %d, of a log that ends at %d", offset, end)
	}
	return fmt.Sprintf("offset %d", offset)
}

// uncommittedText says that there is no committed offset, and whether there can be one.
func (g *Group) uncommittedText(s GroupState, topic string, partition int32) string {
	if s.Protocol == "share" {
		return "a share group, which commits no offsets; use AwaitAcknowledged or AwaitLag"
	}
	if _, end, ok := g.k.b.LogEnds(topic, partition); ok {
		return fmt.Sprintf("no committed offset, of a log that ends at %d%s", end, unownedText(s, topic, partition))
	}
	return "no committed offset" + g.misnamed(topic, partition)
}

// unownedText says that no member owns a partition, and what they own instead; "" where one does, or there is none.
func unownedText(s GroupState, topic string, partition int32) string {
	if len(s.Members) == 0 || s.Type != "consumer" {
		return ""
	}
	var owned []string
	for _, m := range s.Members {
		if slices.Contains(m.Owned[topic], partition) {
			return ""
		}
		owned = append(owned, fmt.Sprintf("%s owns %s", memberLabel(m), partitionsText(m.Owned)))
	}
	return "; it has no owner: " + strings.Join(few(owned, "members"), ", ")
}

func (g *Group) hasCommitted(topic string, partition int32, offset int64) func() (bool, string) {
	return func() (bool, string) {
		s, ok := g.k.b.GroupState(g.id)
		if !ok {
			return false, g.nothing()
		}
		have, ok := committedIn(s, topic, partition)
		if !ok {
			return false, g.uncommittedText(s, topic, partition)
		}
		return have >= offset, g.offsetText(topic, partition, have)
	}
}

// CommittedAt waits until the committed offset of a partition is at least offset.
func (g *Group) CommittedAt(ctx context.Context, topic string, partition int32, offset int64) error {
	topic = g.k.Name(topic)
	switch {
	case partition < 0:
		return g.failed(negativePartition(topic, partition))
	case offset < 0:
		return g.failed(fmt.Errorf("wanted %s-%d committed up to offset %d: must be at least 0", topic, partition, offset))
	}
	err := g.k.await(ctx, fmt.Sprintf("%s-%d committed up to offset %d", topic, partition, offset), g.hasCommitted(topic, partition, offset))
	return g.unmetCommit(err)
}

// AwaitCommitted waits until the committed offset of a partition is at least offset. A committed
// offset is the offset of the next record to read.
func (g *Group) AwaitCommitted(tb testing.TB, topic string, partition int32, offset int64) {
	tb.Helper()
	g.k.within(tb, func(ctx context.Context) error { return g.CommittedAt(ctx, topic, partition, offset) })
}

// RequireCommitted fails the test unless the committed offset of a partition is exactly offset now.
func (g *Group) RequireCommitted(tb testing.TB, topic string, partition int32, offset int64) {
	tb.Helper()
	topic = g.k.Name(topic)
	check(tb, g.unmetCommit(g.k.now(fmt.Sprintf("%s-%d committed at offset %d", topic, partition, offset), func() (bool, string) {
		s, _ := g.k.b.GroupState(g.id)
		have, ok := committedIn(s, topic, partition)
		if !ok {
			return false, g.uncommittedText(s, topic, partition)
		}
		return have == offset, g.offsetText(topic, partition, have)
	})))
}

// Lag returns the number of records that the group has not committed. It covers each partition
// that has a commit, has an owner, or is subscribed to by name. A partition's lag is its end
// offset minus the committed offset, or minus the log start if there is no commit. It is 0 if
// only transaction markers remain. Lag also returns 0 for a group that has not started;
// [Group.RequireLag] detects that case.
//
// Partitions of departed members count while the group is empty or rebalancing. After a
// truncation, a commit of lost records does not cover the records that reuse their offsets.
//
// In a share group, the lag is the number of records that are neither acknowledged nor archived.
func (g *Group) Lag() int64 {
	var lag int64
	g.k.b.Look(func() { lag, _, _ = g.lag() })
	return lag
}

// lag is Lag on the loop, with a line for each partition that lags. It is ok where there is something to judge: a client whose member id was just given makes a group
// that has nothing to read yet.
func (g *Group) lag() (n int64, saw string, ok bool) {
	s, exists := g.k.b.GroupState(g.id)
	if !exists {
		return 0, g.nothing(), false
	}
	lags, ok := g.partitionLags(s)
	if !ok {
		saw = "a group without members and committed offsets"
		if len(s.Members) > 0 {
			saw = "a group that has no partition to read, and no committed offset"
		}
		return 0, saw, false
	}
	type tp struct {
		topic string
		p     int32
	}
	owners := map[tp]string{}
	for _, m := range s.Members {
		for t, ps := range m.Owned {
			for _, p := range ps {
				owners[tp{t, p}] = ", owned by " + memberLabel(m)
			}
		}
	}
	var total int64
	var lines []string
	for _, l := range lags {
		if l.Lag == 0 {
			continue
		}
		total += l.Lag
		committed := "nothing committed"
		if l.Committed >= 0 {
			committed = fmt.Sprintf("committed %d", l.Committed)
		}
		if s.Protocol == "share" {
			if committed = "nothing acknowledged"; l.Committed >= 0 {
				committed = fmt.Sprintf("start offset %d", l.Committed)
			}
		}
		if kept := g.surviving(l.Topic, l.Partition, l.Committed); kept < l.Committed {
			committed += fmt.Sprintf(" but the log was truncated to %d", kept)
		}
		behind := ""
		if stable, _ := g.k.b.LastStable(l.Topic, l.Partition); stable < l.EndOffset {
			behind = fmt.Sprintf(", for read_committed consumers %d", stable)
		}
		lines = append(lines, fmt.Sprintf("%s-%d: %d (%s, end %d%s%s)", l.Topic, l.Partition, l.Lag, committed, l.EndOffset, behind, owners[tp{l.Topic, l.Partition}]))
	}
	if g.k.IsReal() && len(s.Members) > 0 && s.Protocol == "classic" && s.State != "Stable" {
		return total, "a rebalance, during which Kafka does not report subscriptions", false
	}
	if len(lines) == 0 {
		return 0, "a lag of 0", true
	}
	return total, fmt.Sprintf("a lag of %d: %s", total, strings.Join(lines, ", ")), true
}

// released returns the partitions of members that are gone. A real cluster does not record them, so
// there every partition of a topic with a commit counts while the group is not stable.
func (g *Group) released(s GroupState) (partitions []ledger.TopicPartition) {
	topics := map[string]bool{}
	if !g.k.IsReal() {
		lg, _ := g.k.embedded().Groups.Ledger().Group(g.id)
		for _, p := range lg.Released() {
			topics[p.Topic] = true
		}
	} else if s.State != "Stable" {
		for _, o := range s.Offsets {
			topics[o.Topic] = true
		}
	}
	// Whole topics count, because a member may have crashed before it received its assignment.
	for topic := range topics {
		n, _ := g.k.b.Partitions(topic)
		for p := range n {
			partitions = append(partitions, ledger.TopicPartition{Topic: topic, Partition: p})
		}
	}
	return partitions
}

// LagAtMost waits until the lag is at most n. It keeps waiting while the group has neither
// members nor committed offsets.
func (g *Group) LagAtMost(ctx context.Context, n int64) error {
	if n < 0 {
		return g.failed(fmt.Errorf("wanted a lag of at most %d: must be at least 0", n))
	}
	return g.unmetCommit(g.k.awaitDrained(ctx, fmt.Sprintf("a lag of at most %d", n), func() (bool, string) {
		lag, saw, ok := g.lag()
		return ok && lag <= n, saw
	}))
}

// AwaitLag waits until the lag is at most n; 0 means that everything is committed. It keeps
// waiting while the group has neither members nor committed offsets.
func (g *Group) AwaitLag(tb testing.TB, n int64) {
	tb.Helper()
	g.k.within(tb, func(ctx context.Context) error { return g.LagAtMost(ctx, n) })
}

// RequireLag fails the test unless the lag is exactly n. It also fails if the group has neither
// members nor committed offsets.
func (g *Group) RequireLag(tb testing.TB, n int64) {
	tb.Helper()
	g.k.drain(tb)
	check(tb, g.unmetCommit(g.k.now(fmt.Sprintf("a lag of %d", n), func() (bool, string) {
		lag, saw, ok := g.lag()
		return ok && lag == n, saw
	})))
}
