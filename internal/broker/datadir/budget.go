package datadir

import (
	"fmt"
	"math"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Budget limits what ReadLogs keeps in memory. A limit of zero means none.
type Budget struct {
	Now int64 // Unix milliseconds
	// ExpireAbove is the size of all logs from which retention applies while they are read. Smaller
	// logs wait for the first periodic check, as in Kafka.
	ExpireAbove int64
	MaxMemory   int64 // the droppable logs lose their oldest records beyond this size
	// Room, if set, returns the free memory. It must be exact if that is less than need.
	Room func(need int64) int64
}

// room returns the free memory, which is exact if it is less than need.
func (b Budget) room(need int64) int64 {
	if b.Room == nil {
		return math.MaxInt64
	}
	return b.Room(need)
}

// roomStep is how many bytes are restored between two checks of the free memory.
const roomStep = 1 << 20

// TooLargeError means that the records of a directory do not fit in memory.
type TooLargeError struct {
	Needed, Room int64
	Topics       map[string]int64 // the bytes that each topic would keep
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("its records need %s of memory, but only %s is free; no file was changed", textfmt.Bytes(e.Needed), textfmt.Bytes(e.Room))
}

// tooLarge returns the error for logs whose planned bytes exceed room.
func tooLarge(logs []*LoadedLog, room int64) *TooLargeError {
	e := &TooLargeError{Room: room, Topics: map[string]int64{}}
	for _, l := range logs {
		if l.target.Log != nil {
			e.Topics[l.target.Topic] += l.size - l.cut
			e.Needed += l.size - l.cut
		}
	}
	return e
}

// filledBy is tooLarge for logs that have filled room with only some of their bytes. The rest was
// taken by indexes and unused buffer space, so the need grows in the same proportion.
func filledBy(bytes int64, logs []*LoadedLog, room int64) *TooLargeError {
	e := tooLarge(logs, room)
	e.Needed = max(int64(float64(e.Needed)*float64(room)/float64(bytes)), e.Needed, room+roomStep)
	return e
}

// plan decides where each log is cut, and checks that the bytes of the rest fit in room.
func (d *Dir) plan(all []*LoadedLog, b Budget, room int64) error {
	var logs []*LoadedLog
	var stored int64
	for _, l := range all {
		if l.target.Log != nil {
			logs, stored = append(logs, l), stored+l.size
		}
	}
	if (b.ExpireAbove > 0 && stored > b.ExpireAbove) || stored > room {
		if err := d.eachLog(logs, func(l *LoadedLog) error { return d.findExpired(l, b.Now) }); err != nil {
			return err
		}
	}
	var droppable, kept int64
	for _, l := range logs {
		if l.target.Droppable {
			droppable += l.size - l.expired
		}
	}
	for _, l := range logs {
		l.cut = l.expired
		// This only bounds the memory. The store applies the limit exactly, once it has compacted
		// the coordinators' logs.
		if l.target.Droppable && b.MaxMemory > 0 && droppable > b.MaxMemory {
			l.cut += int64(float64(l.size-l.expired) * float64(droppable-b.MaxMemory) / float64(droppable))
		}
		kept += l.size - l.cut
	}
	if kept > room {
		return tooLarge(logs, room)
	}
	return nil
}

// findExpired counts the leading batches of a log that [partitionlog.Log.DropExpired] would drop.
// It reads only their headers. It stops at damage, which the verification then reports.
func (d *Dir) findExpired(l *LoadedLog, now int64) error {
	cfg, done := l.target.Log.Config(), false
	count := func(f *SegmentFile, r *batchReader) error {
		r.advance(min(max(f.Skip, 0), r.length))
		for r.at < r.length {
			b, size := r.header(r.length)
			if b == nil || l.expired+size == l.size { // the last batch stays
				done = true
				break
			}
			at := b.MaxTimestamp()
			if !b.Control() {
				at += l.Shifts.At(b.BaseOffset()) - d.options.ClockLagMs
			}
			tooLarge := cfg.RetentionBytes >= 0 && l.size-l.expired-size >= cfg.RetentionBytes
			tooOld := cfg.RetentionMs >= 0 && b.MaxTimestamp() >= 0 && now-at > cfg.RetentionMs
			if expired := cfg.CleanupDelete && (tooLarge || tooOld); !expired && b.LastOffset() >= l.Checkpoint.Start {
				done = true
				break
			}
			l.expired += size
			r.advance(size)
		}
		return r.err
	}
	for _, f := range l.Files {
		if err := d.withReader(f, 0, func(r *batchReader) error { return count(f, r) }); err != nil || done {
			return err
		}
	}
	return nil
}
