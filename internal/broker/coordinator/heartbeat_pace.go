package coordinator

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
	// stallAllowance is how long a busy machine may keep a healthy client from running. librdkafka
	// also checks its interval only once a second.
	stallAllowance = time.Second
)

// heartbeatPace tracks, in wall-clock time, when a connected member's next heartbeat is due.
type heartbeatPace struct {
	responded time.Time     // the last response to a request that renews the session
	arrived   time.Time     // its last heartbeat; zero if the next one may be out of turn
	outOfTurn bool          // the next heartbeat does not follow the interval
	gaps      int           // the number of measured gaps between heartbeats
	longest   time.Duration // the longest of them
	idle      time.Duration // the longest time from a response to the next heartbeat
	dictated  time.Duration // the interval in the last response; 0 in the classic protocol
	// stopped means that FastForward timed out waiting for a heartbeat. The next heartbeat clears
	// it.
	stopped bool

	rebalancing bool      // the last heartbeat or SyncGroup got REBALANCE_IN_PROGRESS
	displaced   time.Time // when the coordinator moved, if it has since the last response
}

// heartbeat records an arrival. A gap does not count if the test blocked the connection during it.
func (p *heartbeatPace) heartbeat(now, unblocked time.Time) {
	if p.outOfTurn {
		p.outOfTurn, p.arrived = false, time.Time{}
		return
	}
	if gap := now.Sub(p.arrived); p.arrived.After(unblocked) && gap >= minHeartbeatGap {
		p.gaps, p.longest, p.idle = p.gaps+1, max(p.longest, gap), max(p.idle, min(gap, now.Sub(p.responded)))
	}
	p.arrived = now
}

// interval returns the member's heartbeat interval. A classic member does not state its interval.
// Until that is measured, Kafka's recommended maximum is used: a third of the session timeout.
func (p *heartbeatPace) interval(session time.Duration) time.Duration {
	switch {
	case p.dictated > 0:
		return p.dictated
	case p.gaps < 2:
		return max(p.longest, session/3)
	}
	return p.longest
}

// overdueAt returns when the next heartbeat becomes overdue. A response may take longer than the
// client's own interval, and the next heartbeat then follows the response at once.
func (p *heartbeatPace) overdueAt(session time.Duration, unblocked time.Time) time.Time {
	interval := p.interval(session)
	due := later(p.responded, unblocked).Add(interval)
	if p.dictated == 0 && p.gaps >= 2 && p.arrived.After(unblocked) {
		due = later(p.arrived.Add(interval), p.responded.Add(p.idle))
	}
	return due.Add(interval/2 + heartbeatSlack)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// paceArrival records a member's request. It runs on the loop.
func (co *Groups) paceArrival(w *waitingRequest) {
	if req, ok := w.body.(*kmsg.TxnOffsetCommitRequest); ok {
		// franz-go follows it with an extra heartbeat.
		if p := co.paces[memberKey{req.Group, req.MemberID}]; p != nil {
			p.outOfTurn = true
		}
		return
	}
	k, _ := memberOf(w.body)
	client, connected := w.sender.(*connClient)
	p := co.paces[k]
	if p == nil || !connected {
		return
	}
	switch w.body.(type) {
	case *kmsg.HeartbeatRequest:
		p.heartbeat(time.Now(), client.conn.Blocked.Ended())
	case *kmsg.JoinGroupRequest, *kmsg.SyncGroupRequest:
		p.arrived = time.Time{}
	case *kmsg.OffsetCommitRequest:
		return
	}
	p.stopped = false
}

// paceResponse records the response to a member's request. It runs on the loop.
func (co *Groups) paceResponse(w *waitingRequest, resp kmsg.Response) {
	k, _ := memberOf(w.body)
	if _, connected := w.sender.(*connClient); !connected || co.clients[k] != w.sender {
		return
	}
	p := co.paces[k]
	if p == nil {
		p = &heartbeatPace{}
	}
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
	p.responded, p.stopped, p.displaced = time.Now(), false, time.Time{}
	co.paces[k] = p
}
