package transport

import (
	"fmt"
	"io"
	"net"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// bufferPool holds the buffers for encoding responses. A connection uses one only during a write,
// because a test has many connections and few of them write at once.
var bufferPool = sync.Pool{New: func() any { b := make([]byte, 0, 4<<10); return &b }}

// maxPooledBytes is the size of the largest buffer that is reused. One large response must not stay
// in memory.
const maxPooledBytes = 64 << 10

// write sends the response to a request. r is nil if the request could not be decoded.
func (c *Conn) write(r *Request, a protocol.Response) error {
	if !c.beginResponse() {
		return eventloop.ErrClosed
	}
	if c.sendQueue != nil || c.server.link.slow() {
		return c.send(r, a)
	}
	switch a := a.(type) {
	case nil:
		return nil
	case *wire.FetchResponse:
		return c.writeParts(c.fetch.Encode(c.header.CorrelationID, c.header.Version, a))
	case *wire.ShareFetchResponse:
		return c.writeParts(a.Encode(c.header.CorrelationID))
	case kmsg.Response:
		buf := bufferPool.Get().(*[]byte)
		var err error
		if *buf, err = c.encode((*buf)[:0], a); err == nil {
			err = c.writeFrame(c.currentTurn(), c.out, *buf)
		}
		if cap(*buf) <= maxPooledBytes {
			bufferPool.Put(buf)
		}
		return err
	default:
		panic(fmt.Sprintf("broker: unexpected response type %T", a))
	}
}

// encodeError is a response that cannot be encoded. Nothing of it has been sent.
type encodeError struct{ error }

func (c *Conn) encode(dst []byte, resp kmsg.Response) ([]byte, error) {
	dst, err := wire.AppendResponse(dst, c.header.CorrelationID, resp)
	if err != nil {
		return dst, encodeError{fmt.Errorf("the response cannot be encoded: %w", err)}
	}
	return dst, nil
}

// writeFrame writes an encoded response to out.
func (c *Conn) writeFrame(t turn, out io.Writer, frame []byte) error {
	rest, err := c.awaitTurn(t, out, frame)
	if err != nil {
		return err
	}
	faketime.NoteTransfer(len(rest))
	_, err = out.Write(rest)
	return err
}

func (c *Conn) writeParts(parts net.Buffers) error {
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	rest, err := c.awaitTurn(c.currentTurn(), c.out, parts[0])
	if err != nil {
		return err
	}
	parts[0] = rest
	faketime.NoteTransfer(size)
	if c.tls != nil {
		return c.tls.writeParts(parts)
	}
	_, err = parts.WriteTo(c.nc)
	return err
}

// Respond finishes a request with its handler's result. It encodes and writes the response, or
// returns the error that closes the connection.
func (c *Conn) Respond(r *Request, resp protocol.Response, err error) error {
	c.server.set.decoding.release(c.cost)
	if err != nil {
		return err
	}
	if resp != nil && wire.NoAcks(r.Body) {
		return NoResponse("a Produce with acks 0 failed; there is no other way to tell")
	}
	c.mute = r.Throttle
	c.input.end(resp != nil)
	err = c.write(r, resp)
	if _, failed := err.(encodeError); failed { // as in Kafka, only this request fails
		c.server.set.Log.Warn("request failed with UNKNOWN_SERVER_ERROR", "api", r.Key.String(), "client", r.ClientID, "reason", err.Error())
		err = c.write(r, protocol.ErrorResponse(r.Body, wire.UnknownServerError))
	}
	return err
}
