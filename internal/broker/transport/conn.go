package transport

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/memguard"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// Conn is a client connection. One goroutine at a time serves it: it reads a frame, handles the
// request and writes the response.
type Conn struct {
	Session
	server *Server
	nc     net.Conn  // the raw connection
	in     io.Reader // input, or tls
	out    io.Writer // nc, or tls

	Listener  *Listener
	SASL      *sasl.Session              // nil if the connection does not use SASL
	tls       *tlsStream                 // nil if the listener does not use TLS
	principal concurrent.Pointer[string] // nil before authentication
	authTimer *time.Timer
	isServed  atomic.Bool // a request has got past the handshake and the login
	rejected  error       // see Reject
	silent    bool        // see Request.Swallow

	input  input
	frames *wire.FrameReader
	header wire.Header
	fetch  wire.FetchEncoder
	mute   time.Duration // how long to stop reading after the next response, because of a quota

	pacers       *pacers
	sendQueue    *sendQueue      // delayed responses; nil until the link has latency or a bandwidth limit
	latencyEnded <-chan struct{} // closed by endLatency and by Close; the queue then delays nothing
	endLatency   context.CancelFunc

	// ahead carries the one frame that may be read while a request is parked. It is nil when no
	// goroutine is reading ahead. reader holds the state of that goroutine.
	ahead     chan Frame
	aheadChan chan Frame // reused for ahead; empty between uses
	reader    atomic.Int32
	hasSpare  atomic.Bool // a goroutine waits for wakeSpare; see finish
	wakeSpare chan struct{}

	lastArrival time.Time    // see passVirtualTime
	arrivals    atomic.Int64 // the requests so far, with the tag faketime

	cost int // the part of the decoding budget that the current request holds

	state   connState
	delay   currentDelay
	outcome outcome

	lastClient concurrent.Pointer[string] // the client ID of the last request, for messages

	skipped atomic.Int64 // nanoseconds that FastForward has skipped since the last read
	// survivesSkips is set by a Fetch, because a consumer would keep fetching during skipped time,
	// and by a Produce with acks=0, whose sender would lose its next write without an error.
	survivesSkips     atomic.Bool
	clientIdleTimeout atomic.Int64 // Profile.IdleTimeout, for other goroutines

	isStopping atomic.Bool // its broker has stopped, and waits for the last responses
	closeOnce  sync.Once
	ctx        context.Context
	cancel     context.CancelFunc
	done       <-chan struct{} // closed by Close, which ends all waits for this connection
	reason     concurrent.Pointer[string]
	dropped    concurrent.Pointer[time.Time] // see DroppedAt
	closed     concurrent.Pointer[time.Time] // see ClosedAt
	cutOff     atomic.Bool                   // see WasCutOff
	unserved   atomic.Bool                   // see SentUnserved

	// A broker's stop can close the socket later than the connection; see closeAfterWrites.
	socketClosed chan struct{} // ends the waits of responses that are being written
	socketOnce   sync.Once
	leaveOnce    sync.Once
}

func newConn(n *Server, l *Listener, nc net.Conn, host string) *Conn {
	c := &Conn{server: n, Listener: l, nc: nc, socketClosed: make(chan struct{}), wakeSpare: make(chan struct{})}
	c.ID, c.Host, c.Blocked = n.set.connIDs.Add(1), host, &BlockedRequest{}
	c.localAddr, c.RemoteAddr = nc.LocalAddr(), nc.RemoteAddr()
	c.Requests = n.set.Journal.OpenLog(n.ID, c.ID)
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.done = c.ctx.Done()
	latency, endLatency := context.WithCancel(c.ctx)
	c.latencyEnded, c.endLatency = latency.Done(), endLatency
	if _, tcp := nc.(*net.TCPConn); tcp { // the listener of ListenFunc may hide its socket
		n.set.usesTCP.Store(true)
		faketime.NoteConnection()
	}
	c.input.init(nc, n.set.Loop.Notify, &c.state.isWatched)
	c.exposeInput()
	c.frames = wire.NewFrameReader(c, n.set.Meta.BrokerConfig(n.ID).FrameLimit)
	if guard := n.set.Meta.Guard; guard != nil {
		c.frames.Reserve = guard.Reserve
	}
	c.secure()
	c.touch()
	return c
}

// NodeID returns the ID of the broker that accepted the connection.
func (c *Conn) NodeID() int32 { return c.server.ID }

// BrokerKilled reports whether the broker that accepted the connection is down after a kill.
func (c *Conn) BrokerKilled() bool { return c.server.Killed.Load() }

// BrokerRunning reports whether the broker that accepted the connection is running.
func (c *Conn) BrokerRunning() bool { return c.server.Running() }

type Frame struct {
	bytes []byte
	Err   error
}

