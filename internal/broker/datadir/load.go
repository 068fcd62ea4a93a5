package datadir

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// LoadedLog is a stored log that waits for Attach.
type LoadedLog struct {
	Checkpoint Checkpoint
	Files      []*SegmentFile
	Shifts     ShiftList

	// ReadLogs sets these.
	target      Target // its Log is nil if the files are only verified
	size        int64  // of the batches in the files
	expired     int64  // leading bytes that are deleted or past their retention
	cut         int64  // leading bytes that need not be kept; at least expired
	leftOut     int64  // leading bytes that were not kept
	leaderEpoch int32
	torn        *repair
}

// segmentPath matches the name of a segment file and captures its base offset and number.
var segmentPath = regexp.MustCompile(`^logs/[\w.-]+-\d+/(\d{20})\.(\d+)\.log$`)

// IsSegmentPath reports whether name is valid for a segment file.
func IsSegmentPath(name string) bool { return segmentPath.MatchString(name) && filepath.IsLocal(name) }

// ListLogs groups the catalog's entries by log.
func (d *Dir) ListLogs() error {
	states, err1 := Read(d, Checkpoints)
	entries, err2 := Read(d, Segments)
	allShifts, err3 := Read(d, Shifts)
	counts, err4 := Read(d, Counters)
	if err := cmp.Or(err1, err2, err3, err4); err != nil {
		return err
	}
	d.LastFile, d.Loaded = counts[LastFileKey], map[string]*LoadedLog{}
	for key, state := range states {
		d.Loaded[key] = &LoadedLog{Checkpoint: state}
	}
	for key, e := range entries {
		l, number := d.parseSubkey(key)
		if l == nil || !IsSegmentPath(e.File) {
			return damaged(CatalogFile, "segment %q names no log or no segment file", key)
		}
		l.Files = append(l.Files, &SegmentFile{SegmentEntry: e, staged: e, Number: number})
		d.LastFile = max(d.LastFile, number) // in case the catalog has lost the counter's line
	}
	for key, ms := range allShifts {
		l, offset := d.parseSubkey(key)
		if l == nil {
			return damaged(CatalogFile, "shift %q names no log", key)
		}
		l.Shifts = append(l.Shifts, shift{offset, ms})
	}
	for key, l := range d.Loaded {
		if len(l.Files) == 0 {
			return damaged(CatalogFile, "log %q has no segment", key)
		}
		sorted.Func(l.Files, func(a, b *SegmentFile) int {
			return cmp.Or(cmp.Compare(a.Base, b.Base), cmp.Compare(a.Number, b.Number))
		})
		sorted.Func(l.Shifts, func(a, b shift) int { return cmp.Compare(a.Offset, b.Offset) })
	}
	return nil
}

func (d *Dir) parseSubkey(key string) (*LoadedLog, int64) {
	n, err := strconv.ParseInt(path.Base(key), 10, 64)
	if err != nil {
		return nil, 0
	}
	return d.Loaded[path.Dir(key)], n
}

// MatchFiles compares the segment files with the catalog, and returns those that it does not list.
func (d *Dir) MatchFiles() (unlisted []*SegmentFile, err error) {
	listed := map[string]*SegmentFile{} // file names are unique
	for _, l := range d.Loaded {
		for _, f := range l.Files {
			listed[path.Base(f.File)] = f
		}
	}
	names, err := fs.Glob(os.DirFS(d.root), LogsDir+"/*/*.log")
	for _, name := range names {
		match := segmentPath.FindStringSubmatch(name)
		if match == nil {
			continue
		}
		if f := listed[path.Base(name)]; f != nil {
			// On macOS and Windows, earlier releases put the files of "A-0" and "a-0" in one folder.
			if f.File != name && strings.EqualFold(f.File, name) {
				if _, err := os.Stat(d.Path(f.File)); IsMissing(err) {
					f.File = name
				}
			}
			continue
		}
		info, err := os.Stat(d.Path(name))
		if err != nil {
			return nil, err
		}
		f := &SegmentFile{SegmentEntry: SegmentEntry{File: name, Size: info.Size()}}
		f.Base, _ = strconv.ParseInt(match[1], 10, 64)
		f.Number, _ = strconv.ParseInt(match[2], 10, 64)
		unlisted = append(unlisted, f)
	}
	return unlisted, err
}
