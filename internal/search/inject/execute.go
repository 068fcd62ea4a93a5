package inject

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/capture"
)

const (
	// virtualLimit is the time in a bubble after which a run is stuck.
	virtualLimit = time.Hour
	// taggedLimit is the time on the clock of the build tag faketime from which RunTimeout counts that
	// clock. A stuck run would otherwise compute for all of RunTimeout.
	taggedLimit = 6 * time.Hour
	// freezeCheck is how often a slow run is checked for a frozen bubble.
	freezeCheck = 500 * time.Millisecond
	// stopGrace is the real time that the processes of a failed run get to stop before they crash.
	stopGrace = 2 * time.Second
)

// Execute runs the test and abandons it after RunTimeout or when ctx ends.
func (p *Config) Execute(ctx context.Context) Result {
	var current concurrent.Pointer[Run]
	var abandoned atomic.Bool
	defer abandoned.Store(true)
	leaked := false
	began := faketime.RealNow()
	if p.Bubble {
		defer bubble.WatchInRealTime()()
	}
	done := start(func() {
		if p.Bubble {
			leaked = p.runInBubble(p.TB.(*testing.T), &current, &abandoned)
		} else {
			concurrent.Store(&current, newRun(p, p.TB))
			concurrent.Load(&current).run()
		}
	})
	elapsed := func() time.Duration {
		r := concurrent.Load(&current)
		switch {
		case r == nil || p.Bubble:
			return faketime.RealSince(began)
		case faketime.Enabled && r.clock.elapsed() < taggedLimit:
			return min(r.clock.elapsed(), faketime.RealSince(began))
		}
		return r.clock.elapsed()
	}
	limit := p.RunTimeout
	if !p.Bubble {
		limit += p.slack()
	}
	var last bubble.Snapshot
	var progress time.Time
	check := time.NewTicker(min(freezeCheck, p.RunTimeout))
	defer check.Stop()
	for elapsed() < limit && ctx.Err() == nil {
		select {
		case <-done:
			res := concurrent.Load(&current).result()
			res.Leaked = leaked
			return res
		case <-ctx.Done():
		case <-check.C:
			if r := concurrent.Load(&current); r != nil && p.Bubble {
				// The minutes of an outage can take many real seconds on a busy machine.
				if at := r.clock.faultProgress(); !at.Equal(progress) {
					progress = at
					began = faketime.RealNow()
					last = bubble.Snapshot{}
					continue
				}
				now := bubble.Inspect(r.bubbleID)
				if now.Locked() && now.Equal(last) {
					r.data.remove()
					return Result{Ending: Frozen, Fired: r.result().Fired}
				}
				last = now
			}
		}
	}
	return p.abandon(concurrent.Load(&current), ctx.Err() != nil, last)
}

// abandon returns the result of a run that has not ended, and ends as much of it as possible.
func (p *Config) abandon(r *Run, cut bool, last bubble.Snapshot) Result {
	res := r.result()
	res.Ending = Stuck
	switch {
	case res.Failure != nil:
	case cut:
		res.Ending = Cut
	default:
		text := fmt.Sprintf("the run is stuck: it did not end within Scenario.RunTimeout (%s)", p.RunTimeout)
		if faketime.Enabled && !p.Bubble {
			text += fmt.Sprintf(" of real time, or %s of virtual time", taggedLimit)
		}
		if p.Bubble {
			text += "\nTime in a bubble stands still while a goroutine spins or waits for a socket or a channel made outside." +
				"\nIf the application has to do that, remove InMemoryNetwork().\n" + capture.Clip(last.String())
		}
		res.Failure = &capture.Message{Text: text}
	}
	if r == nil {
		return res
	}
	if !p.Bubble { // nothing in a bubble may be touched from outside
		concurrent.ClosedWithin(start(func() {
			r.t.Cancel()
			for _, inc := range r.rec.running() {
				inc.App.Crash()
			}
			r.t.CleanUp()
		}), stopGrace)
	}
	r.data.remove()
	return res
}

func (p *Config) runInBubble(t *testing.T, current *concurrent.Pointer[Run], abandoned *atomic.Bool) (leaked bool) {
	defer func() {
		if v := recover(); v != nil {
			if leaked = bubble.Deadlocked(v); !leaked {
				panic(v)
			}
		}
	}()
	neverClosed := make(chan struct{})
	synctest.Test(t, func(t *testing.T) {
		r := newRun(p, t)
		concurrent.Store(current, r)
		limit, cancel := r.clock.withTimeout(virtualLimit, nil, func() {})
		select {
		case <-start(r.run):
		case <-limit.Done():
			r.t.Add(capture.Message{Text: "the run is stuck: it did not end within an hour of virtual time"})
			concurrent.ClosedWithin(start(r.t.CleanUp), virtualLimit)
			r.data.remove()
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
