package broker

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// Interception is the one mechanism by which a test steers requests: faults, delays and holds are all rules; pauses stand beside it. A request meets
// its rules in the order in which they were made, before it is handled; a rule that ends the request (Drop, Reply, a Fail that leaves nothing of it) ends the walk.
// What the rules before that one say of the answer (LoseReply, HoldReply, Observe) is done when there is one, in the same order.

// Rule is a matcher with an action. Its fields are fixed once it is added.
type Rule struct {
	Key       wire.Key // AnyKey: every API
	Topic     string   // "": any
	Partition int32    // -1: any
	Group     string   // "": any
	Client    string   // "": any
	Broker    int32    // 0: any
	// Times is how many matching requests the rule acts on; 0: all. After is how many it lets pass first.
	Times, After int
	// When is asked last, off the control loop; nil: always.
	When func(*Call) bool
	// Internal rules belong to holds of a group: they aren't reported as never matched.
	Internal bool
	Name     string // for messages: "On(Produce).Topic(orders).Fail(NOT_LEADER_OR_FOLLOWER)"
	At       string // where the test began it, "orders_test.go:12"; "": unknown

	Action Action

	mu      sync.Mutex
	matched int // requests that matched, the ones let pass included
	acted   int
	removed bool

	live    atomic.Bool // added and not yet removed
	endless endless
}

// Action is what a rule does to a request. One of the fields is set.
type Action struct {
	Fail      *wire.Code
	Delay     time.Duration
	Hold      *Gate // the request waits at the gate before it is handled
	HoldReply *Gate // it is handled; its answer waits at the gate
	LoseReply bool  // it is handled, then the connection is cut instead of answering
	Drop      bool  // the connection is cut before it is handled
	Reply     func(*Call) kmsg.Response
	Observe   func(*Call)
}

// ends tells whether the action ends a request, so that later rules don't see it.
func (a *Action) ends() bool { return a.Drop || a.Reply != nil || a.Fail != nil }

// rules are replaced as a whole when one is added or removed, so that a request without rules costs one atomic read.
type rules struct {
	mu   sync.Mutex
	list atomic.Pointer[[]*Rule] // up to half of these have been removed and no longer act
	live int                     // how many have not been removed
	// idle are the names of removed rules that never acted: their test believes in a fault that never was.
	idle []string
}

// mayTake tells whether a rule may apply to a request, by those of its conditions that neither run user code nor count.
func (rs *rules) mayTake(r *transport.Request) bool {
	for _, rule := range rs.all() {
		if (rule.Key == protocol.AnyKey || rule.Key == r.Key) && (rule.Client == "" || rule.Client == r.ClientID) && (rule.Broker == 0 || rule.Broker == r.NodeID) &&
			(rule.Group == "" || slices.Contains(protocol.GroupsOf(r.Body), rule.Group)) && !rule.spent() {
			return true
		}
	}
	return false
}

// AddRule makes a rule count from the next request on.
func (in *injector) AddRule(r *Rule) {
	in.rules.mu.Lock()
	defer in.rules.mu.Unlock()
	r.live.Store(true)
	in.rules.live++
	next := append(in.rules.all(), r) // readers of the old list do not look beyond its length
	in.rules.list.Store(&next)
}

// RejectRule records in the timeline and the log that a rule was invalid and will not act.
func (in *injector) RejectRule(name string, err error) {
	in.Journal.Post(groups.Event{Kind: journal.EventFault, Cause: fmt.Sprintf("rule %s was rejected: %v", name, err)})
	in.Log.Warn("fault rule rejected", "rule", name, "reason", err)
}

// RemoveRule ends a rule; requests it holds are let go by its gate, not by this.
func (in *injector) RemoveRule(r *Rule) {
	in.rules.mu.Lock()
	defer in.rules.mu.Unlock()
	r.mu.Lock()
	wasLive := r.live.Swap(false)
	if wasLive && !r.Internal && r.acted == 0 {
		in.rules.idle = append(in.rules.idle, in.idleRule(r))
	}
	r.removed = true
	r.mu.Unlock()
	if wasLive {
		in.rules.live--
	}
	if in.rules.live > len(in.rules.all())/2 {
		return
	}
	next := slices.DeleteFunc(slices.Clone(in.rules.all()), func(o *Rule) bool { return !o.live.Load() })
	if len(next) == 0 {
		in.rules.list.Store(nil)
	} else {
		in.rules.list.Store(&next)
	}
}

