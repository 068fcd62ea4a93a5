package transport

import (
	"bufio"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"time"
)

const (
	recordHeaderBytes = 5
	maxRecordBytes    = 16 << 10 // of plaintext
)

// tlsStream is the TLS layer of a connection. It leaves no unread bytes inside crypto/tls, where
// a Drain could not see them: it passes one record at a time and takes all of its plaintext.
type tlsStream struct {
	*tls.Conn
	input     *input
	plaintext *bufio.Reader
	out       *bufio.Writer // nil before the first Fetch
}

func newTLSStream(raw net.Conn, in *input, config *tls.Config) *tlsStream {
	tc := tls.Server(&recordConn{Conn: raw, input: in}, config)
	return &tlsStream{Conn: tc, input: in, plaintext: bufio.NewReaderSize(tc, maxRecordBytes)}
}

func (s *tlsStream) Read(b []byte) (int, error) {
	before := s.plaintext.Buffered()
	n, err := s.plaintext.Read(b)
	s.input.undispatched.Add(int64(s.plaintext.Buffered() - before))
	return n, err
}

// writeParts joins small parts, each of which would otherwise cost a record and a system call.
func (s *tlsStream) writeParts(parts [][]byte) error {
	if s.out == nil {
		s.out = bufio.NewWriterSize(s.Conn, maxRecordBytes)
	}
	for _, part := range parts {
		_, _ = s.out.Write(part) // Flush returns the error
	}
	return s.out.Flush()
}

// recordConn never reads past the end of the current TLS record.
type recordConn struct {
	net.Conn
	input  io.Reader
	header [recordHeaderBytes]byte
	filled int // bytes of the header read so far
	body   int // bytes of the body still to read
}

func (c *recordConn) Read(b []byte) (int, error) {
	if c.body > 0 {
		n, err := c.input.Read(b[:min(len(b), c.body)])
		c.body -= n
		return n, err
	}
	n, err := c.input.Read(b[:min(len(b), recordHeaderBytes-c.filled)])
	if c.filled += copy(c.header[c.filled:], b[:n]); c.filled == recordHeaderBytes {
		c.filled, c.body = 0, int(binary.BigEndian.Uint16(c.header[3:]))
	}
	return n, err
}

// handshake completes TLS and returns the principal that it establishes.
func (c *Conn) handshake() (principal string, err error) {
	stream := c.tls // an aborted callback can outlive releaseBuffers
	c.Waits(ForCallback, nil)
	defer c.Continues()
	if !c.server.set.Runner.RunCallback("a function of the TLS configuration", func() func() {
		result := stream.Handshake()
		return func() { err = result }
	}) {
		return "", errors.New("the TLS handshake was aborted")
	}
	if err == nil {
		principal, err = c.Listener.Principal(c.tls.ConnectionState())
	}
	if err != nil && c.IsOpen() {
		c.Diagnose(c.Listener.DiagnoseHandshake(err))
		c.linger()
	}
	return principal, err
}

// linger lets the client read a TLS alert. Closing a socket with unread input would reset it, and
// the client would report the reset instead.
func (c *Conn) linger() {
	if tcp, ok := c.nc.(*net.TCPConn); ok && tcp.CloseWrite() == nil && tcp.SetReadDeadline(time.Now().Add(drainTimeout)) == nil {
		_, _ = io.CopyN(io.Discard, &c.input, 4*maxRecordBytes) // the connection ends either way
	}
}
