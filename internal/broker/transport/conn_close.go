package transport

import (
	"context"
	"log/slog"
	"syscall"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

// slowLatency is the latency from which the round trips of a reconnect take about a second.
const slowLatency = 100 * time.Millisecond

// Close closes the connection, and logs and records why. Only the first call has an effect.
func (c *Conn) Close(why string) { c.close(why, false) }

// CloseForClient is Close for a connection whose client has closed its end.
func (c *Conn) CloseForClient() { c.close("the client closed it", true) }

// DroppedAt returns the wall-clock time at which the broker closed the connection. It is zero if
// the connection is open, or if the client closed it first.
func (c *Conn) DroppedAt() time.Time {
	if at := concurrent.Load(&c.dropped); at != nil {
		return *at
	}
	return time.Time{}
}

func (c *Conn) close(why string, byClient bool) {
	if c.markClosed(why, byClient) {
		c.closeSocket()
	}
}

// closeSocket ends all reads and writes. Call it after markClosed.
func (c *Conn) closeSocket() {
	c.socketOnce.Do(func() {
		close(c.socketClosed)
		c.nc.Close()
	})
}

// markClosed ends the connection for everything but its socket. It reports whether this was the first
// call, whose caller is responsible for the socket.
func (c *Conn) markClosed(why string, byClient bool) (isFirst bool) {
	c.closeOnce.Do(func() {
		isFirst = true
		c.checkGivenUp() // a process that fails is cut off before the reader has seen its close
		now := new(time.Now())
		concurrent.Store(&c.closed, now)
		if !byClient {
			concurrent.Store(&c.dropped, now)
		}
		isSlow := c.Latency() >= slowLatency || c.server.link.bandwidth.Load() > 0
		if !byClient || isSlow {
			c.cutOff.Store(true)
		}
		concurrent.Store(&c.reason, &why)
		c.changeState(func(s *connState) { s.isClosed = true })
		c.cancel()
		if c.server.set.Log.Enabled(context.Background(), slog.LevelDebug) {
			c.server.set.Log.Debug("connection closed", "client", c.ClientID(), "remote", c.nc.RemoteAddr().String(), "reason", why)
		}
	})
	return isFirst
}

// ClosedAt returns the wall-clock time at which the broker closed the connection or noticed the
// client's close. It is zero if the connection is open.
func (c *Conn) ClosedAt() time.Time {
	if at := concurrent.Load(&c.closed); at != nil {
		return *at
	}
	return time.Time{}
}

// WasCutOff reports whether the broker has closed the connection, or may have made the client close
// it by a blocked request or a slow network.
func (c *Conn) WasCutOff() bool { return c.cutOff.Load() }

// ClosedByPeer reports whether the client has closed the connection and all of its data has been
// read.
func (c *Conn) ClosedByPeer() bool {
	switch nc := c.nc.(type) {
	case *memnet.Conn:
		return nc.Ended()
	case syscall.Conn:
		return endOfInput(nc)
	}
	return false
}
