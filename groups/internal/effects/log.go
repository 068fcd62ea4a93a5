package effects

import (
	"encoding/binary"
	"fmt"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// Write applies records and adds them to the effects as one batch. The caller has checked that
// the log accepts them.
func (c *Context) Write(batch ...model.Record) {
	for _, r := range batch {
		c.apply(r, -1)
	}
	c.addBatch(batch)
}

// WritePending is Write for the offsets of a producer's open transaction.
func (c *Context) WritePending(producerID int64, epoch int16, batch ...model.Record) {
	if len(batch) == 0 {
		return
	}
	for _, r := range batch {
		c.apply(r, producerID)
	}
	c.current.Batches = append(c.current.Batches,
		model.Batch{Records: batch, ProducerID: producerID, ProducerEpoch: epoch})
}

// TryWrite is Write if CheckWrite accepts the batch.
func (c *Context) TryWrite(batch ...model.Record) *Error {
	err := c.CheckWrite(batch...)
	if err == nil {
		c.Write(batch...)
	}
	return err
}

// CheckWrite returns why the log rejects the batch of a request, or nil. The request then fails
// and changes no durable state, except that a member still leaves a classic group. As in Kafka, the
// timers of a consumer group's member still start and stop.
func (c *Context) CheckWrite(batch ...model.Record) *Error {
	if c.ReadOnly && len(batch) > 0 {
		return &Error{
			Code:   errcode.CoordinatorNotAvailable,
			Reason: "too few replicas of the coordinator's log are in sync",
		}
	}
	return c.checkSize(batch)
}

// Fits reports whether the records fit into one batch.
func (c *Context) Fits(batch ...model.Record) bool { return c.countFitting(batch) == len(batch) }

func (c *Context) apply(r model.Record, producerID int64) {
	c.Apply(c.NextOffset, r, producerID)
	c.NextOffset++
}

// addBatch adds records that are already applied to the effects.
func (c *Context) addBatch(batch []model.Record) {
	if len(batch) > 0 {
		c.current.Batches = append(c.current.Batches, model.Batch{Records: batch, ProducerID: -1})
	}
}

func (c *Context) checkSize(batch []model.Record) *Error {
	if c.Fits(batch...) {
		return nil
	}
	what := "its record does"
	if len(batch) > 1 {
		what = fmt.Sprintf("its %d records do", len(batch))
	}
	return ServerErrorf("%s not fit into a batch of the coordinator's log (max.message.bytes)", what)
}

// countFitting returns how many of the first records fit into one batch. It assumes message format
// 2, no compression and a single timestamp.
func (c *Context) countFitting(batch []model.Record) int {
	if len(batch) == 0 || c.MaxBatchBytes == nil {
		return len(batch)
	}
	const header = 61
	room := c.MaxBatchBytes() - header
	for i, r := range batch {
		// The attributes, the timestamp delta and the header count take one byte each.
		n := 3 + varintSize(i) + fieldSize(r.Key) + fieldSize(r.Value)
		if room -= varintSize(n) + n; room < 0 {
			return i
		}
	}
	return len(batch)
}

// fieldSize returns the size of a key or value with its length prefix, which is -1 for nil.
func fieldSize(b []byte) int {
	if b == nil {
		return 1
	}
	return varintSize(len(b)) + len(b)
}

func varintSize(n int) int {
	var b [binary.MaxVarintLen64]byte
	return binary.PutVarint(b[:], int64(n))
}
