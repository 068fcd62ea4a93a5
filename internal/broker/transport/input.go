package transport

import (
	"net"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

// input reads from a raw connection and tracks whether the client has written anything that the
// broker has not processed. It belongs below any layer that buffers or decrypts.
type input struct {
	source    source
	changed   func()       // called when drained may have become true
	isWatched *atomic.Bool // changed is also wanted when awaitsClient may have become true

	// undispatched counts the bytes given to the frame reader whose request has not begun.
	undispatched atomic.Int64
	bytes        atomic.Int64 // read from the raw connection
	responses    atomic.Int64
	produces     atomic.Int64 // Produce requests that have begun

	// mu makes a read from the source and the update of buffered atomic, so that drained never
	// misses bytes between the socket and a handler. It is not held while a read blocks.
	mu        sync.Mutex
	buffered  bool // bytes were read that may hold an unprocessed request
	isReading bool // a read has begun, and has consumed nothing yet
	handling  bool
	key       wire.Key // of the current request, if handling
}

// source is the platform's part of an input.
type source interface {
	// read blocks like io.Reader. It sets input.buffered no later than it consumes bytes.
	read(b []byte) (int, error)
	// readable reports whether unread bytes are queued.
	readable() bool
	// unread returns their number. See sockets.Unread for other systems than Linux.
	unread() int
}

func (in *input) init(raw net.Conn, changed func(), isWatched *atomic.Bool) {
	in.changed, in.isWatched = changed, isWatched
	if mem, ok := raw.(*memnet.Conn); ok {
		in.source = memorySource{in, mem}
	} else {
		in.source = newSocketSource(in, raw)
	}
}

// Read implements io.Reader.
func (in *input) Read(b []byte) (int, error) {
	if in.beginRead() || in.isWatched.Load() {
		in.changed()
	}
	n, err := in.source.read(b)
	in.bytes.Add(int64(n))
	faketime.NoteTransfer(n)
	return n, err
}

// arrived returns the number of bytes that have come from the client, including the unread ones.
func (in *input) arrived() int64 { return in.bytes.Load() + int64(in.source.unread()) }

// beginRead reports whether it has cleared buffered.
func (in *input) beginRead() (hasCleared bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.isReading = true
	// The layers above ask for more only when they hold no complete request.
	hasCleared = in.buffered && in.undispatched.Load() == 0
	in.buffered = in.buffered && !hasCleared
	return hasCleared
}

// noteBytes is called no later than a read consumes bytes.
func (in *input) noteBytes() {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.buffered, in.isReading = true, false
}

// awaitsClient reports whether a read waits for bytes that the client has not written.
func (in *input) awaitsClient() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.isReading && !in.source.readable()
}

// begin records that a request is being handled. expectsResponse is false for acks=0.
func (in *input) begin(key wire.Key, expectsResponse bool) {
	if key == wire.Produce {
		in.produces.Add(1)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.handling, in.key = true, key
	if expectsResponse && in.undispatched.Load() == 0 {
		in.buffered = false
	}
}

// end records that the current request has taken effect. Its response is not written yet.
func (in *input) end(responds bool) {
	if responds {
		in.responses.Add(1)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.handling = false
}

// drained reports whether every request written so far has begun and every Produce has finished.
// It also reports true while progress depends on other members of a group.
func (in *input) drained() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.handling {
		switch in.key {
		case wire.Produce:
			return false
		case wire.JoinGroup, wire.SyncGroup:
			return true
		}
	}
	return !in.buffered && !in.source.readable()
}

// hasBacklog reports whether the client has written anything after the current request.
func (in *input) hasBacklog() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.undispatched.Load() > 0 || in.source.readable()
}

// inUse reports whether a request is arriving or being handled.
func (in *input) inUse() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.handling || in.buffered || in.source.readable()
}

type memorySource struct {
	in   *input
	conn *memnet.Conn
}

func (s memorySource) read(b []byte) (int, error) {
	if err := s.conn.WaitReadable(); err != nil {
		return 0, err
	}
	s.in.noteBytes()
	return s.conn.Read(b)
}

func (s memorySource) readable() bool { return s.conn.Readable() }
func (s memorySource) unread() int    { return s.conn.Unread() }

// opaqueSource is a connection whose queue cannot be inspected. Its bytes count once they are read.
type opaqueSource struct {
	in   *input
	conn net.Conn
}

func (s opaqueSource) read(b []byte) (int, error) {
	n, err := s.conn.Read(b)
	if n > 0 {
		s.in.noteBytes()
	}
	return n, err
}

func (opaqueSource) readable() bool { return false }
func (opaqueSource) unread() int    { return 0 }
