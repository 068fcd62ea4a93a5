package datadir

import (
	"io/fs"
	"os"
	"path"
	"strings"
)

// findCopies handles the files that have the name of a segment but are in another folder. If the
// segment is missing, such a file takes its place. Any other is set aside, because a start would
// delete it once the repair has replaced the segment.
func (p *repairPlan) findCopies() error {
	entries, err := Read(p.Dir, segments)
	if err != nil {
		return err
	}
	keys := map[string]string{} // file names are unique
	for key, e := range entries {
		keys[path.Base(e.File)] = key
	}
	names, err := fs.Glob(os.DirFS(p.root), logsDir+"/*/*.log")
	if err != nil {
		return err
	}
	for _, name := range names {
		key, listed := keys[path.Base(name)]
		e := entries[key]
		if !listed || !isSegmentPath(name) || strings.EqualFold(name, e.File) { // see matchFiles
			continue
		}
		if _, err := os.Stat(p.path(e.File)); !isMissing(err) {
			p.report("%s: the file is a copy of %s", name, e.File)
			p.SetAside = append(p.SetAside, name)
			continue
		}
		p.report("%s: the file is missing, so %s takes its place", e.File, name)
		e.File = name
		entries[key] = e
		Put(p.Dir, segments, key, e)
	}
	return p.listLogs()
}
