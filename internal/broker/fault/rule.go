package fault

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
// What the rules before that one say of the response (LoseReply, HoldReply, Observe) is done when there is one, in the same order.

// Rule is a matcher with an action. Its fields are fixed once it is added.
type Rule struct {
	Key       wire.Key // AnyKey: every API
	Topic     string   // "": any
	Partition int32    // -1: any
	Group     string   // "": any
	Client    string   // "": any
	Broker    *int32   // nil: any
	// Times is how many matching requests the rule acts on; 0: all. After is how many it lets pass first.
	Times, After int
	// When is asked last, off the control loop; nil: always.
	When func(*Call) bool
	// Internal rules belong to holds of a group: they aren't reported as never matched.
	Internal bool
	Optional bool   // never acting is not a failure
	Scope    *Scope // nil: the whole cluster
	Name     string // for messages: "On(Produce).Topic(orders).Fail(NOT_LEADER_OR_FOLLOWER)"
	At       string // where the test began it, "orders_test.go:12"; "": unknown

	Action Action

	mu      sync.Mutex
	matched int // requests that matched, the ones let pass included
	acted   int
	removed bool

	live    atomic.Bool // added and not yet removed
	endless retryCounter
}

// Action is what a rule does to a request. One of the fields is set.
type Action struct {
	Fail      *wire.Code
	Applied   bool // with Fail: the request takes effect first
	Delay     time.Duration
	Hold      *Gate // the request waits at the gate before it is handled
	HoldReply *Gate // it is handled; its response waits at the gate
	LoseReply bool  // it is handled, then the connection is cut instead of answering
	Drop      bool  // the connection is cut before it is handled
	Reply     func(*Call) kmsg.Response
	Observe   func(*Call)
	Before    func(*Call)
	Edit      func(*Call) kmsg.Request
	Handle    func(*Call) (resp kmsg.Response, handled bool)
	Rewrite   func(*Call) kmsg.Response
}

// ends reports whether the action ends a request, so that later rules don't see it.
func (a *Action) ends() bool {
	return a.Drop || a.Reply != nil || a.Handle != nil || a.Fail != nil && !a.Applied
}

// rules are replaced as a whole when one is added or removed, so that a request without rules costs one atomic read.
type rules struct {
	mu   sync.Mutex
	list atomic.Pointer[[]*Rule] // up to half of these have been removed and no longer act
	live int                     // how many have not been removed
	// idle are the names of removed rules that never acted: their test believes in a fault that never was.
	idle []string
}

// mayTake reports whether a rule may apply to a request, by those of its conditions that neither run user code nor count.
func (rs *rules) mayTake(r *transport.Request) bool {
	for _, rule := range rs.all() {
		if (rule.Key == protocol.AnyKey || rule.Key == r.Key) && (rule.Client == "" || rule.Client == r.ClientID) && (rule.Broker == nil || *rule.Broker == r.NodeID) &&
			(rule.Group == "" || slices.Contains(protocol.GroupsOf(r.Body), rule.Group)) && !rule.spent() {
			return true
		}
	}
	return false
}

// AddRule makes a rule count from the next request on.
func (in *Injector) AddRule(r *Rule) {
	in.rules.mu.Lock()
	defer in.rules.mu.Unlock()
	r.live.Store(true)
	in.rules.live++
	next := append(in.rules.all(), r) // readers of the old list do not look beyond its length
	in.rules.list.Store(&next)
}

// RejectRule records in the timeline and the log that a rule was invalid and will not act.
func (in *Injector) RejectRule(name string, err error) {
	in.Journal.Post(groups.Event{Kind: journal.EventFault, Cause: fmt.Sprintf("rule %s was rejected: %v", name, err)})
	in.Log.Warn("fault rule rejected", "rule", name, "reason", err)
}

// RemoveRule ends a rule; requests it holds are released by its gate, not by this.
func (in *Injector) RemoveRule(r *Rule) {
	in.rules.mu.Lock()
	defer in.rules.mu.Unlock()
	r.mu.Lock()
	wasLive := r.live.Swap(false)
	if wasLive && !r.Internal && !r.Optional && r.acted == 0 {
		idle := &in.rules.idle
		if r.Scope != nil {
			idle = &r.Scope.idle
		}
		*idle = append(*idle, in.idleRule(r))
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

// spent reports whether the rule has acted as often as it was to.
func (r *Rule) spent() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.removed || r.Times > 0 && r.acted >= r.Times
}

// matches reports whether the rule acts on this request, and counts it. A Fail acts only where the rules before it have left something of what it names.
func (r *Rule) matches(in *Injector, call *Call, left kmsg.Request) bool {
	if r.Key != protocol.AnyKey && r.Key != call.Key || r.Client != "" && r.Client != call.Client || r.Broker != nil && *r.Broker != call.Broker {
		return false
	}
	about := call.Request
	if r.Action.Fail != nil {
		about = left
	}
	if r.Group != "" && !slices.Contains(protocol.GroupsOf(about), r.Group) {
		return false
	}
	if (r.Topic != "" || r.Partition >= 0) && !in.MatchesRequest(about, call, r) {
		return false
	}
	if noAcks(call.Request) && r.Action.Rewrite != nil {
		return false
	}
	if r.spent() || r.Scope != nil && !in.inScope(r.Scope, call) {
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
	if r.Action.Handle != nil {
		return true // counted only if the hook responds
	}
	r.acted++
	in.Loop.Notify() // a test may wait for the count
	if r.Times == 0 && (r.Action.Fail != nil || r.Action.Drop || r.Action.LoseReply) && r.endless.add(call.Client) {
		in.Log.Warn(fmt.Sprintf("a rule without a bound has acted %d times on one client, which may retry forever; Times(n) bounds it", endlessTries),
			"rule", r.Name, "at", r.At, "client", call.Client)
	}
	return true
}

// retryCounter notices a client that a rule will never let through.
type retryCounter struct {
	acts  map[string]int // by client, of the first few; the names are the clients' own
	noted bool
}

const (
	endlessTries   = 1000 // more than a client needs to get by any fault that passes
	endlessClients = 64
)

// add counts an act and reports whether it is time for a warning: once for a rule.
func (e *retryCounter) add(client string) bool {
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
func (in *Injector) userBool(r *Rule, call *Call) (yes bool) {
	if r.Internal { // a hold's own
		return r.When(call)
	}
	call = call.named()
	in.Runner.RunCallbackFor(in.reporter(r), "When of "+r.Name, func() func() {
		answer := r.When(call)
		return func() { yes = answer }
	})
	return yes
}
