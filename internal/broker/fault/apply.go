package fault

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// ErrorResponse returns a response that fails the whole request with one error. The API and version
// determine where the code goes: at the top level, or in every requested entry. If there is no such
// field, the response is just empty, as on Kafka.
func (in *Injector) ErrorResponse(r *transport.Request, code wire.Code) protocol.Response {
	if req, ok := r.Body.(*kmsg.DescribeLogDirsRequest); ok && code == wire.KafkaStorageError {
		return protocol.OfflineLogDir(req, in.Meta.LogDir(r.NodeID))
	}
	return protocol.ErrorResponse(r.Body, code)
}

// applyRules handles a request under the rules that match it.
func (in *Injector) applyRules(r *transport.Request, fn transport.Handler) (protocol.Response, error) {
	list := concurrent.Load(&in.rules.list)
	if list == nil {
		return in.serve(r, nil, fn)
	}
	w := &ruleRun{
		in: in, r: r, call: in.callOf(r), outcome: &outcome{in: in, r: r}, serving: true, left: r.Body,
		// A test may end the delays as soon as a rule has counted this request.
		delays: concurrent.Load(&in.delays.current).ctx,
	}
	w.fn = func(r *transport.Request) (protocol.Response, error) { return in.serve(r, w, fn) }
	defer w.outcome.discard()
	if err := w.applyEach(*list); err != nil {
		return nil, err
	}
	if err := w.applyEach(w.rulesFromControls()); err != nil {
		return nil, err
	}
	if err := w.pass(); err != nil {
		return nil, err
	}
	result, err := w.handle()
	if err != nil {
		return nil, err
	}
	return w.applyAfter(result)
}

// ruleRun is the state of one request while its rules are applied.
type ruleRun struct {
	in     *Injector
	r      *transport.Request
	call   *Call
	delays context.Context // ends with them

	fn      transport.Handler // produces the response
	serving bool              // fn is the broker's handler, and not a rule's substitute
	left    kmsg.Request      // the part that no rule has failed yet, or nil
	partial []*Rule           // the rules that fail a part of the request
	after   []*Rule           // the rules that act on the response
	outcome *outcome

	swallowed bool   // a hook has consumed the request without a response
	latest    uint64 // the highest number of the rules that the request has met
}

// applyEach applies rules in order, until one ends the request.
func (w *ruleRun) applyEach(list []*Rule) error {
	for _, rule := range list {
		if w.left == nil {
			break
		}
		w.latest = max(w.latest, rule.number)
		if alreadyFailedWithinTopic(w.partial, rule, w.r.Body) || !w.admit(rule) {
			continue
		}
		if err := w.applyBefore(rule); err != nil {
			return err
		}
	}
	return nil
}

// pass counts the outcomes of a request that has passed all rules. It returns an error instead if a
// hook, a crash or a stop has cut the request off meanwhile.
func (w *ruleRun) pass() error {
	if len(w.outcome.claims) == 0 {
		return nil
	}
	if err := cmp.Or(w.r.DropIfSevered(), w.r.DropIfStopping()); err != nil {
		return err
	}
	w.outcome.count()
	return nil
}

// admit reports whether a rule applies to the request. It counts a rule that decides no outcome, and
// reserves any other unless it has a Handle hook.
func (w *ruleRun) admit(rule *Rule) bool {
	if rule.isOnlyForWokenFetches() && !w.outcome.hasWaited {
		return false
	}
	if left := w.leftFor(rule); left == nil || !rule.selects(w.in, w.call, left) {
		return false
	}
	o := w.outcome
	c := o.claimOf(rule)
	// When may keep its own count, as in package kfake, so it must not see partitions that have failed.
	if c != nil && len(o.claims) > 0 && !rule.isSkipping() && o.failsNothingNew(c) {
		o.noteHidden(rule)
		return false
	}
	if (rule.When != nil && !w.in.callWhen(rule, w.call)) || !rule.noteMatch() {
		return false
	}
	switch {
	case c == nil && !rule.reserve():
		return false
	case c == nil:
		w.in.count(rule, w.call.Client)
		return true
	case o.mustWait(c):
		o.noteHidden(rule)
		return false
	}
	return rule.Action.Handle != nil || o.add(c)
}

