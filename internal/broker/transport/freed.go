package transport

import (
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/concurrent"
)

// A request is freed from the end of its wait until it is handled or waits again. So are the requests
// that its client had written behind it. A closed connection counts as freed until its goroutine has
// ended. This file tracks that state for AwaitFreed.

// largeResponse is the size from which a write may wait for the client to read.
const largeResponse = 16 << 10

// freedState is the state of one connection.
type freedState struct {
	isWatched atomic.Bool // it is freed, or waits for heldBy; Servers.watched counts it

	mu       sync.Mutex
	heldBy   <-chan struct{} // the request is freed once this is closed
	isWoken  bool
	isClosed bool
	isGone   bool   // its goroutine has ended
	asides   int    // see SetAside
	rests    uint64 // how often it has stopped being freed
	// backlogEnd is the number of bytes that had arrived when the first freed request was handled, or 0.
	backlogEnd int64
}

func (c *Conn) changeFreed(change func(*freedState)) {
	s := &c.freed
	s.mu.Lock()
	defer s.mu.Unlock()
	change(s)
	isWatched := !s.isGone && (s.heldBy != nil || s.isWoken || s.isClosed)
	switch wasWatched := s.isWatched.Swap(isWatched); {
	case isWatched && !wasWatched:
		c.server.set.watched.Add(1)
	case wasWatched && !isWatched:
		c.server.set.watched.Add(-1)
	}
}

func (s *freedState) rest() {
	s.heldBy, s.isWoken, s.backlogEnd = nil, false, 0
	s.rests++
}

// Wake implements Peer.
func (c *Conn) Wake() { c.changeFreed(func(s *freedState) { s.isWoken = true }) }

// Waits records that the request waits until Wake, or that the connection waits for its client.
func (c *Conn) Waits() {
	if c.freed.isWatched.Load() {
		c.changeFreed((*freedState).rest)
		c.server.set.Loop.Notify()
	}
}

// SetAside keeps AwaitFreed from waiting for the connection until end is called. Use it around a
// user's callback, which may block or be the caller of AwaitFreed. c may be nil.
func (c *Conn) SetAside() (end func()) {
	if c == nil {
		return func() {}
	}
	c.changeFreed(func(s *freedState) {
		s.asides++
		s.rests++
	})
	c.server.set.Loop.Notify()
	return func() { c.changeFreed(func(s *freedState) { s.asides-- }) }
}

// noteHandled is called before a response is written, after which the client may send more.
func (c *Conn) noteHandled() {
	if !c.freed.isWatched.Load() {
		return
	}
	c.changeFreed(func(s *freedState) {
		switch {
		case s.backlogEnd > 0:
		case s.heldBy != nil:
			s.backlogEnd = c.input.arrived()
		default: // every fetch that gets records comes here, so it makes no system call
			s.backlogEnd = c.input.bytes.Load()
		}
	})
}

// noteWrite is called before the connection's goroutine writes a response.
func (c *Conn) noteWrite(size int) {
	if size >= largeResponse {
		c.Waits()
	}
}

// noteResponded ends a freed request. The connection stays freed if the client had written more.
func (c *Conn) noteResponded() {
	if !c.freed.isWatched.Load() {
		return
	}
	c.changeFreed(func(s *freedState) {
		read := c.input.bytes.Load()
		if hasBacklog := read < s.backlogEnd || (read == s.backlogEnd && c.input.undispatched.Load() > 0); hasBacklog {
			s.heldBy, s.isWoken = nil, true
		} else {
			s.rest()
		}
	})
}

// isFreed also returns a number that changes when the connection stops being freed.
func (c *Conn) isFreed() (isFreed bool, rests uint64) {
	s := &c.freed
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.isGone || s.asides > 0:
		return false, s.rests
	case s.isClosed:
		return true, s.rests
	case !s.isWoken && (s.heldBy == nil || !concurrent.Closed(s.heldBy)):
		return false, s.rests
	}
	// The backlog may end with a part of a request.
	return c.state.Load() != stateIdle || !c.input.awaitsClient(), s.rests
}
