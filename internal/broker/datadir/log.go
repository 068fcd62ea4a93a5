package datadir

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"slices"
	"sort"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// shiftToleranceMs is how inexact a stored shift may be. Under a manual clock the exact value
// changes every millisecond.
const shiftToleranceMs = 1000

// Log mirrors one partition's log to files. The partition's lock guards it.
type Log struct {
	dir    *Dir
	log    *partitionlog.Log
	key    string
	folder string

	files  []*SegmentFile // one for each segment; none before the first write
	shifts ShiftList
	active handle

	stored   partitionlog.Revision // what the files hold
	behind   bool                  // the log has batches that the files lack
	appended bool                  // the last file has grown since the checkpoint
	missing  bool                  // a file was found to be removed or replaced
	closed   bool

	// While partial is set, the catalog still lists records that ReadLogs has left out. leftOut
	// holds the files that have no other records.
	partial bool
	leftOut []*SegmentFile
}

// SegmentFile is the file of one segment.
type SegmentFile struct {
	SegmentEntry // with the current size
	staged       SegmentEntry
	Number       int64
	length       int64 // the size on the disk at the start, including an unverified tail
	segment      partitionlog.Segment
	end          int  // the segment's position that corresponds to the end of the file
	obsolete     bool // the file has bytes that the segment does not have
}

// shift is the clock shift of the data batches from an offset on.
type shift struct{ Offset, ms int64 }

// ShiftList is in order of offsets.
type ShiftList []shift

// At returns the shift of an offset in milliseconds.
func (s ShiftList) At(offset int64) int64 {
	if i := sort.Search(len(s), func(i int) bool { return s[i].Offset > offset }); i > 0 {
		return s[i-1].ms
	}
	return 0
}

// Attach makes the directory the storage of a log, which is new or was filled by ReadLogs. It
// returns the highest leader epoch of the stored records.
func (d *Dir) Attach(log *partitionlog.Log, topicID, topic string, partition int32) (l *Log, leaderEpoch int32) {
	l = &Log{dir: d, log: log, key: Subkey(topicID, int64(partition)), folder: FolderName(topic, partition)}
	if loaded := d.Loaded[l.key]; loaded != nil {
		kept := log.Segments()
		first := len(loaded.Files) - len(kept)
		l.leftOut, l.files, l.shifts = loaded.Files[:first], loaded.Files[first:], loaded.Shifts
		for i, s := range kept {
			l.files[i].segment = s
			_, l.files[i].end = s.Extent()
		}
		l.appended, l.partial = log.End() != loaded.Checkpoint.End, loaded.leftOut > 0
		leaderEpoch = loaded.leaderEpoch
	}
	l.stored = log.Revision()
	log.SetStorage(l)
	return l, leaderEpoch
}

// DeleteLeftOut deletes the stored records that ReadLogs has left out. Until then, a start that
// fails loses nothing.
func (l *Log) DeleteLeftOut() {
	if l.partial {
		l.stored = partitionlog.Revision{}
		l.Changed()
	}
}

// Append implements partitionlog.Storage. A coordinator has already changed its state when it
// appends, so its batch is accepted even if it cannot be written. The batch then waits in memory
// for Save, and the caller must not acknowledge it while [Dir.Err] is set.
func (l *Log) Append(b partitionlog.Batch, shiftMs int64, origin partitionlog.Origin) error {
	if l.closed {
		return fs.ErrClosed
	}
	err := l.dir.Err()
	if err == nil {
		err = l.dir.fail(l.append(b, shiftMs))
	}
	if err != nil && origin == partitionlog.OriginCoordinator {
		l.behind = true
		l.dir.fail(err) // a concurrent Recover may have passed this log already
		return nil
	}
	return err
}

func (l *Log) append(b partitionlog.Batch, shiftMs int64) error {
	if len(l.files) == 0 || l.unsaved() {
		if err := l.save(); err != nil {
			return err
		}
	}
	shiftMs += l.dir.options.ClockLagMs
	if diff := shiftMs - l.shifts.At(b.BaseOffset()); !b.Control() && max(diff, -diff) > shiftToleranceMs {
		if n := len(l.shifts); n > 0 && l.shifts[n-1].Offset == b.BaseOffset() { // of a failed append
			l.shifts = l.shifts[:n-1]
		}
		l.shifts = append(l.shifts, shift{b.BaseOffset(), shiftMs})
		Put(l.dir, Shifts, Subkey(l.key, b.BaseOffset()), shiftMs)
		if err := l.dir.Flush(); err != nil {
			return err
		}
	}
	if err := l.extendLast([][]byte{b}); err != nil {
		return err
	}
	l.stored = l.stored.After(b)
	return nil
}

