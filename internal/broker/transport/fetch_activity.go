package transport

import (
	"sync"
	"sync/atomic"
	"time"
)

// fetchActivity tells when a client fetches, over all its connections.
type fetchActivity struct {
	connections int // that hold it; with FetchTracker.mu
	inFlight    atomic.Int32
	ended       atomic.Int64 // when the last one ended, by the machine's clock in Unix nanoseconds
}

func (p *fetchActivity) begin() { p.inFlight.Add(1) }

func (p *fetchActivity) end() {
	p.ended.Store(time.Now().UnixNano())
	p.inFlight.Add(-1)
}

// FetchTracker are those of the clients that fetch.
type FetchTracker struct {
	mu sync.Mutex
	of map[clientKey]*fetchActivity
}

type clientKey struct{ client, host string }

// join is the pulse of a client one more connection of which fetches.
func (ps *FetchTracker) join(k clientKey) *fetchActivity {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	p := ps.of[k]
	if p == nil {
		if ps.of == nil {
			ps.of = map[clientKey]*fetchActivity{}
		}
		p = &fetchActivity{}
		ps.of[k] = p
	}
	p.connections++
	return p
}

// leave removes a connection.
func (ps *FetchTracker) leave(k clientKey) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if p := ps.of[k]; p != nil {
		if p.connections--; p.connections == 0 {
			delete(ps.of, k)
		}
	}
}

// IdleTime is for how long a client has had no Fetch in flight; from is what counts for one that has never fetched.
func (ps *FetchTracker) IdleTime(client, host string, from time.Time) time.Duration {
	k := clientKey{client, host}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	p := ps.of[k]
	if p == nil {
		return time.Since(from)
	}
	if p.inFlight.Load() > 0 {
		return 0
	}
	return min(time.Since(from), time.Duration(time.Now().UnixNano()-p.ended.Load()))
}

// fetchActivity is that of the connection's client, whose Fetch comes.
func (c *Conn) fetchActivity(client string) *fetchActivity {
	if c.fetches == nil || c.fetchesFor != client {
		c.endFetchActivity()
		c.fetchesFor = client
		c.fetches = c.server.set.Fetches.join(clientKey{client, c.Host})
	}
	return c.fetches
}

// endFetchActivity forgets that the connection fetched.
func (c *Conn) endFetchActivity() {
	if c.fetches != nil {
		c.server.set.Fetches.leave(clientKey{c.fetchesFor, c.Host})
		c.fetches = nil
	}
}
