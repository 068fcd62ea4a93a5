package datadir

import (
	"log/slog"
	"os"
	"path"
	"strconv"
)

// This file handles the segment files that belong to no log. Such a file is deleted only if it is
// empty or in the table Disposable. Any other may be a user's only copy, so a start sets it aside.

const setAsideDir = "set-aside"

// classifyUnlisted decides what Start does with each segment file that belongs to no log.
func (d *Dir) classifyUnlisted() error {
	disposable, err := Read(d, Disposable)
	if err != nil {
		return err
	}
	unlisted, err := d.MatchFiles()
	for _, f := range unlisted {
		switch {
		case f.Number > d.LastFile && f.Size > 0:
			return damaged(CatalogFile, "it ends before the entry for %s", f.File)
		case f.Size <= disposable[f.File]:
			d.garbage = append(d.garbage, f.File)
		default:
			d.unexpected = append(d.unexpected, f.File)
		}
	}
	return err
}

// markDisposable stages that a start may delete a file, unless it has grown. The caller holds d.mu.
func (d *Dir) markDisposable(f *SegmentFile) {
	if f.Size > 0 {
		d.catalog.stage(string(Disposable), f.File, f.Size)
	}
}

// unmarkDisposable stages the end of markDisposable. The caller holds d.mu.
func (d *Dir) unmarkDisposable(name string) { d.catalog.stage(string(Disposable), name, nil) }

// collectGarbage deletes the files that the catalog no longer names. The caller holds d.mu.
func (d *Dir) collectGarbage() {
	for _, name := range d.garbage {
		d.deleteSegment(name)
	}
	d.garbage = nil
}

// deleteSegment deletes a disposable file. After a failure it stays disposable, so that the next
// start tries once more. The caller holds d.mu.
func (d *Dir) deleteSegment(name string) {
	if err := os.Remove(d.Path(name)); err == nil || IsMissing(err) {
		d.unmarkDisposable(name)
	}
	d.removeIfEmpty(path.Dir(name))
}

// removeIfEmpty removes an empty folder. It keeps a link to a folder, which os.Remove would delete
// even if that folder has files.
func (d *Dir) removeIfEmpty(folder string) {
	if info, err := os.Lstat(d.Path(folder)); err == nil && info.IsDir() {
		_ = os.Remove(d.Path(folder))
	}
}

// NextSetAsideFolder returns the name of the first folder for set-aside files that does not exist.
func (d *Dir) NextSetAsideFolder() string {
	for n := 1; ; n++ {
		name := setAsideDir + "/" + strconv.Itoa(n)
		if _, err := os.Lstat(d.Path(name)); err != nil {
			return name
		}
	}
}

// setAsideUnexpected moves the unexpected files to a new folder. A file that cannot be moved, as on
// a full disk, does no harm where it is, because no later file gets its number.
func (d *Dir) setAsideUnexpected(log *slog.Logger) {
	folder := d.NextSetAsideFolder()
	var moved, stuck []string
	var failure error
	for _, name := range d.unexpected {
		if err := d.moveFile(name, folder+"/"+name); err != nil {
			stuck, failure = append(stuck, name), err
		} else {
			moved = append(moved, name)
			d.removeIfEmpty(path.Dir(name))
		}
	}
	d.unexpected = nil
	if len(moved) > 0 {
		log.Warn("set aside segment files that belong to no partition; their records are not loaded",
			"folder", d.Path(folder), "files", len(moved), "first", moved[0])
	}
	if len(stuck) > 0 {
		log.Warn("cannot set aside segment files that belong to no partition; they stay in place, and their records are not loaded",
			"files", len(stuck), "first", d.Path(stuck[0]), "error", failure)
	}
}

// moveFile renames a file, and creates its new folder. A failure leaves no empty folder.
func (d *Dir) moveFile(from, to string) error {
	err := d.makeFolder(path.Dir(to))
	if err == nil {
		err = os.Rename(d.Path(from), d.Path(to))
	}
	for folder := path.Dir(to); err != nil && folder != "."; folder = path.Dir(folder) {
		d.removeIfEmpty(folder)
	}
	return err
}
