package metadata

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// Input is the records that the test has produced and no client has fetched. The records of a Kafka client
// do not count, because they may be a service's output.

// input locates a partition's input. Partition.mu guards it.
type input struct {
	end    int64 // the offset after the test's latest record
	sentTo int64 // the offset after the latest record that a consumer was sent
}

// noteInput records that the test has appended a record at this offset.
func (p *Partition) noteInput(last int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.input.end = max(p.input.end, last+1)
}

// NoteSent records that a consumer was sent the records before an offset.
func (l Locked) NoteSent(next int64) { l.p.input.sentTo = max(l.p.input.sentTo, next) }

// truncate forgets the offsets from end on.
func (in *input) truncate(end int64) { in.end, in.sentTo = min(in.end, end), min(in.sentTo, end) }

// HasInput reports whether the topic has input that is still in its log.
func (t *Topic) HasInput() bool {
	if protocol.IsInternal(t.Name) || isSchemasTopic(t.Name) {
		return false
	}
	return slices.ContainsFunc(t.Partitions, func(p *Partition) bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.input.end > max(p.input.sentTo, p.log.LogStart())
	})
}

// IsWritten reports whether the topic has had a record.
func (t *Topic) IsWritten() bool {
	return slices.ContainsFunc(t.Partitions, func(p *Partition) bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.log.End() > 0
	})
}

// IsFetched reports whether a consumer has sent a Fetch for the topic.
func (t *Topic) IsFetched() bool {
	return slices.ContainsFunc(t.Partitions, func(p *Partition) bool { return p.Fetched.Load() })
}
