package broker

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// A connection's side of a request for a group: it gives it to the coordinator and waits.

// groupClient is who sent the request, as the coordinator sees it.
func groupClient(r *transport.Request) groups.Client {
	return groups.Client{ID: r.ClientID, Host: r.Session.Host, Software: r.Session.Software, Principal: r.Principal, Connection: r.Session.ID}
}

// toGroup is the handler of requests for one group: it waits for the coordinator's answer, however long that takes.
// While the request is parked the connection reads one frame ahead: a client that has something else to say, or is gone,
// must not wait behind a held heartbeat.
func (co *coordinator) toGroup(r *transport.Request, group string) (protocol.Response, error) {
	for {
		w := &waitingRequest{
			body: r.Body, client: groupClient(r), voice: co.voice(r), peer: r.Peer,
			news: make(chan requestNews, 2), likelyWaits: co.likelyWaits(r),
		}
		ok := co.Loop.Post(func() {
			if g := co.pauser.PauseOf(r); g != nil {
				w.news <- requestNews{paused: g}
				return
			}
			if p := eventloop.Catch(func() { co.handle(w, r.NodeID, group) }); p != nil {
				co.abandon(w)
				w.news <- requestNews{failed: p}
			}
		})
		if !ok {
			return nil, eventloop.ErrClosed
		}
		n, err := co.firstNews(r, w, group)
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

// firstNews waits for what becomes of the request. One that is likely to be parked is treated so at once: to wake its connection only to tell it that
// would cost a change of goroutines for each of a thousand members.
func (co *coordinator) firstNews(r *transport.Request, w *waitingRequest, group string) (requestNews, error) {
	if w.likelyWaits {
		return co.whileParked(r, w, group)
	}
	select {
	case n := <-w.news:
		if n.parked {
			return co.whileParked(r, w, group)
		}
		return n, nil
	case <-r.Peer.Done():
		return requestNews{}, eventloop.ErrClosed
	}
}

// likelyWaits tells whether a request of a classic member waits for the other members, unless it is the last.
func (co *coordinator) likelyWaits(r *transport.Request) bool {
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

// whileParked waits for the answer of a parked request.
func (co *coordinator) whileParked(r *transport.Request, w *waitingRequest, group string) (requestNews, error) {
	post := func(fn func(*coordinator)) bool { return co.Loop.Post(func() { fn(co) }) }
	var patience <-chan time.Time
	if w.bears > 0 {
		t := time.NewTimer(w.bears)
		defer t.Stop()
		patience = t.C
	}
	if onlyWaits(r.Key) {
		defer r.Peer.LongPoll()()
	}
	if r.Peer.Ordered() {
		// An answer that waits for nothing but the end of the loop's turn is there after this; the request never was at rest then.
		co.Loop.Do(func() {})
		select {
		case n := <-w.news:
			return n, nil
		default:
		}
		defer r.Peer.Park()()
	}
	since := time.Now()
	var look <-chan time.Time
	silence := silenceOf(r, w)
	if silence != nil {
		defer silence.Stop()
		look = silence.C
	}
	ahead := r.Peer.ReadAhead()
	for {
		select {
		case n := <-w.news:
			return n, nil
		case f := <-ahead:
			ahead <- f // left for conn.next
			letGo := (*coordinator).release
			if f.Err != nil {
				waited := time.Since(since)
				select {
				case <-r.Peer.Done(): // it was cut here, which tells nothing of how long its client waits
					waited = 0
				default:
				}
				letGo = func(co *coordinator, w *waitingRequest) { co.gaveUp(w, waited) }
			}
			if !post(func(co *coordinator) { letGo(co, w) }) {
				return requestNews{}, eventloop.ErrClosed
			}
			if f.Err != nil {
				return requestNews{}, f.Err // whoever waits in a join stays a member until its time is over, as in Kafka
			}
			ahead = nil
		case <-patience:
			if !post(func(co *coordinator) { co.endWait(w, group) }) {
				return requestNews{}, eventloop.ErrClosed
			}
			patience = nil
		case <-look:
			if left := silentFor - co.Fetches.IdleTime(r.ClientID, r.Session.Host, since); left > 0 {
				silence.Reset(left)
				continue
			}
			if !post(func(co *coordinator) { co.release(w) }) {
				return requestNews{}, eventloop.ErrClosed
			}
			look = nil
		case <-r.Peer.Done():
			post(func(co *coordinator) { co.gaveUp(w, 0) })
			return requestNews{}, eventloop.ErrClosed
		}
	}
}