func (rs *rules) all() []*Rule {
	if p := rs.list.Load(); p != nil {
		return *p
	}
	return nil
}

// Acted is on how many requests the rule has acted.
func (r *Rule) Acted() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.acted
}

// spent tells whether the rule has acted as often as it was to.
func (r *Rule) spent() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.removed || r.Times > 0 && r.acted >= r.Times
}

// takes tells whether the rule acts on this request, and counts it. A Fail acts only where the rules before it have left something of what it names.
func (r *Rule) takes(in *injector, call *Call, left kmsg.Request) bool {
	if r.Key != protocol.AnyKey && r.Key != call.Key || r.Client != "" && r.Client != call.Client || r.Broker != 0 && r.Broker != call.Broker {
		return false
	}
	about := call.Request
	if r.Action.Fail != nil {
		about = left
	}
	if r.Group != "" && !slices.Contains(protocol.GroupsOf(about), r.Group) {
		return false
	}
	if (r.Topic != "" || r.Partition >= 0) && !in.names(about, call, r) {
		return false
	}
	if r.spent() {
		return false
	}
	if r.When != nil && !in.userBool(r, call) {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.removed || r.Times > 0 && r.acted >= r.Times {
		return false
	}
	r.matched++
	if r.matched <= r.After {
		return false
	}
	r.acted++
	if r.Times == 0 && (r.Action.Fail != nil || r.Action.Drop || r.Action.LoseReply) && r.endless.add(call.Client) {
		in.Log.Warn(fmt.Sprintf("a rule without a bound has acted %d times on one client, which seems to try for ever; Times(n) bounds it", endlessTries),
			"rule", r.Name, "at", r.At, "client", call.Client)
	}
	return true
}

// endless notices a client that a rule will never let through.
type endless struct {
	acts  map[string]int // by client, of the first few; the names are the clients' own
	noted bool
}

const (
	endlessTries   = 1000 // more than a client needs to get by any fault that passes
	endlessClients = 64
)

// add counts an act and tells whether it is time for a warning: once for a rule.
func (e *endless) add(client string) bool {
	if n, known := e.acts[client]; e.noted || !known && len(e.acts) >= endlessClients {
		return false
	} else if n+1 < endlessTries {
		if e.acts == nil {
			e.acts = map[string]int{}
		}
		e.acts[client] = n + 1
		return false
	}
	e.acts, e.noted = nil, true
	return true
}

// userBool asks a rule's When; a panic in it is the test's failure, not the broker's.
func (in *injector) userBool(r *Rule, call *Call) (yes bool) {
	if r.Internal { // a hold's own
		return r.When(call)
	}
	in.Runner.RunCallback("When of "+r.Name, func() func() {
		answer := r.When(call)
		return func() { yes = answer }
	})
	return yes
}

// underRules handles a request by the rules that match it.
func (in *injector) underRules(r *transport.Request, fn transport.Handler) (protocol.Response, error) {
	list := in.rules.list.Load()
	if list == nil {
		return fn(r)
	}
	w := &walk{
		in: in, r: r, call: newCall(r),
		fn: fn, serving: true, left: r.Body,
	}
	for _, rule := range *list {
		if w.left == nil {
			break
		}
		if failedInside(w.partial, rule, r.Body) || !rule.takes(in, w.call, w.left) {
			continue
		}
		if err := w.meet(rule); err != nil {
			return nil, err
		}
	}
	ans, err := w.handle()
	if err != nil {
		return nil, err
	}
	return ans, w.answered(ans)
}

// walk is a request's way along its rules.
type walk struct {
	in   *injector
	r    *transport.Request
	call *Call

	fn      transport.Handler // what is to answer it
	serving bool              // fn is the broker's own
	left    kmsg.Request      // what no rule has failed yet; nil: nothing
	partial []*Rule           // those that fail some of it
	after   []*Rule           // those that want its answer
}

// meet does what a rule says of the request before it is handled.
func (w *walk) meet(rule *Rule) error {
	r, a := w.r, &rule.Action
	switch {
	case a.Drop:
		w.in.noteRule(rule, r, "connection cut before the request was handled")
		return fmt.Errorf("%s: cut by the test before it was handled", rule.Name)
	case a.Fail != nil:
		w.in.noteRule(rule, r, "failed with "+a.Fail.String())
		if failsPart(rule, r) {
			w.partial = append(w.partial, rule)
			w.left = w.in.leftBy(r, w.partial)
			return nil
		}
		w.fn, w.serving, w.left = func(r *transport.Request) (protocol.Response, error) { return w.in.errorForm(r, *a.Fail), nil }, false, nil
	case a.Reply != nil:
		w.in.noteRule(rule, r, "answered by the test")
		own := w.in.errorForm(r, wire.UnknownServerError)
		if resp := w.in.userReply(rule, w.call); resp != nil {
			own = resp
		}
		w.fn, w.serving, w.left, w.partial = func(*transport.Request) (protocol.Response, error) { return own, nil }, false, nil, nil // it answers for everything
	case a.Delay > 0:
		w.in.noteRule(rule, r, fmt.Sprintf("delayed by %s", a.Delay))
		return r.Sleep(a.Delay)
	case a.Hold != nil:
		w.in.noteRule(rule, r, "stands here before it is handled")
		return a.Hold.wait(r, transport.KeepRequest)
	case a.HoldReply != nil, a.LoseReply, a.Observe != nil:
		w.after = append(w.after, rule)
	}
	return nil
}

// handle answers the request, or what the rules have left of it.
func (w *walk) handle() (protocol.Response, error) {
	fn := w.fn
	if len(w.partial) > 0 { // what takes requests apart is under run's eyes, too
		fn = func(r *transport.Request) (protocol.Response, error) {
			return w.in.handlePartly(r, w.fn, w.serving, w.partial)
		}
	}
	ans, err := w.r.Guard(w.in.Runner, fn)
	if err != nil {
		return nil, err
	}
	if p, ok := w.r.Body.(*kmsg.ProduceRequest); ok && p.Acks == 0 && (!w.serving || len(w.partial) > 0) {
		return nil, transport.NoResponse("a Produce with acks=0 was failed by the test: Kafka closes the connection")
	}
	return ans, nil
}

// answered does what the rules say of the answer.
func (w *walk) answered(ans protocol.Response) error {
	for _, rule := range w.after {
		a := &rule.Action
		switch {
		case a.Observe != nil:
			w.in.userObserve(rule, w.call.snapshot(ans))
		case a.HoldReply != nil:
			w.in.noteRule(rule, w.r, "was handled; its answer stands here")
			if err := a.HoldReply.wait(w.r, transport.KeepRequest); err != nil {
				return err
			}
		case a.LoseReply:
			w.in.noteRule(rule, w.r, "handled, the answer was lost")
			return fmt.Errorf("%s: answer lost by the test", rule.Name)
		}
	}
	return nil
}

func (in *injector) userReply(rule *Rule, call *Call) (resp kmsg.Response) {
	in.Runner.RunCallback("Reply of "+rule.Name, func() func() {
		answer := rule.Action.Reply(call)
		return func() { resp = answer }
	})
	if resp != nil && resp.Key() != int16(call.Key) {
		in.Runner.ReportUser(fmt.Sprintf("Reply of %s returned a %T; the request is a %s: return its %T, or nil for UNKNOWN_SERVER_ERROR", rule.Name, resp, call.Key, call.Request.ResponseKind()), nil)
		return nil
	}
	return resp
}

func (in *injector) userObserve(rule *Rule, call *Call) {
	in.Runner.RunCallback("Observe of "+rule.Name, func() func() { rule.Action.Observe(call); return nil })
}

// noteRule writes into the history what a rule did to a request.
func (in *injector) noteRule(rule *Rule, r *transport.Request, what string) {
	in.Journal.Post(groups.Event{
		Kind: journal.EventFault, Group: protocol.GroupOf(r.Body), ClientID: r.ClientID,
		Cause: newCall(r).String() + ": " + what + " (" + rule.Name + ")",
	})
}
