package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// A connection's side of a request for a group: it gives it to the coordinator and waits.

// groupClient is who sent the request, as the coordinator sees it.
func groupClient(r *transport.Request) groups.Client {
	return groups.Client{ID: r.ClientID, Host: r.Session.Host, Software: r.Session.Software, Principal: r.Subject(), Connection: r.Session.ID}
}

// toGroup is the handler of requests for one group: it waits for the coordinator's response, however long that takes.
// While the request is parked the connection reads one frame ahead: a client that has something else to say, or is gone,
// must not wait behind a held heartbeat.
func (co *Groups) toGroup(r *transport.Request, group string) (protocol.Response, error) {
	for {
		w := &waitingRequest{
			body: r.Body, client: groupClient(r), sender: co.senderOf(r), peer: r.Peer,
			updates: make(chan requestUpdate, 2), likelyWaits: co.likelyWaits(r),
		}
		ok := co.Loop.Post(func() {
			if g := co.pauser.PauseOf(r); g != nil {
				w.updates <- requestUpdate{paused: g}
				return
			}
			if p := eventloop.Catch(func() { co.handle(w, r.NodeID, group) }); p != nil {
				co.abandon(w)
				w.updates <- requestUpdate{failed: p}
			}
		})
		if !ok {
			return nil, eventloop.ErrClosed
		}
		n, err := co.firstUpdate(r, w, group)
		switch {
		case err != nil:
			return nil, err
		case n.failed != nil:
			panic(n.failed)
		case n.paused != nil:
			if err := n.paused(); err != nil {
				return nil, err
			}
		default:
			return n.resp, nil
		}
	}
}

// firstUpdate waits for what becomes of the request. One that is likely to be parked is treated so at once: to wake its connection only to tell it that
// would cost a change of goroutines for each of a thousand members.
func (co *Groups) firstUpdate(r *transport.Request, w *waitingRequest, group string) (requestUpdate, error) {
	if w.likelyWaits {
		return co.whileParked(r, w, group)
	}
	select {
	case n := <-w.updates:
		if n.parked {
			return co.whileParked(r, w, group)
		}
		return n, nil
	case <-r.Peer.Done():
		return requestUpdate{}, eventloop.ErrClosed
	}
}

// likelyWaits reports whether a request of a classic member waits for the other members, unless it is the last.
func (co *Groups) likelyWaits(r *transport.Request) bool {
	if co.Clock.Manual() || r.Peer.Ordered() { // then it counts whether the request was parked
		return false
	}
	switch req := r.Body.(type) {
	case *kmsg.JoinGroupRequest:
		return req.MemberID != ""
	case *kmsg.SyncGroupRequest:
		return len(req.GroupAssignment) == 0
	}
	return false
}

// whileParked waits for the response of a parked request.
func (co *Groups) whileParked(r *transport.Request, w *waitingRequest, group string) (requestUpdate, error) {
	post := func(fn func(*Groups)) bool { return co.Loop.Post(func() { fn(co) }) }
	var patience <-chan time.Time
	if w.realTimeout > 0 {
		t := time.NewTimer(w.realTimeout)
		defer t.Stop()
		patience = t.C
	}
	if onlyWaits(r.Key) {
		defer r.Peer.LongPoll()()
	}
	if r.Peer.Ordered() {
		// A response that waits for nothing but the end of the loop's turn is there after this; the request never was at rest then.
		co.Loop.Do(func() {})
		select {
		case n := <-w.updates:
			return n, nil
		default:
		}
		defer r.Peer.Park()()
	}
	since := time.Now()
	var look <-chan time.Time
	silence := idleTimer(r, w)
	if silence != nil {
		defer silence.Stop()
		look = silence.C
	}
	ahead := r.Peer.ReadAhead()
	for {
		select {
		case n := <-w.updates:
			return n, nil
		case f := <-ahead:
			ahead <- f // left for conn.next
			letGo := (*Groups).release
			if f.Err != nil {
				waited := time.Since(since)
				select {
				case <-r.Peer.Done(): // it was cut here, which tells nothing of how long its client waits
					waited = 0
				default:
				}
				letGo = func(co *Groups, w *waitingRequest) { co.gaveUp(w, waited) }
			}
			if !post(func(co *Groups) { letGo(co, w) }) {
				return requestUpdate{}, eventloop.ErrClosed
			}
			if f.Err != nil {
				return requestUpdate{}, f.Err // whoever waits in a join stays a member until its time is over, as in Kafka
			}
			ahead = nil
		case <-patience:
			if !post(func(co *Groups) { co.endWait(w, group) }) {
				return requestUpdate{}, eventloop.ErrClosed
			}
			patience = nil
		case <-look:
			if left := closingIdleTime - co.Fetches.IdleTime(r.ClientID, r.Session.Host, since); left > 0 {
				silence.Reset(left)
				continue
			}
			if !post(func(co *Groups) { co.release(w) }) {
				return requestUpdate{}, eventloop.ErrClosed
			}
			look = nil
		case <-r.Peer.Done():
			post(func(co *Groups) { co.gaveUp(w, 0) })
			return requestUpdate{}, eventloop.ErrClosed
		}
	}
}

// onlyWaits are requests that a coordinator parks for no work of its own.
func onlyWaits(k wire.Key) bool { return k == wire.Heartbeat || k == wire.ConsumerGroupHeartbeat }

// A Java consumer waits for its heartbeat's response when it is closed. Mostly it sends a LeaveGroup before that, which has a held heartbeat answered; one that
// closes without leaving sends nothing at all. What can be seen of it is that it fetches no more.

// closingIdleTime is for how long, in real time, a client that may be closing has had no Fetch in flight when its held heartbeat is answered.
const closingIdleTime = 500 * time.Millisecond

// idleTimer is a timer for the next look whether the client of a held heartbeat is silent; nil unless it may be closing unheard.
func idleTimer(r *transport.Request, w *waitingRequest) *time.Timer {
	if !w.mayClose {
		return nil
	}
	return time.NewTimer(closingIdleTime)
}

// closesWithoutLeave reports whether the request is the heartbeat of a member that sends nothing when its client is closed. On the loop.
func (w *waitingRequest) closesWithoutLeave() bool {
	req, ok := w.body.(*kmsg.HeartbeatRequest)
	return ok && w.shard.ClosesUnheard(req.Group, req.MemberID, w.client)
}
