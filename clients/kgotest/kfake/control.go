package kfake

import (
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// anyKey selects every API in ControlKey.
const anyKey = -1

type control struct {
	key int16
	fn  func(kmsg.Request) (kmsg.Response, error, bool)

	// These are guarded by controls.mu.
	keep, drop bool
	newcomer
}

// controlRun is one request's way through the control functions.
type controlRun struct {
	node    int32
	control *control
	hasTurn bool // false while it sleeps, and after Close has woken it
}

// outcome is what becomes of a request that the broker does not get.
type outcome struct {
	resp       kmsg.Response // nil: none
	disconnect bool
}

// controls holds the control functions. fakekafka runs hooks concurrently, whereas kfake runs one
// function at a time, which is how KeepControl and the like know their caller.
type controls struct {
	install sync.Once
	turn    chan struct{} // full while a control function or a Fault's When runs

	mu       sync.Mutex
	list     []*control
	topLevel []*activeFault
	current  *controlRun        // has the turn
	outcomes map[uint64]outcome // by Call.ID, between the two rules of intercept

	controlled []uint64 // the IDs of the calls that are in a control function, or wait for their turn
}

// track adds a call to cs.controlled until the returned function is called.
func (cs *controls) track(call *fakekafka.Call) (untrack func()) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	cs.controlled = append(cs.controlled, call.ID)
	return func() {
		cs.mu.Lock()
		defer cs.mu.Unlock()
		cs.controlled = slices.DeleteFunc(cs.controlled, func(id uint64) bool { return id == call.ID })
	}
}

func (cs *controls) controlledCalls() []uint64 {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	return slices.Clone(cs.controlled)
}

// Control is [Cluster.ControlKey] for every API.
func (c *Cluster) Control(fn func(kmsg.Request) (kmsg.Response, error, bool)) {
	c.ControlKey(anyKey, fn)
}

// ControlKey makes the brokers call fn before they handle a request with this API key, or with any
// key for -1. fn may edit the request. What it returns decides the rest:
//
//   - false: the next function gets the request, and finally the broker.
//   - a response and true: the client gets that response.
//   - an error and true: the connection is closed.
//   - nil, nil and true: the client gets no response, and the connection stays open.
//
// A Fetch that is already waiting reaches fn when its wait ends. Unlike in kfake, a waiting
// ShareFetch does not, and may deliver records. [Cluster.Fault] does stop it.
//
// A function that returns true is removed, unless it has called [Cluster.KeepControl]. Functions for
// the request's key run first, then those for every key, each in the order of their addition.
//
// Only one function runs at a time, and no new request is handled meanwhile. To wait without
// blocking other connections, use [Cluster.SleepControl]. A function may call the cluster.
func (c *Cluster) ControlKey(key int16, fn func(kmsg.Request) (kmsg.Response, error, bool)) {
	if fn == nil {
		panic("kfake: the control function is nil")
	}
	c.intercept()
	c.controls.mu.Lock()
	defer c.controls.mu.Unlock()
	ctl := &control{key: key, fn: fn, newcomer: arrive()}
	ctl.skipsShareFetch = true
	c.controls.list = append(c.controls.list, ctl)
}

// KeepControl keeps the running control function from being removed when it handles a request, now
// or later.
//
//go:noinline
func (c *Cluster) KeepControl() {
	c.controls.withCurrent(func(r *controlRun) { r.control.keep = true })
}

// DropControl removes the running control function when it returns, whatever it returns. It
// overrides [Cluster.KeepControl].
//
//go:noinline
func (c *Cluster) DropControl() {
	c.controls.withCurrent(func(r *controlRun) { r.control.drop = true })
}

// CurrentNode returns the node ID of the broker that received the request of the running control
// function, or -1 if none is running.
func (c *Cluster) CurrentNode() int32 {
	node := int32(-1)
	c.controls.withCurrent(func(r *controlRun) { node = r.node })
	return node
}

func (cs *controls) withCurrent(fn func(*controlRun)) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.current != nil {
		fn(cs.current)
	}
}

// longSleep is when a sleep under SleepOutOfOrder is suspected of waiting for its own connection.
const longSleep = 10 * time.Second

// SleepControl suspends the running control function until wakeup returns or the cluster is closed.
// Requests on other connections proceed meanwhile, and may enter the same function. Later requests
// on the same connection wait.
func (c *Cluster) SleepControl(wakeup func()) {
	var run *controlRun
	c.controls.withCurrent(func(r *controlRun) { run = r })
	if run != nil {
		c.suspend(run)
		defer c.resume(run)
	}
	woken := make(chan struct{})
	go func() {
		defer close(woken)
		wakeup()
	}()
	var suspicious <-chan time.Time
	if c.cfg.outOfOrder {
		suspicious = time.After(longSleep)
	}
	for {
		select {
		case <-woken:
			return
		case <-c.closed:
			return
		case <-suspicious:
			c.cfg.log().Logf(LogLevelError, "kfake: SleepControl has slept for %s; in fakekafka, later requests on its connection wait even with SleepOutOfOrder", longSleep)
		}
	}
}

// takeTurn waits until no control function runs. It returns false if the cluster closes first.
func (c *Cluster) takeTurn() bool {
	select {
	case c.controls.turn <- struct{}{}:
		return true
	case <-c.closed:
		return false
	}
}

