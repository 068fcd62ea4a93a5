package scripted

import (
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// peer is the sender of one scripted request.
//
// Fault rules block and run user code, so a request that may match one cannot run on the control
// loop. Such requests take turns: each runs until it finishes or blocks, and queues again when it is
// released. A scenario with faults therefore has the same timeline in every run.
type peer struct {
	s *Member
	r *transport.Request

	awaitsReactions bool // see Driver.AwaitReactions

	// These fields are used only if the request takes turns.
	queue    *requestQueue
	started  bool
	isInHook bool
	turn     chan struct{} // capacity 1: the request may run
	yielded  chan struct{} // capacity 1: the request has finished or blocked
	parked   atomic.Bool
}

func (p *peer) Client() *members.Client         { return &p.s.client }
func (p *peer) Done() <-chan struct{}           { return p.s.driver.Runner.Done() }
func (p *peer) ReadAhead() chan transport.Frame { return nil }
func (p *peer) Ordered() bool                   { return p.turn != nil }

// Waits records only a hook. In the other waits, Park tells the driver that the request is idle.
func (p *peer) Waits(reason transport.Reason, until <-chan struct{}) {
	if p.Ordered() && reason.IsCallback() {
		p.isInHook = true
		p.queue.isInHook.Store(true)
	}
	if until != nil || reason.IsCallback() { // the member may have become unreachable
		p.s.driver.Loop.Notify()
	}
}

func (p *peer) Continues() {
	if p.isInHook { // after another wait, the request may not have the turn
		p.isInHook = false
		p.queue.isInHook.Store(false)
	}
}

func (p *peer) Park() func() {
	if !p.Ordered() || !p.parked.CompareAndSwap(false, true) {
		return func() {}
	}
	p.queue.busy.Add(-1)
	eventloop.Signal(p.yielded)
	p.s.driver.Loop.Notify()
	return func() {
		p.Wake()
		select {
		case <-p.turn:
		case <-p.Done():
		}
	}
}

func (p *peer) Wake() {
	if p.parked.CompareAndSwap(true, false) {
		p.queue.add(p)
	}
}

// run handles the request and gives the member its response.
func (p *peer) run() {
	dr := p.s.driver
	result, err := dr.handle(p.r)
	failed := eventloop.Catch(func() {
		dr.Loop.Do(func() {
			defer dr.finish(p.queue)
			if resp, ok := result.(kmsg.Response); ok && err == nil {
				p.s.receive(resp)
			} else {
				p.s.onLostResponse()
			}
			dr.Loop.FinishTurn(dr.Clock.Now()) // queues follow-up requests while this one is still busy
		})
	})
	if failed != nil {
		dr.Runner.Bug("the response to a scripted member's %s: %v", p.r.Key, failed.Value)
	}
	eventloop.Signal(p.yielded)
}
