package kfake

import (
	"bytes"
	"context"
	"io"
	"net"
	"strconv"
	"sync"
	"syscall"
)

// VirtualNetwork connects clients and brokers in memory, so that they can run in a testing/synctest
// bubble. Give its Listen to [ListenFn] and its DialContext to the clients. Only the port of an
// address matters. The zero value is ready to use, and must not be copied afterwards.
type VirtualNetwork struct {
	mu        sync.Mutex
	listeners map[int]*virtualListener // by port
	lastPort  int                      // of those that Listen has chosen, above firstFreePort
}

const firstFreePort = 49152

// Listen opens a listener on the port of address. Port 0 takes a free one.
func (s *VirtualNetwork) Listen(_, address string) (net.Listener, error) {
	port, err := portOf(address)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for tries := 0; port == 0 && tries < 1<<16-firstFreePort; tries++ {
		s.lastPort = (s.lastPort + 1) % (1<<16 - firstFreePort)
		if s.listeners[firstFreePort+s.lastPort] == nil {
			port = firstFreePort + s.lastPort
		}
	}
	if port == 0 || s.listeners[port] != nil {
		return nil, &net.OpError{Op: "listen", Net: "tcp", Addr: virtualAddr(port), Err: syscall.EADDRINUSE}
	}
	if s.listeners == nil {
		s.listeners = map[int]*virtualListener{}
	}
	l := &virtualListener{network: s, port: port, conns: make(chan net.Conn), closed: make(chan struct{})}
	s.listeners[port] = l
	return l, nil
}

// DialContext connects to the listener on the port of address.
func (s *VirtualNetwork) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	port, err := portOf(address)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	l := s.listeners[port]
	s.mu.Unlock()
	err = syscall.ECONNREFUSED
	if l != nil {
		client, clientRelay := net.Pipe()
		server, serverRelay := net.Pipe()
		select {
		case l.conns <- server:
			relay(clientRelay, serverRelay)
			return client, nil
		case <-l.closed:
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	return nil, &net.OpError{Op: "dial", Net: "tcp", Addr: virtualAddr(port), Err: err}
}

// relay joins two pipes, and buffers what the client writes. A pipe alone would block the client
// while the broker is busy with an earlier request, which a socket does not.
func relay(client, server net.Conn) {
	chunks := make(chan []byte, 256)
	go func() {
		defer close(chunks)
		for buf := make([]byte, 32<<10); ; {
			n, err := client.Read(buf)
			if err != nil {
				return
			}
			chunks <- bytes.Clone(buf[:n])
		}
	}()
	go func() {
		defer server.Close()
		for chunk := range chunks {
			if _, err := server.Write(chunk); err != nil {
				client.Close()
			}
		}
	}()
	go func() {
		defer client.Close()
		if _, err := io.Copy(client, server); err != nil {
			_, _ = io.Copy(io.Discard, server) // the client has gone, but its requests still arrive
		}
	}()
}

func portOf(address string) (int, error) {
	_, text, err := net.SplitHostPort(address)
	if err != nil {
		return 0, err
	}
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0, &net.AddrError{Err: "invalid port", Addr: address}
	}
	return int(port), nil
}

type virtualAddr int

func (virtualAddr) Network() string  { return "tcp" }
func (a virtualAddr) String() string { return "localhost:" + strconv.Itoa(int(a)) }

type virtualListener struct {
	network *VirtualNetwork
	port    int
	conns   chan net.Conn
	closed  chan struct{}
}

func (l *virtualListener) Addr() net.Addr { return virtualAddr(l.port) }

func (l *virtualListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *virtualListener) Close() error {
	l.network.mu.Lock()
	defer l.network.mu.Unlock()
	if l.network.listeners[l.port] == l {
		delete(l.network.listeners, l.port)
		close(l.closed)
	}
	return nil
}
