package explore

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/bubble"
)

const (
	// virtualLimit is the time in a bubble after which a run is stuck.
	virtualLimit = time.Hour
	// freezeCheck is how often a slow run is checked for a frozen bubble.
	freezeCheck = time.Second
	// stopGrace is the real time that the processes of a failed run get to stop before they crash.
	stopGrace = 2 * time.Second
)

// plan is the input of one run.
type plan struct {
	*config
	schedule Schedule
	members  map[membership]int // how many members each process had in the clean run
}

type membership struct{ process, group string }

// result is the outcome of one run.
type result struct {
	fired     Schedule
	visits    []visit
	truncated bool
	members   map[membership]int

	failure  *message // the first one
	timeline string
	logs     []string
	took     time.Duration // in real time

	skipped bool
	spoiled bool
	leaked  bool // goroutines remained in the bubble
	frozen  bool // the run was abandoned because a mutex stopped the time of its bubble
	stuck   bool // the run was abandoned and may still be executing
	cut     bool // it was abandoned because of the test's deadline
}

// execute runs the plan and abandons it after RunTimeout or at the deadline, if that is not zero.
func (p *plan) execute(t testing.TB, deadline time.Time) result {
	var current atomic.Pointer[injector]
	done := make(chan struct{})
	leaked := false
	var abandoned atomic.Bool
	defer abandoned.Store(true)
	go func() {
		defer close(done)
		if p.bubble {
			leaked = p.runInBubble(t.(*testing.T), &current, &abandoned)
		} else {
			p.run(newRecorder(t, p.Parallel > 1), &current)
		}
	}()
	limit := p.RunTimeout
	if !deadline.IsZero() {
		limit = min(limit, time.Until(deadline))
	}
	var last bubble.Snapshot
	for end := time.Now().Add(limit); time.Now().Before(end); {
		if closedWithin(done, min(freezeCheck, time.Until(end))) {
			res := current.Load().result()
			res.leaked = leaked
			return res
		}
		if in := current.Load(); in != nil && p.bubble {
			now := bubble.Inspect(in.bubbleID)
			if now.Locked() && now.Equal(last) {
				return result{frozen: true, fired: in.result().fired}
			}
			last = now
		}
	}
	in := current.Load()
	res := in.result()
	res.stuck = true
	if res.cut = limit < p.RunTimeout && res.failure == nil; !res.cut && res.failure == nil {
		text := fmt.Sprintf("the run is stuck: it did not end within Scenario.RunTimeout (%s)", limit)
		if p.bubble {
			text += "\nTime in a bubble stands still while a goroutine spins or waits for a socket or a channel made outside." +
				"\nIf the application has to do that, as sarama does, remove InMemoryNetwork().\n" + clip(last.String())
		}
		res.failure = &message{text: text}
	}
	if in != nil && !p.bubble { // nothing in a bubble may be touched from outside
		closedWithin(start(in.t.cleanUp), time.Second)
	}
	return res
}

func (p *plan) run(t *recorder, current *atomic.Pointer[injector]) {
	in := newInjector(p, t)
	current.Store(in)
	ended := make(chan struct{})
	defer close(ended)
	t.run(func() {
		k := fakekafka.Start(t, p.Options...)
		in.attach(k)
		defer func() {
			if !p.bubble && t.Failed() {
				go func() {
					if !closedWithin(ended, stopGrace) {
						k.Close()
					}
				}()
			}
		}()
		p.Test(t, k)
	})
}

func (p *plan) runInBubble(t *testing.T, current *atomic.Pointer[injector], abandoned *atomic.Bool) (leaked bool) {
	defer func() {
		if r := recover(); r != nil {
			if leaked = bubble.Deadlocked(r); !leaked {
				panic(r)
			}
		}
	}()
	synctest.Test(t, func(t *testing.T) {
		rec := newRecorder(t, p.Parallel > 1)
		if !closedWithin(start(func() { p.run(rec, current) }), virtualLimit) {
			rec.add(message{text: "the run is stuck: it did not end within an hour of virtual time"})
			closedWithin(start(rec.cleanUp), virtualLimit)
		}
		time.Sleep(bubble.DrainTime)
		if abandoned.Load() {
			// Returning would report to a test that may have ended. The deadlock is recovered above.
			select {}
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

func closedWithin(ch <-chan struct{}, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ch:
		return true
	case <-timer.C:
		return false
	}
}

// result returns a snapshot of the run. The injector is nil if the run has not begun.
func (in *injector) result() result {
	if in == nil {
		return result{}
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.t.mu.Lock()
	defer in.t.mu.Unlock()
	res := result{
		fired: slices.Clone(in.fired), visits: slices.Clip(in.visits), truncated: in.truncated, members: map[membership]int{},
		logs: slices.Clone(in.t.logs), skipped: in.t.skipped, spoiled: in.spoiled,
	}
	for p, cl := range in.clients {
		for group, n := range cl.joins {
			key := membership{p.Name(), group}
			res.members[key] = max(res.members[key], n)
		}
	}
	if len(in.t.failures) > 0 && !in.spoiled {
		first := in.t.failures[0]
		res.failure, res.timeline = &message{site: first.site, text: first.text}, in.trace.String()
	}
	return res
}