func (c *Cluster) endTurn() { <-c.controls.turn }

// resume makes run the current one. It returns false if the cluster closes first.
func (c *Cluster) resume(run *controlRun) bool {
	if !c.takeTurn() {
		return false
	}
	c.controls.mu.Lock()
	defer c.controls.mu.Unlock()
	c.controls.current, run.hasTurn = run, true
	return true
}

// suspend gives up run's turn, if it has it.
func (c *Cluster) suspend(run *controlRun) {
	c.controls.mu.Lock()
	defer c.controls.mu.Unlock()
	if run.hasTurn {
		c.controls.current, run.hasTurn = nil, false
		c.endTurn()
	}
}

// intercept adds the rules that run control functions, ahead of those of any Fault. A function may
// both edit and handle a request, which takes two rules. A cluster that never needs them pays nothing.
func (c *Cluster) intercept() {
	cs := &c.controls
	cs.install.Do(func() {
		cs.outcomes = map[uint64]outcome{}
		c.k.On(fakekafka.AnyAPI).Optional().When(c.isControlled).Edit(func(call *fakekafka.Call) { c.runControls(call, everyone) })
		c.k.On(fakekafka.AnyAPI).Optional().When(cs.hasOutcome).Handle(cs.applyOutcome)
		onWake(c.k.On(fakekafka.AnyAPI).Optional()).When(cs.hasNewcomers).Edit(c.runNewcomers)
		onWake(c.k.On(fakekafka.AnyAPI).Optional()).When(cs.hasOutcome).Handle(cs.applyOutcome)
	})
}

// isControlled waits for the running control function, and reports whether any applies to the call.
func (c *Cluster) isControlled(call *fakekafka.Call) bool {
	defer c.controls.track(call)()
	if !c.takeTurn() {
		return false
	}
	defer c.endTurn()
	functions, faults := c.controls.forCall(call, everyone)
	return len(functions)+len(faults) > 0
}

// forCall returns the control functions and top-level faults for a call, in the order in which they run.
func (cs *controls) forCall(call *fakekafka.Call, wanted selection) (functions []*control, faults []*activeFault) {
	key := int16(call.API)
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for _, k := range []int16{key, anyKey} {
		for _, ctl := range cs.list {
			if ctl.key == k && wanted(&ctl.newcomer, call) {
				functions = append(functions, ctl)
			}
		}
	}
	for _, f := range cs.topLevel {
		if f.selectsKey(kmsg.Key(key)) && wanted(&f.newcomer, call) {
			faults = append(faults, f)
		}
	}
	return functions, faults
}

// runControls decides the request's outcome on another goroutine. As in kfake, Close then does not
// wait for a control function, and a panic in one ends the test binary.
func (c *Cluster) runControls(call *fakekafka.Call, wanted selection) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		if out, handled := c.decide(call, wanted); handled {
			c.controls.mu.Lock()
			defer c.controls.mu.Unlock()
			c.controls.outcomes[call.ID] = out
		}
	}()
	select {
	case <-done:
	case <-call.Context().Done():
	}
}

func (c *Cluster) decide(call *fakekafka.Call, wanted selection) (out outcome, handled bool) {
	if out, handled := c.callFunctions(call, wanted); handled {
		return out, true
	}
	_, faults := c.controls.forCall(call, wanted)
	for _, f := range faults {
		if resp := f.topLevelResponse(call); resp != nil {
			return outcome{resp: resp}, true
		}
	}
	return outcome{}, false
}

func (c *Cluster) callFunctions(call *fakekafka.Call, wanted selection) (out outcome, handled bool) {
	defer c.controls.track(call)()
	run := &controlRun{node: int32(call.Broker), control: &control{}}
	if !c.resume(run) {
		return out, false
	}
	defer c.suspend(run)
	functions, _ := c.controls.forCall(call, wanted)
	for _, ctl := range functions {
		if c.isClosed() || !c.controls.enter(run, ctl, call) {
			continue
		}
		resp, err, handled := ctl.fn(call.Request)
		c.controls.leave(ctl, handled)
		if handled {
			return outcome{resp: resp, disconnect: err != nil}, true
		}
	}
	return out, false
}

// enter returns false if the function was removed while an earlier one slept.
func (cs *controls) enter(run *controlRun, ctl *control, call *fakekafka.Call) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	run.control = ctl
	ctl.meet(call)
	return slices.Contains(cs.list, ctl)
}

func (cs *controls) leave(ctl *control, handled bool) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if ctl.drop || handled && !ctl.keep {
		cs.list = slices.DeleteFunc(cs.list, func(other *control) bool { return other == ctl })
	}
}

func (cs *controls) hasOutcome(call *fakekafka.Call) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	_, ok := cs.outcomes[call.ID]
	return ok
}

func (cs *controls) applyOutcome(call *fakekafka.Call) (kmsg.Response, bool) {
	cs.mu.Lock()
	out := cs.outcomes[call.ID]
	delete(cs.outcomes, call.ID)
	cs.mu.Unlock()
	if out.disconnect {
		call.Disconnect()
		return nil, true
	}
	if p, ok := call.Request.(*kmsg.ProduceRequest); ok && p.Acks == 0 {
		return nil, true // the client reads no response
	}
	return out.resp, true
}
