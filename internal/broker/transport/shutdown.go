package transport

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// drainTimeout limits how long a stopping broker waits for hooks, and how long a client can then read
// its responses. It is also the longest remaining latency of a response that the broker still writes.
const drainTimeout = time.Second

// Shutdown is a broker's controlled shutdown. As on Kafka, a request that is ready, or that the move
// of the leaders and coordinators ends, receives its response before the connection closes.
type Shutdown struct {
	server     *Server
	conns      []*Conn
	wasWaiting map[*Conn]bool // before the leaders moved, for anything but a callback
	isFromHook bool
	writes     map[*Conn]*writeWatch
	isBlocked  map[*Conn]bool // a write has waited for the client
}

// BeginShutdown notes the requests that are waiting. Call it before the leaders move.
func (n *Server) BeginShutdown() *Shutdown {
	s := &Shutdown{server: n, wasWaiting: map[*Conn]bool{}, writes: map[*Conn]*writeWatch{}, isBlocked: map[*Conn]bool{}}
	for _, c := range n.Connections() {
		_, reason := c.activity()
		s.wasWaiting[c] = reason != notWaiting && !reason.IsCallback()
	}
	return s
}

// StopServing makes the broker count as stopped. It accepts no further connection and handles no
// further request. Call it in the turn of the loop that moves the leaders, or a change to another
// broker would list this one as running again.
func (s *Shutdown) StopServing() {
	s.conns = s.server.stopListening()
	for _, c := range s.conns {
		c.isStopping.Store(true)
	}
}

// Finish closes the connections together, once their responses are written or wait for their
// clients. Call it after StopServing, but not on the loop.
func (s *Shutdown) Finish(why string) {
	s.isFromHook = eventloop.InCallback()
	s.checkWrites()
	// Waiting for a latency would lengthen the outage, and would need the time of a bubble to advance.
	for _, c := range s.conns {
		c.endLatency()
	}
	if !s.wouldFreezeBubble() {
		s.await(s.owesResponse)
	}
	for _, c := range s.conns {
		c.closeAfterWrites(why)
	}
}

// checkWrites notes the connections whose writes wait for their clients. It may also note one whose
// client is merely slower than the broker. The writes to that client continue after the stop.
func (s *Shutdown) checkWrites() {
	for _, c := range s.conns {
		if s.isBlocked[c] || !c.IsOpen() || !c.hasUnwritten() {
			continue
		}
		if s.writes[c] == nil {
			s.writes[c] = new(writeWatch)
		}
		s.isBlocked[c] = s.writes[c].isBlocked(c)
	}
}

// wouldFreezeBubble reports whether a response is outstanding while the time of the caller's bubble
// cannot advance, as when a hook waits for a mutex that the caller holds. All other responses have
// then been written.
func (s *Shutdown) wouldFreezeBubble() bool {
	// IsStalled stops the whole program, which is too slow for the hooks of a search.
	if !bubble.Active() || s.isFromHook {
		return false
	}
	s.await(func(c *Conn) bool { // after that, most stops have no outstanding response
		phase, reason := c.activity()
		return c.IsOpen() && phase == handling && reason == notWaiting
	})
	return slices.ContainsFunc(s.conns, s.owesResponse) && bubble.IsStalled()
}

// await waits up to drainTimeout until each connection has stopped being busy.
func (s *Shutdown) await(isBusy func(*Conn) bool) {
	ns, conns := s.server.set, s.conns
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	err := ns.awaitCheckingWrites(ctx, func() bool {
		for len(conns) > 0 && !isBusy(conns[0]) {
			conns = conns[1:]
		}
		return len(conns) == 0
	}, s.checkWrites)
	if errors.Is(err, context.DeadlineExceeded) {
		conns[0].noteUndelivered("stops")
	}
}

// owesResponse reports whether a connection's response is on its way, and does not wait for the client.
func (s *Shutdown) owesResponse(c *Conn) bool {
	state := &c.state
	state.mu.Lock()
	defer state.mu.Unlock()
	reason := state.waitsFor()
	isAdvancing := reason == notWaiting
	switch {
	case reason.IsCallback() && s.wasWaiting[c]: // the stop has ended its wait
		isAdvancing = true
	case reason == ForResponseHook:
		// If a hook stops the broker, a running hook is the caller itself or may wait for it, as in
		// a sync.Once.
		isAdvancing = !s.isFromHook
	}
	return c.IsOpen() && ((state.hasUnwritten() && !s.isBlocked[c]) || (state.phase == handling && isAdvancing))
}

// closeAfterWrites is Close, but leaves the socket open for the responses that are not yet written.
// For the client, that is like a close with more data in the socket's buffer. Whether it gets a
// response therefore does not depend on how fast it reads during the stop.
func (c *Conn) closeAfterWrites(why string) {
	if !c.markClosed(why, false) {
		return
	}
	if !c.hasUnwritten() || !c.server.set.Runner.Go(c.finishWrites) {
		c.closeSocket()
		return
	}
	// Other components learn of the close now, as for any other connection.
	if phase, _ := c.activity(); phase == handling {
		// Its goroutine calls leave, once the read ahead has ended. After an error, closeSocket ends that.
		_ = c.nc.SetReadDeadline(time.Unix(1, 0))
	} else {
		c.leave()
	}
}

// finishWrites closes the socket when all responses are written, or after drainTimeout.
func (c *Conn) finishWrites() {
	defer c.closeSocket()
	ns := c.server.set
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	err := ns.Loop.Await(ctx, func() bool { return !c.hasUnwritten() || concurrent.Closed(c.socketClosed) })
	if errors.Is(err, context.DeadlineExceeded) {
		c.noteUndelivered("closes a connection")
	}
}

func (c *Conn) noteUndelivered(action string) {
	c.server.set.Journal.NoteTimeLimitIn(c.Scope(), fmt.Sprintf("broker %d %s", c.NodeID(), action), drainTimeout,
		fmt.Sprintf("client %q has not received its response", display.Bounded(c.ClientID())))
}

// awaitStop blocks a request that arrives during a shutdown until its connection is closed. A client
// that was served, or disconnected early, would find no leader during a restart and back off for seconds.
func (c *Conn) awaitStop() error {
	c.Waits(ForTimer, nil)
	<-c.done
	return eventloop.ErrClosed
}

// DropIfStopping treats a request whose broker has begun to stop as one that has just arrived. Call it
// before a request is handled, if the request may have waited.
func (r *Request) DropIfStopping() error {
	// A request that waits for longer than the whole stop is handled, as after any other disconnect.
	if c := r.Conn(); c != nil && c.isStopping.Load() && c.IsOpen() {
		return c.awaitStop()
	}
	return nil
}
