package memnet

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// PipeBuffer is the number of bytes that each direction of a connection buffers. As on a socket, a
// write blocks while the buffer is full.
const PipeBuffer = 256 << 10

// pipe is one direction of a connection.
type pipe struct {
	mu            sync.Mutex
	buf           []byte // buf[at:] holds the unread bytes
	at            int
	changed       chan struct{} // closed at the next change; nil if no goroutine is waiting
	readDeadline  time.Time     // a zero deadline means none
	writeDeadline time.Time
	eof           bool // the writing end is closed
	reset         bool // the reading end is closed
}

func newPipe() *pipe { return &pipe{} }

// notify wakes all waiting goroutines. The caller must hold p.mu.
func (p *pipe) notify() {
	if p.changed != nil {
		close(p.changed)
		p.changed = nil
	}
}

// wait releases p.mu until the pipe changes or the deadline passes.
func (p *pipe) wait(deadline time.Time) {
	if p.changed == nil {
		p.changed = make(chan struct{})
	}
	changed := p.changed
	p.mu.Unlock()
	defer p.mu.Lock()
	if deadline.IsZero() {
		<-changed
		return
	}
	t := time.NewTimer(time.Until(deadline))
	defer t.Stop()
	select {
	case <-changed:
	case <-t.C:
	}
}

func passed(deadline time.Time) bool { return !deadline.IsZero() && !time.Now().Before(deadline) }

// waitFor blocks until n bytes can be read. The caller must hold p.mu.
func (p *pipe) waitFor(n int) error {
	for {
		switch {
		case p.reset:
			return net.ErrClosed
		case passed(p.readDeadline):
			return os.ErrDeadlineExceeded
		case len(p.buf)-p.at >= n:
			return nil
		case p.eof:
			return io.EOF
		}
		p.wait(p.readDeadline)
	}
}

func (p *pipe) read(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.waitFor(min(len(b), 1)); err != nil {
		return 0, err
	}
	n := copy(b, p.buf[p.at:])
	if p.at += n; p.at == len(p.buf) {
		p.at = 0
		if p.buf = p.buf[:0]; cap(p.buf) > PipeBuffer {
			p.buf = nil
		}
	}
	p.notify()
	return n, nil
}

func (p *pipe) write(b []byte) (written int, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for {
		switch {
		case p.eof:
			return written, net.ErrClosed
		case p.reset:
			// Clients retry a write that fails with a socket's error.
			return written, os.NewSyscallError("write", syscall.EPIPE)
		case passed(p.writeDeadline):
			return written, os.ErrDeadlineExceeded
		case len(b) == 0:
			return written, nil
		}
		if room := PipeBuffer - (len(p.buf) - p.at); room > 0 {
			if p.at > 0 && len(p.buf)+min(room, len(b)) > cap(p.buf) {
				p.buf = p.buf[:copy(p.buf, p.buf[p.at:])]
				p.at = 0
			}
			n := min(room, len(b))
			p.buf = append(p.buf, b[:n]...)
			b = b[n:]
			written += n
			p.notify()
			continue
		}
		p.wait(p.writeDeadline)
	}
}

func (p *pipe) closeWrite() {
	p.mu.Lock()
	p.eof = true
	p.notify()
	p.mu.Unlock()
}

func (p *pipe) closeRead() {
	p.mu.Lock()
	p.reset, p.buf, p.at = true, nil, 0
	p.notify()
	p.mu.Unlock()
}

func (p *pipe) setDeadline(which *time.Time, t time.Time) error {
	p.mu.Lock()
	*which = t
	p.notify()
	p.mu.Unlock()
	return nil
}
