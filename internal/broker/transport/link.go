package transport

import (
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// link simulates the network in front of a broker: the latency of responses, and the bandwidth in
// each direction. It uses real time, because clients do.
type link struct {
	latency   atomic.Int64 // nanoseconds
	bandwidth atomic.Int64 // bytes per second in each direction; 0 for no limit
}

// pacers divide the bandwidth among the connections of one start of a broker. The traffic that a stop
// drops therefore uses none after the next start.
type pacers struct{ in, out pacer }

// pacer divides the bandwidth of one direction among all connections.
type pacer struct {
	mu   sync.Mutex
	free time.Time // when the bytes reserved so far will have been transferred
}

// take reserves n bytes and returns the time until they will have been transferred.
func (p *pacer) take(now time.Time, n int, perSecond int64) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.free.Before(now) {
		p.free = now
	}
	p.free = p.free.Add(time.Duration(float64(n) / float64(perSecond) * float64(time.Second)))
	return p.free.Sub(now)
}

// SetLatency delays every response of a broker by d. Zero removes the delay.
func (ns *Servers) SetLatency(broker int32, d time.Duration) error {
	n, err := ns.Find(broker)
	if err != nil {
		return err
	}
	if d < 0 {
		return fmt.Errorf("a latency of %s: must be at least 0", d)
	}
	n.link.latency.Store(int64(d))
	return nil
}

// SetBandwidth limits the bytes per second that a broker sends and, separately, receives. Zero
// removes the limit.
func (ns *Servers) SetBandwidth(broker int32, perSecond int64) error {
	n, err := ns.Find(broker)
	if err != nil {
		return err
	}
	if perSecond < 0 {
		return fmt.Errorf("a bandwidth of %d bytes a second: must be 0 (no limit) or more", perSecond)
	}
	n.link.bandwidth.Store(perSecond)
	return nil
}

// Latency returns the delay that is added to each response.
func (c *Conn) Latency() time.Duration { return time.Duration(c.server.link.latency.Load()) }

func (l *link) slow() bool { return l.latency.Load() > 0 || l.bandwidth.Load() > 0 }

// received waits for as long as n incoming bytes take under the bandwidth limit.
func (c *Conn) received(n int) error {
	perSecond := c.server.link.bandwidth.Load()
	if perSecond <= 0 {
		return nil
	}
	if phase, _ := c.activity(); phase == idle { // otherwise this read is ahead of the current request
		c.Waits(ForTimer, nil)
		defer c.Continues()
	}
	if !eventloop.SleepUnless(c.pacers.in.take(time.Now(), n, perSecond), c.done) {
		return net.ErrClosed
	}
	return nil
}

// sendQueue holds a connection's delayed responses. One goroutine writes them in order.
type sendQueue struct {
	mu    sync.Mutex
	queue []delayedResponse
	bytes int           // the size of all responses not yet written, including those taken from queue
	wake  chan struct{} // capacity 1
	room  chan struct{} // capacity 1; signaled when a response has been written
}

// maxQueuedBytes limits a connection's delayed responses. The next request is handled when there is
// room again. So a client that never reads cannot make a slow broker use more memory than this. On
// a fast link, the socket's buffers set the limit.
const maxQueuedBytes = 16 << 20

type delayedResponse struct {
	b       []byte
	at      time.Time
	turn    turn
	awaited int // 1 unless it is routine
}

// isRoutine reports whether an idle client keeps asking for a response. On a slow link, one of these can
// always be on its way.
func isRoutine(r *Request, a protocol.Response) bool {
	switch a := a.(type) {
	case *wire.FetchResponse:
		return a.ErrorCode == wire.None && a.RecordBytes() == 0
	case *wire.ShareFetchResponse:
		return a.Head.ErrorCode == 0 && a.RecordBytes() == 0 && !protocol.Acknowledges(r.Body)
	}
	switch r.Key {
	case wire.OffsetCommit, wire.Metadata, wire.ApiVersions: // Java's automatic commits, and health checks
		return isRepeat(r, a)
	}
	return r.Key == wire.Heartbeat || protocol.IsGroupHeartbeat(r.Key)
}

// lastBodies has a connection's latest request of each API that isRepeat has seen.
type lastBodies map[wire.Key]string

// isRepeat reports whether a request has succeeded, as has the connection's previous one of that API with
// the same body. A client waits for the response to a retry.
func isRepeat(r *Request, a protocol.Response) bool {
	last := Slot[lastBodies](r.Session)
	if *last == nil {
		*last = lastBodies{}
	}
	previous, exists := (*last)[r.Key]
	if protocol.FirstFailure(a).Code != wire.None {
		delete(*last, r.Key)
		return false
	}
	(*last)[r.Key] = string(r.Body.AppendTo(nil))
	return exists && previous == (*last)[r.Key]
}

