package transport

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/sasl"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// Conn is one client connection. One goroutine serves it: reads a frame, handles it, writes the response.
type Conn struct {
	Session
	server *Server
	nc     net.Conn  // the raw connection
	in     io.Reader // input, or tls
	out    io.Writer // nc, or tls

	Listener  *Listener
	SASL      *sasl.Session          // nil if the listener does not use SASL
	tls       *tlsStream             // nil if the listener does not use TLS
	principal atomic.Pointer[string] // nil before authentication
	authTimer *time.Timer
	rejected  error // see Reject
	silent    bool  // see Request.Swallow

	input  input
	frames *wire.FrameReader
	header wire.Header
	fetch  wire.FetchEncoder
	mute   time.Duration // after the next response nothing is read for so long: the client is over a quota

	sendQueue *sendQueue // answers that travel; nil while the link is fast

	fetches    *fetchActivity // nil if it hasn't fetched
	fetchesFor string         // the client id of that

	// ahead carries the one frame that may be read while a request is parked; nil when nobody reads ahead. reader says what the goroutine that
	// reads it will do, or has done.
	ahead     chan Frame
	aheadChan chan Frame // the channel of ahead, kept for the next time: it is empty between two uses
	reader    atomic.Int32

	cost int // of the decoding budget, held by the current request

	state connState

	lastClient atomic.Pointer[string] // client id of the last request, for messages

	skipped atomic.Int64 // nanoseconds that FastForward has skipped since the last read
	// survivesSkips is set by a Fetch, because a consumer would keep fetching during skipped time,
	// and by a Produce with acks=0, whose sender would lose its next write without an error.
	survivesSkips atomic.Bool

	closeAfterResponse atomic.Pointer[string] // why the connection is closed after the response in flight; nil: it isn't
	closeOnce          sync.Once
	ctx                context.Context
	cancel             context.CancelFunc
	done               <-chan struct{} // closed by shut: whoever waits on behalf of this connection stops
	reason             atomic.Pointer[string]
}

func newConn(n *Server, l *Listener, nc net.Conn, host string) *Conn {
	c := &Conn{server: n, Listener: l, nc: nc}
	c.ID, c.Host, c.Blocked = n.set.connIDs.Add(1), host, &BlockedRequest{}
	c.localAddr, c.RemoteAddr = nc.LocalAddr(), nc.RemoteAddr()
	c.Requests = n.set.Journal.OpenLog(n.ID, c.ID)
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.done = c.ctx.Done()
	c.input.init(nc, n.set.Loop.Notify)
	c.frames = wire.NewFrameReader(c, n.set.Meta.BrokerConfig(n.ID).FrameLimit)
	c.Owner = l.Owner
	c.secure()
	c.touch()
	return c
}

// NodeID returns the ID of the broker that accepted the connection.
func (c *Conn) NodeID() int32 { return c.server.ID }

// Pipelined reports whether the client has ever sent a request while it waited for a response.
func (c *Conn) Pipelined() bool { return c.input.pipelined.Load() }

// BrokerRunning reports whether the broker that accepted the connection is running.
func (c *Conn) BrokerRunning() bool { return c.server.Running() }

type Frame struct {
	bytes []byte
	Err   error
}

// What becomes of a goroutine that reads ahead.
const (
	readsAhead int32 = iota
	hasRead          // its frame is in the channel, and it has ended
	takesOver        // it goes on serving the connection
)

// errTakenOver ends a goroutine that served a connection: the one that reads ahead goes on.
var errTakenOver = errors.New("another goroutine serves the connection")

func (c *Conn) serve() {
	err := c.establish()
	if err == nil {
		err = c.loop(c.next())
	}
	c.end(err)
}

// end closes the connection because of err. If another goroutine has taken the connection over, it does nothing.
func (c *Conn) end(err error) {
	if err == errTakenOver {
		return
	}
	var bad badInput
	if errors.As(err, &bad) {
		c.server.set.Log.Warn("bad request, connection closed", "client", c.ClientID(), "remote", c.nc.RemoteAddr().String(), "reason", err.Error()+remedy(err))
	}
	switch {
	case c.reason.Load() != nil: // it was cut, which has told why
	case errors.Is(err, io.EOF):
		c.Close("the client closed it")
	default:
		c.Close(err.Error())
	}
	if c.ahead != nil {
		<-c.ahead // the reader ends with the socket
	}
	for _, fn := range c.onClose {
		fn()
	}
	c.endFetchActivity()
	c.server.forget(c)
}

