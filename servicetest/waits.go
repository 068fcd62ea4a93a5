package servicetest

import (
	"context"
	"errors"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file has the waits of a testbed. Each of them keeps checking the results and sending input.

// step checks what has happened since the last step, and sends the input that is due.
func (b *testbed) step() {
	switch err := b.ctx.Err(); {
	case b.t.Failed(): // the cluster or the user has reported a failure
		b.t.FailNow()
	case errors.Is(err, context.DeadlineExceeded):
		b.fail(outOfTime())
	case err != nil:
		b.interrupt(context.Cause(b.ctx))
	}
	if b.rules.restarts == afterAnyEnd {
		b.restartExited()
	}
	unstored, blocks := b.checker.Unstored()
	if b.calls.isDelaying() { // Stored may need a lock that the caller has
		unstored = nil
	}
	b.observe(unstored, blocks)
	b.watchCommits()
	if b.window > 0 && time.Since(b.sentAt) >= b.gap {
		b.sentAt = time.Now()
		b.input.Send(min(2, b.window-b.unhandled()))
	}
}

// observe checks what has happened, with the effects of some inputs. See traffic.Observer.Read.
func (b *testbed) observe(inputs []*verdict.Input, blocks []bool) {
	seen := b.observer.Read(inputs, blocks)
	seen.WasInterrupted = seen.WasInterrupted || b.hasFaultAtCommit()
	b.check(b.checker.Observe(seen))
}

// unhandled counts the results that are missing.
func (b *testbed) unhandled() int {
	results, _ := b.checker.Left(b.checker.Mark())
	return results
}

// handledSoFar returns a function that reports whether the inputs before this call have their
// results.
func (b *testbed) handledSoFar() func() bool {
	mark := b.checker.Mark()
	return func() bool {
		results, _ := b.checker.Left(mark)
		return results == 0
	}
}

// doneSoFar is like handledSoFar, but also requires the commits.
func (b *testbed) doneSoFar() func() bool {
	mark := b.checker.Mark()
	return func() bool {
		results, commits := b.checker.Left(mark)
		return results+commits == 0
	}
}

// A giveUp is why a wait has ended before its condition was met.
type giveUp struct {
	exited string        // the instance that has ended for good, if any
	waited time.Duration // otherwise, the time without progress
	isCut  bool          // the deadline of go test has shortened that time
}

// poll steps until a condition is met, and then returns nil.
func (b *testbed) poll(check func() wait.Sample) *giveUp {
	exited := ""
	idle, met := wait.Poll(b.t, core.Of(b.k).Options, b.timeouts, func() wait.Sample {
		exited = b.exitedInstance() // first, so that the step sees its last results
		b.step()
		s := check()
		if s.Met || b.rules.restarts == afterAnyEnd {
			exited = ""
		}
		s.Met = s.Met || exited != ""
		return s
	})
	switch {
	case b.t.Failed():
		b.t.FailNow()
	case exited != "":
		return &giveUp{exited: exited}
	case !met:
		return &giveUp{waited: idle.Round(time.Second / 10)}
	}
	return nil
}

// exitedInstance returns an instance that has ended by itself and will not be restarted, or "".
func (b *testbed) exitedInstance() string {
	for _, name := range sorted.Keys(b.apps) {
		if b.hasExited(name) {
			return name
		}
	}
	return ""
}

func (b *testbed) hasExited(name string) bool {
	app := b.apps[name]
	if b.isStopped[name] || app.Process().Context().Err() == nil {
		return false
	}
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	return app.Exited(ended) == nil
}

// pollInput polls a condition about the input, for as long as the inputs before a mark progress.
func (b *testbed) pollInput(mark verdict.Mark, done func() bool) *giveUp {
	return b.poll(func() wait.Sample {
		results, commits := b.checker.Left(mark)
		isKnownToFail := results == 0 && b.known.problems[verdict.Uncommitted]
		return wait.Sample{Met: done(), Progress: results + commits, Due: b.checker.Due() || isKnownToFail}
	})
}

// await waits for a condition that holds at the latest when the input that was sent so far is
// finished.
func (b *testbed) await(done func() bool) {
	mark := b.checker.Mark()
	if why := b.tryAwait(mark, done); why != nil {
		b.reportUnfinished(b.checker.GiveUp(mark), why)
	}
}

// tryAwait is await for the inputs before a mark. It leaves the report to its caller.
func (b *testbed) tryAwait(mark verdict.Mark, done func() bool) *giveUp {
	why := b.pollInput(mark, done)
	if why == nil {
		return nil
	}
	return b.confirm(why, mark, done)
}

// confirm returns why, or nil if a last look at all effects shows that the wait's condition is met.
func (b *testbed) confirm(why *giveUp, mark verdict.Mark, done func() bool) *giveUp {
	unstored, _ := b.checker.Unstored()
	b.observe(unstored, nil) // the steps have read only some effects
	if results, commits := b.checker.Left(mark); results+commits == 0 || done() {
		return nil
	}
	return why
}

func (b *testbed) reportUnfinished(f verdict.Finding, why *giveUp) {
	b.requireKnownLetters()
	w := diagnose.Wait{For: diagnose.Commits, Size: 1}
	if f.Kind == verdict.Lost && len(b.g.Skipped()) > 0 { // only a wait for records explains a skip behind a commit
		w.For, w.Topic = diagnose.Records, b.service.Out
	}
	b.reportWait(b.evidence().Describe(f), f.Input, w, why)
}

// awaitFetch waits for the first fetch. Some input must be unfinished.
func (b *testbed) awaitFetch() {
	b.await(func() bool { return b.k.Requests(fakekafka.Fetch).Count() > 0 })
}

// awaitResults waits until the input that was sent so far has its results.
func (b *testbed) awaitResults() { b.await(b.handledSoFar()) }

// awaitDone also waits for its commits. If a later commit has undone one, the service gets more input,
// whose commit must restore the offset.
func (b *testbed) awaitDone() {
	const attempts = 3 // several late commits can follow each other
	b.await(b.doneSoFar())
	for n := 0; n < attempts && b.checker.HasUndoneCommit(); n++ {
		b.input.SendToAll(1)
		b.await(b.doneSoFar())
	}
}

// linger steps until done returns true, for at most d. It returns the last result of done.
func (b *testbed) linger(d time.Duration, done func() bool) bool {
	return b.stepEvery(wait.PollInterval, d, done)
}

// rest is linger for a wait of minutes, in which little happens.
func (b *testbed) rest(d time.Duration, done func() bool) bool {
	return b.stepEvery(time.Second, d, done)
}

func (b *testbed) stepEvery(interval, d time.Duration, done func() bool) bool {
	for end := time.Now().Add(d); time.Now().Before(end) && !done(); b.step() {
		time.Sleep(interval)
	}
	return done()
}

func never() bool { return false }

// meanwhile steps during a call that has its own time limit.
func (b *testbed) meanwhile(call func()) {
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		call()
	}()
	b.t.Cleanup(func() { <-returned })
	for !concurrent.ClosedWithin(returned, wait.PollInterval) {
		b.step()
	}
	if b.t.Failed() {
		b.t.FailNow()
	}
}
