package broker

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// flight is the sender of one scripted request.
//
// Fault rules block and run user code, so a request that may match one cannot run on the control
// loop. Such requests take turns: each runs until it finishes or blocks, and queues again when it is
// released. A scenario with faults therefore has the same timeline in every run.
type flight struct {
	s *Script
	r *transport.Request

	// These fields are used only if the request takes turns.
	aloft  bool
	turn   chan struct{} // capacity 1: the request may run
	landed chan struct{} // capacity 1: the request has finished or blocked
	rests  atomic.Bool
}

func (p *flight) Member() coordinator.MemberClient { return p.s }
func (p *flight) Done() <-chan struct{}            { return p.s.driver.Runner.Done() }
func (p *flight) ReadAhead() chan transport.Frame  { return nil }
func (p *flight) HoldUntil(<-chan struct{})        { p.s.driver.Loop.Notify() }
func (p *flight) LongPoll() func()                 { return func() {} }
func (p *flight) Ordered() bool                    { return p.turn != nil }

func (p *flight) Park() func() {
	if !p.Ordered() || !p.rests.CompareAndSwap(false, true) {
		return func() {}
	}
	p.s.driver.flights.busy.Add(-1)
	p.landed <- struct{}{}
	p.s.driver.Loop.Notify()
	return func() {
		p.Wake()
		select {
		case <-p.turn:
		case <-p.Done():
		}
	}
}

func (p *flight) Wake() {
	if p.rests.CompareAndSwap(true, false) {
		p.s.driver.flights.add(p)
	}
}

// fly handles the request and gives the member its response.
func (p *flight) fly() {
	dr := p.s.driver
	result, err := dr.handle(p.r)
	failed := eventloop.Catch(func() {
		dr.Loop.Do(func() {
			defer dr.flights.busy.Add(-1)
			if resp, ok := result.(kmsg.Response); ok && err == nil {
				p.s.hear(resp)
			} else {
				p.s.lost()
			}
			dr.Loop.FinishTurn(dr.Clock.Now()) // queues follow-up requests while this one is still busy
		})
	})
	if failed != nil {
		dr.Runner.Bug("the response to a scripted member's %s: %v", p.r.Key, failed.Value)
	}
	p.landed <- struct{}{}
}

// flights runs scripted requests one at a time.
type flights struct {
	busy  atomic.Int32 // requests that are queued or running
	mu    sync.Mutex
	queue []*flight
	going bool
}

// takeOff queues a new request. It runs on the loop.
func (q *flights) takeOff(p *flight) {
	p.turn, p.landed = make(chan struct{}, 1), make(chan struct{}, 1)
	q.add(p)
}

func (q *flights) add(p *flight) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.busy.Add(1)
	q.queue = append(q.queue, p)
	if !q.going {
		q.going = p.s.driver.Runner.Go(q.run)
	}
}

func (q *flights) run() {
	for {
		q.mu.Lock()
		if len(q.queue) == 0 {
			q.going = false
			q.mu.Unlock()
			return
		}
		p := q.queue[0]
		q.queue = q.queue[1:]
		q.mu.Unlock()
		if p.aloft {
			p.turn <- struct{}{}
		} else {
			p.aloft = true
			if !p.s.driver.Runner.Go(p.fly) {
				return
			}
		}
		select {
		case <-p.landed:
		case <-p.Done():
			return
		}
	}
}

// restLimit bounds AwaitIdle, because a rule's callback may itself be the caller.
const restLimit = 2 * time.Second

// AwaitIdle waits until the scripted members have done what they can do without any time passing. From off the loop.
func (dr *scripts) AwaitIdle() {
	ctx, cancel := context.WithTimeout(context.Background(), restLimit)
	defer cancel()
	_ = dr.Loop.Await(ctx, func() bool {
		return len(dr.ready) == 0 && dr.Groups.Flushed() && dr.flights.busy.Load() == 0 // not in the middle of a turn
	})
}
