package fakekafka

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/fault"
)

// Optional lets the test pass even if the rule never acts. Like a filter, it comes before the
// action.
func (f *FaultRule) Optional() *FaultRule {
	f.k.helper.Helper()
	return f.addFilter(func(r *fault.Rule) { r.Optional = true }, ".Optional()")
}

// Before calls fn with a copy of each request before the broker handles it. The request waits until
// fn returns. fn may call the cluster, for example to move a leader at exactly this moment.
func (f *FaultRule) Before(fn func(*Call)) *FaultRule {
	f.k.helper.Helper()
	f.nilFunc = f.nilFunc || fn == nil
	return f.add(".Before(…)", fault.Action{Before: func(c *fault.Call) { fn(newCall(c)) }})
}

// Edit calls fn with a copy of each request. Later rules and the broker then get Call.Request as fn
// leaves it. Its type and version stay, and the acks of a Produce cannot change to or from 0.
func (f *FaultRule) Edit(fn func(*Call)) *FaultRule {
	f.k.helper.Helper()
	f.nilFunc = f.nilFunc || fn == nil
	return f.add(".Edit(…)", fault.Action{Edit: func(c *fault.Call) kmsg.Request {
		call := newCall(c)
		fn(call)
		return call.Request
	}})
}

// Handle calls fn with a copy of each request. If fn returns true, its response is sent and the
// request has no effect. Otherwise the request passes on to later rules and the broker, and does not
// count for Times or Count. It also passes on if concurrent requests have used up Times meanwhile.
//
// If fn returns nil and true, the request is swallowed: the connection stays open, and neither this
// request nor any later one on it has an effect or gets a response. A Produce with acks=0 is
// swallowed alone.
func (f *FaultRule) Handle(fn func(*Call) (resp kmsg.Response, handled bool)) *FaultRule {
	f.k.helper.Helper()
	f.nilFunc = f.nilFunc || fn == nil
	return f.add(".Handle(…)", fault.Action{
		Handle: func(c *fault.Call) (kmsg.Response, bool) { return fn(newCall(c)) },
	})
}

// Rewrite lets the broker handle each request, then calls fn, and sends Call.Response as fn leaves
// it. The broker's state, including its record of what was delivered, follows the original response.
// The rule does not match a Produce with acks=0, which has no response.
func (f *FaultRule) Rewrite(fn func(*Call)) *FaultRule {
	f.k.helper.Helper()
	f.nilFunc = f.nilFunc || fn == nil
	return f.add(".Rewrite(…)", fault.Action{Rewrite: func(c *fault.Call) kmsg.Response {
		call := newCall(c)
		fn(call)
		return call.Response
	}})
}
