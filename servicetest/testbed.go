package servicetest

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A trial is the service on one cluster. Its methods run on the goroutine of t. They ignore the errors
// of the cluster's controls, because those fail t themselves.
type trial struct {
	*suite
	t          testing.TB
	k          *fakekafka.Cluster
	g          *fakekafka.Group
	ledger     *verdict.Ledger
	apps       map[string]*fakekafka.App
	timeouts   wait.Timeouts
	ctx        context.Context // its end skips the trial
	checks     checks
	maxMembers int // that the group has had
	window     int // waits send more input while fewer than this many inputs are unhandled
}

func (s *suite) newTrial(ctx context.Context, t testing.TB, k *fakekafka.Cluster) *trial {
	if s.Reset != nil {
		s.Reset(t, k)
	}
	r := &trial{
		suite: s, t: t, k: k, g: k.Group(s.Group), apps: map[string]*fakekafka.App{}, timeouts: s.timeouts, ctx: ctx,
		ledger: verdict.New(t, k, verdict.Contract{
			Group: s.Group, In: s.In, Out: s.Out, DeadLetters: s.deadLetters(), Invalid: &s.invalid,
			Input: s.Input, Output: s.Output, Stored: s.Stored, Ordered: s.Ordered, ExactlyOnce: s.ExactlyOnce,
		}),
	}
	core.Of(k).Options.WrapContext = r.checks.wrap
	return r
}

// commitFirstOffsets makes a client that starts at the latest offset read all input.
func (r *trial) commitFirstOffsets() {
	offsets := map[int32]int64{}
	for p := range int32(r.k.Topic(r.In).Partitions()) {
		offsets[p] = 0
	}
	_ = r.g.SetCommitted(r.In, offsets)
}

func (r *trial) start(name string) {
	app := r.Start(r.t, r.k, name)
	if app == nil || app.Process() == nil || app.Process().Name() != name {
		r.t.Fatalf("servicetest: Service.Start must return the result of k.Go or k.Exec, called with the name %q", name)
	}
	r.apps[name] = app
}

// startWorking starts instances, and waits until they share the group and have handled some input.
func (r *trial) startWorking(names ...string) {
	r.commitFirstOffsets()
	for _, name := range names {
		r.start(name)
	}
	if len(names) > 1 {
		r.ledger.Disturb()
		r.settle(names...)
		return
	}
	r.ledger.SendToAll(1)
	r.awaitResults()
}

// sendOne sends the next input that has a result.
func (r *trial) sendOne() {
	if !r.ledger.SkipTo(true, sampleSize) {
		r.t.Fatalf("servicetest: there is nothing to check, because %d inputs in a row have no output and no effect", sampleSize)
	}
	r.ledger.Send(1)
}

// underTraffic sends input before, during and after an event. Meanwhile, writes and commits take as
// long as on a distant cluster, so that even a fast service always has work in progress.
func (r *trial) underTraffic(event func()) {
	defer r.delayWork(2 * wait.PollInterval)()
	r.window = r.inputFor(time.Second, 4, 24)
	r.ledger.Disturb()
	event()
	r.window = 0
	r.ledger.SendToAll(1)
}

// pileUp gives the instances more work than they have begun. When it returns, a write or commit of
// each is still delayed.
func (r *trial) pileUp() {
	const moment = 100 * time.Millisecond
	defer r.delayWork(3 * moment)()
	for range 2 {
		r.ledger.SendToAll(r.window / 2)
		r.linger(moment, never)
	}
}

// delayWork delays each write and commit that arrives before the call of end.
func (r *trial) delayWork(d time.Duration) (end func()) {
	delay := func(*fakekafka.Call) { time.Sleep(d) } // Delay would fill the timeline
	writes, commits := r.k.On(fakekafka.Produce).Optional().Before(delay), r.k.On(fakekafka.OffsetCommit).Optional().Before(delay)
	return func() {
		writes.Remove()
		commits.Remove()
	}
}

// finish gives the verdict. It stops the instances, because a shutdown can write too.
func (r *trial) finish() {
	r.awaitDone()
	r.meanwhile(func() {
		var wg sync.WaitGroup
		for _, app := range r.apps {
			wg.Go(func() { _ = app.Stop() })
		}
		wg.Wait()
	})
	r.t.Log("servicetest: " + r.ledger.Close())
	for _, name := range sorted.Keys(r.apps) {
		if app := r.apps[name]; app.Err() != nil {
			r.t.Logf("servicetest: %s failed, and had %s", name, textfmt.Count(app.Process().Incarnation()-1, "restart"))
		}
	}
}
