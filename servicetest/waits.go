package servicetest

import (
	"context"
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
)

// This file has the waits of a trial. Each of them keeps checking the results and sending input.

// step checks what has happened since the last step, and sends the input that is due.
func (r *trial) step() {
	if r.ctx.Err() != nil {
		r.t.Skip(context.Cause(r.ctx))
	}
	r.ledger.Update()
	if r.window > 0 {
		r.ledger.Send(min(2, r.window-r.ledger.Unhandled()))
	}
}

// poll steps until a condition is met. It gives up early if the test has failed, or if an instance has
// ended for good. Its caller then reports what the service was doing.
func (r *trial) poll(check func() wait.Sample) (gaveUp string) {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	idle, met := wait.Poll(r.t, core.Of(r.k).Options, r.timeouts, func() wait.Sample {
		if r.t.Failed() {
			gaveUp = "the test has failed"
		}
		for name, app := range r.apps {
			if app.Process().Context().Err() != nil && app.Exited(ended) == nil {
				gaveUp = name + " has exited"
			}
		}
		r.step()
		s := check()
		if s.Met {
			gaveUp = ""
		}
		s.Met = s.Met || gaveUp != ""
		return s
	})
	if gaveUp == "" && r.t.Failed() {
		r.t.FailNow()
	}
	if end, ok := wait.TestDeadline(r.t); ok && !met && time.Until(end) <= time.Second {
		return "the time of go test -timeout is over"
	}
	if !met {
		return fmt.Sprintf("there was no progress for %s; WaitLimit extends that time", idle.Round(time.Second/10))
	}
	return gaveUp
}

// pollInput polls a condition about the input, for as long as the inputs that were sent so far progress.
func (r *trial) pollInput(done func() bool) (gaveUp string) {
	progress := r.ledger.ProgressSoFar()
	return r.poll(func() wait.Sample { return wait.Sample{Met: done(), Progress: progress(), Due: r.ledger.Due()} })
}

func (r *trial) await(done func() bool) {
	if why := r.pollInput(done); why != "" {
		r.ledger.FailUnfinished(why)
	}
}

// awaitResults waits until the input that was sent so far has its results.
func (r *trial) awaitResults() { r.await(r.ledger.HandledSoFar()) }

// awaitDone also waits for its commits.
func (r *trial) awaitDone() { r.await(r.ledger.DoneSoFar()) }

// linger steps until done returns true, for at most d. It returns the last result of done.
func (r *trial) linger(d time.Duration, done func() bool) bool {
	for end := time.Now().Add(d); time.Now().Before(end) && !done() && !r.t.Failed(); r.step() {
		time.Sleep(wait.PollInterval)
	}
	return done()
}

func never() bool { return false }

// meanwhile steps during a call that has its own time limit.
func (r *trial) meanwhile(call func()) {
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		call()
	}()
	r.t.Cleanup(func() { <-returned })
	for !concurrent.ClosedWithin(returned, wait.PollInterval) && !r.t.Failed() {
		r.step()
	}
	if r.t.Failed() {
		r.t.FailNow()
	}
}