// extendLast appends batches to the last file.
func (l *Log) extendLast(chunks [][]byte) error {
	d, f := l.dir, l.files[len(l.files)-1]
	l.active.mu.Lock()
	defer l.active.mu.Unlock()
	if err := l.openActive(f); err != nil {
		return l.noteRemoval(err)
	}
	if err := d.extend(l.active.file, f.Size, chunks, d.options.Fsync); err != nil {
		if errors.Is(err, errPartialWrite) {
			f.obsolete, l.behind = true, true
		}
		return err
	}
	f.Add(chunks)
	l.appended = true
	return nil
}

// openActive opens the last file if necessary, and checks that it is still in the directory. The
// caller holds l.active.mu.
func (l *Log) openActive(f *SegmentFile) error {
	d, h := l.dir, &l.active
	if h.file != nil {
		h.used.Store(true)
		err := d.checkOpenFile(f.File, h.file, h.info, f.Size)
		if err != nil {
			return cmp.Or(d.pool.release(h), err)
		}
		return nil
	}
	if err := cmp.Or(d.pool.release(h), d.checkRoot()); err != nil {
		return err
	}
	file, err := d.pool.openFile(d.Path(f.File), os.O_WRONLY)
	if IsMissing(err) {
		return removed(f.File)
	} else if err != nil {
		return err
	}
	if h.info, err = file.Stat(); err == nil && h.info.Size() != f.Size {
		err = removed(f.File)
	}
	if err != nil {
		return errors.Join(err, file.Close())
	}
	h.file = file
	d.pool.add(h)
	return nil
}

// noteRemoval returns a failed check's error. After a removal, the log counts as unsaved until its
// files are back or no longer needed.
func (l *Log) noteRemoval(err error) error {
	if !errors.Is(err, ErrRemoved) {
		return err
	}
	l.behind, l.missing = true, true
	return cmp.Or(l.dir.checkRoot(), err)
}

// Add accounts for batches that were written to the file.
func (f *SegmentFile) Add(chunks [][]byte) {
	for _, chunk := range chunks {
		f.Size += int64(len(chunk))
		f.end += len(chunk)
		for ; len(chunk) > 0; chunk = chunk[BatchSize(chunk):] {
			f.HeaderCRC = addHeader(f.HeaderCRC, chunk)
		}
	}
}

func (l *Log) closeActive() {
	l.active.mu.Lock()
	defer l.active.mu.Unlock()
	l.dir.fail(l.dir.pool.release(&l.active))
}

func (l *Log) unsaved() bool { return !l.closed && (l.behind || l.stored != l.log.Revision()) }

// Changed stores what retention, compaction or truncation did to the log. It must be called after
// each such change, and takes constant time if there was none. A failure shows in [Dir.Err].
func (l *Log) Changed() {
	if !l.unsaved() {
		return
	}
	for _, f := range l.files {
		if _, to := f.segment.Extent(); to < f.end {
			f.obsolete = true
		}
	}
	if !l.behind { // otherwise Recover saves the logs, in a safe order
		_ = l.Save()
	}
}

// Save brings the files up to date after a failure.
func (l *Log) Save() error {
	if !l.unsaved() {
		return nil
	}
	return l.dir.fail(l.save())
}

// Close ends all writing and stages a checkpoint. With it, the next start recognizes a shortened
// file as damage rather than as a torn tail.
func (l *Log) Close() {
	if inSync := !l.unsaved() && !l.partial; inSync && l.appended && !l.closed {
		l.stage(l.files)
	}
	l.closed = true
	l.closeActive()
}

// DeleteTopic stages the removal of a topic and its logs, which must be closed. The next Flush
// deletes their files.
func (d *Dir) DeleteTopic(id string, logs []*Log) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.catalog.stage(string(Topics), id, nil)
	for _, l := range logs {
		d.catalog.stage(string(Checkpoints), l.key, nil)
		for _, f := range slices.Concat(l.leftOut, l.files) {
			l.discard(f)
		}
		for _, s := range l.shifts {
			d.catalog.stage(string(Shifts), Subkey(l.key, s.Offset), nil)
		}
		l.log, l.files, l.stored = nil, nil, partitionlog.Revision{} // release the records' memory
	}
}
