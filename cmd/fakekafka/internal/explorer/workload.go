package explorer

import (
	"fmt"
	"time"
)

// workload implements judge.Workload.
type workload struct{ r *run }

func (w workload) Settle() time.Duration          { return w.r.Settle }
func (w workload) KeepsExiting(useful int) error  { return w.r.keepsExiting(useful) }
func (w workload) NoOutput(groups []string) error { return w.r.missingOutput(groups) }

func (w workload) PrintedError() string { return w.r.output.printedError() }

func (w workload) Check() (retry bool, _ error) {
	// The judge sees only that each -out topic has records, but they may all have been loaded.
	if w.r.first {
		if err := w.r.missingOutput(nil); err != nil {
			return w.r.ctx.Err() == nil, err
		}
	}
	err := w.r.check()
	return !cannotRun(w.r.Check, err) && w.r.ctx.Err() == nil, err
}

func (w workload) LoadRest() {
	w.r.t.Helper()
	w.r.require(w.r.loadRest())
}

func (w workload) Restart() {
	w.r.t.Helper()
	for _, worker := range w.r.workers {
		w.r.t.Log(worker.Process().Name(), "has not committed all of its input, and is started again")
		_ = worker.Restart() // an error fails the run
	}
}

func (w workload) Behind(groups []string, cause error) error {
	return fmt.Errorf("the worker did not catch up within -wait-limit\n%w", w.r.behind(groups, cause))
}

func (w workload) Fail(err error) {
	w.r.t.Helper()
	w.r.require(err)
}
