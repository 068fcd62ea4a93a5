package transport

import (
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/fakekafka/fakekafka/internal/memnet"
)

// StillConnected names the clients that are connected: client id and address, sorted. One that has just closed its socket is given until
// patience to be noticed, and is not named.
func (ns *Servers) StillConnected(patience time.Duration) []string {
	var conns []*Conn
	for _, n := range ns.All() {
		conns = append(conns, n.Connections()...)
	}
	if len(conns) == 0 {
		return nil
	}
	limit := make(chan struct{})
	timer := time.AfterFunc(patience, func() { close(limit) })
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
	slices.Sort(left)
	return left
}

// Abandoned reports whether the client has closed the connection, even where its reader can't know: it stands behind a fetch that waits, for fetch.max.wait.ms,
// and requests that the client sent before it closed may wait behind that one.
func (c *Conn) Abandoned() bool {
	if mem, ok := c.nc.(*memnet.Conn); ok {
		return mem.PeerClosed()
	}
	if c.ClosedByPeer() {
		return true
	}
	sc, socket := c.nc.(syscall.Conn)
	return socket && hungUp(sc)
}
