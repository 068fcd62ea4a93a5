package bubble

import (
	"slices"
	"strings"

	"golang.org/x/sync/singleflight"
)

// shared lets the watchers of parallel bubbles use one dump and one trace.
var shared singleflight.Group

// Snapshot is the state of a bubble's goroutines at one moment.
type Snapshot struct {
	goroutines []goroutine
	othersBusy bool // a goroutine outside the bubble is running
}

// Inspect takes a snapshot of a bubble. Call it from outside of any bubble.
func Inspect(id ID) Snapshot {
	all, _, _ := shared.Do("dump", func() (any, error) { return dump(), nil })
	return snapshotOf(id, all.([]goroutine))
}

func snapshotOf(id ID, all []goroutine) (s Snapshot) {
	for _, g := range all {
		switch {
		case g.bubble == id && id != 0:
			s.goroutines = append(s.goroutines, g)
		case g.state == "running" || g.state == "runnable":
			s.othersBusy = true
		}
	}
	return s
}

func (s Snapshot) waiting(kinds ...wait) []goroutine {
	return slices.DeleteFunc(slices.Clone(s.goroutines), func(g goroutine) bool { return !slices.Contains(kinds, g.wait()) })
}

// blockers returns the goroutines that keep time from advancing, although they do not run.
func (s Snapshot) blockers() []goroutine { return s.waiting(lock, socket, systemCall, outside) }

// stalled reports whether no goroutine runs and yet time cannot advance.
func (s Snapshot) stalled() bool { return len(s.waiting(busy)) == 0 && len(s.blockers()) > 0 }

// Locked reports whether only waits for mutexes keep time from advancing.
func (s Snapshot) Locked() bool { return s.stalled() && len(s.waiting(lock)) == len(s.blockers()) }

// Equal reports whether both snapshots have the same goroutines with the same stacks.
func (s Snapshot) Equal(other Snapshot) bool { return slices.Equal(s.goroutines, other.goroutines) }

// String describes the goroutines that keep time from advancing.
func (s Snapshot) String() string {
	return strings.TrimPrefix(describe(append(s.blockers(), s.waiting(busy)...)), "\n")
}
