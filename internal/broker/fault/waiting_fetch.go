package fault

import (
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// An idle consumer always has a fetch waiting, which would deliver the next record in spite of a new
// HoldReply or LoseReply. These two rules therefore also apply to a fetch that has arrived before them.

// waitingFetch is the state of a connection's current fetch.
type waitingFetch struct {
	in    *Injector
	r     *transport.Request
	known uint64  // the number of the latest rule when the fetch was passed to its handler
	rules []*Rule // the later ones that act on it
}

// serve passes a request to its handler, and applies the rules that were added while a fetch waited.
func (in *Injector) serve(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	if err := r.DropIfStopping(); err != nil {
		return nil, err
	}
	if r.Key != wire.Fetch && r.Key != wire.ShareFetch {
		return next(r)
	}
	f := transport.Slot[waitingFetch](r.Session)
	*f = waitingFetch{in: in, r: r, known: in.rules.latest.Load()}
	defer func() { *f = waitingFetch{} }()
	r.Wait = f
	resp, err := next(r)
	if r.Key == wire.ShareFetch && err == nil { // its records are acquired, whatever happens to the response
		f.Ended()
	}
	if err != nil || len(f.rules) == 0 {
		return resp, err
	}
	return (&ruleRun{in: in, r: r, after: f.rules}).applyAfter(resp)
}

// Ended implements transport.WaitObserver.
func (f *waitingFetch) Ended() {
	if f.in.rules.latest.Load() == f.known || f.r.ResponseLost {
		return
	}
	call := f.in.callOf(f.r)
	for _, rule := range f.in.rules.all() {
		actsOnResponse := rule.Action.HoldReply != nil || rule.Action.LoseReply
		if rule.number > f.known && actsOnResponse && rule.matches(f.in, call, f.r.Body) {
			f.rules = append(f.rules, rule)
			f.r.ResponseLost = f.r.ResponseLost || rule.Action.LoseReply
		}
	}
}