func (c *Conn) serve() {
	growStack()
	err := c.establish()
	if err == nil {
		err = c.loop(c.next())
	}
	c.finish(err)
}

// isRetry reports whether the client has recently been disconnected for the same lasting reason.
func (c *Conn) isRetry(err error) bool {
	var unsupported *wire.UnsupportedError
	switch retries := &c.server.set.Journal.Retries; {
	case errors.Is(err, memguard.ErrFull):
		return !retries.IsNew(c.ClientID() + " out of memory")
	case errors.As(err, &unsupported):
		return !retries.IsNew(c.ClientID() + " " + unsupported.Error())
	}
	return false
}

// end closes the connection because of err.
func (c *Conn) end(err error) {
	var bad badInput
	if errors.As(err, &bad) && !c.isRetry(err) {
		c.server.set.Log.Warn("bad request, connection closed", "client", c.ClientID(), "remote", c.nc.RemoteAddr().String(), "reason", err.Error()+c.remedy(err))
	}
	switch {
	case concurrent.Load(&c.reason) != nil: // already closed, with a reason
	case errors.Is(err, io.EOF):
		c.CloseForClient()
	default:
		c.close(err.Error(), isClientsClose(err))
	}
	c.abandonRequest()
	if c.ahead != nil {
		<-c.ahead // closing the socket ends the reader
	}
	c.leave()
	c.releaseBuffers()
}

// leave removes a closed connection from the other components. Call it only when no request is being
// handled. Only the first call has an effect.
func (c *Conn) leave() {
	c.leaveOnce.Do(func() {
		for _, fn := range c.onClose {
			fn()
		}
		c.server.set.Journal.Clients.Disconnect(c.outcome.client)
		c.server.forget(c)
	})
}

// isClientsClose reports whether an error of a connection that the broker has not closed means that the
// client has.
func isClientsClose(err error) bool {
	_, isBroken := errors.AsType[net.Error](err)
	return isBroken || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.ErrClosedPipe)
}

// releaseBuffers drops what only the serving goroutine uses. Groups refer to the connections of
// their former consumers for days, and the slots have the records of the last Fetch response.
func (c *Conn) releaseBuffers() {
	c.slots, c.onClose, c.outcome = nil, nil, outcome{}
	c.in, c.out, c.tls, c.frames, c.fetch = nil, nil, nil, nil, wire.FetchEncoder{}
	c.sendQueue, c.ahead, c.aheadChan = nil, nil, nil
}

// loop serves requests, starting with the given frame, until a request or the socket ends the
// connection. It returns the reason.
func (c *Conn) loop(frame []byte, err error) error {
	for ; ; frame, err = c.next() {
		if err != nil {
			return err
		}
		if c.silent {
			c.input.undispatched.Add(-int64(4 + len(frame)))
			continue
		}
		c.beginRequest() // first, so that a stop either waits for the request or prevents it
		if c.isStopping.Load() {
			return c.awaitStop()
		}
		c.passVirtualTime()
		c.input.undispatched.Add(-int64(4 + len(frame))) // with its size prefix
		err := c.server.set.hooks.Serve(c, frame)
		if err == errUnknownApiVersions {
			c.input.end(true)
			err = c.write(nil, c.server.set.apiVersionsUnsupported())
		}
		if err != nil {
			return err
		}
		if c.rejected != nil {
			c.awaitSent()
			return c.rejected
		}
		c.endRequest()
		c.touch()
		if c.mute > 0 {
			wait := c.mute
			c.mute = 0
			c.delay.set(Delay{Kind: ByQuota, Key: c.header.Key, Limit: wait})
			if !c.Sleep(wait) {
				return eventloop.ErrClosed
			}
			c.delay.set(Delay{})
		}
	}
}

// touch records that the connection has just read or written data.
func (c *Conn) touch() { c.Active.Store(time.Now().UnixNano()) }

// Read reads from the socket on behalf of the frame reader.
func (c *Conn) Read(b []byte) (int, error) {
	n, err := c.in.Read(b)
	if n > 0 {
		c.input.undispatched.Add(int64(n))
		c.skipped.Store(0)
		c.touch()
		if slow := c.received(n); slow != nil {
			return 0, slow
		}
	}
	return n, err
}

// readFrame reads the next frame from the socket.
func (c *Conn) readFrame() ([]byte, error) {
	frame, err := c.frames.Next()
	var bad *wire.FrameError
	if errors.As(err, &bad) {
		err = c.frameError(bad)
	} else if errors.Is(err, memguard.ErrFull) {
		err = badInput{err}
	}
	return frame, err
}

func (c *Conn) ClientID() string {
	if id := concurrent.Load(&c.lastClient); id != nil {
		return *id
	}
	return ""
}

func (c *Conn) IsOpen() bool { return !concurrent.Closed(c.done) }

// Done implements Peer.
func (c *Conn) Done() <-chan struct{} { return c.done }