// send queues a response for delayed delivery. To keep their order, all later responses of the
// connection are queued too, even if the link is fast again.
func (c *Conn) send(r *Request, a protocol.Response) error {
	var b []byte
	switch a := a.(type) {
	case nil:
		return nil
	case *wire.FetchResponse:
		b = slices.Concat(c.fetch.Encode(c.header.CorrelationID, c.header.Version, a)...)
	case *wire.ShareFetchResponse:
		b = slices.Concat(a.Encode(c.header.CorrelationID)...)
	case kmsg.Response:
		var err error
		if b, err = c.encode(nil, a); err != nil {
			return err
		}
	default:
		panic(fmt.Sprintf("broker: unexpected response type %T", a))
	}
	d := delayedResponse{b: b, turn: c.currentTurn(), awaited: 1}
	if r != nil && isRoutine(r, a) {
		d.awaited = 0
	}
	return c.enqueue(d)
}

// enqueue adds an encoded frame to the send queue.
func (c *Conn) enqueue(d delayedResponse) error {
	if c.sendQueue == nil {
		u := &sendQueue{wake: make(chan struct{}, 1), room: make(chan struct{}, 1)}
		out := c.out // the goroutine can outlive releaseBuffers
		if !c.server.set.Runner.Go(func() { c.deliver(u, out) }) {
			return eventloop.ErrClosed
		}
		c.sendQueue = u
	}
	u := c.sendQueue
	c.changeState(func(s *connState) { s.delayed, s.awaited = s.delayed+1, s.awaited+d.awaited })
	for d.at = time.Now().Add(c.Latency()); !u.put(d); d.at = time.Now().Add(c.Latency()) {
		c.Waits(ForClient, nil)
		select {
		case <-u.room:
		case <-c.socketClosed:
			return eventloop.ErrClosed
		}
	}
	eventloop.Signal(u.wake)
	return nil
}

// put adds a response and reports whether there was room. An empty queue accepts any size.
func (u *sendQueue) put(d delayedResponse) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.bytes > 0 && u.bytes+len(d.b) > maxQueuedBytes {
		return false
	}
	u.queue = append(u.queue, d)
	u.bytes += len(d.b)
	return true
}

// written releases the room that a response took.
func (u *sendQueue) written(d delayedResponse) {
	u.mu.Lock()
	u.bytes -= len(d.b)
	u.mu.Unlock()
	eventloop.Signal(u.room)
}

func (c *Conn) deliver(u *sendQueue, out io.Writer) {
	defer c.server.set.Loop.Notify() // a stop may wait for the responses that are left
	defer c.closeSocket()            // Close leaves it open after a stop
	for {
		u.mu.Lock()
		list := u.queue
		u.queue = nil
		u.mu.Unlock()
		if len(list) == 0 {
			select {
			case <-u.wake:
				continue
			case <-c.socketClosed:
				return
			}
		}
		for _, d := range list {
			wait := time.Until(d.at)
			if perSecond := c.server.link.bandwidth.Load(); perSecond > 0 && !concurrent.Closed(c.socketClosed) {
				wait = max(wait, 0) + c.pacers.out.take(time.Now().Add(max(wait, 0)), len(d.b), perSecond)
			}
			due := time.Now().Add(wait)
			isCutShort := wait > 0 && !eventloop.SleepUnless(wait, c.latencyEnded)
			if isCutShort && (!c.isStopping.Load() || time.Until(due) > drainTimeout) {
				c.Close("the broker stopped before a delayed response was due")
				return
			}
			if err := c.writeFrame(d.turn, out, d.b); err != nil {
				c.Close(err.Error())
				return
			}
			u.written(d)
			c.changeState(func(s *connState) { s.delayed, s.awaited = s.delayed-1, s.awaited-d.awaited })
			if d.awaited > 0 || c.isStopping.Load() {
				c.server.set.Loop.Notify()
			}
		}
	}
}

// awaitSent waits until the send queue is empty or the connection is closed.
func (c *Conn) awaitSent() {
	for u := c.sendQueue; u != nil && !u.empty(); {
		c.Waits(ForClient, nil)
		select {
		case <-u.room:
		case <-c.done:
			return
		}
	}
}

func (u *sendQueue) empty() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.bytes == 0
}
