package transport

import (
	"context"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// OnDisconnect determines what happens to a waiting request when its client closes the connection.
type OnDisconnect bool

const (
	// KeepRequest lets the request take effect anyway, as on Kafka.
	KeepRequest OnDisconnect = true
	// DropRequest discards the request. It models a stalled client or network, whose request never
	// reached the broker.
	DropRequest OnDisconnect = false
)

// Ordered implements Peer. Connections run concurrently.
func (*Conn) Ordered() bool { return false }

// Park implements Peer.
func (*Conn) Park() func() { return func() {} }

// Sleep waits for d of real time, and returns false if the connection closes first. It does not read
// from the connection meanwhile.
func (c *Conn) Sleep(d time.Duration) bool {
	c.Waits(ForTimer, nil)
	defer c.Continues()
	return eventloop.SleepUnless(d, c.done)
}

// Sleep waits for d of real time. It returns nil early when ctx ends.
func (r *Request) Sleep(ctx context.Context, reason Reason, d time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	defer r.Peer.Park()()
	return r.WaitFor(reason, ctx.Done(), KeepRequest)
}

// WaitFor blocks the request until ready is closed. It returns an error if the connection ends.
func (r *Request) WaitFor(reason Reason, ready <-chan struct{}, o OnDisconnect) error {
	if concurrent.Closed(ready) {
		return nil
	}
	r.Peer.Waits(reason, ready)
	defer r.Peer.Continues()
	var ahead chan Frame
	if o == DropRequest {
		ahead = r.Peer.ReadAhead()
	} else if c := r.Conn(); c != nil && c.Delay().holdsRequest() {
		c.ReadAhead() // only to record when the client gives up
	}
	for {
		select {
		case <-ready:
			return nil
		case <-r.Peer.Done():
			return eventloop.ErrClosed
		case f := <-ahead:
			ahead <- f // put it back for Conn.next
			if f.Err != nil {
				return f.Err
			}
			ahead = nil
		}
	}
}
