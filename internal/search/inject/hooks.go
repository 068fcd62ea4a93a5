package inject

import (
	"context"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/capture"
	"github.com/fakekafka/fakekafka/internal/search/guests"
)

// hooks implements core.Run. It is a type of its own so that Run does not export these methods.
type hooks struct{ r *Run }

// withHooks returns the options of a cluster that reports to the run.
func (r *Run) withHooks(opts []fakekafka.Option) []fakekafka.Option {
	return append(slices.Clip(opts), core.InSearch(hooks{r}))
}

func (h hooks) DataDir(configured string) (string, error)                   { return h.r.data.create(configured) }
func (h hooks) Limit(d time.Duration) (context.Context, context.CancelFunc) { return h.r.limit(d) }
func (h hooks) ShortTimers(p core.Process)                                  { h.r.rec.noteShortTimers(p.Name()) }
func (h hooks) Exclusive()                                                  { h.r.rec.noteExclusive() }

// WaitEnded notes how the test's latest wait has ended. The waits after Test are the judge's polls.
func (h hooks) WaitEnded(expired bool) { h.r.t.SetWaitExpired(expired && !h.r.returned.Load()) }

func (h hooks) HasFaults() bool { return len(h.r.Schedule) > 0 }

// GateRetention keeps the time that the search adds, in its faults and in its waits after Test, from
// deleting records. Retention stays in force for a test that may rely on it: one in which it is
// due without faults, or one that has skipped time.
func (h hooks) GateRetention(hasSkipped bool, check func() (isDue bool)) {
	isWanted := !h.HasFaults() || hasSkipped || h.r.Baseline.UsesRetention
	if isWanted && !h.r.returned.Load() && check() {
		h.r.usedRetention.Store(true)
	}
}

func (h hooks) Disturbing() bool { return h.r.Disturbing() }

// Stopping is false after Test, because the judge has its own rules for a restart.
func (h hooks) Stopping() bool { return h.r.faults.stopping.Load() > 0 && !h.r.returned.Load() }

func (hooks) IsGuest(client string) bool { return guests.IsGuest(client) }

func (h hooks) HidesGuests(group string) bool {
	return h.r.faults.hidesGuests && h.r.faults.disturbance.reached(group)
}

func (h hooks) CalledByTest() bool { return !h.r.returned.Load() && capture.OnTestGoroutine() }

func (h hooks) ScopeEnding(prefix string) {
	if w := h.r.Watcher; w != nil {
		w.ScopeEnding(h.r.k, prefix)
	}
	h.r.saveChart()
}

func (h hooks) Started(p core.Process, controls core.Controls) {
	if w := h.r.Watcher; w != nil {
		w.Started(p, controls)
	}
	h.r.faults.started(p.(*fakekafka.Process), controls)
}

func (h hooks) Step(p core.Process, name string, call core.Call, fn func() error) error {
	inject := func(fn func() error) error { return h.r.faults.runCall(p.(*fakekafka.Process), name, call, fn) }
	if w := h.r.Watcher; w != nil {
		return w.Step(p, name, fn, inject)
	}
	return inject(fn)
}
