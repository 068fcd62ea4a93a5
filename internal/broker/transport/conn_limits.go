package transport

import (
	"fmt"
	"math"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// closeIdle cuts connections on which nothing was read or written for connections.max.idle.ms, whatever they wait for: also those
// with a fetch that waits, and those whose client doesn't read.
//
// It is a timer and not a goroutine, so that an idle broker costs none; it ends when the broker is stopped.
func (n *Server) closeIdle(idle time.Duration, run chan struct{}) {
	now := time.Now()
	next := now.Add(idle)
	n.mu.Lock()
	var cut []*Conn
	for _, c := range n.sortedConns() {
		if at := time.Unix(0, c.Active.Load()).Add(idle).Add(-time.Duration(c.skipped.Load())); !at.After(now) {
			cut = append(cut, c)
		} else if at.Before(next) {
			next = at
		}
	}
	if n.stopped == run && n.idle != nil {
		n.idle.Reset(max(time.Until(next), time.Millisecond))
	}
	n.mu.Unlock()
	for _, c := range cut {
		c.Close(fmt.Sprintf("idle for %s (connections.max.idle.ms)", idle))
	}
}

// closeIdleNow runs closeIdle ahead of its timer, if there is one.
func (n *Server) closeIdleNow() {
	n.mu.Lock()
	run, watching := n.stopped, n.idle != nil
	n.mu.Unlock()
	if watching {
		n.closeIdle(n.set.Meta.BrokerConfig(n.ID).ConnectionsMaxIdle, run)
	}
}

// watchIdle begins to look for idle connections, if nobody does yet. With n.mu held.
func (n *Server) watchIdle(run chan struct{}) {
	idle := n.set.Meta.BrokerConfig(n.ID).ConnectionsMaxIdle
	if n.idle != nil || idle < 0 {
		return
	}
	n.idle = time.AfterFunc(max(idle, time.Millisecond), func() {
		n.set.Runner.Go(func() { n.closeIdle(idle, run) })
	})
}

// admit applies the limits of connections. One above max.connections.per.ip is rejected; one above max.connections waits until another
// ends, and all who come after it.
func (n *Server) admit(nc net.Conn, host string, stopped <-chan struct{}) bool {
	d := n.set.Meta.BrokerConfig(n.ID)
	limit := perHost(host, d.MaxConnectionsPerIP, d.PerIPOverrides)
	if limit < math.MaxInt32 && n.countFrom(host) >= limit { // no limit needs no counting
		n.set.Log.Warn("connection refused: too many from its address", "broker", n.ID, "remote", nc.RemoteAddr().String(), "limit", limit)
		return false
	}
	for n.Count() >= n.set.Meta.BrokerConfig(n.ID).MaxConnections {
		select {
		case <-n.freed:
		case <-stopped:
			return false
		}
	}
	return true
}

// perHost is how many connections an address may have.
func perHost(host string, limit int, overrides string) int {
	if overrides == "" {
		return limit
	}
	for _, o := range protocol.SplitList(overrides) { // host:count, checked when it was set
		i := strings.LastIndex(o, ":")
		if i < 0 || strings.Trim(o[:i], "[]") != strings.TrimPrefix(host, "/") {
			continue
		}
		if count, err := strconv.Atoi(o[i+1:]); err == nil {
			return count
		}
	}
	return limit
}

func (n *Server) Count() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.conns)
}

func (n *Server) countFrom(host string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	count := 0
	for c := range n.conns {
		if c.Host == host {
			count++
		}
	}
	return count
}