// loop serves requests, that of a frame first, until one of them, or the socket, ends the connection; the error says why.
func (c *Conn) loop(frame []byte, err error) error {
	for ; ; frame, err = c.next() {
		if err != nil {
			return err
		}
		if c.silent {
			c.input.undispatched.Add(-int64(4 + len(frame)))
			continue
		}
		c.state.Store(stateHandling)
		c.input.undispatched.Add(-int64(4 + len(frame))) // with its size prefix
		err := c.server.set.hooks.Serve(c, frame)
		if err == errUnknownApiVersions {
			c.input.end(true)
			err = c.write(c.server.set.apiVersionsUnsupported())
		}
		if err != nil {
			return err
		}
		if c.rejected != nil {
			c.awaitSent()
			return c.rejected
		}
		c.state.Store(stateIdle)
		if why := c.closeAfterResponse.Load(); why != nil {
			c.Close(*why)
			return eventloop.ErrClosed
		}
		c.server.set.Loop.Notify()
		c.touch()
		if c.mute > 0 {
			wait := c.mute
			c.mute = 0
			if !eventloop.SleepUnless(wait, c.done) {
				return eventloop.ErrClosed
			}
		}
	}
}

// touch notes that a byte came in or went out.
func (c *Conn) touch() { c.Active.Store(time.Now().UnixNano()) }

// Read reads from the socket, for the reader of frames.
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
	}
	return frame, err
}

// next is the next frame: the one read ahead, or a fresh one. While that frame is still being read, the goroutine that reads it takes the
// connection over (errTakenOver), so that a request that was parked costs one change of goroutines and not two.
func (c *Conn) next() ([]byte, error) {
	if ch := c.ahead; ch != nil {
		c.ahead = nil
		if c.reader.CompareAndSwap(readsAhead, takesOver) {
			return nil, errTakenOver
		}
		f := <-ch
		return f.bytes, f.Err
	}
	return c.readFrame()
}

// ReadAhead reads the next frame while a request is parked. The channel has the frame, or the end of the connection,
// when it comes; it is left full for next.
func (c *Conn) ReadAhead() chan Frame {
	if c.ahead == nil {
		if c.aheadChan == nil {
			c.aheadChan = make(chan Frame, 1)
		}
		c.ahead = c.aheadChan
		c.reader.Store(readsAhead)
		c.server.set.Runner.Fork(c.aheadReader)
	}
	return c.ahead
}

// aheadReader is the goroutine of ReadAhead.
func (c *Conn) aheadReader() {
	f, err := c.readFrame()
	if c.reader.CompareAndSwap(readsAhead, hasRead) {
		c.aheadChan <- Frame{f, err}
		return
	}
	c.end(c.loop(f, err))
}

// drainTimeout bounds, in real time, how long a stopping broker waits for clients to take their responses.
const drainTimeout = time.Second

// CloseAfterResponses closes connections when the response that each waits for is written.
func CloseAfterResponses(conns []*Conn, why string) {
	for _, c := range conns {
		c.closeAfterResponse.Store(&why)
		if c.state.Load() == stateIdle {
			c.Close(why)
		}
	}
	if len(conns) == 0 {
		return
	}
	late := time.NewTimer(drainTimeout)
	defer late.Stop()
	for _, c := range conns {
		select {
		case <-c.done:
		case <-late.C:
			return
		}
	}
}

// Close closes the connection. why goes to the log, and to whoever asks for the reason; the first one counts.
func (c *Conn) Close(why string) {
	c.closeOnce.Do(func() {
		c.reason.Store(&why)
		c.cancel()
		c.nc.Close()
		if c.server.set.Log.Enabled(context.Background(), slog.LevelDebug) {
			c.server.set.Log.Debug("connection closed", "client", c.ClientID(), "remote", c.nc.RemoteAddr().String(), "reason", why)
		}
	})
}

func (c *Conn) ClientID() string {
	if id := c.lastClient.Load(); id != nil {
		return *id
	}
	return ""
}

func (c *Conn) IsOpen() bool {
	select {
	case <-c.done:
		return false
	default:
		return true
	}
}
