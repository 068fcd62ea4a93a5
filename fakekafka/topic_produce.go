package fakekafka

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Produce validates and appends records in order, without a client. They can be fetched when it
// returns. The records of consecutive calls can share a poll.
//
// If a record is invalid, none is appended. Some can remain after an error only on a real cluster, if
// a write to the [DataDir] fails, or if the topic changes during the call. The error then says so.
func (t *TopicHandle) Produce(records ...Record) error {
	t.k.helper.Helper()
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
		isJSON := r.rules != nil && r.rules.Mode == match.JSONEqual
		if r.Key, err = encoder.Encode(t.name, schemas.Key, "", schemas.Input{Text: r.Key}, headers); err == nil {
			r.Value, err = encoder.Encode(t.name, schemas.Value, "", schemas.Input{Text: r.Value, IsJSON: isJSON}, headers)
		}
		if err != nil {
			return nil, fmt.Errorf("record %d: %w", i+1, err)
		}
	}
	return records, nil
}

func (t *TopicHandle) produce(records []Record) (err error) {
	n, err := t.k.core.Backend.Partitions(t.name)
	if err != nil {
		return err
	}
	var turns int32 // taken from the round robin
	defer func() {
		if err != nil && turns > 0 {
			t.advanceRoundRobin(-turns, n)
		}
	}()
	byPartition := make(map[int32][]partitionlog.Record)
	now := t.k.Now()
	for _, r := range records {
		p, isPlaced := t.partitionFor(r, n)
		if !isPlaced {
			p = t.advanceRoundRobin(1, n)
			turns = (turns + 1) % n
		}
		if p < 0 || p >= n {
			switch err := t.k.core.Backend.CheckPartition(t.name, p); {
			case err != nil && !r.hasPartition:
				return fmt.Errorf("%w; the record's Partition field chooses it, so leave that 0 to accept any", err)
			case err != nil:
				return err
			}
		}
		byPartition[p] = append(byPartition[p], r.logRecord(now))
	}
	// A real cluster has no dry run, and ProduceTo itself validates all records of one partition.
	if t.k.IsReal() || len(byPartition) == 1 {
		return t.write(nil, byPartition)
	}
	batches := make(map[int32][][]byte, len(byPartition))
	for _, p := range sorted.Keys(byPartition) {
		batches[p], err = t.k.embeddedNow().Meta.PrepareBatches(t.name, p, byPartition[p])
		if err != nil {
			return err
		}
	}
	return t.write(batches, nil)
}

// write appends prepared batches and records, each in order of partition.
func (t *TopicHandle) write(batches map[int32][][]byte, records map[int32][]partitionlog.Record) error {
	for i, p := range sorted.Keys(batches) {
		first, err := t.k.embeddedNow().Meta.AppendBatches(t.name, p, batches[p])
		if err != nil {
			return writeError(err, i > 0)
		}
		core.NoteAppend(t, p, first)
	}
	for i, p := range sorted.Keys(records) {
		if _, err := t.k.core.Backend.ProduceTo(t.name, p, records[p]); err != nil {
			mayBeSplit := t.k.IsReal() && len(records[p]) > 1
			return writeError(err, i > 0 || mayBeSplit)
		}
	}
	return nil
}

func writeError(err error, isPartial bool) error {
	if !isPartial || errors.Is(err, metadata.ErrPartialWrite) {
		return err
	}
	return fmt.Errorf("%w; %w", err, metadata.ErrPartialWrite)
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

// partitionFor returns the partition that a record names, or that its key selects.
func (t *TopicHandle) partitionFor(r Record, partitions int32) (partition int32, ok bool) {
	if r.namesPartition() {
		return r.Partition, true
	}
	return t.k.core.Options.Placement.Partition(r.Key, partitions)
}

// advanceRoundRobin returns the partition for the next record without a key, and advances the round
// robin by n records. A negative n moves it back by at most one round.
func (t *TopicHandle) advanceRoundRobin(n, partitions int32) int32 {
	m := &t.k.topics
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.next == nil {
		m.next = map[string]int32{}
	}
	p := m.next[t.name] % partitions
	if p+n < 0 {
		n += partitions
	}
	m.next[t.name] = p + n
	return p
}
