package inject

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// stall is a side effect that is held until a commit overtakes it.
type stall struct {
	commit    uint64        // the call ID of the commit that overtook it
	overtaken chan struct{} // closed when that commit arrives
	handled   chan struct{} // closed when the broker has handled it
}

// overtake is called with the run's mutex held.
func (s *stall) overtake(commit uint64) {
	if !concurrent.Closed(s.overtaken) {
		s.commit = commit
		close(s.overtaken)
	}
}

// commitArrived is called before the broker handles a commit of progress.
func (in *injector) commitArrived(c *fakekafka.Call, cl *client) {
	in.mu.Lock()
	cl.noteCommit()
	stalled := len(cl.stalls) > 0
	for _, s := range cl.stalls {
		s.overtake(c.ID)
	}
	in.mu.Unlock()
	if stalled {
		in.clock.noteObservable()
		in.pauseUntilCrash(cl)
	}
}

func (in *injector) commitHandled(c *fakekafka.Call, cl *client) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, s := range cl.stalls {
		if s.commit == c.ID {
			close(s.handled)
		}
	}
}

// stall holds an effect. It releases the effect if the application waits for it, as a correct one
// does, and crashes the process if the application commits instead.
func (in *injector) stall(r *request) bool {
	cl := r.client
	s := &stall{overtaken: make(chan struct{}), handled: make(chan struct{})}
	in.mu.Lock()
	cl.stalls = append(cl.stalls, s)
	in.mu.Unlock()
	expired := in.hold(cl, in.limits.Stall, s.overtaken)

	in.mu.Lock()
	overtaken := concurrent.Closed(s.overtaken)
	if overtaken {
		in.mu.Unlock()
		in.sleep(cl, shareFetchTime, s.handled)
		in.mu.Lock()
		in.overtook = append(in.overtook, r.fault)
	} else if expired {
		in.reachedLimit = append(in.reachedLimit, r.fault)
	}
	cl.stalls = slices.DeleteFunc(cl.stalls, func(other *stall) bool { return other == s })
	in.mu.Unlock()

	if overtaken {
		in.rec.note(cl.process, textfmt.Printable(r.Process)+" crashed, because its commit overtook the stalled step", true)
		in.crash(r)
	} else if !cl.ended() {
		in.rec.note(cl.process, "continued its "+r.Phrase(), false)
	}
	return true
}

// maxPassingCommits ends a hold in an application that never stops committing.
const maxPassingCommits = 1000

// stallPastCommits holds an effect for as long as commits keep overtaking it.
func (in *injector) stallPastCommits(r *request) bool {
	cl := r.client
	for range maxPassingCommits {
		in.mu.Lock()
		next := cl.history.nextCommit()
		in.mu.Unlock()
		if in.hold(cl, in.limits.Stall, next); !concurrent.Closed(next) {
			break
		}
	}
	in.awaitResume(cl) // the effect must not overtake a crash that is due
	if !cl.ended() {
		in.rec.note(cl.process, "continued its "+r.Phrase(), false)
	}
	return true
}
