package inject

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// shareFetchTime is how long a crash waits for a ShareFetch with acknowledgements. The broker applies
// them at once, but may wait for records before it responds.
const shareFetchTime = time.Second / 2

func (in *injector) crash(r *request) bool {
	alive := !r.client.ended()
	r.client.process.Crash()
	r.client.process.Expire()
	return alive
}

// crashBefore first holds the step for a checkpoint, if the schedule has that condition. This replaces
// a stall, because the search cannot see a checkpoint overtake the step.
func crashBefore(in *injector, r *request) bool {
	if d := in.limits.Checkpoint; d > 0 {
		if !in.hold(r.client, d, nil) {
			in.rec.note(r.client.process, "ended while the step was held, so no crash followed", false)
			return true
		}
		in.rec.note(r.client.process, "the step was held for "+d.Round(time.Millisecond).String()+" before the crash", false)
	}
	return in.crash(r)
}

// pauseUntilCrash is for a crash that follows a commit. The commit wakes the test, which stops the
// process, and a graceful flush must not overtake the crash. The timer covers a commit that gets no
// response.
func (in *injector) pauseUntilCrash(cl *client) { time.AfterFunc(time.Second, in.pause(cl)) }

// noteCommit is called before the broker handles a request, whose step is r or nil. If the request
// commits new records, noteCommit adds it to the history, and prepares a crash that is due after it.
func (in *injector) noteCommit(c *fakekafka.Call, cl *client, r *request) {
	covered := in.rec.coveredBy(in.k, c.Request)
	if covered.api == 0 {
		return
	}
	eligible := !in.inFinalShutdown(cl) && c.API != fakekafka.TxnOffsetCommit
	var at schedule.Step
	if r != nil {
		at = r.Step
	}
	in.mu.Lock()
	progress, added := in.rec.addCommit(cl.incarnation, covered, at, eligible)
	due := added && in.prepareCrash(c.ID, cl, progress)
	in.mu.Unlock()
	if !due {
		return
	}
	in.clock.noteObservable()
	in.pauseUntilCrash(cl)
	if id := c.ID; c.API == fakekafka.ShareFetch {
		time.AfterFunc(shareFetchTime, func() { in.crashIfDue(id) })
	}
}

// prepareCrash reports whether the progress has reached that of a pending CrashAtProgress, and makes
// that fault due after the call. The caller holds mu.
func (in *injector) prepareCrash(call uint64, cl *client, progress schedule.Step) bool {
	for i, f := range in.pending {
		f = in.forClient(f, cl)
		at := f.Step
		at.Occurrence = max(at.Occurrence, progress.Occurrence)
		if f.Kind == schedule.CrashAtProgress && at == progress {
			in.crashes[call] = &request{client: cl, fault: f}
			in.pending = slices.Delete(in.pending, i, i+1)
			return true
		}
	}
	return false
}

// crashIfDue is called when the broker has handled a request.
func (in *injector) crashIfDue(call uint64) {
	in.mu.Lock()
	r := in.crashes[call]
	delete(in.crashes, call)
	in.mu.Unlock()
	if r != nil {
		in.fire(r)
	}
}
