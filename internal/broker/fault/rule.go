package fault

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Rules are the one mechanism by which a test controls requests: faults, delays and holds are all
// rules. Only pauses are separate. Before a request is handled, its rules are applied in the order
// in which they were added. A rule that ends the request (Drop, Reply, or a Fail that leaves
// nothing) skips the later rules. The earlier rules that act on the response (LoseReply, HoldReply,
// Observe) run once it exists, in the same order. outcome.go decides between rules whose outcomes
// exclude each other.

// Rule is a matcher with an action. Its exported fields must not change after AddRule.
type Rule struct {
	Key       wire.Key // protocol.AnyKey for every API
	Topic     string   // "" for any
	Partition int32    // -1 for any
	Group     string   // "" for any
	Client    string   // "" for any
	Broker    *int32   // nil for any
	// Choose, if set, makes Fail act on only one of the partitions that it selects in a request.
	Choose func(partitions []int32) int32
	// Forced exempts Fail from protocol.FailsAllEntries and protocol.FailsTopic. Package kfake relies
	// on that, because its faults fail only what they select.
	Forced bool
	// Kfake is nil, except for the rules of package kfake.
	Kfake *KfakeTraits
	// Times is the number of matching requests that the rule acts on, or 0 for all. After is the
	// number that it skips first.
	Times, After int
	// When, if set, is the last condition to be checked. It runs outside the control loop.
	When func(*Call) bool
	// EndOfDelays, if set, ends the rule's delays when it is done.
	EndOfDelays context.Context
	// Internal marks the rules of a group's holds. They are not reported if they never act.
	Internal bool
	// Injected marks the rules of package servicetest and of a search. The user has not written them,
	// and the report describes their fault in its own words.
	Injected bool
	Optional bool   // never acting is not a failure
	Scope    *Scope // nil for the whole cluster
	Name     string // for messages: "On(Produce).Topic(orders).Fail(NOT_LEADER_OR_FOLLOWER)"
	At       string // where the test created it, such as "orders_test.go:12"; may be ""

	Action Action

	number      uint64 // in order of AddRule, from 1
	mu          sync.Mutex
	matched     int // matching requests, including those that After skipped
	acted       int
	reserved    int // requests that have yet to pass the later rules
	removed     bool
	hasRejected bool   // see noteRejection
	lostRequest bool   // a request was discarded while the rule was reserved for it
	hiddenBy    string // the name of the rule that last decided a request in its place

	live    atomic.Bool // added and not yet removed
	endless retryCounter
}

// Action is what a rule does to a request. One of the fields is set, apart from Applied.
type Action struct {
	Fail      *wire.Code
	Applied   bool // with Fail: the request takes effect first
	Delay     time.Duration
	Hold      *Gate // the request waits at the gate before it is handled
	HoldReply *Gate // it is handled; its response waits at the gate
	LoseReply bool  // it is handled, then the connection is closed without a response
	Drop      bool  // the connection is closed before it is handled
	Reply     func(*Call) kmsg.Response
	Observe   func(*Call)
	Before    func(*Call)
	Edit      func(*Call) kmsg.Request
	Handle    func(*Call) (resp kmsg.Response, handled bool)
	Rewrite   func(*Call) kmsg.Response
}

// ends reports whether the action ends a request, so that later rules do not see it.
func (a *Action) ends() bool {
	return a.Drop || a.Reply != nil || a.Handle != nil || a.Fail != nil && !a.Applied
}

// rules is a copy-on-write list, so that a request costs only one atomic read if there are no
// rules.
type rules struct {
	mu     sync.Mutex
	list   concurrent.Pointer[[]*Rule] // up to half of these have been removed and no longer act
	live   int                         // the number of rules that have not been removed
	latest atomic.Uint64               // the number of the latest rule
	// idle describes the removed rules that never acted. Their tests assume a fault that never
	// happened.
	idle []string
}

