package datadir

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Target is a new log that receives a partition's stored records.
type Target struct {
	TopicID, Topic string
	Partition      int32
	Log            *partitionlog.Log
	Droppable      bool // Budget.MaxMemory applies to it
}

// LeftOut describes the records of one log that ReadLogs has not kept.
type LeftOut struct {
	Target
	Expired int64 // bytes that were deleted or past their retention
	Dropped int64 // bytes beyond Budget.MaxMemory
}

// ReadLogs verifies all segment files, and restores the targets as far as the budget requires. If
// they cannot fit, it returns a [*TooLargeError], normally before it has read a record.
func (d *Dir) ReadLogs(targets []Target, b Budget) ([]LeftOut, error) {
	for _, t := range targets {
		if l := d.Loaded[Subkey(t.TopicID, int64(t.Partition))]; l != nil {
			l.target = t
		}
	}
	var logs []*LoadedLog
	for _, key := range sorted.Keys(d.Loaded) {
		logs = append(logs, d.Loaded[key])
	}
	if err := d.eachLog(logs, d.measure); err != nil {
		return nil, err
	}
	var stored int64
	for _, l := range logs {
		stored += l.size
	}
	room := b.room(stored + stored/4) // exact if the records and their indexes may exceed it
	if err := d.plan(logs, b, room); err != nil {
		return nil, err
	}
	var kept atomic.Int64
	if err := d.eachLog(logs, func(l *LoadedLog) error { return d.readLog(l, b, room, &kept) }); errors.Is(err, errOverBudget) {
		return nil, filledBy(kept.Load(), logs, room)
	} else if err != nil {
		return nil, err
	}
	var leftOut []LeftOut
	for _, l := range logs {
		if l.torn != nil {
			d.repairs = append(d.repairs, *l.torn)
		}
		if l.leftOut > 0 {
			leftOut = append(leftOut, LeftOut{l.target, l.expired, l.leftOut - l.expired})
		}
	}
	return leftOut, nil
}

// eachLog calls fn for the logs in parallel. fn may have one file open.
func (d *Dir) eachLog(logs []*LoadedLog, fn func(*LoadedLog) error) error {
	var group errgroup.Group
	group.SetLimit(max(min(runtime.GOMAXPROCS(0), d.pool.limit()), 1))
	for _, l := range logs {
		group.Go(func() error { return fn(l) })
	}
	return group.Wait()
}

// measure finds the sizes of a log and its files.
func (d *Dir) measure(l *LoadedLog) error {
	for i, f := range l.Files {
		info, err := os.Stat(d.Path(f.File))
		if errors.Is(err, fs.ErrNotExist) {
			return damaged(f.File, "the file is missing")
		} else if err != nil {
			return err
		}
		if f.length = info.Size(); !f.mayHaveLength(f.length, i == len(l.Files)-1) {
			return damaged(f.File, "it has %d bytes instead of %d", f.length, f.Size)
		}
		l.size += max(f.length-max(f.Skip, 0), 0) // scan rejects a skip that is outside the file
	}
	return nil
}

// withReader calls fn with a reader of a file.
func (d *Dir) withReader(f *SegmentFile, maxRead int64, fn func(*batchReader) error) error {
	file, err := os.Open(d.Path(f.File))
	if err != nil {
		return err
	}
	defer file.Close()
	return fn(newBatchReader(f.File, file, f.length, maxRead))
}

var errOverBudget = errors.New("the records exceed the budget")

// readLog verifies a log's files and restores its target. room is the free memory before any log
// was read, and kept counts the bytes in all targets.
func (d *Dir) readLog(l *LoadedLog, b Budget, room int64, kept *atomic.Int64) (err error) {
	// The memory is measured, because an estimate of the indexes would reject records that fit.
	fits := func(n int64) bool {
		total := kept.Add(n)
		return total/roomStep == (total-n)/roomStep || b.room(n) >= n
	}
	read := func(i int, add func(batch partitionlog.Batch) error) {
		if err != nil {
			return
		}
		f := l.Files[i]
		err = d.withReader(f, max(room, 1), func(r *batchReader) error { return f.scan(r, l.Checkpoint.End, add) })
		if err == nil && f.Size < f.length {
			l.torn = &repair{f.File, f.Size, f.length}
		}
	}
	if l.target.Log == nil {
		for i := range l.Files {
			read(i, func(partitionlog.Batch) error { return nil })
		}
		return err
	}
	lag := d.options.ClockLagMs
	shiftAt := func(offset int64) int64 { return l.Shifts.At(offset) - lag }
	infos := convert(l.Files, func(f *SegmentFile) partitionlog.SegmentInfo {
		return partitionlog.SegmentInfo{Base: f.Base, Created: f.Created - lag, Modified: f.Modified - lag, Jitter: f.Jitter}
	})
	var position int64
	l.leaderEpoch = l.target.Log.RestoreFrom(b.Now, l.Checkpoint.Decode(), infos, shiftAt, func(i int, add func(partitionlog.Batch, bool)) {
		read(i, func(batch partitionlog.Batch) error {
			position += int64(len(batch))
			keep := position > l.cut
			if !keep {
				l.leftOut = position
			} else if !fits(int64(len(batch))) {
				return errOverBudget
			}
			add(batch, keep)
			return nil
		})
	})
	return err
}
