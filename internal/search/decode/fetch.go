package decode

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// The sizes that must be present before a method of partitionlog.Batch may read a field.
const (
	baseOffsetEnd = 8  // the base offset is the first field
	lengthEnd     = 12 // the length follows, and counts the bytes after itself
	headerSize    = 61
)

// FetchPositions returns the offsets from which a Fetch request reads. An incremental request omits
// the partitions whose position is unchanged.
func FetchPositions(req kmsg.Request) (all []Position) {
	if req, ok := req.(*kmsg.FetchRequest); ok {
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				all = append(all, Position{newRef(t.Topic, t.TopicID, p.Partition), p.FetchOffset})
			}
		}
	}
	return all
}

// Fetch is one partition of a Fetch response.
type Fetch struct {
	Result
	HighWatermark int64
	batches       []byte // the last one may be incomplete
}

// Fetches returns all partitions of a Fetch response, including those without records.
func Fetches(resp kmsg.Response) (all []Fetch) {
	if resp, ok := resp.(*kmsg.FetchResponse); ok {
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				result := Result{newRef(t.Topic, t.TopicID, p.Partition), p.ErrorCode}
				all = append(all, Fetch{result, p.HighWatermark, p.RecordBatches})
			}
		}
	}
	return all
}

// HasRecords reports whether the partition has record bytes. Control batches, aborted batches and
// incomplete batches count.
func (f Fetch) HasRecords() bool { return len(f.batches) > 0 }

// FirstOffset returns the base offset of the first batch, even if that batch is incomplete. It can
// be lower than the offset that the client asked for.
func (f Fetch) FirstOffset() (offset int64, ok bool) {
	if len(f.batches) < baseOffsetEnd {
		return 0, false
	}
	return partitionlog.Batch(f.batches).BaseOffset(), true
}

// LastOffset returns the last offset of the complete batches, if there are any.
func (f Fetch) LastOffset() (offset int64, ok bool) {
	for rest := f.batches; len(rest) >= headerSize; {
		size := lengthEnd + int64(binary.BigEndian.Uint32(rest[baseOffsetEnd:]))
		if size < headerSize || size > int64(len(rest)) {
			break
		}
		offset, ok = partitionlog.Batch(rest).LastOffset(), true
		rest = rest[size:]
	}
	return offset, ok
}

// Delivered returns the partitions for which a Fetch response has records, or a ShareFetch response
// has acquired some. A partition may be listed more than once.
func Delivered(resp kmsg.Response) (all []Ref) {
	for _, f := range Fetches(resp) {
		if f.HasRecords() {
			all = append(all, f.Ref)
		}
	}
	for _, a := range Acquisitions(resp) {
		all = append(all, a.Ref)
	}
	return all
}
