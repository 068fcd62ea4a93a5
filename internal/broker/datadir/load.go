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

	"github.com/fakekafka/fakekafka/internal/sorted"
)

// loadedLog is a stored log that waits for Attach.
type loadedLog struct {
	checkpoint checkpoint
	files      []*segmentFile
	shifts     shiftList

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

func isSegmentPath(name string) bool { return segmentPath.MatchString(name) && filepath.IsLocal(name) }

// listLogs groups the catalog's entries by log.
func (d *Dir) listLogs() error {
	states, err1 := Read(d, checkpoints)
	entries, err2 := Read(d, segments)
	allShifts, err3 := Read(d, shifts)
	counts, err4 := Read(d, counters)
	if err := cmp.Or(err1, err2, err3, err4); err != nil {
		return err
	}
	d.lastFile, d.loaded = counts[lastFileKey], map[string]*loadedLog{}
	for key, state := range states {
		d.loaded[key] = &loadedLog{checkpoint: state}
	}
	for key, e := range entries {
		l, number := d.parseSubkey(key)
		if l == nil || !isSegmentPath(e.File) {
			return damaged(catalogFile, "segment %q names no log or no segment file", key)
		}
		l.files = append(l.files, &segmentFile{segmentEntry: e, staged: e, number: number})
		d.lastFile = max(d.lastFile, number) // in case the catalog has lost the counter's line
	}
	for key, ms := range allShifts {
		l, offset := d.parseSubkey(key)
		if l == nil {
			return damaged(catalogFile, "shift %q names no log", key)
		}
		l.shifts = append(l.shifts, shift{offset, ms})
	}
	for key, l := range d.loaded {
		if len(l.files) == 0 {
			return damaged(catalogFile, "log %q has no segment", key)
		}
		sorted.Func(l.files, func(a, b *segmentFile) int {
			return cmp.Or(cmp.Compare(a.Base, b.Base), cmp.Compare(a.number, b.number))
		})
		sorted.Func(l.shifts, func(a, b shift) int { return cmp.Compare(a.offset, b.offset) })
	}
	return nil
}

func (d *Dir) parseSubkey(key string) (*loadedLog, int64) {
	n, err := strconv.ParseInt(path.Base(key), 10, 64)
	if err != nil {
		return nil, 0
	}
	return d.loaded[path.Dir(key)], n
}

// findLeftovers lists the segment files that an interrupted change has left behind.
func (d *Dir) findLeftovers() error {
	unlisted, err := d.matchFiles()
	for _, f := range unlisted {
		if f.number > d.lastFile && f.Size > 0 {
			return damaged(catalogFile, "it ends before the entry for %s", f.File)
		}
		d.garbage = append(d.garbage, f.File)
	}
	return err
}

// matchFiles compares the segment files with the catalog, and returns those that it does not list.
func (d *Dir) matchFiles() (unlisted []*segmentFile, err error) {
	listed := map[string]*segmentFile{} // file names are unique
	for _, l := range d.loaded {
		for _, f := range l.files {
			listed[path.Base(f.File)] = f
		}
	}
	names, err := fs.Glob(os.DirFS(d.root), logsDir+"/*/*.log")
	for _, name := range names {
		match := segmentPath.FindStringSubmatch(name)
		if match == nil {
			continue
		}
		if f := listed[path.Base(name)]; f != nil {
			// On macOS and Windows, earlier releases put the files of "A-0" and "a-0" in one folder.
			if f.File != name && strings.EqualFold(f.File, name) {
				if _, err := os.Stat(d.path(f.File)); isMissing(err) {
					f.File = name
				}
			}
			continue
		}
		info, err := os.Stat(d.path(name))
		if err != nil {
			return nil, err
		}
		f := &segmentFile{segmentEntry: segmentEntry{File: name, Size: info.Size()}}
		f.Base, _ = strconv.ParseInt(match[1], 10, 64)
		f.number, _ = strconv.ParseInt(match[2], 10, 64)
		unlisted = append(unlisted, f)
	}
	return unlisted, err
}
