package wire

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
)

const (
	// readAhead is the size of a connection's read buffer. Most requests fit in one read, including
	// a Produce request with a record of 1 KiB.
	readAhead = 2 << 10
	// minPrealloc is the most that a new connection allocates for a frame before its bytes arrive.
	minPrealloc = 16 << 10
	// maxPrealloc is the same limit for a connection that has sent large frames.
	maxPrealloc = 32 << 20
)

// FrameReader splits a connection's bytes into frames. A frame is an int32 size followed by that
// many bytes.
//
// The declared size alone never causes a large allocation. A frame's buffer grows as its bytes
// arrive, and the sizes of the connection's recent frames limit its initial size.
type FrameReader struct {
	// Reserve, if set, is called before a large buffer is allocated. Next returns its error.
	Reserve func(bytes int) error

	r        *bufio.Reader
	limit    atomic.Int32
	prealloc int // the most bytes to allocate for a frame before they arrive
}

// NewFrameReader returns a reader for frames of at most limit bytes (socket.request.max.bytes).
func NewFrameReader(r io.Reader, limit int32) *FrameReader {
	f := &FrameReader{r: bufio.NewReaderSize(r, readAhead), prealloc: minPrealloc}
	f.SetLimit(limit)
	return f
}

// SetLimit changes the maximum frame size. It may be called while Next waits for a frame.
func (f *FrameReader) SetLimit(limit int32) { f.limit.Store(limit) }

// Next returns the next frame without its size prefix. The caller owns the slice. The error is
// io.EOF if the input ends between frames, io.ErrUnexpectedEOF if it ends inside a frame, and a
// [*FrameError] for an invalid size.
func (f *FrameReader) Next() ([]byte, error) {
	head, err := f.r.Peek(4)
	if err != nil {
		if err == io.EOF && len(head) > 0 {
			err = io.ErrUnexpectedEOF
		}
		return nil, err
	}
	announced := int32(binary.BigEndian.Uint32(head))
	if limit := f.limit.Load(); announced <= 0 || announced > limit {
		return nil, &FrameError{announced, limit}
	}
	if _, err := f.r.Discard(4); err != nil {
		return nil, err
	}
	size := int(announced)
	var buf []byte
	for next := min(size, f.prealloc); len(buf) < size; next = min(size, 2*next) {
		if next > minPrealloc && f.Reserve != nil {
			if err := f.Reserve(next); err != nil {
				return nil, err
			}
		}
		grown := make([]byte, next)
		// bufio bypasses its own buffer for large reads.
		if _, err := io.ReadFull(f.r, grown[copy(grown, buf):]); errors.Is(err, io.EOF) {
			return nil, io.ErrUnexpectedEOF
		} else if err != nil {
			return nil, err
		}
		buf = grown
	}
	// prealloc decays slowly, because a producer sends small frames between its large ones. After
	// a quick decay, each large frame would be copied several times as its buffer grows.
	f.prealloc = min(max(2*size, f.prealloc-f.prealloc/64, minPrealloc), maxPrealloc)
	return buf, nil
}

// FrameError reports a frame size that is zero, negative or over the limit.
type FrameError struct{ Size, Limit int32 }

func (e *FrameError) Error() string {
	return fmt.Sprintf("frame of %d bytes announced, 1 to %d are allowed", e.Size, e.Limit)
}
