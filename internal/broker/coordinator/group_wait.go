package coordinator

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file has the connection's side of a group request: it posts the request to the control loop
// and waits for the response.

// groupClient describes the sender of a request to the coordinator.
func groupClient(r *transport.Request) groups.Client {
	s := r.Session
	client := groups.Client{
		ID: r.ClientID, Host: s.Host, Software: s.Software,
		Principal: r.Subject(), Connection: s.ID,
	}
	if conn := r.Conn(); conn != nil {
		client.Latency = conn.Latency()
	}
	return client
}

// toGroup handles a request for one group. It waits for the coordinator's response without a time
// limit. While the request is parked, the connection reads one frame ahead, so that it
// notices a disconnect.
func (co *Groups) toGroup(r *transport.Request) (protocol.Response, error) {
	group := wire.GroupOf(r.Body)
	for {
		likelyWaits := co.likelyWaits(r)
		w := co.newRequest(r)
		w.peer, w.updates, w.likelyWaits = r.Peer, make(chan requestUpdate, 2), likelyWaits
		ok := co.Loop.Post(func() {
			if g := co.pauser.PauseOf(r); g != nil {
				w.updates <- requestUpdate{paused: g}
				return
			}
			if p := eventloop.Catch(func() { co.handle(w, r.NodeID, group) }); p != nil {
				if sh := co.shardNow(group); sh != nil {
					delete(sh.waiting, w.Ticket)
				}
				w.updates <- requestUpdate{failed: p}
			}
		})
		if !ok {
			return nil, eventloop.ErrClosed
		}
		n, err := co.firstUpdate(r, w, likelyWaits)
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

// firstUpdate waits for the outcome of a request. A request that is likely to be parked is treated
// as parked from the start. Waking its connection only to report that would cost a goroutine switch
// for every member of a large group.
func (co *Groups) firstUpdate(r *transport.Request, w *waitingRequest, likelyWaits bool) (n requestUpdate, err error) {
	if !likelyWaits {
		select {
		case n = <-w.updates:
		case <-r.Peer.Done():
			return n, eventloop.ErrClosed
		}
	}
	defer r.EndDelay()
	if likelyWaits || n.parked {
		if r.Key == wire.JoinGroup || r.Key == wire.SyncGroup {
			r.NoteDelay(transport.Delay{Kind: transport.ByRebalance, Name: wire.GroupOf(r.Body)})
		}
		n, err = co.whileParked(r, w)
	}
	if n.keptOut {
		r.NoteDelay(transport.Delay{Kind: transport.ByLockstep, Name: wire.GroupOf(r.Body)})
		return co.whileParked(r, w)
	}
	return n, err
}

// likelyWaits reports whether a request of a classic member will wait for the other members, unless
// it is the last to arrive.
func (co *Groups) likelyWaits(r *transport.Request) bool {
	if co.Clock.Manual() || r.Peer.Ordered() { // these need to know whether it really was parked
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

// whileParked waits for the response to a parked request.
func (co *Groups) whileParked(r *transport.Request, w *waitingRequest) (requestUpdate, error) {
	if r.Peer.Ordered() {
		// A response that waits only for the end of the loop's turn is ready after this call. Such
		// a request keeps its turn, because it was never idle.
		co.Loop.Do(func() {})
		select {
		case n := <-w.updates:
			return n, nil
		default:
		}
		defer r.Peer.Park()()
	}
	for ahead := r.Peer.ReadAhead(); ; ahead = nil {
		select {
		case n := <-w.updates:
			return n, nil
		case f := <-ahead:
			ahead <- f // put it back for Conn.next
			if f.Err != nil {
				// As in Kafka, a member that disconnects during JoinGroup stays until its timeout.
				return requestUpdate{}, f.Err
			}
		case <-r.Peer.Done():
			return requestUpdate{}, eventloop.ErrClosed
		}
	}
}
