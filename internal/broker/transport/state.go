package transport

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// This file has the state of a connection. Controls (await_freed.go), a broker's stop (shutdown.go) and
// the waits for an idle cluster all read it.

// A phase is the progress of a connection's current request.
type phase uint8

const (
	idle phase = iota // there is no request
	handling
	writing // the request has taken effect
)

// A Reason is what a request waits for.
type Reason uint8

// The reasons.
const (
	notWaiting  Reason = iota
	ForRecords         // a long poll
	ForMembers         // of its group
	ForLockstep        // the test has not admitted the member
	ForReplicas
	ForTimer
	ForTest         // a hold or a pause
	ForCallback     // a user's function, which may block or call a control
	ForResponseHook // a callback that has been given the response
	ForClient       // to read its responses
)

// IsCallback reports whether the request waits for a user's function.
func (r Reason) IsCallback() bool { return r == ForCallback || r == ForResponseHook }

// connState is what a connection is doing.
//
// A request is freed from the end of its wait until its response is written or it waits again. So are
// the requests that its client had written behind it. A closed connection counts as freed until its
// goroutine has ended.
type connState struct {
	isWatched atomic.Bool // it is freed, or may be freed by until; Servers.watched counts it

	mu      sync.Mutex
	phase   phase
	reason  Reason
	until   <-chan struct{} // if not nil, closing it ends the wait
	delayed int             // responses in the send queue
	awaited int             // those of them that are not routine

	isFreed  bool
	wasHeld  bool // until has freed it
	isClosed bool
	isGone   bool   // its goroutine has ended
	rests    uint64 // how often it has begun to wait, or has stopped being freed
	// backlogEnd is the number of bytes that had arrived when the first freed request was handled, or 0.
	backlogEnd int64
}

func (c *Conn) changeState(change func(*connState)) {
	s := &c.state
	s.mu.Lock()
	defer s.mu.Unlock()
	change(s)
	isWatched := !s.isGone && (s.until != nil || s.isFreed || s.isClosed)
	if isWatched == s.isWatched.Load() {
		return
	}
	s.isWatched.Store(isWatched)
	if isWatched {
		c.server.set.watched.Add(1)
	} else {
		c.server.set.watched.Add(-1)
	}
}

// activity returns the connection's phase and what it waits for.
func (c *Conn) activity() (phase, Reason) {
	s := &c.state
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.phase, s.waitsFor()
}

// waitsFor does not depend on whether the request's goroutine has noticed the end of its wait.
func (s *connState) waitsFor() Reason {
	if s.isReleased() {
		return notWaiting
	}
	return s.reason
}

func (s *connState) isReleased() bool { return s.until != nil && concurrent.Closed(s.until) }

// passesCallback reports whether a request that was held runs a later rule's function before it is handled.
func (s *connState) passesCallback() bool { return s.wasHeld && s.reason == ForCallback }

func (s *connState) endFreed() {
	s.isFreed, s.wasHeld, s.backlogEnd = false, false, 0
	s.rests++
}

func (s *connState) beginWait(reason Reason, until <-chan struct{}) {
	s.reason, s.until = reason, until
	switch {
	case s.isReleased(), s.passesCallback():
	case reason.IsCallback(): // it normally returns at once, so later controls still wait for the request
		s.rests++
	default:
		s.endFreed()
	}
}

func (s *connState) endWait() {
	if s.isReleased() {
		s.isFreed, s.wasHeld = true, true
	}
	s.reason, s.until = notWaiting, nil
}

// Waits implements Peer.
func (c *Conn) Waits(reason Reason, until <-chan struct{}) {
	c.changeState(func(s *connState) { s.beginWait(reason, until) })
	// The loop itself begins these waits, and checks its conditions after the turn anyway.
	if reason != ForMembers && reason != ForLockstep {
		c.server.set.Loop.Notify()
	}
}

// Continues implements Peer.
func (c *Conn) Continues() { c.changeState((*connState).endWait) }

// Wake implements Peer.
func (c *Conn) Wake() {
	c.changeState(func(s *connState) {
		s.endWait()
		s.isFreed = true
	})
}

func (c *Conn) beginRequest() { c.changeState(func(s *connState) { s.phase = handling }) }

// beginResponse is called before a response is written, after which the client may send more. It
// reports false if a stop has closed the connection, whose socket may be open for earlier responses.
func (c *Conn) beginResponse() (mayWrite bool) {
	c.changeState(func(s *connState) {
		if mayWrite = !s.isClosed || !c.isStopping.Load(); !mayWrite {
			return
		}
		s.phase = writing
		switch {
		case !s.isFreed || s.backlogEnd > 0:
		case s.wasHeld:
			s.backlogEnd = c.input.arrived()
		default: // every fetch that gets records comes here, so it makes no system call
			s.backlogEnd = c.input.bytes.Load()
		}
	})
	return mayWrite
}

// hasUnwritten reports whether a response is being written, or is in the send queue.
func (c *Conn) hasUnwritten() bool {
	s := &c.state
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hasUnwritten()
}

func (s *connState) hasUnwritten() bool { return s.phase == writing || s.delayed > 0 }

// abandonRequest makes a closed connection idle.
func (c *Conn) abandonRequest() {
	c.changeState(func(s *connState) { s.phase = idle })
	if c.isStopping.Load() {
		c.server.set.Loop.Notify() // for finishWrites
	}
}

// endRequest makes the connection idle. It stays freed if the client had written more.
func (c *Conn) endRequest() {
	c.changeState(func(s *connState) {
		s.phase = idle
		s.endWait()
		read := c.input.bytes.Load()
		hasBacklog := read < s.backlogEnd || (read == s.backlogEnd && c.input.undispatched.Load() > 0)
		if s.isFreed && !hasBacklog {
			s.endFreed()
		}
	})
	c.server.set.Loop.Notify()
}

// isHeld reports whether the request waits for a hold, a pause, a timer or its replicas.
func (c *Conn) isHeld() bool {
	s := &c.state
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.until != nil && !s.isReleased()
}

// InFlight describes the requests that have no response yet. It omits long polls and the joins that
// lockstep keeps out, which an idle cluster has too.
func (ns *Servers) InFlight() (busy []string) {
	for _, cn := range ns.Connections() {
		if phase, reason := cn.activity(); phase != idle && reason != ForRecords && reason != ForLockstep {
			busy = append(busy, fmt.Sprintf("%s of client %q at broker %d is in flight", cn.Requests.Last(), cn.ClientID(), cn.NodeID()))
		}
	}
	return append(busy, ns.Undelivered("")...)
}

// Undelivered describes the connections of a scope on which a slow link delays a response. It omits
// routine responses, which an idle cluster has too.
func (ns *Servers) Undelivered(scope string) (busy []string) {
	for _, cn := range ns.Connections() {
		cn.state.mu.Lock()
		awaited := cn.state.awaited
		cn.state.mu.Unlock()
		if awaited > 0 && cn.IsOpen() && strings.HasPrefix(cn.Scope(), scope) {
			busy = append(busy, fmt.Sprintf("a response of broker %d to client %q is on its way; if the client never stops sending, "+
				"remove the broker's latency and bandwidth limit first", cn.NodeID(), cn.ClientID()))
		}
	}
	return busy
}
