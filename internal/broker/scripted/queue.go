package scripted

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
)

// requestQueue runs the scripted requests of one scope, one at a time. A hook keeps its request's
// turn, so a shared queue would let it block the members of other tests.
type requestQueue struct {
	scope      string
	unfinished int          // requests without a response; it belongs to the loop
	busy       atomic.Int32 // requests that are queued or running
	isInHook   atomic.Bool  // the running request waits for a hook

	mu      sync.Mutex
	queue   []*peer
	running bool
	turnAt  time.Time // when the latest request got its turn
}

// enqueue queues a new request. It runs on the loop.
func (dr *Driver) enqueue(p *peer) {
	scope := journal.ScopeOf(p.s.group)
	if dr.queues[scope] == nil {
		dr.queues[scope] = &requestQueue{scope: scope}
	}
	p.queue, p.turn, p.yielded = dr.queues[scope], make(chan struct{}, 1), make(chan struct{}, 1)
	p.queue.unfinished++
	p.queue.add(p)
}

// finish records that a request of the queue has its response. It runs on the loop.
func (dr *Driver) finish(q *requestQueue) {
	q.busy.Add(-1)
	q.unfinished--
	if q.unfinished == 0 {
		delete(dr.queues, q.scope)
	}
}

// hasBusyQueue reports whether a request is queued or running, other than behind a hook that blocks
// the members of another scope. It runs on the loop.
func (dr *Driver) hasBusyQueue(scope string) bool {
	for _, q := range dr.queues {
		isBlockedElsewhere := q.isInHook.Load() && !journal.Visible(scope, q.scope)
		if q.busy.Load() > 0 && !isBlockedElsewhere {
			return true
		}
	}
	return false
}

// latestTurn returns when an unfinished queue that concerns a scope last gave a request its turn.
func (dr *Driver) latestTurn(scope string) (at time.Time) {
	dr.Loop.Inspect(func() {
		for _, q := range dr.queues {
			q.mu.Lock()
			if journal.Visible(scope, q.scope) && q.turnAt.After(at) {
				at = q.turnAt
			}
			q.mu.Unlock()
		}
	})
	return at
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
		q.queue, q.turnAt = q.queue[1:], time.Now()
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
