package fakekafka

import (
	"bytes"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/match"
)

// Header is a record header; a nil value is null.
type Header struct {
	Key   string
	Value []byte
}

// Record is a record to produce, an expected record, or a record that was read. Nil keys and
// values are null.
type Record struct {
	Key, Value []byte
	Headers    []Header
	// Timestamp defaults to the current time when producing. A zero value in an expected record is
	// not compared.
	Timestamp time.Time

	// Partition and Offset are set when a record is read, and are then neither produced nor compared.
	// Setting another Partition is the same as On, except that 0 means any partition. Likewise, an
	// expected record requires an Offset other than 0 that the test has set. [AtMostOnce] rejects such
	// a record, and Produce ignores its Offset.
	Partition int32
	Offset    int64

	hasPartition bool         // by On
	readFrom     int32        // the Partition with which it was read
	readAt       int64        // likewise, the Offset
	rules        *match.Rules // nil: compared exactly
}

// KV returns a record with this key and value.
func KV(key, value string) Record { return Record{Key: []byte(key), Value: []byte(value)} }

// V returns a record with this value and a null key.
func V(value string) Record { return Record{Value: []byte(value)} }

// Tombstone returns a record with this key and a null value.
func Tombstone(key string) Record { return Record{Key: []byte(key)} }

// On returns a copy of the record for this partition. Without it, Produce uses the
// [Partitioner], or round robin for a null key, and an expected record matches on any partition.
func (r Record) On(partition int32) Record {
	r.Partition, r.hasPartition = partition, true
	return r
}

// With returns the record with one more header. An expected record with headers must have exactly
// those, in order; see [Record.HasHeader] for a subset.
func (r Record) With(key, value string) Record {
	r.Headers = append(r.Headers[:len(r.Headers):len(r.Headers)], Header{key, []byte(value)})
	return r
}

// At returns a copy of the record with this timestamp. time.UnixMilli(0) is a timestamp like any
// other; only the zero [time.Time] means none.
func (r Record) At(t time.Time) Record {
	r.Timestamp = t
	return r
}

// WithKey returns the record with this key.
//
//go:noinline
func (r Record) WithKey(key string) Record {
	r.Key = []byte(key)
	if r.rules == nil {
		return r
	}
	return r.withRules(func(rules *match.Rules) { rules.AnyKey = false })
}

// String formats the record for messages as key=value {headers}.
func (r Record) String() string {
	p := r.pattern()
	return p.Content()
}

// publicRecord copies a record, so that the caller cannot modify the log.
func publicRecord(r *match.Record) Record {
	out := Record{
		Key:       bytes.Clone(r.Key),
		Value:     bytes.Clone(r.Value),
		Timestamp: time.UnixMilli(r.Timestamp),
		Partition: r.Partition,
		Offset:    r.Offset,
		readFrom:  r.Partition,
		readAt:    r.Offset,
	}
	for _, h := range r.Headers {
		out.Headers = append(out.Headers, Header{h.Key, bytes.Clone(h.Value)})
	}
	return out
}

func publicRecords(records []*match.Record) []Record {
	out := slices.Grow([]Record(nil), len(records))
	for _, r := range records {
		out = append(out, publicRecord(r))
	}
	return out
}

// namesPartition reports whether the test has chosen the record's partition.
func (r Record) namesPartition() bool {
	return r.hasPartition || (r.Partition != 0 && r.Partition != r.readFrom)
}
