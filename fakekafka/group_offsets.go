package fakekafka

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// Committed returns the group's committed offset for a partition. ok is false if there is none.
func (g *Group) Committed(topic string, partition int32) (offset int64, ok bool) {
	topic = g.k.Name(topic)
	return committedIn(g.snapshot(), topic, partition)
}

func committedIn(s GroupState, topic string, partition int32) (int64, bool) {
	for _, o := range s.Offsets {
		if o.Topic == topic && o.Partition == partition {
			return o.Offset, true
		}
	}
	return 0, false
}

// offsetText describes a committed offset and, for comparison, the end of the log.
func (g *Group) offsetText(topic string, partition int32, offset int64) string {
	if _, end, ok := g.k.core.Backend.LogEnds(topic, partition); ok {
		return fmt.Sprintf("offset %d, of a log that ends at %d", offset, end)
	}
	return fmt.Sprintf("offset %d", offset)
}

// uncommittedText describes a missing committed offset and its likely cause.
func (g *Group) uncommittedText(s GroupState, topic string, partition int32) string {
	if s.Protocol == groupstate.Share {
		return "a share group, which commits no offsets; " + g.k.pick("use AwaitAcknowledged or AwaitLag", "wait for its acknowledgements or its lag")
	}
	if _, end, ok := g.k.core.Backend.LogEnds(topic, partition); ok {
		return fmt.Sprintf("no committed offset, of a log that ends at %d%s",
			end, unownedText(g.k.numbers().Group(g.clientView(s)), topic, partition))
	}
	return "no committed offset" + g.missingPartitionText(topic, partition)
}

// unownedText lists what the members own if none of them owns the partition. It returns "" if the
// partition has an owner or the group has no consumers.
func unownedText(s GroupState, topic string, partition int32) string {
	if len(s.Members) == 0 || s.Type != "consumer" {
		return ""
	}
	var owned []string
	for _, m := range s.Members {
		if slices.Contains(m.Owned[topic], partition) {
			return ""
		}
		owned = append(owned, fmt.Sprintf("%s owns %s", diagnose.MemberLabel(m), partitionsText(m.Owned)))
	}
	return "; it has no owner: " + strings.Join(few(owned, "members"), ", ")
}

func (g *Group) hasCommitted(topic string, partition int32, offset int64) func(explain bool) (wait.Result, string) {
	return func(explain bool) (wait.Result, string) {
		if !explain && !g.k.IsReal() { // a snapshot would sort all offsets of the group
			have, ok := g.k.embeddedNow().Groups.Committed(g.id, topic, partition)
			return wait.ResultOf(ok && have >= offset, "")
		}
		s, ok := g.k.core.Backend.GroupState(g.id)
		if !ok {
			return wait.NotYet, g.describeAbsence()
		}
		have, ok := committedIn(s, topic, partition)
		if !ok {
			return wait.NotYet, g.uncommittedText(s, topic, partition)
		}
		return wait.ResultOf(have >= offset, g.offsetText(topic, partition, have))
	}
}

// CommittedAt waits until the committed offset of a partition is at least offset.
func (g *Group) CommittedAt(ctx context.Context, topic string, partition int32, offset int64) error {
	topic = g.k.Name(topic)
	switch {
	case partition < 0:
		return g.wrapError(negativePartitionError(topic, partition))
	case offset < 0:
		return g.wrapError(fmt.Errorf("wanted %s-%d committed up to offset %d: must be at least 0",
			topic, partition, offset))
	}
	wanted := fmt.Sprintf("%s-%d committed up to offset %d", topic, partition, offset)
	err := g.k.waits.Until(ctx, wait.Spec{Wanted: wanted, Group: g.id, Check: g.hasCommitted(topic, partition, offset)})
	return g.explainCommit(err)
}

// AwaitCommitted waits until the committed offset of a partition is at least offset. A committed
// offset is the offset of the next record to read.
func (g *Group) AwaitCommitted(tb testing.TB, topic string, partition int32, offset int64) {
	tb.Helper()
	g.await(tb, func(ctx context.Context) error { return g.CommittedAt(ctx, topic, partition, offset) })
}

// RequireCommitted fails the test unless the committed offset of a partition is exactly offset now.
func (g *Group) RequireCommitted(tb testing.TB, topic string, partition int32, offset int64) {
	tb.Helper()
	topic = g.k.Name(topic)
	wanted := fmt.Sprintf("%s-%d committed at offset %d", topic, partition, offset)
	fatalIfError(tb, g.explainCommit(g.k.checkNow(wanted, func() (bool, string) {
		s, exists := g.k.core.Backend.GroupState(g.id)
		if !exists && g.isUnsupported() {
			return false, g.describeAbsence()
		}
		have, ok := committedIn(s, topic, partition)
		if !ok {
			return false, g.uncommittedText(s, topic, partition)
		}
		return have == offset, g.offsetText(topic, partition, have)
	})))
}

// SetCommitted sets the group's committed offsets for partitions of a topic, without a client. An
// offset is that of the next record to read, and may lie outside the log. The group is created if
// necessary. As in Kafka, it must have no members. For an existing share group it sets the start
// offsets, which discards the state of its records.
func (g *Group) SetCommitted(topic string, offsets map[int32]int64) error {
	g.k.helper.Helper()
	err := g.setCommitted(g.k.Name(topic), offsets)
	return g.k.reportError(g.k.pick("SetCommitted of group ", "cannot set the offsets of group ")+g.id, err)
}

func (g *Group) setCommitted(topic string, offsets map[int32]int64) error {
	if err := g.checkID(); err != nil || len(offsets) == 0 {
		return err
	}
	for _, p := range sorted.Keys(offsets) {
		if err := g.k.core.Backend.CheckPartition(topic, p); err != nil {
			return err
		}
		if offsets[p] < 0 {
			return fmt.Errorf("the offset %d of partition %d is negative", offsets[p], p)
		}
	}
	return g.k.core.Backend.SetCommitted(g.id, topic, offsets)
}
