package members

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

const (
	// minHeartbeatGap separates periodic heartbeats from retries.
	minHeartbeatGap = 10 * time.Millisecond
	// heartbeatSlack is how late a heartbeat may be, beyond half an interval, before it is overdue.
	heartbeatSlack = 250 * time.Millisecond
)

// pace tracks, in wall-clock time, when a connected member's next heartbeat is due.
type pace struct {
	responded time.Time     // the last response to a request that renews the session
	arrived   time.Time     // its last heartbeat; zero if the next one may be out of turn
	outOfTurn bool          // the next heartbeat does not follow the interval
	gaps      int           // the number of measured gaps between heartbeats
	longest   time.Duration // the longest of them
	idle      time.Duration // the longest time from a response to the next heartbeat
	dictated  time.Duration // the interval in the last response; 0 in the classic protocol
	stopped   bool          // FastForward has waited in vain, and no heartbeat has arrived since

	rebalancing bool      // the last heartbeat or SyncGroup got REBALANCE_IN_PROGRESS
	displaced   time.Time // when the coordinator moved, if it has since the last response
}

// requested records a member's request.
func (p *pace) requested(wall time.Time, req *Request) {
	switch req.Body.(type) {
	case *kmsg.HeartbeatRequest:
		p.heartbeat(wall, req.Sender.Link().ReleasedAt)
	case *kmsg.JoinGroupRequest, *kmsg.SyncGroupRequest:
		p.arrived = time.Time{}
	case *kmsg.OffsetCommitRequest:
		return
	}
	p.stopped = false
}

// heartbeat records an arrival. A gap does not count if the test blocked the connection during it.
func (p *pace) heartbeat(wall, released time.Time) {
	if p.outOfTurn {
		p.outOfTurn, p.arrived = false, time.Time{}
		return
	}
	if gap := wall.Sub(p.arrived); p.arrived.After(released) && gap >= minHeartbeatGap {
		p.gaps, p.longest, p.idle = p.gaps+1, max(p.longest, gap), max(p.idle, min(gap, wall.Sub(p.responded)))
	}
	p.arrived = wall
}

// respond records the response to a member's request.
func (p *pace) respond(wall time.Time, resp kmsg.Response) {
	var millis int32
	switch resp := resp.(type) {
	case *kmsg.ConsumerGroupHeartbeatResponse:
		millis = resp.HeartbeatIntervalMillis
	case *kmsg.ShareGroupHeartbeatResponse:
		millis = resp.HeartbeatIntervalMillis
	case *kmsg.StreamsGroupHeartbeatResponse:
		millis = resp.HeartbeatIntervalMillis
	case *kmsg.OffsetCommitResponse:
		if p.dictated > 0 { // a commit renews only a classic session
			return
		}
	case *kmsg.HeartbeatResponse:
		p.dictated, p.rebalancing = 0, wire.Code(resp.ErrorCode) == wire.RebalanceInProgress
	case *kmsg.SyncGroupResponse:
		p.dictated, p.rebalancing = 0, wire.Code(resp.ErrorCode) == wire.RebalanceInProgress
	default:
		p.dictated, p.rebalancing = 0, false
	}
	if millis > 0 {
		p.dictated = time.Duration(millis) * time.Millisecond
	}
	p.responded, p.stopped, p.displaced = wall, false, time.Time{}
}

// interval returns the member's heartbeat interval. A classic member does not state its interval.
// Until that is measured, Kafka's recommended maximum is used: a third of the session timeout.
func (p *pace) interval(session time.Duration) time.Duration {
	switch {
	case p.dictated > 0:
		return p.dictated
	case p.gaps < 2:
		return max(p.longest, session/3)
	}
	return p.longest
}

// overdueAt returns when the next heartbeat becomes overdue.
func (p *pace) overdueAt(session time.Duration, released time.Time) time.Time {
	interval := p.interval(session)
	due := later(p.responded, released).Add(interval)
	if isMeasured := p.dictated == 0 && p.gaps >= 2 && p.arrived.After(released); isMeasured {
		// A response may take longer than the client's own interval, and the next heartbeat then
		// follows the response at once.
		due = later(p.arrived.Add(interval), p.responded.Add(p.idle))
	}
	return due.Add(interval/2 + heartbeatSlack)
}

// MissesHeartbeats reports whether a member whose connection has been closed for this long has missed
// two heartbeats, and has had enough time to reconnect.
func (g *Group) MissesHeartbeats(wall time.Time, member string, closedFor time.Duration) bool {
	r := g.joined[member]
	if r == nil || r.status(wall) != Silent {
		return false
	}
	// With this session, an interval that is not measured yet counts as the longest default one.
	interval := r.pace.interval(3 * maxAlignedInterval)
	return closedFor >= max(2*interval, ReconnectLimit)
}

// NextHeartbeat returns when a member's next heartbeat is due, or the zero time if it has had no
// response yet. An interval that is not measured yet counts as the default of classic clients.
func (g *Group) NextHeartbeat(member string) time.Time {
	const defaultInterval = 3 * time.Second
	r := g.joined[member]
	if r == nil || !r.isPaced() {
		return time.Time{}
	}
	return r.pace.responded.Add(r.pace.interval(3 * defaultInterval))
}
