package fakekafka

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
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
	if _, end, ok := g.k.core.Backend.LogEnds(topic, partition); ok {
		return fmt.Sprintf("offset %d, of a log that ends at %d", offset, end)
	}
	return fmt.Sprintf("offset %d", offset)
}

// uncommittedText says that there is no committed offset, and whether there can be one.
func (g *Group) uncommittedText(s GroupState, topic string, partition int32) string {
	if s.Protocol == "share" {
		return "a share group, which commits no offsets; " + g.k.pick("use AwaitAcknowledged or AwaitLag", "wait for its acknowledgements or its lag")
	}
	if _, end, ok := g.k.core.Backend.LogEnds(topic, partition); ok {
		return fmt.Sprintf("no committed offset, of a log that ends at %d%s", end, unownedText(g.clientView(s), topic, partition))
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
		s, ok := g.k.core.Backend.GroupState(g.id)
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
		s, _ := g.k.core.Backend.GroupState(g.id)
		have, ok := committedIn(s, topic, partition)
		if !ok {
			return false, g.uncommittedText(s, topic, partition)
		}
		return have == offset, g.offsetText(topic, partition, have)
	})))
}