// mayApply reports whether a rule might apply to a request. It checks only the conditions that run
// no user code and change no counter.
func (rs *rules) mayApply(in *Injector, r *transport.Request) bool {
	for _, rule := range rs.all() {
		if !rule.selectsHeader(r.Key, r.ClientID, r.NodeID) || rule.spent() {
			continue
		}
		hasGroup := rule.Group == "" || slices.Contains(wire.GroupsOf(r.Body), rule.Group)
		if hasGroup && (rule.Scope == nil || in.inScope(rule.Scope, newCall(r))) {
			return true
		}
	}
	return false
}

// AddRule activates a rule, starting with the next request. See also waitingFetch.
func (in *Injector) AddRule(r *Rule) {
	in.rules.mu.Lock()
	defer in.rules.mu.Unlock()
	r.live.Store(true)
	in.rules.live++
	r.number = in.rules.latest.Add(1) // first, so that no fetch meets the rule both at its arrival and later
	next := append(in.rules.all(), r) // readers of the old list do not look beyond its length
	concurrent.Store(&in.rules.list, &next)
}

// RejectRule records in the timeline and the log that a rule was invalid and will not act.
func (in *Injector) RejectRule(scope, name string, err error) {
	in.Journal.PostIn(scope, model.Event{Kind: journal.EventFault, Cause: fmt.Sprintf("rule %s was rejected: %v", name, err)})
	in.Log.Warn("fault rule rejected", "rule", name, "reason", err)
}

// RemoveRule deactivates a rule. Requests that it holds stay blocked until its gate opens.
func (in *Injector) RemoveRule(r *Rule) {
	in.rules.mu.Lock()
	defer in.rules.mu.Unlock()
	r.mu.Lock()
	wasLive := r.live.Swap(false)
	if wasLive {
		in.keepIfUnused(r)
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
		concurrent.Store(&in.rules.list, nil)
	} else {
		concurrent.Store(&in.rules.list, &next)
	}
}

// keepIfUnused records a removed rule that never acted. It requires in.rules.mu and r.mu.
func (in *Injector) keepIfUnused(r *Rule) {
	if !r.isUnused() || r.reserved > 0 { // the reserved request decides
		return
	}
	idle := &in.rules.idle
	if r.Scope != nil {
		idle = &r.Scope.idle
	}
	*idle = append(*idle, in.describeUnused(r))
}

func (rs *rules) all() []*Rule {
	if p := concurrent.Load(&rs.list); p != nil {
		return *p
	}
	return nil
}

// selectsHeader checks the conditions that do not depend on a request's body.
func (r *Rule) selectsHeader(key wire.Key, client string, broker int32) bool {
	return (r.Key == protocol.AnyKey || r.Key == key) && r.isFrom(client) && (r.Broker == nil || *r.Broker == broker)
}

// selects reports whether a request meets the rule's conditions, apart from When and After. A Fail rule
// selects it only if earlier rules have left some of the rule's resources.
func (r *Rule) selects(in *Injector, call *Call, left kmsg.Request) bool {
	if !r.selectsHeader(call.Key, call.Client, call.Broker) {
		return false
	}
	about := call.Request
	if r.Action.Fail != nil || r.Kfake != nil {
		about = left
	}
	if r.Group != "" && !slices.Contains(wire.GroupsOf(about), r.Group) {
		return false
	}
	if (r.Topic != "" || r.Partition >= 0) && !in.MatchesRequest(about, call, r) {
		return false
	}
	if wire.NoAcks(call.Request) && r.Action.Rewrite != nil {
		return false
	}
	if r.failsSession() && !r.Forced && !continuesSession(call.Request) {
		return false
	}
	return !r.spent() && (r.Scope == nil || in.inScope(r.Scope, call))
}

// callWhen calls a rule's When function. A panic in it fails the test and not the broker.
func (in *Injector) callWhen(r *Rule, call *Call) (yes bool) {
	if r.Internal || r.isOnlyForWokenFetches() { // these conditions are not user code
		return r.When(call)
	}
	call = call.named()
	in.runCallback(r, call, "When", func() func() {
		result := r.When(call)
		return func() { yes = result }
	})
	return yes
}
