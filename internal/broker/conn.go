package broker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"runtime/debug"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// conn is one client connection. One goroutine serves it: reads a frame, handles it, writes the answer.
type conn struct {
	session
	node *node
	nc   net.Conn

	input  input
	frames *wire.FrameReader
	header wire.Header
	fetch  wire.FetchEncoder
	mute   time.Duration // after the next answer nothing is read for so long: the client is over a quota

	underway *underway // answers that travel; nil while the link is fast

	fetches    *fetchPulse // nil if it hasn't fetched
	fetchesFor string      // the client id of that

	// ahead carries the one frame that may be read while a request is parked; nil when nobody reads ahead. reader says what the goroutine that
	// reads it will do, or has done.
	ahead     chan frameOrError
	aheadChan chan frameOrError // the channel of ahead, kept for the next time: it is empty between two uses
	reader    atomic.Int32

	cost int // of the decoding budget, held by the current request

	doing doing

	lastClient atomic.Pointer[string] // client id of the last request, for messages

	skipped atomic.Int64 // nanoseconds that FastForward has skipped since the last read
	// survivesSkips is set by a Fetch, because a consumer would keep fetching during skipped time,
	// and by a Produce with acks=0, whose sender would lose its next write without an error.
	survivesSkips atomic.Bool

	lastAnswer atomic.Pointer[string] // why the connection is closed after the answer under way; nil: it isn't
	closeOnce  sync.Once
	ctx        context.Context
	cancel     context.CancelFunc
	done       <-chan struct{} // closed by shut: whoever waits on behalf of this connection stops
	reason     atomic.Pointer[string]
}

func newConn(n *node, nc net.Conn, host string) *conn {
	c := &conn{node: n, nc: nc}
	c.id, c.host, c.standing = n.set.connIDs.Add(1), host, &standing{}
	c.localAddr, c.remoteAddr = nc.LocalAddr(), nc.RemoteAddr()
	c.requests = n.set.Journal.OpenLog(n.id, c.id)
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.done = c.ctx.Done()
	c.input.init(nc, n.set.Loop.Notify)
	c.frames = wire.NewFrameReader(c, n.set.Meta.BrokerConfig(n.id).FrameLimit)
	c.touch()
	return c
}

// NodeID returns the ID of the broker that accepted the connection.
func (c *conn) NodeID() int32 { return c.node.id }

type frameOrError struct {
	frame []byte
	err   error
}

// What becomes of a goroutine that reads ahead.
const (
	readsAhead int32 = iota
	hasRead          // its frame is in the channel, and it has ended
	takesOver        // it goes on serving the connection
)

// errTakenOver ends a goroutine that served a connection: the one that reads ahead goes on.
var errTakenOver = errors.New("another goroutine serves the connection")

// call is the request as rules see it, before it is handled.
func newCall(r *request) *Call {
	return &Call{Key: r.key, Version: r.version, Client: r.client, Broker: r.nodeID, Request: r.body}
}

// badInput is a request that is refused by closing its connection, as a real broker does.
type badInput struct{ error }

func (e badInput) Unwrap() error { return e.error }

// remedy is what a reader of the log can do about a bad request; "" for nothing.
func remedy(err error) string {
	var u *wire.UnsupportedError
	if errors.As(err, &u) && u.TooOld() {
		return ". Apache Kafka 4 serves no version older than that either (KIP-896): update the client (sarama: to 1.41 or newer), or have it take the broker for 2.1 or newer (sarama: Config.Version)"
	}
	return ""
}

// errNoAnswer closes the connection without an answer.
type errNoAnswer struct{ why string }

func (e errNoAnswer) Error() string { return e.why }

// noAnswer is the error of a handler that wants the connection closed unanswered.
func noAnswer(format string, args ...any) error { return errNoAnswer{fmt.Sprintf(format, args...)} }

func (c *conn) serve() { c.end(c.loop(c.next())) }

