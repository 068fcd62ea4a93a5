package fakekafka

import (
	"cmp"
	"fmt"
	"io"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// A loader turns its pending records into batches when they reach one of these limits. Batches
// need much less memory, and a whole batch is validated faster than its single records.
const (
	maxPendingRecords = 1 << 15
	maxPendingBytes   = 8 << 20
)

// loader validates the records of one Load, and holds them until all have passed.
type loader struct {
	t          *TopicHandle
	encoder    schemas.Encoder
	partitions int32
	expiry     int64 // see expiryTime

	pending      []pendingRecord
	pendingBytes int
	run          []partitionlog.Record // reused by stage

	batches map[int32][][]byte              // for the embedded broker
	records map[int32][]partitionlog.Record // for a real cluster, which has no dry run

	roundRobinStart, roundRobinOffset int32 // of records without a key
	loaded, expired, asText           int   // counts of records, for hints
	hasTimestamps                     bool
}

type pendingRecord struct {
	partitionlog.Record
	hasTimestamp  bool
	partition     int32
	line, element int
}

// loadRecords produces the records that next returns before io.EOF, or none if one is invalid.
func (t *TopicHandle) loadRecords(next func() (jsonl.Record, error)) error {
	t.k.helper.Helper()
	partitions, err := t.k.core.Backend.Partitions(t.name)
	if err != nil {
		return err
	}
	l := loader{
		t: t, encoder: t.k.core.EncoderFor(t.name, core.EncoderOf(t)),
		partitions: partitions, expiry: t.expiryTime(), roundRobinStart: t.advanceRoundRobin(0, partitions),
		batches: map[int32][][]byte{}, records: map[int32][]partitionlog.Record{},
	}
	for r, err := next(); err != io.EOF; r, err = next() {
		if err != nil {
			return err
		}
		if err := l.add(&r); err != nil {
			return cmp.Or(l.stage(), err) // the topic may reject an earlier record
		}
	}
	if err := l.stage(); err != nil {
		return err
	}
	if err := l.commit(); err != nil {
		return err
	}
	if l.asText > 0 {
		t.k.hint(fmt.Sprintf("topic %q got %s as JSON text that the export had decoded with a schema (key_schema_id or value_schema_id), so deserializers will fail; "+
			"export without kcat -s, or register the topic's schema (-schema-registry and -schema%s)",
			t.name, count(l.asText, "record"), t.k.pick(", or Registry.Attach", "")))
	}
	t.k.hint(t.retentionHint(l.loaded, l.expired))
	return nil
}

func (l *loader) add(r *jsonl.Record) error {
	if err := r.Encode(l.t.name, l.encoder); err != nil {
		return &jsonl.LineError{Line: r.Line, Element: r.Element, Err: err}
	}
	partition, err := l.partitionFor(r)
	if err != nil {
		return &jsonl.LineError{Line: r.Line, Element: r.Element, Err: err}
	}
	record := partitionlog.Record{Key: r.Key, Value: r.Value, Headers: r.Headers}
	hasTimestamp := !r.Timestamp.IsZero()
	if hasTimestamp {
		l.hasTimestamps = true
		if record.Timestamp = r.Timestamp.UnixMilli(); record.Timestamp < l.expiry {
			l.expired++
		}
	}
	keyAsText := r.KeyForm.Decoded && !schemas.Key.Framed(r.Key, r.Headers)
	valueAsText := r.ValueForm.Decoded && !schemas.Value.Framed(r.Value, r.Headers)
	if keyAsText || valueAsText {
		l.asText++
	}
	l.loaded++
	l.pending = append(l.pending, pendingRecord{record, hasTimestamp, partition, r.Line, r.Element})
	l.pendingBytes += len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		l.pendingBytes += len(h.Key) + len(h.Value)
	}
	if len(l.pending) < maxPendingRecords && l.pendingBytes < maxPendingBytes {
		return nil
	}
	return l.stage()
}

func (l *loader) partitionFor(r *jsonl.Record) (partition int32, err error) {
	if r.Partition != nil {
		if *r.Partition >= l.partitions {
			err = l.t.k.core.Backend.CheckPartition(l.t.name, *r.Partition)
		}
		return *r.Partition, err
	}
	partition, keyed := l.t.k.core.Options.Placement.Partition(r.Key, l.partitions)
	if !keyed {
		partition = (l.roundRobinStart + l.roundRobinOffset) % l.partitions
		l.roundRobinOffset = (l.roundRobinOffset + 1) % l.partitions
	}
	return partition, nil
}

// stage validates the pending records and groups them by partition.
func (l *loader) stage() error {
	pending := l.pending
	l.pending, l.pendingBytes = l.pending[:0], 0
	now := l.t.k.Now().UnixMilli()
	for i := range pending {
		if !pending[i].hasTimestamp {
			pending[i].Timestamp = now
		}
	}
	if l.t.k.IsReal() {
		for _, r := range pending {
			l.records[r.partition] = append(l.records[r.partition], r.Record)
		}
		return nil
	}
	// Sort by partition, and keep the input order within each.
	order := make([]int64, len(pending)) // the partition in the upper 32 bits, the index in the lower
	for i := range pending {
		order[i] = int64(pending[i].partition)<<32 | int64(i)
	}
	sorted.Sort(order)
	for len(order) > 0 {
		partition := int32(order[0] >> 32)
		for l.run = l.run[:0]; len(order) > 0 && int32(order[0]>>32) == partition; order = order[1:] {
			l.run = append(l.run, pending[int32(order[0])].Record)
		}
		batches, err := l.t.k.embeddedNow().Meta.PrepareBatches(l.t.name, partition, l.run)
		if err != nil {
			return l.firstRejected(pending, err)
		}
		l.batches[partition] = append(l.batches[partition], batches...)
	}
	return nil
}

// firstRejected returns the error of the first record that the topic rejects, or else batchErr.
func (l *loader) firstRejected(records []pendingRecord, batchErr error) error {
	for _, r := range records {
		if err := l.t.k.embeddedNow().Meta.CheckRecord(l.t.name, r.Record); err != nil {
			return &jsonl.LineError{Line: r.line, Element: r.element, Err: err}
		}
	}
	return batchErr
}

// commit appends the staged records. Their timestamps age with the calendar, so the default
// retention must not apply to them.
func (l *loader) commit() error {
	t := l.t
	t.k.helper.Helper()
	t.advanceRoundRobin(l.roundRobinOffset, l.partitions)
	write := func() error { return t.write(l.batches, l.records) }
	if !l.hasTimestamps {
		return write()
	}
	isLifted, err := t.k.core.KeepRecords(t.name, write)
	if isLifted && t.k.tb != nil { // it explains a test that waits for their deletion
		t.k.hint(fmt.Sprintf("Load has set retention.ms=-1 on topic %q, because the file has timestamps; to test retention, set retention.ms on the topic", t.name))
	}
	return err
}
