package scripted

import (
	"sync"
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
	started bool
	turn    chan struct{} // capacity 1: the request may run
	yielded chan struct{} // capacity 1: the request has finished or blocked
	parked  atomic.Bool
}

func (p *peer) Client() *members.Client         { return &p.s.client }
func (p *peer) Done() <-chan struct{}           { return p.s.driver.Runner.Done() }
func (p *peer) ReadAhead() chan transport.Frame { return nil }
func (p *peer) Continues()                      {}
func (p *peer) Ordered() bool                   { return p.turn != nil }

// Waits has no state to record, because Park tells the driver that the request is idle.
func (p *peer) Waits(_ transport.Reason, until <-chan struct{}) {
	if until != nil { // the member may have become unreachable
		p.s.driver.Loop.Notify()
	}
}

func (p *peer) Park() func() {
	if !p.Ordered() || !p.parked.CompareAndSwap(false, true) {
		return func() {}
	}
	p.s.driver.requests.busy.Add(-1)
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
		p.s.driver.requests.add(p)
	}
}

// run handles the request and gives the member its response.
func (p *peer) run() {
	dr := p.s.driver
	result, err := dr.handle(p.r)
	failed := eventloop.Catch(func() {
		dr.Loop.Do(func() {
			defer dr.requests.busy.Add(-1)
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

// requestQueue runs scripted requests one at a time.
type requestQueue struct {
	busy    atomic.Int32 // requests that are queued or running
	mu      sync.Mutex
	queue   []*peer
	running bool
}

// enqueue queues a new request. It runs on the loop.
func (q *requestQueue) enqueue(p *peer) {
	p.turn, p.yielded = make(chan struct{}, 1), make(chan struct{}, 1)
	q.add(p)
}

func (q *requestQueue) add(p *peer) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.busy.Add(1)
	q.queue = append(q.queue, p)
	if !q.running {
		q.running = p.s.driver.Runner.Go(q.run)
	}
}

func (q *requestQueue) run() {
	for {
		q.mu.Lock()
		if len(q.queue) == 0 {
			q.running = false
			q.mu.Unlock()
			return
		}
		p := q.queue[0]
		q.queue = q.queue[1:]
		q.mu.Unlock()
		// Wait for the end of the loop's turn. It may still ask whether a rule applies to the requests
		// of other members, and this request can use that rule up.
		p.s.driver.Loop.Do(func() {})
		if p.started {
			p.turn <- struct{}{}
		} else {
			p.started = true
			if !p.s.driver.Runner.Go(p.run) {
				return
			}
		}
		select {
		case <-p.yielded:
		case <-p.Done():
			return
		}
	}
}
