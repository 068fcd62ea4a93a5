package inject

import (
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

const (
	// terminationGrace is how long a deployment waits for a process before it kills it, as
	// Kubernetes does by default.
	terminationGrace = 30 * time.Second
	// stopWait is how long the test's waits continue for such a process. The test may block it in a way
	// that the broker cannot see, and must get to release it before it is killed.
	stopWait = terminationGrace / 2
	// firstRecordTime lets an application begin to work on a fetch before it is told to stop.
	firstRecordTime = 5 * time.Millisecond
)

// redeploy tells the process to stop. It holds the step for a moment, so that the shutdown meets
// work in progress.
func (in *injector) redeploy(r *request) bool {
	cl := r.client
	if !schedule.IsFetch(r.API) {
		terminated := in.terminate(cl)
		in.sleep(cl, in.limits.Shutdown, nil)
		return terminated
	}
	// The application must get the records first, so the signal follows shortly or at its next step.
	signaled := in.beginStop()
	signal := sync.OnceFunc(func() {
		defer signaled()
		if !in.terminate(cl) {
			in.withdraw(r)
		}
	})
	in.mu.Lock()
	cl.dueSignal = signal
	in.mu.Unlock()
	go func() {
		in.hold(cl, firstRecordTime, nil)
		signal()
	}()
	return true
}

// beforeDataStep sends the signal of a deployment that began at a fetch.
func (in *injector) beforeDataStep(cl *client) {
	in.mu.Lock()
	signal := cl.dueSignal
	cl.dueSignal = nil
	in.mu.Unlock()
	if signal != nil {
		signal()
	}
}

func (in *injector) terminate(cl *client) bool {
	if in.inFinalShutdown(cl) {
		return false
	}
	in.mu.Lock()
	in.redeployed = append(in.redeployed, cl.incarnation)
	in.mu.Unlock()
	stopped := in.beginStop()
	cl.Redeploy()
	go func() {
		isSlow := in.hold(cl, stopWait, nil)
		if stopped(); !isSlow {
			return
		}
		in.rec.note(cl.process, "did not stop within "+stopWait.String()+", so waits no longer continue for it", false)
		if in.hold(cl, terminationGrace-stopWait, nil) {
			in.rec.note(cl.process, "was killed, because it did not stop within "+terminationGrace.String(), false)
			cl.process.Crash()
		}
	}()
	return true
}

// beginStop makes the test's waits for a group continue until end is called, because a member is about
// to leave it.
func (in *injector) beginStop() (end func()) {
	in.stopping.Add(1)
	return func() {
		in.stopping.Add(-1)
		core.Of(in.k).Embedded().Loop.Notify()
	}
}

// addInstance holds the step until the new instance has committed, so that the two overlap.
func (in *injector) addInstance(r *request) bool {
	name := r.client.Replicate()
	in.mu.Lock()
	second := in.rec.latest[name]
	in.mu.Unlock()
	if second == nil {
		return false
	}
	in.rec.note(second.process, "started", false)
	in.hold(r.client, in.limits.Takeover, second.committed)
	return true
}
