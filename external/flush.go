package external

import (
	"errors"
	"os"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

// TCP delivers what a program has written before its exit. This file makes a proxy do the same. The
// flush precedes the end of the incarnation's context, so it omits what is written after that.

const (
	// flushLimit bounds a flush, in case a server does not read or a leaked goroutine keeps writing.
	// On a busy machine, the megabytes that a socket can hold take over a second.
	flushLimit = 5 * time.Second
	// After a read of bulkSize, more bytes may be in the client's socket. They arrive within bulkGap,
	// which covers TCP's timers for a delayed acknowledgement and for a closed window.
	bulkSize = 16 << 10
	bulkGap  = 250 * time.Millisecond
)

var (
	// longAgo is a deadline that interrupts a blocked call.
	longAgo = time.Unix(1, 0)
	// errFlushed means that a process which has exited has nothing more to forward on a connection.
	errFlushed = errors.New("the connection is flushed")
)

// flush returns when the proxy has forwarded all that the process wrote before its exit.
func (x *proxy) flush() {
	if x.p.Context().Err() != nil {
		return
	}
	defer core.AwaitServer(x.p, x.name)()
	if !sockets.Linux {
		sockets.FlushLoopback()
	}
	x.noteExit()
	_ = x.listener.SetDeadline(longAgo)
	done := make(chan struct{})
	go func() {
		x.unflushed.Wait()
		close(done)
	}()
	concurrent.ClosedWithin(done, min(flushLimit, core.ReactionLimit(x.p)))
}

// beginFlush interrupts the wait for a request, and stops the delivery of responses.
func (r *relay) beginFlush() {
	_ = r.client.SetDeadline(longAgo)
	close(r.exited)
}

// readRequest reads from the client. After the exit, it returns errFlushed instead of waiting, because
// a function may return without closing its connections.
func (r *relay) readRequest(buf []byte) (n int, err error) {
	defer func() {
		if n >= bulkSize {
			r.isBulk.Store(true)
		}
	}()
	if !concurrent.Closed(r.exited) {
		n, err = r.client.Read(buf)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return n, err
		}
		r.await(r.exited)
	}
	for mayHaveMore := r.isBulk.Load(); mayHaveMore || sockets.HasUnread(r.client); mayHaveMore = false {
		_ = r.client.SetReadDeadline(time.Now().Add(bulkGap))
		n, err = r.client.Read(buf)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return n, err
		}
	}
	return 0, errFlushed
}

// end is like cut, but keeps the bytes of a complete flush.
func (r *relay) end() {
	if concurrent.Closed(r.exited) && concurrent.Closed(r.forwarded) {
		_ = r.server.Close() // unlike a reset, this lets the system send the remaining bytes
	}
	r.cut()
}
