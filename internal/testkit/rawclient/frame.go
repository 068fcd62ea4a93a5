// Package rawclient sends single Kafka requests from tests and tools. Unlike a client library, it
// uses the exact version and fields that it is given, and never retries or reconnects. Only Client
// needs a testing.TB.
//
// It does not use internal/kafka/wire, so a bug in the broker's framing cannot cancel itself out.
package rawclient

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ErrMalformed marks a response that arrived but is invalid, as opposed to an I/O error.
var ErrMalformed = errors.New("malformed response")

// maxFrame limits the memory that a corrupt size prefix can claim.
const maxFrame = 256 << 20

// Encode returns a request's frame, including the size prefix.
func Encode(clientID string, req kmsg.Request, correlationID int32) []byte {
	return kmsg.NewRequestFormatter(kmsg.FormatterClientID(clientID)).AppendRequest(nil, req, correlationID)
}

// ReadFrame reads one frame and returns it without the size prefix. It reuses buf, which may be nil.
func ReadFrame(r io.Reader, buf []byte) ([]byte, error) {
	var prefix [4]byte
	if _, err := io.ReadFull(r, prefix[:]); err != nil {
		return nil, err
	}
	size := int(int32(binary.BigEndian.Uint32(prefix[:])))
	if size < 0 || size > maxFrame {
		return nil, fmt.Errorf("%w: frame of %d bytes", ErrMalformed, size)
	}
	buf = slices.Grow(buf[:0], size)[:size]
	if _, err := io.ReadFull(r, buf); err != nil {
		return nil, err
	}
	return buf, nil
}

// Decode parses a frame from ReadFrame as the response to req. The response refers to the frame's bytes.
func Decode(req kmsg.Request, correlationID int32, frame []byte) (kmsg.Response, error) {
	header := 4
	if req.IsFlexible() && req.Key() != int16(kmsg.ApiVersions) {
		header++ // an empty tag section, which ApiVersions never has
	}
	if len(frame) < header {
		return nil, fmt.Errorf("%w: frame of %d bytes", ErrMalformed, len(frame))
	}
	if got := int32(binary.BigEndian.Uint32(frame)); got != correlationID {
		return nil, fmt.Errorf("%w: correlation ID %d, want %d", ErrMalformed, got, correlationID)
	}
	if header > 4 && frame[4] != 0 {
		return nil, fmt.Errorf("%w: tagged fields in the header", ErrMalformed)
	}
	resp := req.ResponseKind()
	if err := resp.ReadFrom(frame[header:]); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return resp, nil
}

// RoundTrip sends a request and reads its response. It is for code that must not fail the test,
// such as a process that the test crashes. It sets no deadline.
func RoundTrip(conn io.ReadWriter, clientID string, req kmsg.Request) (kmsg.Response, error) {
	const correlationID = 1
	if _, err := conn.Write(Encode(clientID, req, correlationID)); err != nil {
		return nil, err
	}
	frame, err := ReadFrame(conn, nil)
	if err != nil {
		return nil, err
	}
	return Decode(req, correlationID, frame)
}
