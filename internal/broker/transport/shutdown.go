package transport

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// drainTimeout limits, in real time, how long a stopping broker waits for clients to read their
// responses.
const drainTimeout = time.Second

// Shutdown is a broker's controlled shutdown. As on Kafka, a request that is ready, or that the move
// of the leaders and coordinators ends, receives its response before the connection closes.
type Shutdown struct {
	server     *Server
	wasWaiting map[*Conn]bool // before the leaders moved, for anything but a callback
}

// BeginShutdown notes the requests that are waiting. Call it before the leaders move.
func (n *Server) BeginShutdown() *Shutdown {
	s := &Shutdown{server: n, wasWaiting: map[*Conn]bool{}}
	for _, c := range n.Connections() {
		_, reason := c.activity()
		s.wasWaiting[c] = reason != notWaiting && reason != ForCallback
	}
	return s
}

// Finish stops the broker. Its connections begin no further request, and close together once their
// responses are written. The broker counts as stopped meanwhile, so other controls need not wait. Call
// Finish after the leaders have moved.
func (s *Shutdown) Finish(why string) {
	conns := s.server.stopListening()
	for _, c := range conns {
		c.isStopping.Store(true)
	}
	s.awaitResponses(conns)
	for _, c := range conns {
		c.Close(why)
	}
}

// awaitResponses waits up to drainTimeout until no response is on its way.
func (s *Shutdown) awaitResponses(conns []*Conn) {
	// If a hook stops the broker, a running hook is the caller itself or may wait for it, as in a
	// sync.Once. Only the hooks of the requests that the stop ends are then waited for. A wait for a
	// mutex also stops the time of a bubble, so the delayed responses are written at once.
	isFromHook := eventloop.InCallback()
	if isFromHook {
		for _, c := range conns {
			c.endLatency()
		}
	}
	ns := s.server.set
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	err := ns.Loop.Await(ctx, func() bool {
		for len(conns) > 0 && !conns[0].owesResponse(!isFromHook || s.wasWaiting[conns[0]]) {
			conns = conns[1:]
		}
		return len(conns) == 0
	})
	if errors.Is(err, context.DeadlineExceeded) {
		c := conns[0]
		ns.Journal.NoteTimeLimitIn(c.Scope(), fmt.Sprintf("broker %d stops", c.NodeID()), drainTimeout,
			fmt.Sprintf("client %q has not received its response", display.Bounded(c.ClientID())))
	}
}

// owesResponse reports whether a response is on its way. withHooks includes a request in a callback.
func (c *Conn) owesResponse(withHooks bool) bool {
	s := &c.state
	s.mu.Lock()
	defer s.mu.Unlock()
	reason := s.waitsFor()
	isAdvancing := reason == notWaiting || (reason == ForCallback && withHooks)
	return c.IsOpen() && (s.delayed > 0 || s.phase == writing || (s.phase == handling && isAdvancing))
}

// awaitStop blocks a request that arrives during a shutdown until its connection is closed. A client
// that was served, or disconnected early, would find no leader during a restart and back off for seconds.
func (c *Conn) awaitStop() error {
	c.Waits(ForTimer, nil)
	<-c.done
	return eventloop.ErrClosed
}
