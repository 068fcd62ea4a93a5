package ports

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/sockets"
)

// Reserve calls closeSockets, which closes the open listeners, and keeps addrs taken until release is
// called. Unlike a Keeper, it works on every system and yields to no listener. It skips an address
// that another listener has.
func Reserve(addrs []netip.AddrPort, open []*net.TCPListener, closeSockets func()) (release func()) {
	for _, l := range open {
		sharePort(l)
	}
	var held []io.Closer
	var remaining []netip.AddrPort
	for _, addr := range addrs {
		if socket, err := bindOnly(addr, false); err == nil {
			held = append(held, socket)
		} else {
			remaining = append(remaining, addr)
		}
	}
	closeSockets()
	for _, addr := range remaining {
		if socket, err := listenAndReset(addr); err == nil {
			held = append(held, socket)
		}
	}
	return func() { closeAll(held) }
}

// listenAndReset takes a port and resets every connection to it. Its goroutine does not belong to
// the cluster, which may close first.
func listenAndReset(addr netip.AddrPort) (*net.TCPListener, error) {
	l, err := sockets.Listen(addr.String())
	if err != nil {
		return nil, err
	}
	socket := l.(*net.TCPListener)
	go func() {
		for {
			switch c, err := socket.AcceptTCP(); {
			case errors.Is(err, net.ErrClosed):
				return
			case err != nil: // such as too many open files
				time.Sleep(10 * time.Millisecond)
			default:
				_ = c.SetLinger(0)
				c.Close()
			}
		}
	}()
	return socket, nil
}