// applyBefore applies a rule before the request is handled.
func (w *ruleRun) applyBefore(rule *Rule) error {
	r, a := w.r, &rule.Action
	switch {
	case a.Drop:
		if err := w.pass(); err != nil {
			return err
		}
		w.in.noteRule(rule, r, "connection closed before the request was handled")
		return fmt.Errorf("%s: closed by the test before it was handled", rule.Name)
	case failsAfterHandling(a, r.Key):
		w.after = append(w.after, rule)
	case a.Fail != nil:
		w.in.noteRule(rule, r, "failed with "+a.Fail.String())
		r.ExplainFault(*a.Fail, rule.Name)
		if failsPart(rule, r) {
			w.partial = append(w.partial, w.in.narrow(rule, r.Body))
			w.left = w.in.remainder(r, w.partial)
			return nil
		}
		if hidesEntries(rule, r) {
			w.partial = slices.DeleteFunc(w.partial, w.outcome.hides)
		}
		w.fn, w.serving, w.left = func(r *transport.Request) (protocol.Response, error) { return w.in.fail(r, rule), nil }, false, nil
	case a.Reply != nil:
		if err := w.pass(); err != nil { // before the hook, which may wait for the test
			return err
		}
		w.in.noteRule(rule, r, "response supplied by the test")
		own := w.in.ErrorResponse(r, wire.UnknownServerError)
		if resp := w.in.userReply(rule, w.call.named()); resp != nil {
			own = withIDs(w.call.names, resp)
		}
		w.respond(own)
	case a.Handle != nil:
		w.offer(rule)
	case a.Edit != nil:
		w.edit(rule)
	case a.Before != nil:
		call := w.call.snapshot(nil)
		w.in.runHook(rule, call, "Before", func() { a.Before(call) })
	case a.Delay > 0:
		return w.delay(rule)
	case a.Hold != nil:
		w.in.noteRule(rule, r, "held before it is handled")
		return a.Hold.wait(r, transport.KeepRequest)
	case a.HoldReply != nil, a.LoseReply, a.Observe != nil, a.Rewrite != nil:
		w.after = append(w.after, rule)
	}
	return nil
}

// handle produces the response to the request, or to the part that the rules have left.
func (w *ruleRun) handle() (protocol.Response, error) {
	if w.swallowed {
		return nil, w.r.Swallow()
	}
	fn := w.fn
	if len(w.partial) > 0 { // splitting the request also runs under Guard
		fn = func(r *transport.Request) (protocol.Response, error) {
			return w.in.handlePartly(r, w.fn, w.serving, w.partial)
		}
	}
	result, err := w.r.Guard(w.in.Runner, fn)
	if err != nil {
		return nil, err
	}
	if wire.NoAcks(w.r.Body) && (!w.serving || len(w.partial) > 0) {
		return nil, errNoAcksFailed
	}
	return result, nil
}

// applyAfter applies the rules that act on the response.
func (w *ruleRun) applyAfter(result protocol.Response) (protocol.Response, error) {
	for _, rule := range w.after {
		a := &rule.Action
		switch {
		case w.outcome.hides(rule):
		case a.Fail != nil:
			w.r.ExplainFault(*a.Fail, rule.Name)
			var err error
			if result, err = w.failReply(rule, result); err != nil {
				return nil, err
			}
		case a.Rewrite != nil:
			result = w.rewrite(rule, result)
		case a.Observe != nil:
			w.in.userObserve(rule, w.call.snapshot(result))
		case a.HoldReply != nil:
			w.in.noteRule(rule, w.r, "was handled; its response is held")
			if err := a.HoldReply.wait(w.r, transport.KeepRequest); err != nil {
				return nil, err
			}
		case a.LoseReply:
			w.in.noteRule(rule, w.r, "handled, the response was lost")
			return nil, fmt.Errorf("%s: response dropped by the test", rule.Name)
		}
	}
	return result, nil
}

func (in *Injector) userReply(rule *Rule, call *Call) (resp kmsg.Response) {
	in.runCallback(rule, call, "Reply", func() func() {
		result := rule.Action.Reply(call)
		return func() { resp = result }
	})
	if resp != nil && resp.Key() != int16(call.Key) {
		in.reporter(rule)(fmt.Sprintf("Reply of %s returned a %T; the request is a %s: return its %T, or nil for UNKNOWN_SERVER_ERROR", rule.Name, resp, call.Key, call.Request.ResponseKind()), nil)
		return nil
	}
	return resp
}

func (in *Injector) userObserve(rule *Rule, call *Call) {
	in.runHook(rule, call, "Observe", func() { rule.Action.Observe(call) })
}

// noteRule records in the history what a rule did to a request.
func (in *Injector) noteRule(rule *Rule, r *transport.Request, what string) {
	in.affected.note(r)
	in.Journal.PostIn(cmp.Or(rule.Scope.prefix(), r.Session.Scope()), model.Event{
		Kind: journal.EventFault, Group: wire.GroupOf(r.Body), ClientID: r.ClientID,
		Cause: newCall(r).String() + ": " + what + " (" + rule.Name + ")",
	})
}
