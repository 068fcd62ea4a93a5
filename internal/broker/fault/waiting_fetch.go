package fault

import (
	"errors"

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
	known uint64   // the number of the latest rule when the fetch was passed to its handler
	run   *ruleRun // nil if there were no rules
	late  *ruleRun // applies the later rules; nil if there are none
}

// serve passes a request to its handler, and applies the rules that were added while a fetch waited.
func (in *Injector) serve(r *transport.Request, w *ruleRun, next transport.Handler) (protocol.Response, error) {
	if err := r.DropIfStopping(); err != nil {
		return nil, err
	}
	if r.Key != wire.Fetch && r.Key != wire.ShareFetch {
		return next(r)
	}
	f := transport.Slot[waitingFetch](r.Session)
	*f = waitingFetch{in: in, r: r, known: in.rules.latest.Load(), run: w}
	defer func() { *f = waitingFetch{} }()
	r.Wait = f
	resp, err := next(r)
	if errors.Is(err, errEndedByRule) {
		return w.handle()
	}
	if r.Key == wire.ShareFetch && err == nil { // its records are acquired, whatever happens to the response
		f.Ended()
	}
	if err != nil || f.late == nil {
		return resp, err
	}
	return f.late.applyAfter(resp)
}

// Woke implements transport.WaitObserver.
func (f *waitingFetch) Woke() error {
	if f.run == nil { // a cluster of package kfake always has a rule
		return nil
	}
	return f.run.applyToWokenFetch()
}

// Ended implements transport.WaitObserver.
func (f *waitingFetch) Ended() {
	if f.in.rules.latest.Load() == f.known || f.r.ResponseLost {
		return
	}
	if f.late == nil {
		o := &outcome{in: f.in, r: f.r}
		if f.run != nil {
			o = f.run.outcome
		}
		f.late = &ruleRun{in: f.in, r: f.r, call: f.in.callOf(f.r), left: f.r.Body, outcome: o}
	}
	for _, rule := range f.in.rules.all() {
		actsOnResponse := rule.Action.HoldReply != nil || rule.Action.LoseReply
		if rule.number > f.known && actsOnResponse && f.late.admit(rule) {
			f.late.after = append(f.late.after, rule)
		}
	}
	f.late.outcome.count()
}
