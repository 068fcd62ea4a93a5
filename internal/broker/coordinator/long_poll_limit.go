package coordinator

import (
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// A shard long-polls a heartbeat on the assumption that the client sends another request if it
// needs the connection. This file limits the long poll for clients that may wait silently instead.
// The limits are here, and not in package groups, because they depend on real time and on the state
// of the connection.

const (
	// probeDuration is the length of the one long poll that lets a connection show that it
	// pipelines requests.
	probeDuration = 100 * time.Millisecond
	// closingIdleTime is the time without a fetch after which a Java consumer is assumed to be
	// closing.
	closingIdleTime = 200 * time.Millisecond
)

// probed means that a connection has had its long poll of probeDuration.
type probed bool

// longPollDeadline returns when a heartbeat must have its response, or zero if the connection sets
// no limit. It runs on the connection's goroutine.
func longPollDeadline(r *transport.Request, client groups.Client) (deadline time.Time) {
	conn := r.Conn()
	if conn == nil || !mayLongPoll(r.Key) {
		return deadline
	}
	// A client that is due to re-authenticate first waits for all responses.
	if conn.SASL != nil {
		deadline = conn.SASL.RenewFrom()
	}
	// With max.in.flight=1, librdkafka sends nothing until the heartbeat has a response. Otherwise it
	// sends an OffsetFetch request right after a new member's first heartbeat.
	if clientprofile.Of(client.Software) == clientprofile.Librdkafka && !conn.Pipelined() {
		end := time.Now()
		if done := transport.Slot[probed](r.Session); !*done {
			*done, end = true, end.Add(probeDuration)
		}
		if deadline.IsZero() || end.Before(deadline) {
			deadline = end
		}
	}
	return deadline
}

// longPollLeft returns how much longer the long poll of a request that was parked at since may
// last.
func (co *Groups) longPollLeft(r *transport.Request, w *waitingRequest, since time.Time) (left time.Duration, limited bool) {
	if limited = !w.pollDeadline.IsZero(); limited {
		left = time.Until(w.pollDeadline)
	}
	// A Java consumer that closes with REMAIN_IN_GROUP sends nothing and waits for the response.
	// The only sign is that it stops fetching.
	if r.Key == wire.Heartbeat && clientprofile.CanRemainInGroup(r.Session.Software, r.Session.SoftwareVersion) {
		idle := closingIdleTime - co.Fetches.IdleTime(r.ClientID, r.Session.Host, since)
		if !limited || idle < left {
			return idle, true
		}
	}
	return left, limited
}
