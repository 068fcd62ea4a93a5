package transport

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// drainTimeout limits, in real time, how long a stopping broker waits for clients to read their
// responses.
const drainTimeout = time.Second

// Shutdown is a broker's controlled shutdown. As on Kafka, a waiting request that the move of the
// leaders and coordinators ends receives its response before the connection closes.
type Shutdown struct {
	responding []*Conn
	blocked    map[*Conn]<-chan struct{}
}

// BeginShutdown notes the requests that are waiting. Call it before the leaders move. inGroups are
// the connections that wait for a group coordinator.
func (n *Server) BeginShutdown(inGroups []*Conn) *Shutdown {
	s := &Shutdown{responding: inGroups, blocked: map[*Conn]<-chan struct{}{}}
	for _, c := range n.Connections() {
		if c.state.Load() == stateWaiting {
			s.responding = append(s.responding, c)
		} else if released := c.input.blockedBy(); released != nil {
			s.blocked[c] = released
		}
	}
	return s
}

// Respond closes the connection of each request that no longer waits, once its response is written.
// It waits up to drainTimeout for that. Call it after the leaders have moved.
func (s *Shutdown) Respond(why string) {
	conns := s.responding
	for c, released := range s.blocked {
		if concurrent.Closed(released) {
			conns = append(conns, c)
		}
	}
	for _, c := range conns {
		concurrent.Store(&c.closeAfterResponse, &why)
		c.closingOnce.Do(func() { close(c.closing) })
		if c.state.Load() == stateIdle {
			c.Close(why)
		}
	}
	late := time.NewTimer(drainTimeout)
	defer late.Stop()
	for _, c := range conns {
		select {
		case <-c.done:
		case <-late.C:
			noteUndelivered(conns)
			return
		}
	}
}

// noteUndelivered adds a timeline row for the first connection that is still open, if any.
func noteUndelivered(conns []*Conn) {
	for _, c := range conns {
		if !concurrent.Closed(c.done) {
			c.server.set.Journal.NoteTimeLimitIn(c.Scope(), fmt.Sprintf("broker %d stops", c.NodeID()), drainTimeout,
				fmt.Sprintf("client %q has not received its response", display.Bounded(c.ClientID())))
			return
		}
	}
}

// Closing implements Peer.
func (c *Conn) Closing() <-chan struct{} { return c.closing }
