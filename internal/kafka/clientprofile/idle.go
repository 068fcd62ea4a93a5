package clientprofile

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// pooling is whether a connection belongs to the pool of kafka-go's Transport, which its Writer and
// its Client use. The pool does not notice that the broker has closed an idle connection. The next
// request then fails: a Client never retries it, and a Writer does not on Windows.
type pooling uint8

const (
	noRequestYet pooling = iota
	maybePooled          // all requests so far could also come from kafka-go's Conn
	pooled
	notPooled
)

// transportIdleTimeout is the default of kafka-go's Transport.IdleTimeout.
const transportIdleTimeout = 30 * time.Second

// lastConnVersions holds the newest version of each request that kafka-go's Conn sends.
var lastConnVersions = map[wire.Key]int16{
	wire.ApiVersions: 0, wire.SASLHandshake: 1, wire.SASLAuthenticate: 0,
	wire.Metadata: 6, wire.Produce: 7, wire.Fetch: lastConnFetch, wire.ListOffsets: 1,
	wire.CreateTopics: 2, wire.DeleteTopics: 1, wire.ListGroups: 1, wire.FindCoordinator: 0,
	wire.JoinGroup: lastReaderJoin, wire.SyncGroup: 0, wire.Heartbeat: 0, wire.LeaveGroup: 0,
	wire.OffsetCommit: 2, wire.OffsetFetch: 1,
}

// connMaySend reports whether kafka-go's Conn can send a request with this header.
func connMaySend(key wire.Key, version int16, clientID string) bool {
	last, ok := lastConnVersions[key]
	return ok && version <= last && clientID != ""
}

// ObserveHeader records the header of a request, and reports whether IdleTimeout has changed.
//
// A Transport begins with ApiVersions v0. So does a Conn, which has no idle timeout, but a Conn
// always has a client ID and sends older versions. aiokafka counts as a Transport. That hides no
// error, because it closes idle connections too.
func (p *Profile) ObserveHeader(key wire.Key, version int16, clientID string) (changed bool) {
	p.asksV0 = p.asksV0 || (key == wire.ApiVersions && version == 0)
	switch p.pooling {
	case noRequestYet:
		p.pooling = notPooled
		if key == wire.ApiVersions && version == 0 {
			p.pooling = maybePooled
		}
	case maybePooled:
		if key != wire.ApiVersions && !connMaySend(key, version, clientID) {
			p.pooling = pooled
			return true
		}
	}
	return false
}

// IdleTimeout returns the time after which the client closes this connection if it is idle. It
// returns 0 for clients that keep it open, and for those that recover when the broker closes it.
func (p *Profile) IdleTimeout() time.Duration {
	if p.pooling == pooled {
		return transportIdleTimeout
	}
	return 0
}
