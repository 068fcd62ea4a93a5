package judge

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file polls a run until decide ends it, and acts on that decision.

// awaitEnd waits until the applications have done their work, or have had the time for it. It
// reports false if the run has been abandoned, or has no result to judge.
func (r *Run) awaitEnd() bool {
	w := newWatch(r)
	if r.LateInput && !w.releaseInput() {
		return false
	}
	if r.CheckPosition > 0 {
		w.checkPosition()
		return false
	}
	end := w.await()
	if end == abandoned {
		return false
	}
	r.in.NoteEnd(w.active)
	w.pace.took = w.active - w.began
	if end == stalled && w.firstRun && w.mayStoreOffsetsElsewhere() {
		end = w.tryRestart()
	}
	if end == abandoned {
		return false
	}
	if w.timedOut(end, w.checked.result) {
		r.in.NoteTimeout(end == stalled)
	}
	if w.command && end == stalled {
		w.workload.Fail(w.workload.Behind(w.usage.groups, w.behind))
	} else if w.command {
		w.requireResult()
	}
	w.record(end)
	return true
}

func (w *watch) await() decision {
	progress, useful := [2]int64{-1}, 0 // useful counts the restarts that followed progress
	for active := w.active; w.poll(); active = w.active {
		if w.firstRun {
			w.learn(w.now - active)
		}
		if w.behind == nil && w.caughtUpAt == 0 {
			w.caughtUpAt = max(w.now, 1)
		}
		end := w.decide(unknown)
		if end == needsResult {
			end = w.decide(w.checkResult(w.expired()))
		}
		if end != notYet {
			return end
		}
		if !w.command {
			continue
		}
		if w.exited { // a scheduler or a service manager would start a job again
			if now := [2]int64{w.state.lag, w.usage.from}; now != progress {
				progress, useful = now, useful+1
			}
			w.workload.Restart()
		}
		// In later runs, a worker may exit for as long as a fault lasts.
		if err := w.workload.KeepsExiting(useful); err != nil && w.firstRun {
			w.workload.Fail(err)
		}
	}
	return abandoned
}

// requireResult fails the run if the check fails, or if the first run has no output.
func (w *watch) requireResult() {
	r := w.checkResult(true)
	err := w.checked.err
	if r == incomplete && w.firstRun {
		err = w.workload.NoOutput(w.usage.groups)
	}
	if err == nil {
		return
	}
	if w.firstRun && w.committed && r != failed {
		err = w.explainCommit(err)
	}
	w.workload.Fail(err)
}

// explainCommit leads the error of a first run with the fact that its input is committed, if no output
// has come with that. It stops the workers to find out whether they hold a buffer.
func (w *watch) explainCommit(err error) error {
	if w.in.Visited(func(v schedule.Visit) bool { return schedule.IsEffect(v.API) }) {
		return err
	}
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		w.stop()
	}()
	concurrent.ClosedWithin(stopped, w.waitLimit/settleShare) // the error of a stop that hangs must not come first
	w.checked = cachedResult{}
	if w.checkResult(true) == complete {
		return fmt.Errorf("the worker committed its input, but wrote its output only when it was stopped; a crash loses what it buffers in memory\n%w", err)
	}
	return fmt.Errorf("the worker committed its input, but %w", err)
}

// record keeps what later runs and the report need to know about the end of this one.
func (w *watch) record(end decision) {
	// A run also ends by its result if a process never connects, such as a producer with nothing to send.
	lags := len(w.lags) > 0 || w.neverCommitted()
	if w.firstRun {
		w.pace.consumers = w.usage.consumers
		w.pace.ownPosition = w.usage.fetched && !w.exited && !w.committed
		w.pace.byResult, w.pace.fetchedAll, w.pace.lags = end != caughtUp, w.fetchedAll, lags
	} else if end == byResult && lags && w.faults > 0 {
		w.tally.byResult.Add(1)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.output.pace = w.pace
}