// end closes the connection because of err. If another goroutine has taken the connection over, it does nothing.
func (c *conn) end(err error) {
	if err == errTakenOver {
		return
	}
	var bad badInput
	if errors.As(err, &bad) {
		c.node.set.Log.Warn("bad request, connection closed", "client", c.clientID(), "remote", c.nc.RemoteAddr().String(), "reason", err.Error()+remedy(err))
	}
	switch {
	case c.reason.Load() != nil: // it was cut, which has told why
	case errors.Is(err, io.EOF):
		c.shut("the client closed it")
	default:
		c.shut(err.Error())
	}
	if c.ahead != nil {
		<-c.ahead // the reader ends with the socket
	}
	for _, fn := range c.onClose {
		fn()
	}
	c.endPulse()
	c.node.forget(c)
}

// loop serves requests, that of a frame first, until one of them, or the socket, ends the connection; the error says why.
func (c *conn) loop(frame []byte, err error) error {
	for ; ; frame, err = c.next() {
		if err != nil {
			return err
		}
		c.doing.Store(handles)
		c.input.undispatched.Add(-int64(4 + len(frame))) // with its size prefix
		err := c.node.set.hooks.Serve(c, frame)
		if err == errUnknownApiVersions {
			c.input.end(true)
			err = c.write(protocol.ApiVersionsUnsupported())
		}
		if err != nil {
			return err
		}
		c.doing.Store(doesNothing)
		if why := c.lastAnswer.Load(); why != nil {
			c.shut(*why)
			return eventloop.ErrClosed
		}
		c.node.set.Loop.Notify()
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
func (c *conn) touch() { c.active.Store(time.Now().UnixNano()) }

// Read reads from the socket, for the reader of frames.
func (c *conn) Read(b []byte) (int, error) {
	n, err := c.input.Read(b)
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
func (c *conn) readFrame() ([]byte, error) {
	frame, err := c.frames.Next()
	var bad *wire.FrameError
	if errors.As(err, &bad) {
		err = badInput{err}
	}
	return frame, err
}

// next is the next frame: the one read ahead, or a fresh one. While that frame is still being read, the goroutine that reads it takes the
// connection over (errTakenOver), so that a request that was parked costs one change of goroutines and not two.
func (c *conn) next() ([]byte, error) {
	if ch := c.ahead; ch != nil {
		c.ahead = nil
		if c.reader.CompareAndSwap(readsAhead, takesOver) {
			return nil, errTakenOver
		}
		f := <-ch
		return f.frame, f.err
	}
	return c.readFrame()
}

// ReadAhead reads the next frame while a request is parked. The channel has the frame, or the end of the connection,
// when it comes; it is left full for next.
func (c *conn) ReadAhead() chan frameOrError {
	if c.ahead == nil {
		if c.aheadChan == nil {
			c.aheadChan = make(chan frameOrError, 1)
		}
		c.ahead = c.aheadChan
		c.reader.Store(readsAhead)
		c.node.set.Runner.Fork(c.aheadReader)
	}
	return c.ahead
}

// aheadReader is the goroutine of ReadAhead.
func (c *conn) aheadReader() {
	f, err := c.readFrame()
	if c.reader.CompareAndSwap(readsAhead, hasRead) {
		c.aheadChan <- frameOrError{f, err}
		return
	}
	c.end(c.loop(f, err))
}

// mayWait tells whether requests of an API may be parked for long.
func mayWait(k wire.Key) bool {
	switch k {
	case wire.Produce, wire.Fetch, wire.JoinGroup, wire.SyncGroup, wire.Heartbeat, wire.ConsumerGroupHeartbeat:
		return true
	}
	return false
}

// run calls a handler. One that fails unexpectedly answers the API's error form with UNKNOWN_SERVER_ERROR, as a real broker
// does, and the connection goes on; the stack goes to the log and fails a test.
func (r *request) run(rn *eventloop.Runner, fn handler) (a protocol.Response, err error) {
	defer func() {
		if p := recover(); p != nil {
			rn.Bug("%s v%d from %q: %v\n%s", r.key, r.version, r.client, p, debug.Stack())
			a, err = protocol.ErrorResponse(r.body, wire.UnknownServerError), nil
		}
	}()
	a, err = fn(r)
	if resp, ok := a.(kmsg.Response); ok && err == nil && r.key != wire.Produce && len(r.frame) > quotable && !wire.Writable(resp) {
		a = protocol.ErrorResponse(r.body, wire.UnknownServerError)
	}
	return a, err
}

// quotable is the size of requests whose errors may quote more than an answer can hold, which fails the request in Kafka, after it was handled. Those of a Produce,
// which are large every time, quote no text of its own.
const quotable = 8 << 10

// lent are the buffers in which answers are encoded, for the time of a write: a test has many connections, of which few write at once.
var lent = sync.Pool{New: func() any { b := make([]byte, 0, 4<<10); return &b }}

// largestLent is the size from which on a buffer isn't kept: one large answer must not stay in memory.
const largestLent = 64 << 10

// write sends an answer.
func (c *conn) write(a protocol.Response) error {
	if c.underway != nil || c.node.link.slow() {
		return c.send(a)
	}
	switch a := a.(type) {
	case nil:
		return nil
	case *wire.FetchResponse:
		parts := net.Buffers(c.fetch.Encode(c.header.CorrelationID, c.header.Version, a))
		_, err := parts.WriteTo(c.nc)
		return err
	case kmsg.Response:
		buf := lent.Get().(*[]byte)
		*buf = wire.AppendResponse((*buf)[:0], c.header.CorrelationID, a)
		_, err := c.nc.Write(*buf)
		if cap(*buf) <= largestLent {
			lent.Put(buf)
		}
		return err
	default:
		panic(fmt.Sprintf("broker: an answer of type %T", a))
	}
}

// lastAnswerLimit bounds, in real time, how long a stopping broker waits for clients to take their answers.
const lastAnswerLimit = time.Second

// finish closes connections when the answer that each waits for is written.
func finish(conns []*conn, why string) {
	for _, c := range conns {
		c.lastAnswer.Store(&why)
		if c.doing.Load() == doesNothing {
			c.shut(why)
		}
	}
	if len(conns) == 0 {
		return
	}
	late := time.NewTimer(lastAnswerLimit)
	defer late.Stop()
	for _, c := range conns {
		select {
		case <-c.done:
		case <-late.C:
			return
		}
	}
}

// shut closes the connection. why goes to the log, and to whoever asks for the reason; the first one counts.
func (c *conn) shut(why string) {
	c.closeOnce.Do(func() {
		c.reason.Store(&why)
		c.cancel()
		c.nc.Close()
		if c.node.set.Log.Enabled(context.Background(), slog.LevelDebug) {
			c.node.set.Log.Debug("connection closed", "client", c.clientID(), "remote", c.nc.RemoteAddr().String(), "reason", why)
		}
	})
}

func (c *conn) clientID() string {
	if id := c.lastClient.Load(); id != nil {
		return *id
	}
	return ""
}

// hostOf is a client's address in Kafka's notation, "/127.0.0.1".
func hostOf(a net.Addr) string {
	if t, ok := a.(*net.TCPAddr); ok && t.Zone == "" {
		return "/" + t.IP.String()
	}
	if host, _, err := net.SplitHostPort(a.String()); err == nil {
		return "/" + host
	}
	return "/" + a.String()
}

// splitAddr is host and port of an address such as 127.0.0.1:9092.
func splitAddr(addr string) (string, int32, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return "", 0, err
	}
	p, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return "", 0, fmt.Errorf("port %q is not a number from 0 to 65535", port)
	}
	return host, int32(p), nil
}
