package transport

import (
	"fmt"
	"syscall"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

// StillConnected returns the client ID and address of each open connection, sorted. It waits up to
// timeout for the broker to notice connections that clients have just closed.
func (ns *Servers) StillConnected(timeout time.Duration) []string {
	conns := ns.Connections()
	if len(conns) == 0 {
		return nil
	}
	ns.AwaitArrivals()
	limit := make(chan struct{})
	timer := time.AfterFunc(timeout, func() { close(limit) })
	defer timer.Stop()
	var left []string
	for _, cn := range conns {
		if cn.Abandoned() {
			continue
		}
		select {
		case <-cn.done:
		case <-limit:
			if cn.IsOpen() && !cn.Abandoned() {
				left = append(left, fmt.Sprintf("%q (%s)", cn.ClientID(), cn.nc.RemoteAddr()))
			}
		}
	}
	sorted.Sort(left)
	return left
}

// Abandoned reports whether the client has closed the connection, even if the reader has not
// noticed. The reader can be blocked by a fetch for up to fetch.max.wait.ms, and more requests can
// be queued between that fetch and the end of the input.
func (c *Conn) Abandoned() bool {
	if mem, ok := c.nc.(*memnet.Conn); ok {
		return mem.PeerClosed()
	}
	if c.ClosedByPeer() {
		return true
	}
	sc, socket := c.nc.(syscall.Conn)
	if socket && hungUp(sc) {
		return true
	}
	// The reader may have noticed in the meantime, and a socket that it has closed tells nothing.
	return !c.IsOpen() && c.DroppedAt().IsZero()
}
