package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/clientprofile"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// A connection's side of a request for a group: it gives it to the coordinator and waits.

// groupClient describes the sender of a request to the coordinator.
func groupClient(r *transport.Request) groups.Client {
	s := r.Session
	client := groups.Client{
		ID: r.ClientID, Host: s.Host, Software: clientprofile.Name(s.Software, s.SoftwareVersion),
		Principal: r.Subject(), Connection: s.ID,
	}
	if conn := r.Conn(); conn != nil {
		client.Latency = conn.Latency()
	}
	return client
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
		w.client.ShortTimers = co.hasShortTimers(r.Session.Scope(), r.SentClientID)
		w.holdUntil = holdDeadline(r, w.client)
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
	var check *time.Timer
	var due <-chan time.Time
	if left, limited := co.holdLeft(r, w, since); limited {
		check = time.NewTimer(left)
		defer check.Stop()
		due = check.C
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
		case <-due:
			if left, _ := co.holdLeft(r, w, since); left > 0 {
				check.Reset(left)
				continue
			}
			if !post(func(co *Groups) { co.release(w) }) {
				return requestUpdate{}, eventloop.ErrClosed
			}
			due = nil
		case <-r.Peer.Done():
			post(func(co *Groups) { co.gaveUp(w, 0) })
			return requestUpdate{}, eventloop.ErrClosed
		}
	}
}

// onlyWaits are requests that a coordinator parks for no work of its own.
func onlyWaits(k wire.Key) bool { return k == wire.Heartbeat || k == wire.ConsumerGroupHeartbeat }
