package datadir

import (
	"strconv"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// The tables that describe the logs. A log's key is "TOPICID/PARTITION".
const (
	Counters    Table[int64]        = "counters"
	Checkpoints Table[Checkpoint]   = "logs"     // by log
	Segments    Table[SegmentEntry] = "segments" // by "LOG/FILENUMBER"
	Shifts      Table[int64]        = "shifts"   // milliseconds, by "LOG/OFFSET"

	// Disposable has the largest size of each file that is about to join a log or to be deleted.
	Disposable Table[int64] = "disposable" // by path

	LastFileKey = "last_file" // in Counters
)

// Subkey returns the key of a numbered part of a topic or a log.
func Subkey(parent string, n int64) string { return parent + "/" + strconv.FormatInt(n, 10) }

// SegmentEntry describes a segment file.
type SegmentEntry struct {
	File      string `json:"file"`
	Base      int64  `json:"base"`
	Size      int64  `json:"size"`           // a log's last file may have grown since
	Skip      int64  `json:"skip,omitempty"` // leading bytes that are no longer in the log
	HeaderCRC uint32 `json:"header_crc"`
	Created   int64  `json:"created_ms"`
	Modified  int64  `json:"modified_ms"`
	Jitter    int64  `json:"jitter_ms,omitempty"`
}

// Checkpoint is the stored form of a [partitionlog.Checkpoint].
type Checkpoint struct {
	Start     int64        `json:"start"`
	End       int64        `json:"end"`
	CleanedTo int64        `json:"cleaned_to,omitempty"`
	Epochs    []epochStart `json:"epochs,omitempty"`
	Producers []producer   `json:"producers,omitempty"`
	Open      []openTxn    `json:"open,omitempty"`
	Aborted   []abortedTxn `json:"aborted,omitempty"`
}

type epochStart struct {
	Epoch  int32 `json:"epoch"`
	Offset int64 `json:"offset"`
}

type producer struct {
	ID               int64         `json:"id"`
	Epoch            int16         `json:"epoch"`
	CoordinatorEpoch int32         `json:"coordinator_epoch"`
	Timestamp        int64         `json:"time_ms"`
	Shift            int64         `json:"shift_ms,omitempty"`
	Batches          []recentBatch `json:"batches,omitempty"`
}

type recentBatch struct {
	LastSequence int32 `json:"sequence"`
	OffsetDelta  int32 `json:"delta"`
	LastOffset   int64 `json:"offset"`
	Timestamp    int64 `json:"time_ms"`
}

type openTxn struct {
	ProducerID    int64 `json:"producer"`
	ProducerEpoch int16 `json:"epoch"`
	FirstOffset   int64 `json:"first"`
	Started       int64 `json:"time_ms"`
}

type abortedTxn struct {
	ProducerID  int64 `json:"producer"`
	FirstOffset int64 `json:"first"`
	LastOffset  int64 `json:"last"`
	LastStable  int64 `json:"stable"`
}

func convert[A, B any](in []A, fn func(A) B) (out []B) {
	for _, a := range in {
		out = append(out, fn(a))
	}
	return out
}

func EncodeCheckpoint(c partitionlog.Checkpoint) Checkpoint {
	return Checkpoint{
		Start: c.Start, End: c.End, CleanedTo: c.CleanedTo,
		Epochs:  convert(c.Epochs, func(e partitionlog.EpochStart) epochStart { return epochStart(e) }),
		Open:    convert(c.Open, func(t partitionlog.OpenTransaction) openTxn { return openTxn(t) }),
		Aborted: convert(c.Aborted, func(t partitionlog.AbortedTxn) abortedTxn { return abortedTxn(t) }),
		Producers: convert(c.Producers, func(p partitionlog.ProducerCheckpoint) producer {
			batches := convert(p.Batches, func(b partitionlog.RecentBatch) recentBatch { return recentBatch(b) })
			return producer{p.ID, p.Epoch, p.CoordinatorEpoch, p.Timestamp, p.Shift, batches}
		}),
	}
}

func (c Checkpoint) Decode() partitionlog.Checkpoint {
	return partitionlog.Checkpoint{
		Start: c.Start, End: c.End, CleanedTo: c.CleanedTo,
		Epochs:  convert(c.Epochs, func(e epochStart) partitionlog.EpochStart { return partitionlog.EpochStart(e) }),
		Open:    convert(c.Open, func(t openTxn) partitionlog.OpenTransaction { return partitionlog.OpenTransaction(t) }),
		Aborted: convert(c.Aborted, func(t abortedTxn) partitionlog.AbortedTxn { return partitionlog.AbortedTxn(t) }),
		Producers: convert(c.Producers, func(p producer) partitionlog.ProducerCheckpoint {
			return partitionlog.ProducerCheckpoint{
				ID: p.ID, Epoch: p.Epoch, CoordinatorEpoch: p.CoordinatorEpoch, Timestamp: p.Timestamp, Shift: p.Shift,
				Batches: convert(p.Batches, func(b recentBatch) partitionlog.RecentBatch { return partitionlog.RecentBatch(b) }),
			}
		}),
	}
}
