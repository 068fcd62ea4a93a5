package judge

import (
	"errors"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Conditions are the judge's part in the conditions of a schedule. Set them before the run begins.
type Conditions struct {
	LateInput bool // the workload holds back input
	// CheckPosition, if not zero, makes the run find out whether the applications save their position
	// within that time. Its output is then not judged.
	CheckPosition time.Duration
	// Crashes makes that check use a crash, so that a position saved at shutdown does not count.
	Crashes bool
}

// releaseInput loads the rest of the input when a fault has fired. Without one, it waits until the
// workers are done with the first part, which is most likely to change their output. It reports false
// if the run has been abandoned.
func (w *watch) releaseInput() bool {
	for w.poll() {
		quiet := w.quietPeriod()
		if w.behind != nil {
			quiet = w.commitTimeout()
		}
		hasFired, isDone := len(w.pending) < w.faults, w.exited || w.idleTime() >= quiet
		if hasFired || isDone || w.expired() {
			w.in.Note("input", "the remaining records arrived")
			w.workload.LoadRest()
			w.began, w.active, w.behind = w.now, w.now, errors.New("it has new input")
			return true
		}
	}
	return false
}

// Position is what a run with CheckPosition has found.
type Position int

const (
	NotSaved Position = iota // the applications did not resume at a later offset
	Saved
	NoTimer // they have exited, so waiting changes nothing
)

// Position returns the result of CheckPosition.
func (r *Run) Position() Position {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.position
}

// KeepsOwnPosition reports whether the consumers of the first run were still running at its end, and
// no commit had shown their position.
func (j *Judge) KeepsOwnPosition() bool { return j.first.pace.ownPosition }

// checkPosition waits, restarts the consumers, and sees where they begin to fetch.
func (w *watch) checkPosition() {
	for !w.exited && w.idleTime() < w.CheckPosition && w.now-w.began < w.limit()+w.CheckPosition {
		w.pause = min(w.pause, pollInterval) // after a longer pause, a later checkpoint would count
		if !w.poll() {
			return
		}
	}
	position := NoTimer
	if !w.exited {
		position = w.positionAfterRestart()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.position = position
}

func (w *watch) positionAfterRestart() Position {
	from := w.usage.from
	for _, c := range w.in.Running() {
		app := c.App.(*fakekafka.App)
		if !w.usage.consumers[app.Process().Name()] {
			continue
		}
		if w.Crashes {
			app.Crash()
			app.Process().Expire()
		}
		_ = app.Restart() // the position then counts as not saved
	}
	for w.began = w.now; w.poll() && !w.expired(); {
		if w.usage.from > from {
			return Saved
		}
		if w.usage.fetched && w.idleTime() >= w.minQuietPeriod() {
			break
		}
	}
	return NotSaved
}
