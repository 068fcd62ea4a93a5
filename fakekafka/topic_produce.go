package fakekafka

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/schemas"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Produce validates and appends records in order, without a client. They can be fetched when it
// returns. The records of consecutive calls can share a poll.
func (t *TopicHandle) Produce(records ...Record) error {
	t.k.helper.Helper()
	t.k.hint(ignoredPartitionHint(records))
	err := checkProducible(records)
	if err == nil {
		records, err = t.encode(records)
	}
	if err == nil {
		err = t.produce(records)
	}
	if err == nil {
		t.k.hint(t.firstRetentionHint(records))
	}
	return t.k.reportWrite("Produce to topic "+t.name, err)
}

// encode returns the records in the wire format of the handle's schema registry, if it has one.
func (t *TopicHandle) encode(records []Record) (_ []Record, err error) {
	if core.EncoderOf(t).Registry == nil {
		return records, nil
	}
	records = slices.Clone(records)
	encoder := t.k.core.EncoderFor(t.name, core.EncoderOf(t))
	for i := range records {
		r := &records[i]
		headers := r.logHeaders()
		if r.Key, err = encoder.Encode(t.name, schemas.Key, "", r.Key, headers); err == nil {
			r.Value, err = encoder.Encode(t.name, schemas.Value, "", r.Value, headers)
		}
		if err != nil {
			return nil, fmt.Errorf("record %d: %w", i+1, err)
		}
	}
	return records, nil
}

func (t *TopicHandle) produce(records []Record) error {
	n, err := t.k.core.Backend.Partitions(t.name)
	if err != nil {
		return err
	}
	byPartition := make(map[int32][]partitionlog.Record)
	now := t.k.Now()
	for _, r := range records {
		p := t.partitionFor(r, n)
		if p < 0 || p >= n {
			if err := t.k.core.Backend.CheckPartition(t.name, p); err != nil {
				return err
			}
		}
		byPartition[p] = append(byPartition[p], r.logRecord(now))
	}
	for _, p := range sorted.Keys(byPartition) {
		if _, err := t.k.core.Backend.ProduceTo(t.name, p, byPartition[p]); err != nil {
			return err
		}
	}
	return nil
}

// logRecord converts a record to produce. One without a timestamp gets now.
func (r Record) logRecord(now time.Time) partitionlog.Record {
	out := partitionlog.Record{Key: r.Key, Value: r.Value, Headers: r.logHeaders(), Timestamp: now.UnixMilli()}
	if !r.Timestamp.IsZero() {
		out.Timestamp = r.Timestamp.UnixMilli()
	}
	return out
}

func (r Record) logHeaders() (headers []partitionlog.Header) {
	for _, h := range r.Headers {
		headers = append(headers, partitionlog.Header(h))
	}
	return headers
}

func (t *TopicHandle) partitionFor(r Record, partitions int32) int32 {
	if r.hasPartition {
		return r.Partition
	}
	if p, ok := t.k.core.Options.Placement.Partition(r.Key, partitions); ok {
		return p
	}
	return t.advanceRoundRobin(1, partitions)
}

// advanceRoundRobin returns the partition for the next record without a key, and advances the round
// robin by n records.
func (t *TopicHandle) advanceRoundRobin(n, partitions int32) int32 {
	m := &t.k.topics
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.next == nil {
		m.next = map[string]int32{}
	}
	p := m.next[t.name] % partitions
	m.next[t.name] = p + n
	return p
}
