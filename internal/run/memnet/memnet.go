// Package memnet implements an in-process network, with listeners and connections but no sockets.
// It waits on channels and never on a lock, so it can run inside a testing/synctest bubble.
package memnet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"sync"
	"syscall"
	"time"
)

// Network is a set of listeners that clients can dial by address.
type Network struct {
	mu        sync.Mutex
	listeners map[string]*Listener // by address
	nextPort  int
}

// New returns an empty network.
func New() *Network {
	return &Network{listeners: map[string]*Listener{}, nextPort: 9092}
}

// Listen opens a listener. Port 0 selects a free port, starting at 9092.
func (n *Network) Listen(addr string) (net.Listener, error) {
	host, given, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	port, err := strconv.ParseUint(given, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("port %q is not a number from 0 to 65535", given)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for port == 0 {
		at := net.JoinHostPort(host, strconv.Itoa(n.nextPort))
		if n.listeners[at] == nil {
			port = uint64(n.nextPort)
		}
		n.nextPort++
	}
	l := &Listener{
		network: n, addr: address(net.JoinHostPort(host, strconv.FormatUint(port, 10))),
		accepts: make(chan *Conn), done: make(chan struct{}), interrupt: make(chan struct{}, 1),
	}
	if n.listeners[string(l.addr)] != nil {
		return nil, fmt.Errorf("listen %s: %w", l.addr, syscall.EADDRINUSE)
	}
	n.listeners[string(l.addr)] = l
	return l, nil
}

// DialContext connects to a listener of this network by its address.
func (n *Network) DialContext(ctx context.Context, addr string) (net.Conn, error) {
	n.mu.Lock()
	l := n.listeners[addr]
	n.nextPort++
	from := address(net.JoinHostPort("127.0.0.1", strconv.Itoa(40000+n.nextPort%20000)))
	n.mu.Unlock()
	if l == nil {
		return nil, &net.OpError{Op: "dial", Net: "memory", Addr: address(addr), Err: syscall.ECONNREFUSED}
	}
	client, server := Pipe()
	client.local, client.remote = from, l.addr
	server.local, server.remote = l.addr, from
	select {
	case l.accepts <- server:
		return client, nil
	case <-l.done:
		return nil, &net.OpError{Op: "dial", Net: "memory", Addr: l.addr, Err: syscall.ECONNREFUSED}
	case <-ctx.Done():
		return nil, &net.OpError{Op: "dial", Net: "memory", Addr: l.addr, Err: ctx.Err()}
	}
}

// address is HOST:PORT.
type address string

func (address) Network() string  { return "memory" }
func (a address) String() string { return string(a) }

// Listener is the net.Listener that Listen returns.
type Listener struct {
	network   *Network
	addr      address
	accepts   chan *Conn
	interrupt chan struct{} // capacity 1
	once      sync.Once
	done      chan struct{}
}

func (l *Listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.accepts:
		return c, nil
	case <-l.interrupt:
		return nil, os.ErrDeadlineExceeded
	case <-l.done:
		return nil, &net.OpError{Op: "accept", Net: "memory", Addr: l.addr, Err: net.ErrClosed}
	}
}

// Interrupt makes the current or a later call of Accept return os.ErrDeadlineExceeded.
func (l *Listener) Interrupt() {
	select {
	case l.interrupt <- struct{}{}:
	default:
	}
}

func (l *Listener) Close() error {
	l.once.Do(func() {
		l.network.mu.Lock()
		delete(l.network.listeners, string(l.addr))
		l.network.mu.Unlock()
		close(l.done)
	})
	return nil
}

func (l *Listener) Addr() net.Addr { return l.addr }

// Conn is one end of a connection. It reads from one pipe and writes to the other.
type Conn struct {
	in, out       *pipe
	local, remote address
}

// Pipe returns both ends of a connection without addresses.
func Pipe() (*Conn, *Conn) {
	up, down := newPipe(), newPipe()
	return &Conn{in: down, out: up}, &Conn{in: up, out: down}
}

func (c *Conn) Read(b []byte) (int, error)  { return c.in.read(b) }
func (c *Conn) Write(b []byte) (int, error) { return c.out.write(b) }

// Close closes both directions. The peer can still read the bytes that were already written.
func (c *Conn) Close() error {
	c.out.closeWrite()
	c.in.closeRead()
	return nil
}

// Ended reports whether the peer has closed the connection and all its bytes have been read.
func (c *Conn) Ended() bool {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	return c.in.eof && c.in.at == len(c.in.buf)
}

// PeerClosed reports whether the other end has closed the connection, even if bytes are unread.
func (c *Conn) PeerClosed() bool {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	return c.in.eof
}

// Readable reports whether unread bytes are queued.
func (c *Conn) Readable() bool { return c.Unread() > 0 }

// Full reports whether a write would block until the peer reads.
func (c *Conn) Full() bool {
	c.out.mu.Lock()
	defer c.out.mu.Unlock()
	return len(c.out.buf)-c.out.at >= PipeBuffer
}

// Unread returns the number of queued bytes.
func (c *Conn) Unread() int {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	return len(c.in.buf) - c.in.at
}

// WaitReadable blocks until unread bytes are queued, or returns the error that Read would.
func (c *Conn) WaitReadable() error {
	c.in.mu.Lock()
	defer c.in.mu.Unlock()
	return c.in.waitFor(1)
}

func (c *Conn) LocalAddr() net.Addr  { return c.local }
func (c *Conn) RemoteAddr() net.Addr { return c.remote }

func (c *Conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}
func (c *Conn) SetReadDeadline(t time.Time) error  { return c.in.setDeadline(&c.in.readDeadline, t) }
func (c *Conn) SetWriteDeadline(t time.Time) error { return c.out.setDeadline(&c.out.writeDeadline, t) }
