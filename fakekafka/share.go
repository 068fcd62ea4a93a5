package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// Delivery is the state of one record in a share group. Package [sharepartition] documents its
// fields.
type Delivery = sharepartition.Delivery

// DeliveryState is the state in a [Delivery].
type DeliveryState = sharepartition.State

// Kafka's states of a record in a share group. Package [sharepartition] has three more, for records
// that wait for their dead letter or were skipped, and for outcomes that are no longer known.
const (
	Available    = sharepartition.Available    // waiting for its first or next delivery
	Acquired     = sharepartition.Acquired     // locked by a member
	Acknowledged = sharepartition.Acknowledged // accepted by a member
	Archived     = sharepartition.Archived     // rejected, or out of delivery attempts
)

// Delivery returns the state of a record in a share group. It returns an error if the group is not
// a share group or the offset is beyond the log.
func (g *Group) Delivery(topic string, partition int32, offset int64) (d Delivery, err error) {
	g.k.skipIfReal(g.k.tb)
	topic = g.k.Name(topic)
	g.k.core.Backend.Look(func() {
		g.readDeliveries(topic, partition, func(at func(int64) (Delivery, error)) { d, err = at(offset) })
	})
	return d, err
}

// DeliveredAs waits until the records at these offsets are in a state, or until one of them has
// ended in another state.
func (g *Group) DeliveredAs(ctx context.Context, state DeliveryState, topic string, partition int32, offsets ...int64) error {
	g.k.skipIfReal(g.k.tb)
	return g.inState(state, topic, partition, offsets).await(ctx)
}

// AwaitAcquired waits until members of a share group hold the locks of the records at these offsets.
func (g *Group) AwaitAcquired(tb testing.TB, topic string, partition int32, offsets ...int64) {
	tb.Helper()
	g.k.skipIfReal(tb)
	g.await(tb, g.inState(Acquired, topic, partition, offsets).await)
}

// AwaitAcknowledged waits until a share group has accepted the records at these offsets. It fails
// early if one of them is archived or skipped.
func (g *Group) AwaitAcknowledged(tb testing.TB, topic string, partition int32, offsets ...int64) {
	tb.Helper()
	g.k.skipIfReal(tb)
	g.await(tb, g.inState(Acknowledged, topic, partition, offsets).await)
}

// RequireAcknowledged fails the test unless a share group has accepted the records at these offsets.
func (g *Group) RequireAcknowledged(tb testing.TB, topic string, partition int32, offsets ...int64) {
	tb.Helper()
	g.inState(Acknowledged, topic, partition, offsets).require(tb)
}

// AwaitArchived waits until a share group has archived the records at these offsets, usually after
// a rejection or at the delivery limit. It fails early if one of them is accepted or skipped.
func (g *Group) AwaitArchived(tb testing.TB, topic string, partition int32, offsets ...int64) {
	tb.Helper()
	g.k.skipIfReal(tb)
	g.await(tb, g.inState(Archived, topic, partition, offsets).await)
}

// RequireArchived fails the test unless a share group has archived the records at these offsets.
func (g *Group) RequireArchived(tb testing.TB, topic string, partition int32, offsets ...int64) {
	tb.Helper()
	g.inState(Archived, topic, partition, offsets).require(tb)
}

// DeliveryCountAtLeast waits until a record's delivery count in a share group is at least n.
func (g *Group) DeliveryCountAtLeast(ctx context.Context, topic string, partition int32, offset int64, n int) error {
	g.k.skipIfReal(g.k.tb)
	return deliveryCheck{g, g.k.Name(topic), partition, []int64{offset}, fmt.Sprint("with a delivery count of at least ", n),
		func(d Delivery) bool { return d.Count >= n }}.await(ctx)
}

// AwaitDeliveryCount waits until a record's delivery count in a share group is at least n. It fails
// at once if the record ends with a lower count.
func (g *Group) AwaitDeliveryCount(tb testing.TB, topic string, partition int32, offset int64, n int) {
	tb.Helper()
	g.k.skipIfReal(tb)
	g.await(tb, func(ctx context.Context) error { return g.DeliveryCountAtLeast(ctx, topic, partition, offset, n) })
}

// RequireDeliveryCount fails the test unless a record's delivery count in a share group is exactly
// n. As in Kafka, an attempt that a leader change interrupts does not count.
func (g *Group) RequireDeliveryCount(tb testing.TB, topic string, partition int32, offset int64, n int) {
	tb.Helper()
	deliveryCheck{g, g.k.Name(topic), partition, []int64{offset}, fmt.Sprint("with a delivery count of ", n),
		func(d Delivery) bool { return d.Count == n && d.State != sharepartition.Unknown }}.require(tb)
}

// ArchivedRecords describes the records that a share group has given up on: those that were
// rejected, reached the delivery limit, or were deleted from the log first. It also lists offsets
// whose outcome is no longer known. Transaction markers and aborted or compacted records do not
// count.
func (g *Group) ArchivedRecords() (texts []string) {
	shares := g.k.embedded().Shares
	g.k.core.Backend.Look(func() { texts = shares.Archived(g.id, g.topics()) })
	return append(texts, g.limitFindings()...)
}

// RequireNothingArchived fails the test if [Group.ArchivedRecords] is not empty or the group is not
// a share group.
func (g *Group) RequireNothingArchived(tb testing.TB) {
	tb.Helper()
	g.k.skipIfReal(tb)
	g.requireNoRecords(tb, "no archived records", g.k.embedded().Shares.Archived)
}

func (g *Group) requireNoRecords(tb testing.TB, wanted string, find func(group string, only ledger.Topics) []string) {
	tb.Helper()
	fatalIfError(tb, g.wrapError(g.k.checkNow(wanted, func() (bool, string) {
		if err := g.checkShare(); err != nil {
			return false, err.Error()
		}
		found := find(g.id, g.topics())
		return len(found) == 0, strings.Join(few(found, "ranges"), "\n    ")
	})))
	fatalIfError(tb, g.checkLimit())
}

// isShare reports whether the group is a share group, or was one when it was deleted.
func (g *Group) isShare() bool {
	return readLedger(g, func(lg *ledger.Group) bool { return lg.Ownership.IsShare() })
}

// checkShare returns an error unless the group is a share group. It runs on the control loop.
func (g *Group) checkShare() error {
	co := g.k.embedded().Groups
	if shard := co.ShardOf(g.id); shard != nil && shard.IsShareGroup(g.id) {
		return nil
	}
	if g.k.core.Backend.Unled(g.id) && co.Ledger().Ownership(g.id).IsShare() { // the state of its records is still known
		return nil
	}
	if s, ok := g.k.core.Backend.GroupState(g.id); ok {
		return fmt.Errorf("a %s group, not a share group", s.Protocol)
	}
	return errors.New(g.describeAbsence())
}
