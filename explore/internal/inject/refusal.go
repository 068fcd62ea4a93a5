package inject

import (
	"slices"

	"github.com/fakekafka/fakekafka/explore/internal/schedule"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/concurrent"
)

// refusal is a permanent error: one topic rejects the writes of one incarnation. Rejecting only the
// first would let the next batch of a pipelining producer overtake it, which no application can
// prevent. As in an outage, the later writes are not steps.
type refusal struct {
	fault    schedule.Fault
	attempts int
	over     chan struct{}
}

// attachRefusal installs the rule for a permanent error. The other topics of a request are served,
// so that the application can park its records.
func (in *Injector) attachRefusal(f schedule.Fault) {
	topic := f.Step.Resource
	if topic == "" { // no step has this name
		return
	}
	in.k.On(fakekafka.Produce).Topic(topic).Optional().When(func(c *fakekafka.Call) bool {
		in.mu.Lock()
		defer in.mu.Unlock()
		return in.rejected[c.ID] == f.ErrorCode() && in.clients[c.Process].refusals[topic] != nil
	}).Fail(f.ErrorCode())
}

// rejectPermanently begins a refusal, and acts as the operator who removes its cause and restarts
// the process. An application may react by exiting with any status, or by ceasing to consume.
func (in *Injector) rejectPermanently(r *request) bool {
	cl, refused := r.client, &refusal{fault: r.fault, over: make(chan struct{})}
	in.mu.Lock()
	cl.refusals[r.Resource] = refused
	hasInput := slices.ContainsFunc(in.visits, func(v schedule.Visit) bool {
		return v.Process == r.Process && schedule.RoleOf(v.API)&(schedule.Fetches|schedule.Calls) != 0
	})
	in.mu.Unlock()
	// A job without input that reports success has lost its records, and a second run would hide that.
	if hasInput {
		cl.RestartAtExit()
	}
	go func() {
		expired := in.hold(cl, in.Limits.Stall, nil)
		close(refused.over)
		if expired {
			in.note(cl, "is restarted, and its writes are accepted again", false)
			in.terminate(cl)
		}
	}()
	return in.reject(r)
}

// isRefused reports whether a request writes to a topic that rejects it, and marks it for the rule.
func (in *Injector) isRefused(cl *client, c *fakekafka.Call) bool {
	if c.API != fakekafka.Produce {
		return false
	}
	in.mu.Lock()
	topics, _ := in.namer.topicsOf(c)
	for _, topic := range topics {
		if refused := cl.refusals[topic]; refused != nil && !concurrent.Closed(refused.over) {
			in.rejected[c.ID] = refused.fault.ErrorCode()
			refused.attempts++
			attempts := refused.attempts
			in.mu.Unlock()
			in.slowDown(cl, attempts, refused.over)
			return true
		}
	}
	in.mu.Unlock()
	return false
}
