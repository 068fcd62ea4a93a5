package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// readDeliveries calls read once, with a function that returns the states of a partition's records at
// one instant. It runs on the control loop.
func (g *Group) readDeliveries(topic string, partition int32, read func(at func(offset int64) (Delivery, error))) {
	noPartition, notShare := g.k.core.Backend.CheckPartition(topic, partition), g.checkShare()
	_, end, _ := g.k.core.Backend.LogEnds(topic, partition)
	g.k.embedded().Shares.Deliveries(g.id, topic, partition, func(at func(int64) Delivery) {
		read(func(offset int64) (Delivery, error) {
			switch {
			case noPartition != nil:
				return Delivery{}, noPartition
			case offset < 0 || offset >= end:
				return Delivery{}, fmt.Errorf("no record at offset %d of a log that ends at %d", offset, end)
			case notShare != nil:
				return Delivery{}, notShare
			}
			return at(offset), nil
		})
	})
}

// deliveryCheck is a condition on records of one partition in a share group.
type deliveryCheck struct {
	g         *Group
	topic     string
	partition int32
	offsets   []int64
	condition string
	holds     func(Delivery) bool
}

func (g *Group) inState(state DeliveryState, topic string, partition int32, offsets []int64) deliveryCheck {
	return deliveryCheck{g, g.k.Name(topic), partition, offsets, string(state), func(d Delivery) bool { return d.State == state }}
}

func (c deliveryCheck) wanted() string {
	which := count(len(c.offsets), "record")
	if len(c.offsets) == 1 {
		which = fmt.Sprint("offset ", c.offsets[0])
	}
	return fmt.Sprintf("%s of %s-%d %s", which, display.Name(c.topic), c.partition, c.condition)
}

// evaluate describes the first records that do not meet the condition, or returns "". final means
// that one of them never will. It runs on the control loop.
func (c *deliveryCheck) evaluate() (mismatches string, final bool) {
	c.g.readDeliveries(c.topic, c.partition, func(at func(int64) (Delivery, error)) { mismatches, final = c.compare(at) })
	return mismatches, final
}

func (c *deliveryCheck) compare(at func(offset int64) (Delivery, error)) (mismatches string, final bool) {
	var texts []string
	for _, offset := range c.offsets {
		d, err := at(offset)
		switch {
		case err != nil:
			return strings.Join(append(texts, err.Error()), "; "), final || offset < 0
		case len(texts) == maxHints:
			return strings.Join(texts, "; ") + "; …", final
		case !c.holds(d):
			texts = append(texts, fmt.Sprintf("offset %d is %s", offset, c.g.describeDelivery(d)))
			final = final || d.State.Finished()
		case d.State.Finished() && offset == c.offsets[0]: // later evaluations need not check it again
			c.offsets = c.offsets[1:]
		}
	}
	return strings.Join(texts, "; "), final
}

func (g *Group) describeDelivery(d Delivery) string {
	text := string(d.State)
	switch {
	case d.State == sharepartition.Unknown:
		return "finished, but its outcome predates a restart or the kept history"
	case d.Cause != "":
		text += " (" + string(d.Cause) + ")"
	case d.State == Acquired:
		if client := g.k.embedded().Groups.Clients(g.id).Client(d.Member); client != nil {
			d.Member = client.ID
		}
		text += " by " + display.Name(d.Member)
	}
	return fmt.Sprintf("%s, delivery count %d", text, d.Count)
}

var errNoOffsets = errors.New("no offsets to check: pass a partition and at least one offset")

func (c deliveryCheck) await(ctx context.Context) error {
	if len(c.offsets) == 0 {
		return c.g.wrapError(errNoOffsets)
	}
	var mismatches string
	var final bool
	err := c.g.k.waits.Until(ctx, wait.Spec{Wanted: c.wanted(), Group: c.g.id, Check: func(bool) (wait.Result, string) {
		if mismatches, final = c.evaluate(); final {
			return wait.Never, mismatches
		}
		return wait.ResultOf(mismatches == "", mismatches)
	}})
	switch {
	case final && slices.Min(c.offsets) < 0:
		return c.g.wrapError(err)
	case final:
		return c.g.explain(err, diagnose.Wait{For: diagnose.Commits, Size: 1}, "the wait ended early, because a finished record never changes its state")
	}
	return c.g.explainCommit(err)
}

func (c deliveryCheck) require(tb testing.TB) {
	tb.Helper()
	c.g.k.skipIfReal(tb)
	if len(c.offsets) == 0 {
		fatalIfError(tb, c.g.wrapError(errNoOffsets))
	}
	fatalIfError(tb, c.g.wrapError(c.g.k.checkNow(c.wanted(), func() (bool, string) {
		mismatches, _ := c.evaluate()
		return mismatches == "", mismatches
	})))
}
