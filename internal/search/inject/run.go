package inject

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

// Execute runs the test and abandons it after RunTimeout or when ctx ends.
func (p *Config) Execute(ctx context.Context) Result {
	var current concurrent.Pointer[Injector]
	var abandoned atomic.Bool
	defer abandoned.Store(true)
	leaked, began := false, time.Now()
	done := start(func() {
		if p.Bubble {
			leaked = p.runInBubble(p.TB.(*testing.T), &current, &abandoned)
		} else {
			concurrent.Store(&current, newInjector(p, newRunTB(p.TB, p.Name, p.Parallel)))
			concurrent.Load(&current).run()
		}
	})
	elapsed := func() time.Duration {
		if in := concurrent.Load(&current); in != nil && !p.Bubble {
			return in.clock.elapsed()
		}
		return time.Since(began)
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
			if in := concurrent.Load(&current); in != nil && p.Bubble {
				// The minutes of an outage can take many real seconds on a busy machine.
				if at := in.clock.faultProgress(); !at.Equal(progress) {
					progress, began, last = at, time.Now(), bubble.Snapshot{}
					continue
				}
				now := bubble.Inspect(in.bubbleID)
				if now.Locked() && now.Equal(last) {
					in.remove()
					return Result{Ending: Frozen, Fired: in.result().Fired}
				}
				last = now
			}
		}
	}
	return p.abandon(concurrent.Load(&current), ctx.Err() != nil, last)
}

// abandon returns the result of a run that has not ended, and ends as much of it as possible.
func (p *Config) abandon(in *Injector, cut bool, last bubble.Snapshot) Result {
	res := in.result()
	res.Ending = Stuck
	switch {
	case res.Failure != nil:
	case cut:
		res.Ending = Cut
	default:
		text := fmt.Sprintf("the run is stuck: it did not end within Scenario.RunTimeout (%s)", p.RunTimeout)
		if p.Bubble {
			text += "\nTime in a bubble stands still while a goroutine spins or waits for a socket or a channel made outside." +
				"\nIf the application has to do that, remove InMemoryNetwork().\n" + clip(last.String())
		}
		res.Failure = &Message{Text: text}
	}
	if in == nil {
		return res
	}
	if !p.Bubble { // nothing in a bubble may be touched from outside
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

func (in *Injector) run() {
	t, ended := in.t, make(chan struct{})
	defer close(ended)
	defer in.remove()
	t.run(func() {
		k := fakekafka.Start(t, append(slices.Clip(in.Options), core.InSearch(in))...)
		in.attach(k)
		t.Cleanup(func() { in.saveChart(k) })
		for _, begin := range in.Begin {
			begin(in)
		}
		defer in.noteBehind()
		defer func() {
			if !in.Bubble && t.Failed() {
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
		if !t.Failed() {
			in.Finish(in)
		}
	})
}

func (in *Injector) saveChart(k *fakekafka.Cluster) {
	var chart bytes.Buffer
	if in.Chart && in.t.Failed() && web.WriteChart(&chart, k) == nil {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.chart = chart.Bytes()
	}
}

func (p *Config) runInBubble(t *testing.T, current *concurrent.Pointer[Injector], abandoned *atomic.Bool) (leaked bool) {
	defer func() {
		if r := recover(); r != nil {
			if leaked = bubble.Deadlocked(r); !leaked {
				panic(r)
			}
		}
	}()
	neverClosed := make(chan struct{})
	synctest.Test(t, func(t *testing.T) {
		in := newInjector(p, newRunTB(t, p.Name, p.Parallel))
		concurrent.Store(current, in)
		limit, cancel := in.clock.withTimeout(virtualLimit, nil, func() {})
		select {
		case <-start(in.run):
		case <-limit.Done():
			in.t.add(Message{Text: "the run is stuck: it did not end within an hour of virtual time"})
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
