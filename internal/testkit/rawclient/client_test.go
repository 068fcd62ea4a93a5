package rawclient

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"os"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// cannedConn discards writes and serves reads from a reader.
type cannedConn struct {
	net.Conn
	input io.Reader
}

func (c cannedConn) Read(p []byte) (int, error)    { return c.input.Read(p) }
func (cannedConn) Write(p []byte) (int, error)     { return len(p), nil }
func (cannedConn) SetReadDeadline(time.Time) error { return nil }

// frame returns a response frame.
func frame(correlationID uint32, rest ...byte) []byte {
	b := binary.BigEndian.AppendUint32(nil, uint32(4+len(rest)))
	return append(binary.BigEndian.AppendUint32(b, correlationID), rest...)
}

// failure runs fn with a client that reads input, and returns the message that failed its test.
func failure(t *testing.T, input io.Reader, fn func(*Client)) string {
	return faketb.FatalMessage(t, func(tb testing.TB) { fn(New(tb, cannedConn{input: input}, "test")) })
}

func TestPipelinedResponsesSkipProduceWithoutAcks(t *testing.T) {
	c := New(t, cannedConn{input: bytes.NewReader(append(frame(1, 0, 25), frame(3, 0, 27)...))}, "test")
	heartbeat := &kmsg.HeartbeatRequest{}
	c.Send(heartbeat)
	c.Send(&kmsg.ProduceRequest{Version: 9, Acks: 0})
	c.Send(heartbeat)
	require.EqualValues(t, 25, c.Receive(heartbeat).(*kmsg.HeartbeatResponse).ErrorCode)
	require.EqualValues(t, 27, c.Receive(heartbeat).(*kmsg.HeartbeatResponse).ErrorCode)
	_, err := c.Try(heartbeat)
	require.ErrorIs(t, err, io.EOF)
}

func TestMalformedResponseFailsTheTest(t *testing.T) {
	for want, input := range map[string][]byte{
		"correlation ID 2, want 1":  frame(2, 0, 0),
		"frame of -1 bytes":         {0xff, 0xff, 0xff, 0xff},
		"frame of 2147483647 bytes": {0x7f, 0xff, 0xff, 0xff},
		"frame of 0 bytes":          {0, 0, 0, 0},
		"malformed response":        frame(1, 0), // half an error code
	} {
		require.Contains(t, failure(t, bytes.NewReader(input), func(c *Client) { _, _ = c.Try(&kmsg.HeartbeatRequest{}) }), want)
	}
	require.Contains(t, failure(t, bytes.NewReader(frame(1)), func(c *Client) { _, _ = c.Try(&kmsg.ProduceRequest{}) }), "no request is pending")
	_, err := Decode(&kmsg.HeartbeatRequest{Version: 4}, 1, frame(1, 1, 0, 0, 0, 0, 0, 0, 0)[4:])
	require.ErrorContains(t, err, "tagged fields in the header")
}

func TestAwaitClosedRejectsTimeout(t *testing.T) {
	await := func(c *Client) { c.AwaitClosed() }
	require.Empty(t, failure(t, iotest.ErrReader(io.EOF), await))
	require.Contains(t, failure(t, iotest.ErrReader(os.ErrDeadlineExceeded), await), "still open")
}
