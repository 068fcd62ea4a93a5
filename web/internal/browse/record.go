package browse

import (
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// Record is a record with the decoded forms of its key and value.
type Record struct {
	fakekafka.LogRecord
	DecodedKey, DecodedValue *schemas.Decoded // nil if that part is not in a registry's wire format
}

// Decode decodes a record. The result shares the record's data. The registry may be nil.
func Decode(r *match.Record, registry schemas.Registry) (out Record) {
	out.Record = fakekafka.Record{
		Key: r.Key, Value: r.Value, Headers: make([]fakekafka.Header, len(r.Headers)),
		Timestamp: time.UnixMilli(r.Timestamp), Partition: r.Partition, Offset: r.Offset,
	}
	for i, h := range r.Headers {
		out.Headers[i] = fakekafka.Header(h)
	}
	out.Uncommitted = r.Hidden
	out.DecodedKey, out.DecodedValue = schemas.DecodeRecord(registry, r.Key, r.Value, r.Headers)
	return out
}

// Size estimates the memory and the work that the record takes, in bytes.
func (r *Record) Size() int {
	n := recordCost + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		n += recordCost/4 + len(h.Key) + len(h.Value)
	}
	for _, d := range [...]*schemas.Decoded{r.DecodedKey, r.DecodedValue} {
		if d != nil && d.Err != nil {
			n += failureCost
		} else if d != nil {
			n += recordCost + len(d.JSON)
		}
	}
	return n
}
