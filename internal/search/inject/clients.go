package inject

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/plan"
)

// client is an incarnation with the state of its faults. The run's mutex guards that state.
type client struct {
	*incarnation
	evictions       map[string]int // by group: how often its abandoned members were evicted
	resumed         chan struct{}  // closed at the end of its latest pause
	tookOver        chan struct{}  // the takeover during which it was last assigned partitions
	stalls          []*stall
	outage          *outage
	takeaway        *takeaway                  // the latest one
	permanentErrors map[string]*permanentError // by topic
	unreadable      *permanentError            // of the latest UnreadablePartition
	httpError       httpError                  // the latest one
	dueSignal       func()                     // see redeploy
}

// started registers an incarnation.
func (in *injector) started(p *fakekafka.Process, controls core.Controls) {
	inc := newIncarnation(p, controls)
	in.skipFutileWaits(inc)
	cl := &client{incarnation: inc, evictions: map[string]int{}, permanentErrors: map[string]*permanentError{}}
	p.Cleanup(func() { in.skipTimeouts(inc) })
	in.mu.Lock()
	defer in.mu.Unlock()
	in.rec.register(inc)
	in.clients[p] = cl
	in.awaitGap(cl)
	// A slow start after a fault is part of that fault. The limits keep a restart loop, or a process
	// that hangs at its start, from stopping the clock for long.
	const slowdown, startsPerFault = 10, 2
	if !in.bubble && in.untimedStarts < startsPerFault*len(in.fired) {
		in.untimedStarts++
		go in.sleep(cl, min(slowdown*in.baseline.Startup, cl.WaitLimit), cl.begun)
	}
}

// clientOf returns nil for a client that is not a supervised process.
func (in *injector) clientOf(p *fakekafka.Process) *client {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.clients[p]
}

// inFinalShutdown reports whether a client has no more steps. No later incarnation could recover
// from a fault there.
func (in *injector) inFinalShutdown(cl *client) bool {
	return cl.process.Stopping() || cl.ended() || in.t.Context().Err() != nil
}

// skipTimeouts expires what ended incarnations have left behind, once a fault has fired.
func (in *injector) skipTimeouts(incarnations ...*incarnation) {
	in.mu.Lock()
	clean := len(in.fired) == 0
	in.mu.Unlock()
	for _, inc := range incarnations {
		if !clean && inc.ended() {
			inc.process.Expire()
		}
	}
}

// evictAbandoned skips the session of a member that a client gave up after a fault, for example
// because its JoinGroup response was lost. The group would wait for that member.
func (in *injector) evictAbandoned(c *fakekafka.Call, cl *client) {
	group := groupOf(c.Request)
	abandoned := false
	in.mu.Lock()
	if cl.noteJoin(c.Request) {
		// One eviction per fault keeps several consumers of one process from evicting each other.
		expected := max(1, in.baseline.Members[plan.Membership{Process: c.Process.Name(), Group: group}])
		abandoned = cl.joins[group] > expected && cl.evictions[group] < len(in.fired)
		if abandoned {
			cl.evictions[group]++
		}
	}
	in.mu.Unlock()
	if abandoned {
		c.Process.Evict(group)
	}
}
