package datadir

import (
	"slices"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// save makes the files equal to the log. It never overwrites stored bytes: a changed segment gets a
// new file, and one catalog change switches to it. A crash therefore leaves the old log or the new.
func (l *Log) save() (err error) {
	if err := l.dir.Flush(); err != nil { // an earlier save may still be staged
		return err
	}
	existing := make(map[partitionlog.Segment]*SegmentFile, len(l.files))
	for _, f := range l.files {
		existing[f.segment] = f
	}
	var files, created []*SegmentFile
	for _, s := range l.log.Segments() {
		f := existing[s]
		from, to := s.Extent()
		switch {
		case f == nil, f.obsolete, to < f.end, from > f.end,
			f.Size > 2*int64(to-from), // DropOldest has removed most of the file
			to > f.end && f != l.files[len(l.files)-1]:
			f, err = l.writeSegment(s)
			created = append(created, f)
		case to > f.end:
			err = l.extendLast(s.Bytes(f.end))
		case l.missing, f == l.files[len(l.files)-1]:
			_, err = l.dir.checkFile(f.File, f.Size)
			err = l.noteRemoval(err)
		}
		if err != nil {
			l.deleteCreated(created)
			return err
		}
		files = append(files, f)
	}
	l.closeActive()
	l.stage(files)
	return l.dir.Flush()
}

// deleteCreated deletes the new files of a save that has failed.
func (l *Log) deleteCreated(files []*SegmentFile) {
	l.dir.mu.Lock()
	defer l.dir.mu.Unlock()
	for _, f := range files {
		if f.File != "" && l.dir.checkRoot() == nil { // otherwise the next start deletes it
			l.dir.deleteSegment(f.File)
		}
	}
}

// writeSegment writes a segment to a new file. It returns the file even after an error.
func (l *Log) writeSegment(s partitionlog.Segment) (*SegmentFile, error) {
	from, _ := s.Extent()
	f, chunks := &SegmentFile{segment: s, end: from}, s.Bytes(from)
	f.Add(chunks)
	if err := l.allocate(f); err != nil || f.Size == 0 {
		return f, err
	}
	// The file replaces records that may be old, so it is flushed even without Options.Fsync.
	return f, l.dir.createFile(f.File, chunks, true)
}

// allocate names a file and creates it empty. A file gets content only after the catalog has stored
// its number. That lets Open tell a leftover file from one that a damaged catalog has lost.
func (l *Log) allocate(f *SegmentFile) error {
	d := l.dir
	d.mu.Lock() // also keeps collectGarbage from removing the directory
	defer d.mu.Unlock()
	if err := d.checkRoot(); err != nil {
		return err
	}
	d.LastFile++
	d.catalog.stage(string(Counters), LastFileKey, d.LastFile)
	f.Number = d.LastFile
	f.File = SegmentName(l.folder, f.segment.Info().Base, f.Number)
	if f.Size > 0 {
		d.markDisposable(f)
		if err := d.flush(); err != nil {
			return err
		}
	}
	if err := d.makeFolder(l.folder); err != nil {
		return err
	}
	return d.createFile(f.File, nil, d.options.Fsync)
}

// stage makes files the log's files, and stages them together with a checkpoint.
func (l *Log) stage(files []*SegmentFile) {
	state := EncodeCheckpoint(l.log.Checkpoint())
	l.dir.mu.Lock()
	defer l.dir.mu.Unlock()
	c := &l.dir.catalog
	c.stage(string(Checkpoints), l.key, state)
	kept := make(map[*SegmentFile]bool, len(files))
	for _, f := range files {
		kept[f] = true
		info := f.segment.Info()
		from, to := f.segment.Extent()
		lag := l.dir.options.ClockLagMs
		f.Base, f.Created, f.Modified, f.Jitter = info.Base, info.Created+lag, info.Modified+lag, info.Jitter
		f.Skip = f.Size - int64(to-from)
		if f.staged != f.SegmentEntry {
			f.staged = f.SegmentEntry
			c.stage(string(Segments), Subkey(l.key, f.Number), f.staged)
			l.dir.unmarkDisposable(f.File)
		}
	}
	for _, f := range slices.Concat(l.leftOut, l.files) {
		if !kept[f] {
			l.discard(f)
		}
	}
	var needed []shift
	for i, s := range l.shifts {
		if s.Offset >= state.End || i+1 < len(l.shifts) && l.shifts[i+1].Offset <= files[0].Base {
			c.stage(string(Shifts), Subkey(l.key, s.Offset), nil)
		} else {
			needed = append(needed, s)
		}
	}
	l.files, l.shifts = files, needed
	l.leftOut, l.partial = nil, false
	l.stored, l.behind, l.appended, l.missing = l.log.Revision(), false, false, false
}

// discard stages the removal of a file. The caller holds the directory's lock.
func (l *Log) discard(f *SegmentFile) {
	l.dir.catalog.stage(string(Segments), Subkey(l.key, f.Number), nil)
	l.dir.markDisposable(f)
	l.dir.garbage = append(l.dir.garbage, f.File)
}
