package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

const (
	loadingDir = "loading"
	// namedMarkers holds the markers of topics whose names are not safe as file names. No topic can
	// have this name. An earlier release therefore tries to remove the folder, and does not start
	// while it holds a marker.
	namedMarkers = loadingDir + "/+names"
)

// LoadMarkers records which topics have an unfinished load. Its value is the path of a data
// directory that this process has opened.
type LoadMarkers string

// Mark stores a topic's marker.
func (m LoadMarkers) Mark(topic string) error {
	d, name, content := unlocked(string(m)), loadingDir+"/"+topic, ""
	if safe := SafeName(topic); safe != topic {
		name, content = namedMarkers+"/"+safe, topic
	}
	if err := d.makeFolder(path.Dir(name)); err != nil {
		return err
	}
	// A resumed load finds its marker. Writing it again would leave it empty for a moment.
	if stored, err := os.ReadFile(d.Path(name)); err == nil && string(stored) == content {
		return nil
	}
	return d.createFile(name, [][]byte{[]byte(content)}, true)
}

// Unmark removes a topic's marker, if it has one.
func (m LoadMarkers) Unmark(topic string) error {
	d := unlocked(string(m))
	markers, err := m.read()
	for _, name := range markers[topic] {
		err = errors.Join(err, os.Remove(d.Path(name)), d.syncParents(name))
	}
	return err
}

// Topics returns the marked topics in order.
func (m LoadMarkers) Topics() (topics []string, err error) {
	markers, err := m.read()
	return sorted.Keys(markers), err
}

// read returns the marker files by topic. Earlier releases named every marker after its topic.
func (m LoadMarkers) read() (map[string][]string, error) {
	d, markers := unlocked(string(m)), map[string][]string{}
	for _, folder := range []string{loadingDir, namedMarkers} {
		entries, err := os.ReadDir(d.Path(folder))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		for _, e := range entries {
			name, topic := folder+"/"+e.Name(), e.Name()
			if e.IsDir() {
				continue
			}
			info, err := e.Info()
			if err != nil {
				return nil, err
			}
			isMarker := info.Size() == 0
			if folder == namedMarkers {
				content, err := os.ReadFile(d.Path(name))
				if err != nil {
					return nil, err
				}
				topic = string(content)
				isMarker = isMarker || SafeName(topic) == e.Name()
			}
			if isMarker { // Unmark must not delete a user's file
				markers[topic] = append(markers[topic], name)
			}
		}
	}
	return markers, nil
}
