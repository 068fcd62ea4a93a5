package repair

import (
	"io/fs"
	"os"
	"path"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
)

// findCopies handles the files that have the name of a segment but are in another folder. If the
// segment is missing, such a file takes its place. Any other is set aside, so that the report
// names it: it may have records that the segment has lost.
func (p *plan) findCopies() error {
	entries, err := datadir.Read(p.Dir, datadir.Segments)
	if err != nil {
		return err
	}
	keys := map[string]string{} // file names are unique
	for key, e := range entries {
		keys[path.Base(e.File)] = key
	}
	names, err := fs.Glob(os.DirFS(p.Path(".")), datadir.LogsDir+"/*/*.log")
	if err != nil {
		return err
	}
	for _, name := range names {
		key, listed := keys[path.Base(name)]
		e := entries[key]
		if !listed || !datadir.IsSegmentPath(name) || strings.EqualFold(name, e.File) { // see MatchFiles
			continue
		}
		if _, err := os.Stat(p.Path(e.File)); !datadir.IsMissing(err) {
			p.report("%s: the file is a copy of %s", name, e.File)
			p.SetAside = append(p.SetAside, name)
			continue
		}
		p.report("%s: the file is missing, so %s takes its place", e.File, name)
		e.File = name
		entries[key] = e
		datadir.Put(p.Dir, datadir.Segments, key, e)
	}
	return p.ListLogs()
}
