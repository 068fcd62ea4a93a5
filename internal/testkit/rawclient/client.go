package rawclient

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Client is one connection of a test. It checks that responses arrive in the order of their
// requests. A test may also use the connection directly, for example to write half a frame.
// Only one goroutine at a time may send or receive.
type Client struct {
	net.Conn
	TB       testing.TB
	ClientID string        // may change between requests
	Timeout  time.Duration // for reading one response

	lastID  int32
	pending []int32 // correlation IDs of the requests that await a response, oldest first
	skipped []byte  // Skip's buffer
}

// New returns a client on conn. The caller closes the connection.
func New(tb testing.TB, conn net.Conn, clientID string) *Client {
	return &Client{Conn: conn, TB: tb, ClientID: clientID, Timeout: 20 * time.Second}
}

// Dial connects over TCP. The connection is closed when the test ends.
func Dial(tb testing.TB, addr, clientID string) *Client {
	tb.Helper()
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { conn.Close() })
	return New(tb, conn, clientID)
}

// Do sends a request and returns its response. Any error fails the test.
func (c *Client) Do(req kmsg.Request) kmsg.Response {
	c.TB.Helper()
	c.Send(req)
	return c.Receive(req)
}

// Try is like Do, but returns the error if the response cannot be read.
func (c *Client) Try(req kmsg.Request) (kmsg.Response, error) {
	c.TB.Helper()
	c.Send(req)
	return c.TryReceive(req)
}

// Send writes a request without waiting for its response. An error fails the test.
func (c *Client) Send(req kmsg.Request) {
	c.TB.Helper()
	c.lastID++
	if _, err := c.Write(Encode(c.ClientID, req, c.lastID)); err != nil {
		c.TB.Fatalf("sending %s: %v", describe(req), err)
	}
	if p, ok := req.(*kmsg.ProduceRequest); !ok || p.Acks != 0 {
		c.pending = append(c.pending, c.lastID)
	}
}

// Receive returns the response to the oldest pending request, which must have the API and version
// of req. Any error fails the test.
func (c *Client) Receive(req kmsg.Request) kmsg.Response {
	c.TB.Helper()
	resp, err := c.TryReceive(req)
	if err != nil {
		c.TB.Fatalf("reading the response to %s: %v", describe(req), err)
	}
	return resp
}

// TryReceive is like Receive, but returns I/O errors. A malformed response still fails the test,
// so that it is not mistaken for a closed connection.
func (c *Client) TryReceive(req kmsg.Request) (kmsg.Response, error) {
	c.TB.Helper()
	var resp kmsg.Response
	frame, id, err := c.next(nil)
	if err == nil {
		resp, err = Decode(req, id, frame)
	}
	if errors.Is(err, ErrMalformed) {
		c.TB.Fatalf("reading the response to %s: %v", describe(req), err)
	}
	return resp, err
}

// Skip reads a response without decoding it, and returns its size. Benchmarks use it.
func (c *Client) Skip() int {
	c.TB.Helper()
	var err error
	if c.skipped, _, err = c.next(c.skipped); err != nil {
		c.TB.Fatalf("reading a response: %v", err)
	}
	return len(c.skipped)
}

// AwaitClosed reads until the broker closes the connection, and returns the bytes that came first.
// It fails the test if the connection stays open.
func (c *Client) AwaitClosed() []byte {
	c.TB.Helper()
	_ = c.SetReadDeadline(time.Now().Add(c.Timeout)) // fails only on a closed connection
	rest, err := io.ReadAll(c.Conn)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		c.TB.Fatal("the connection is still open")
	}
	return rest
}

// next reads a frame and returns it with the correlation ID that it must have.
func (c *Client) next(buf []byte) (frame []byte, id int32, err error) {
	if err := c.SetReadDeadline(time.Now().Add(c.Timeout)); err != nil {
		return nil, 0, err
	}
	if frame, err = ReadFrame(c.Conn, buf); err != nil {
		return nil, 0, err
	}
	if len(c.pending) == 0 {
		return nil, 0, fmt.Errorf("%w: no request is pending", ErrMalformed)
	}
	id, c.pending = c.pending[0], c.pending[1:]
	return frame, id, nil
}

func describe(req kmsg.Request) string {
	return fmt.Sprintf("%s v%d", kmsg.NameForKey(req.Key()), req.GetVersion())
}
