package inject

import (
	"bytes"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/page"
	"github.com/fakekafka/fakekafka/internal/page/chart"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/search/capture"
)

// Run is one execution of the test. Its exported methods are for the functions in Config.Begin and
// Config.Finish.
type Run struct {
	*Config
	rec      *recorder
	faults   *injector
	t        *capture.T
	k        *fakekafka.Cluster // set before the functions in Begin are called
	data     dataCopy
	bubbleID bubble.ID
	clock    waitClock
	timedOut atomic.Bool // a wait reached its limit
	returned atomic.Bool // Test has returned
	charted  atomic.Bool

	usedRetention atomic.Bool // see plan.Baseline.UsesRetention

	// mu guards the fields below, and is shared with rec and faults: naming a step, taking its fault
	// and recording it are one atomic action, and so is a snapshot of the result. Hooks never block
	// while they hold it, because that would stop the time of a bubble. It is locked before that of t.
	mu       sync.Mutex
	behind   bool          // see noteBehind
	judged   bool          // NoteTimeout has set behind
	took     time.Duration // until Test returned
	chart    []byte
	archived []string // see plan.Baseline.Archived
}

// newRun must be called in the run's bubble, if it has one.
func newRun(p *Config, t testing.TB) *Run {
	r := &Run{Config: p, bubbleID: bubble.Current(), clock: waitClock{start: time.Now()}}
	r.t = capture.New(capture.Config{TB: t, Name: p.Name, ProcessWide: p.ProcessWide, HeldFor: r.clock.keptWaiting})
	r.rec = newRecorder(&r.mu, p.Baseline)
	r.faults = newInjector(p, r.rec, r.t, &r.clock)
	return r
}

func (r *Run) run() {
	t := r.t
	ended := make(chan struct{})
	defer close(ended)
	defer r.data.remove()
	t.Run(func() {
		k := fakekafka.Start(t, r.withHooks(r.Options)...)
		r.k = k
		r.faults.attach(k, r.Schedule)
		t.Cleanup(r.saveChart)
		r.watchOutcome()
		for _, begin := range r.Begin {
			begin(r)
		}
		defer r.noteBehind()
		defer r.noteArchived()
		defer func() {
			if !r.Bubble && t.Failed() {
				go func() {
					if !concurrent.ClosedWithin(ended, stopGrace) {
						core.Of(k).Abort()
					}
				}()
			}
		}()
		r.Test(t, k)
		r.returned.Store(true)
		t.SetWaitExpired(false)
		r.mu.Lock()
		r.took = r.clock.elapsed()
		r.mu.Unlock()
		if !t.Failed() {
			r.Finish(r)
		}
	})
}

// noteArchived notes the records that the share groups of the applications have given up on.
func (r *Run) noteArchived() {
	var archived []string
	for _, id := range r.rec.shareGroups() {
		archived = append(archived, r.k.Group(id).ArchivedRecords()...)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.archived = archived
}

// saveChart saves the chart at its first call after a failure. A later one would lack the groups of
// the scopes that have ended.
func (r *Run) saveChart() {
	if !r.Chart || !r.t.Failed() || r.charted.Swap(true) {
		return
	}
	core.Of(r.k).RevealGuests()
	var document bytes.Buffer
	if page.WriteReport(&document, page.ChartTitle, chart.Of(r.k)) == nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.chart = document.Bytes()
	}
}
