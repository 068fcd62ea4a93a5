package explore

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/promise"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/web"
)

const (
	// virtualLimit is the time in a bubble after which a run is stuck.
	virtualLimit = time.Hour
	// freezeCheck is how often a slow run is checked for a frozen bubble.
	freezeCheck = 500 * time.Millisecond
	// stopGrace is the real time that the processes of a failed run get to stop before they crash.
	stopGrace = 2 * time.Second
)

// plan is the input of one run.
type plan struct {
	*config
	knowledge
	limits
	schedule    Schedule
	anyInstance bool
}

// knowledge is what the runs without faults have shown. It does not change afterwards.
type knowledge struct {
	baseline   baseline
	references []*promise.Reference // one for each promise
	judge      bool                 // the references are confirmed
}

// execute runs the plan and abandons it after RunTimeout or when ctx ends.
func (p *plan) execute(ctx context.Context, t core.Caller) result {
	var current concurrent.Pointer[injector]
	var abandoned atomic.Bool
	defer abandoned.Store(true)
	leaked, began := false, time.Now()
	done := start(func() {
		if p.bubble {
			leaked = p.runInBubble(t.(*testing.T), &current, &abandoned)
		} else {
			concurrent.Store(&current, newInjector(p, newRecorder(t, p.Parallel > 1)))
			concurrent.Load(&current).run()
		}
	})
	elapsed := func() time.Duration {
		if in := concurrent.Load(&current); in != nil && !p.bubble {
			return in.clock.elapsed()
		}
		return time.Since(began)
	}
	var last bubble.Snapshot
	var progress time.Time
	check := time.NewTicker(min(freezeCheck, p.RunTimeout))
	defer check.Stop()
	for elapsed() < p.RunTimeout && ctx.Err() == nil {
		select {
		case <-done:
			res := concurrent.Load(&current).result()
			res.leaked = leaked
			return res
		case <-ctx.Done():
		case <-check.C:
			if in := concurrent.Load(&current); in != nil && p.bubble {
				// The minutes of an outage can take many real seconds on a busy machine.
				if at := in.clock.faultProgress(); !at.Equal(progress) {
					progress, began, last = at, time.Now(), bubble.Snapshot{}
					continue
				}
				now := bubble.Inspect(in.bubbleID)
				if now.Locked() && now.Equal(last) {
					in.remove()
					return result{frozen: true, fired: in.result().fired}
				}
				last = now
			}
		}
	}
	return p.abandon(concurrent.Load(&current), ctx.Err() != nil, last)
}

// abandon returns the result of a run that has not ended, and ends as much of it as possible.
func (p *plan) abandon(in *injector, cut bool, last bubble.Snapshot) result {
	res := in.result()
	res.stuck = true
	if res.cut = cut && res.failure == nil; !cut && res.failure == nil {
		text := fmt.Sprintf("the run is stuck: it did not end within Scenario.RunTimeout (%s)", p.RunTimeout)
		if p.bubble {
			text += "\nTime in a bubble stands still while a goroutine spins or waits for a socket or a channel made outside." +
				"\nIf the application has to do that, remove InMemoryNetwork().\n" + clip(last.String())
		}
		res.failure = &message{text: text}
	}
	if in == nil {
		return res
	}
	if !p.bubble { // nothing in a bubble may be touched from outside
		concurrent.ClosedWithin(start(func() {
			in.t.cancel()
			for _, cl := range in.running() {
				cl.App.Crash()
			}
			in.t.cleanUp()
		}), stopGrace)
	}
	in.remove()
	return res
}

func (in *injector) run() {
	t, ended := in.t, make(chan struct{})
	defer close(ended)
	defer in.remove()
	t.run(func() {
		k := fakekafka.Start(t, in.optionsFor(in)...)
		in.attach(k)
		t.Cleanup(func() { in.saveChart(k) })
		defer func() {
			if !in.bubble && t.Failed() {
				go func() {
					if !concurrent.ClosedWithin(ended, stopGrace) {
						k.Close()
					}
				}()
			}
		}()
		in.Test(t, k)
		in.mu.Lock()
		in.took = in.clock.elapsed()
		in.mu.Unlock()
		if len(in.Promises) > 0 && !t.Failed() {
			in.checkPromises()
		}
	})
}

// optionsFor returns the scenario's options with the hooks of a run.
func (s Scenario) optionsFor(run core.Run) []fakekafka.Option {
	return append(slices.Clip(s.Options), core.InSearch(run))
}

func (in *injector) saveChart(k *fakekafka.Cluster) {
	var chart bytes.Buffer
	if in.HTMLReport != "" && in.t.Failed() && web.WriteChart(&chart, k) == nil {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.chart = chart.Bytes()
	}
}

func (p *plan) runInBubble(t *testing.T, current *concurrent.Pointer[injector], abandoned *atomic.Bool) (leaked bool) {
	defer func() {
		if r := recover(); r != nil {
			if leaked = bubble.Deadlocked(r); !leaked {
				panic(r)
			}
		}
	}()
	neverClosed := make(chan struct{})
	synctest.Test(t, func(t *testing.T) {
		in := newInjector(p, newRecorder(t, p.Parallel > 1))
		concurrent.Store(current, in)
		limit, cancel := in.clock.withTimeout(virtualLimit, nil, func() {})
		select {
		case <-start(in.run):
		case <-limit.Done():
			in.t.add(message{text: "the run is stuck: it did not end within an hour of virtual time"})
			concurrent.ClosedWithin(start(in.t.cleanUp), virtualLimit)
			in.remove()
		}
		cancel()
		time.Sleep(bubble.DrainTime)
		if abandoned.Load() {
			// Returning would report to a test that may have ended. A channel from outside also stops
			// the bubble's time for good.
			<-neverClosed
		}
	})
	return false
}

// start runs fn on a goroutine and returns a channel that is closed when it ends.
func start(fn func()) <-chan struct{} {
	done := make(chan struct{})
	go func() {
		defer close(done)
		fn()
	}()
	return done
}
