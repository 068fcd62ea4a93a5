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

// closeIdle closes the connections that have read and written nothing for connections.max.idle.ms.
// That includes connections with a waiting fetch and those whose client does not read.
//
// It runs from a timer, so that an idle broker needs no goroutine. The timer ends when the broker
// stops.
func (n *Server) closeIdle(idle time.Duration, run chan struct{}) {
	now := time.Now()
	next := now.Add(idle)
	n.mu.Lock()
	var expired []*Conn
	for _, c := range n.sortedConns() {
		if at := time.Unix(0, c.Active.Load()).Add(idle).Add(-time.Duration(c.skipped.Load())); !at.After(now) {
			expired = append(expired, c)
		} else if at.Before(next) {
			next = at
		}
	}
	if n.stopped == run && n.idle != nil {
		n.idle.Reset(max(time.Until(next), time.Millisecond))
	}
	n.mu.Unlock()
	for _, c := range expired {
		if c.Owner != nil {
			c.Owner.IdledOut.Add(1)
		}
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

// watchIdle starts the timer of closeIdle, unless it is running. The caller holds n.mu.
func (n *Server) watchIdle(run chan struct{}) {
	idle := n.set.Meta.BrokerConfig(n.ID).ConnectionsMaxIdle
	if n.idle != nil || idle < 0 {
		return
	}
	n.idle = time.AfterFunc(max(idle, time.Millisecond), func() {
		n.set.Runner.Go(func() { n.closeIdle(idle, run) })
	})
}

// admit applies the connection limits. A connection above max.connections.per.ip is rejected. A
// connection above max.connections waits until another one ends, and so do all later ones.
func (n *Server) admit(nc net.Conn, host string, stopped <-chan struct{}) bool {
	d := n.set.Meta.BrokerConfig(n.ID)
	limit := perHost(host, d.MaxConnectionsPerIP, d.PerIPOverrides)
	if limit < math.MaxInt32 && n.countFrom(host) >= limit { // skip the count if there is no limit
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

// perHost returns the maximum number of connections from an address.
func perHost(host string, limit int, overrides string) int {
	if overrides == "" {
		return limit
	}
	for _, o := range protocol.SplitList(overrides) { // host:count, validated when the config was set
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
