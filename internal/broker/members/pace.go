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
	// minMeasuredGaps is the number of gaps between heartbeats that establish a member's interval.
	minMeasuredGaps = 2
)

// pace tracks, in wall-clock time, when a connected member's next heartbeat is due.
//
// The heartbeat interval has one source at a time. It is dictated if the coordinator has sent one.
// Otherwise the member is classic, and gaps measures its interval.
type pace struct {
	// These fields describe the last response that renewed the member's session.
	responded   time.Time     // zero before the first response
	dictated    time.Duration // the interval in the response; 0 in the classic protocol
	rebalancing bool          // a classic heartbeat or SyncGroup got REBALANCE_IN_PROGRESS

	// These fields describe what has happened since that response. The next one resets them.
	stopped   bool      // FastForward has waited in vain, and no heartbeat has arrived since
	displaced time.Time // when the coordinator moved, or zero

	gaps heartbeatGaps
}

// heartbeatGaps measures the time between a classic member's periodic heartbeats. The measurements
// never decrease, and idle never exceeds longest.
type heartbeatGaps struct {
	arrived   time.Time // the heartbeat that began the current gap; zero if that gap does not count
	outOfTurn bool      // the next heartbeat does not follow the interval

	count   int           // the number of measured gaps
	longest time.Duration // the longest of them
	idle    time.Duration // the longest time from a response to the next heartbeat
}

// measure records the arrival of a heartbeat. responded is the time of the last response. A gap does
// not count if the test blocked the connection during it, until released.
func (g *heartbeatGaps) measure(wall, responded, released time.Time) {
	if g.outOfTurn {
		g.outOfTurn = false
		g.arrived = time.Time{}
		return
	}
	if gap := wall.Sub(g.arrived); g.arrived.After(released) && gap >= minHeartbeatGap {
		g.count++
		g.longest = max(g.longest, gap)
		g.idle = max(g.idle, min(gap, wall.Sub(responded)))
	}
	g.arrived = wall
}

// requested records a member's request.
func (p *pace) requested(wall time.Time, req *Request) {
	switch req.Body.(type) {
	case *kmsg.HeartbeatRequest:
		p.gaps.measure(wall, p.responded, req.Sender.Link().ReleasedAt)
	case *kmsg.JoinGroupRequest, *kmsg.SyncGroupRequest:
		p.gaps.arrived = time.Time{} // a rebalance interrupts the periodic heartbeats
	case *kmsg.OffsetCommitRequest: // a commit does not show that the member sends heartbeats
		return
	}
	p.stopped = false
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
	p.responded = wall
	p.stopped = false
	p.displaced = time.Time{}
}

// interval returns the member's heartbeat interval. A classic member does not state its interval.
// Until that is measured, Kafka's recommended maximum is used: a third of the session timeout.
func (p *pace) interval(session time.Duration) time.Duration { return p.intervalOr(session / 3) }

// intervalOr returns the member's heartbeat interval. Until the interval of a classic member is
// measured, the result is at least assumed.
func (p *pace) intervalOr(assumed time.Duration) time.Duration {
	switch {
	case p.dictated > 0:
		return p.dictated
	case p.gaps.count < minMeasuredGaps:
		return max(p.gaps.longest, assumed)
	}
	return p.gaps.longest
}

// overdueAt returns when the next heartbeat becomes overdue.
func (p *pace) overdueAt(session time.Duration, released time.Time) time.Time {
	interval := p.interval(session)
	due := later(p.responded, released).Add(interval)
	isMeasured := p.dictated == 0 && p.gaps.count >= minMeasuredGaps
	if isMeasured && p.gaps.arrived.After(released) {
		// A response may take longer than the client's own interval, and the next heartbeat then
		// follows the response at once.
		due = later(p.gaps.arrived.Add(interval), p.responded.Add(p.gaps.idle))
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
	// An interval that is not measured yet counts as the longest default one.
	interval := r.pace.intervalOr(maxAlignedInterval)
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
	return r.pace.responded.Add(r.pace.intervalOr(defaultInterval))
}
