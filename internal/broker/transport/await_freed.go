package transport

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

const (
	// freedLimit bounds AwaitFreed.
	freedLimit = 2 * time.Second
	// maxFreedRounds bounds a chain of requests that free each other, such as a write and a fetch. Clients
	// that keep sending would never let it end.
	maxFreedRounds = 4
)

type freedConn struct {
	conn  *Conn
	rests uint64
	write writeWatch
	// byCallback means that a user's function has called the control, which must not wait for that function.
	byCallback bool
}

func (f freedConn) isDone() bool {
	isFreed, rests := f.conn.isFreed(f.byCallback)
	return !isFreed || (rests != f.rests && f.conn.IsOpen())
}

// isFreed also returns a number that changes when the connection stops being freed.
func (c *Conn) isFreed(byCallback bool) (isFreed bool, rests uint64) {
	s := &c.state
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.isGone:
		return false, s.rests
	case s.reason.IsCallback():
		return s.passesCallback() && !s.isClosed && !byCallback, s.rests
	case s.isClosed:
		return true, s.rests
	case !s.isFreed && !s.isReleased():
		return false, s.rests
	}
	// The backlog may end with a part of a request.
	return s.phase != idle || !c.input.awaitsClient(), s.rests
}

// MayHaveFreed reports false if AwaitFreed has nothing to wait for. It costs one atomic read.
func (ns *Servers) MayHaveFreed() bool { return ns.watched.Load() > 0 }

// AwaitFreed waits until each freed request is handled or waits for something else, and each closed
// connection has ended. It reports whether there were any. It must not be called on the loop.
func (ns *Servers) AwaitFreed() (waited bool) {
	freed := ns.freedConns()
	if len(freed) == 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), freedLimit)
	defer cancel()
	for round := 0; round < maxFreedRounds && len(freed) > 0; round++ {
		if ns.awaitRound(ctx, freed) != nil {
			break
		}
		ns.Loop.Do(func() {}) // the end of the turn may respond to other members
		freed = ns.freedConns()
	}
	return true
}

func (ns *Servers) awaitRound(ctx context.Context, freed []freedConn) error {
	err := ns.awaitCheckingWrites(ctx, func() bool {
		freed = slices.DeleteFunc(freed, freedConn.isDone)
		return len(freed) == 0
	}, func() {
		for i := range freed {
			freed[i].checkWrite()
		}
	})
	if errors.Is(err, context.DeadlineExceeded) {
		ns.giveUpOn(freed)
	}
	return err
}

// checkWrite records that the connection waits for its client, if a write is blocked.
func (f *freedConn) checkWrite() {
	c := f.conn
	if phase, _ := c.activity(); phase != writing || !f.write.isBlocked(c) {
		return
	}
	c.changeState(func(s *connState) {
		if s.phase == writing {
			s.beginWait(ForClient, nil)
		}
	})
}

func (ns *Servers) freedConns() (all []freedConn) {
	if !ns.MayHaveFreed() {
		return nil
	}
	byCallback := eventloop.InCallback()
	// A removed broker is no longer listed, but Remove has waited for its responses.
	for _, n := range ns.All() {
		for _, c := range n.watchedConns() {
			if isFreed, rests := c.isFreed(byCallback); isFreed {
				all = append(all, freedConn{conn: c, rests: rests, byCallback: byCallback})
			}
		}
	}
	return all
}

func (n *Server) watchedConns() (all []*Conn) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for c := range n.conns {
		if c.state.isWatched.Load() {
			all = append(all, c)
		}
	}
	return all
}

// giveUpOn adds the time limit to the timeline, and keeps later calls from waiting for the same requests.
func (ns *Servers) giveUpOn(freed []freedConn) {
	for _, f := range freed {
		f.conn.changeState(func(s *connState) {
			s.endFreed()
			s.isClosed = false
		})
	}
	c := freed[0].conn
	ns.Journal.NoteTimeLimitIn(c.Scope(), "a call continues", freedLimit,
		fmt.Sprintf("broker %d is still handling a request of client %q", c.NodeID(), display.Bounded(c.ClientID())))
}
