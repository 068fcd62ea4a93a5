package fault

import (
	"fmt"
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// reporter returns the function that fails the test that made the rule.
func (in *Injector) reporter(rule *Rule) func(text string, stack []byte) {
	if rule.Scope != nil {
		return rule.Scope.Report
	}
	return in.Runner.ReportUser
}

// runHook runs a user's function and reports whether it returned. Only then may the caller read
// what the function wrote.
func (in *Injector) runHook(rule *Rule, call *Call, kind string, fn func()) bool {
	return in.runCallback(rule, call, kind, func() func() { fn(); return nil })
}

// runCallback is eventloop.Runner.RunCallback for a rule's function. It tells the controls that the request
// waits for a function, which may block or be the caller of a control.
func (in *Injector) runCallback(rule *Rule, call *Call, kind string, fn func() (take func())) bool {
	reason := transport.ForCallback
	if call.Response != nil {
		reason = transport.ForResponseHook
	}
	call.Session.SetHook(in.hookOf(rule, call)) // before Waits, which wakes the checks
	defer call.Session.SetHook(nil)
	call.Peer.Waits(reason, nil)
	defer call.Peer.Continues()
	run := fn
	if call.Peer.Ordered() {
		run = func() (take func()) {
			eventloop.WithTurn(func() { take = fn() })
			return take
		}
	}
	return in.Runner.RunCallbackFor(in.reporter(rule), kind+" of "+rule.Name, run)
}

// usable reports whether a hook's response fits the request, and gives it the request's version.
func (w *ruleRun) usable(rule *Rule, resp kmsg.Response) bool {
	if reflect.TypeOf(resp) != reflect.TypeOf(w.r.Body.ResponseKind()) || reflect.ValueOf(resp).IsNil() {
		w.in.reporter(rule)(fmt.Sprintf("%s gave a response of type %T; it must be a non-nil %T", rule.Name, resp, w.r.Body.ResponseKind()), nil)
		return false
	}
	if resp.GetVersion() != w.call.Version { // concurrent requests may share it
		resp.SetVersion(w.call.Version)
	}
	return true
}

// respond ends the request with a response that the test has supplied.
func (w *ruleRun) respond(resp protocol.Response) {
	w.fn = func(*transport.Request) (protocol.Response, error) { return resp, nil }
	w.serving, w.left, w.partial = false, nil, nil
}

// offer lets a Handle hook respond to the request, swallow it or pass it on.
func (w *ruleRun) offer(rule *Rule) {
	var resp kmsg.Response
	var handled bool
	call := w.call.snapshot(nil)
	if !w.in.runHook(rule, call, "Handle", func() { resp, handled = rule.Action.Handle(call) }) || !handled {
		return
	}
	c := &claim{rule: rule, effect: responds}
	if resp == nil {
		c.effect = givesNoResponse
	}
	if (resp != nil && !w.usable(rule, resp)) || !w.outcome.add(c) {
		return
	}
	if resp == nil {
		w.in.noteRule(rule, w.r, "swallowed by the test")
		w.swallowed, w.left = true, nil
		return
	}
	w.in.noteRule(rule, w.r, "handled by the test")
	w.respond(withIDs(w.call.names, resp))
}

// rewrite returns the response as a Rewrite hook leaves it, or the original if the hook fails.
func (w *ruleRun) rewrite(rule *Rule, original protocol.Response) protocol.Response {
	var resp kmsg.Response
	call := w.call.snapshot(original)
	if call.Response == nil || !w.in.runHook(rule, call, "Rewrite", func() { resp = rule.Action.Rewrite(call) }) || !w.usable(rule, resp) {
		return original
	}
	w.in.noteRule(rule, w.r, "response rewritten by the test")
	return withIDs(w.call.names, resp)
}
