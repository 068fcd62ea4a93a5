package coordinator

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/javatext"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// The coordinator's side of a request for a group: it goes to a shard, and may wait there.

// waitingRequest is a request whose response somebody waits for: a connection, or a scripted member.
type waitingRequest struct {
	body   kmsg.Request
	client groups.Client
	sender MemberClient
	before MemberClient // who spoke before for the member that it names
	shard  *shard
	ticket groups.Ticket
	peer   transport.Peer // waits for the response; nil if nothing blocks
	// deliver receives the response on the loop. If it is nil, the response goes to the channel.
	deliver func(kmsg.Response)
	updates chan requestUpdate // capacity 2: it was parked, and the response
	// likelyWaits: the connection waits for the response as if the request were parked, and needn't be told that it is.
	likelyWaits bool
	// holdUntil is the wall-clock time at which a held heartbeat is released, or zero for no limit.
	holdUntil time.Time
	// realTimeout is how long the client waits, in real time, before the timer that delays its response is fired all the same: under a manual clock
	// that timer would never end. 0: no timer delays it, or the clock is not manual.
	realTimeout time.Duration
}

// requestUpdate is what a connection is told of a request that it waits for: one of the fields.
type requestUpdate struct {
	resp   kmsg.Response    // the response
	parked bool             // it wasn't answered at once
	paused func() error     // it wasn't handled, its client is paused
	failed *eventloop.Panic // handling it failed unexpectedly
}

// respond gives the response to who waits for it. On the loop.
func (w *waitingRequest) respond(resp kmsg.Response) {
	if w.deliver != nil {
		w.deliver(resp)
		return
	}
	if w.peer != nil {
		w.peer.Wake()
	}
	w.updates <- requestUpdate{resp: resp}
}

// waits reports whether the shard has yet to answer. On the loop.
func (w *waitingRequest) waits() bool { return w.shard != nil && w.shard.waiting[w.ticket] == w }

// handle gives a request to its group's shard. On the loop.
func (co *Groups) handle(w *waitingRequest, node int32, group string) {
	now := co.Clock.Now()
	sh, code := co.shardOf(node, group)
	if sh == nil {
		w.respond(co.unreached(groups.Command{Client: w.client, Request: w.body}, code))
		return
	}
	w.shard = sh
	w.ticket = groups.Ticket(co.tickets.Add(1))
	sh.waiting[w.ticket] = w
	co.dirty[sh.partition] = struct{}{}
	co.handling = w
	co.bindClient(sh, w)
	co.paceArrival(w)
	co.recordRequest(w, now)
	cmd := groups.Command{Ticket: w.ticket, Client: w.client, Request: w.body}
	if req, ok := w.body.(*kmsg.TxnOffsetCommitRequest); ok {
		cmd.Verify = func() int16 { return int16(co.txns.verifyOffsets(req)) }
	}
	fx := sh.Handle(now, cmd)
	co.apply(now, sh, fx)
	co.handling = nil
	if !w.holdUntil.IsZero() && !time.Now().Before(w.holdUntil) {
		co.release(w)
	}
	if !w.waits() {
		return
	}
	if co.Clock.Manual() {
		w.realTimeout, _ = sh.WaitLeft(now, group, w.ticket)
	}
	if w.deliver == nil && !w.likelyWaits { // else nothing that the connection reads may be written here
		w.updates <- requestUpdate{parked: true}
	}
}

// unreached answers a request for whose group this node has no shard. On the loop.
func (co *Groups) unreached(cmd groups.Command, code wire.Code) kmsg.Response {
	m := co.Meta.Load()
	if m.Topic(protocol.OffsetsTopic) == nil && m.Topic(protocol.TransactionsTopic) == nil {
		// Kafka asks the transaction coordinator first, whether the offsets belong to a transaction.
		cmd.Verify = func() int16 { return int16(wire.CoordinatorNotAvailable) }
	}
	return groups.Unreached(co.config, m.ForGroups(), cmd, int16(code))
}

// ask gives the shard of a group a request that is always answered at once. On the loop.
func (co *Groups) ask(r *transport.Request, group string, req kmsg.Request) kmsg.Response {
	sh, code := co.shardOf(r.NodeID, group)
	if sh == nil {
		return co.unreached(groups.Command{Client: groupClient(r), Request: req}, code)
	}
	return co.askShard(r, sh, req)
}

// askEach asks for several groups: the coordinator of each partition once, for all of its groups, so that what it writes for them is one batch. Kafka keeps
// the partitions in a hash map, whose order is that of the responses. On the loop.
func (co *Groups) askEach(r *transport.Request, names []string, ask func(names []string) kmsg.Request, hear func(kmsg.Response)) {
	var order []int32
	of := map[int32][]string{}
	for _, name := range names {
		p := co.partitionOf(r.NodeID, name)
		if of[p] == nil {
			order = append(order, p)
		}
		of[p] = append(of[p], name)
	}
	for _, p := range javatext.MapOrder(order, offsetsPartitionHash) {
		hear(co.ask(r, of[p][0], ask(of[p])))
	}
}

// offsetsPartitionHash is the hash code that a partition of __consumer_offsets has in Kafka's tables.
func offsetsPartitionHash(partition int32) int32 {
	return 31*(31+partition) + javatext.HashCode(protocol.OffsetsTopic)
}

func (co *Groups) askShard(r *transport.Request, sh *shard, req kmsg.Request) kmsg.Response {
	now := co.Clock.Now()
	w := &waitingRequest{body: req, updates: make(chan requestUpdate, 1)}
	t := groups.Ticket(co.tickets.Add(1))
	sh.waiting[t] = w
	co.dirty[sh.partition] = struct{}{}
	co.apply(now, sh, sh.Handle(now, groups.Command{Ticket: t, Client: groupClient(r), Request: req}))
	select {
	case n := <-w.updates:
		return n.resp
	default:
		delete(sh.waiting, t)
		panic(fmt.Sprintf("the group coordinator did not answer %s at once", wire.Key(req.Key())))
	}
}

// abandon forgets a request whose handling failed. On the loop.
func (co *Groups) abandon(w *waitingRequest) {
	co.handling = nil
	if w.waits() {
		delete(w.shard.waiting, w.ticket)
	}
}

// release answers a held heartbeat: its connection has something else to say. On the loop.
func (co *Groups) release(w *waitingRequest) {
	co.wake(w, func(now time.Time) groups.Effects { return w.shard.Unpark(now, w.ticket) })
}

// gaveUp is release for a connection that is gone: its client closed it after it had waited for the response so long in real time, or (0) it was cut here. On the loop.
func (co *Groups) gaveUp(w *waitingRequest, waited time.Duration) {
	co.wake(w, func(now time.Time) groups.Effects { return w.shard.GaveUp(now, w.ticket, waited) })
}

// releaseWhere answers the held heartbeats among the waiting requests that which says yes to. On the loop.
func (co *Groups) releaseWhere(which func(*shard, *waitingRequest) bool) {
	co.eachWaiting(func(sh *shard, w *waitingRequest) {
		if which(sh, w) {
			co.release(w)
		}
	})
}

// eachWaiting gives fn each request that waits, in the order of their arrival. On the loop.
func (co *Groups) eachWaiting(fn func(*shard, *waitingRequest)) {
	for _, p := range co.order {
		sh := co.shards[p]
		for _, w := range co.sortedWaiting(sh) {
			fn(sh, w)
		}
	}
}

// ReleaseHeartbeats answers a group's heartbeats that wait for news: each client sends its next one after its interval.
func (co *Groups) ReleaseHeartbeats(group string) {
	co.Loop.Do(func() {
		co.releaseWhere(func(_ *shard, w *waitingRequest) bool {
			m, ok := memberOf(w.body)
			return ok && m.group == group
		})
	})
	co.observer.AwaitIdle()
}

// endWait fires the timer that delays the response of a request, for a client that would give up (waitingRequest.bears). On the loop.
func (co *Groups) endWait(w *waitingRequest, group string) {
	co.wake(w, func(now time.Time) groups.Effects { return w.shard.EndWait(now, group, w.ticket) })
}

// wake has the shard do what may answer a request, if it still waits. On the loop.
func (co *Groups) wake(w *waitingRequest, how func(now time.Time) groups.Effects) {
	if w.waits() {
		now := co.Clock.Now()
		co.apply(now, w.shard, how(now))
		co.dirty[w.shard.partition] = struct{}{}
	}
}

// lookedUp tells the shard of a group that a client is about to come. On the loop.
func (co *Groups) lookedUp(node int32, group string) {
	if sh, code := co.shardOf(node, group); code == wire.None {
		now := co.Clock.Now()
		co.apply(now, sh, sh.LookedUp(now, group))
	}
}

// WaitingAt are the connections of a node that wait for a response of its shards. On the loop.
func (co *Groups) WaitingAt(broker int32) []*transport.Conn {
	var all []*transport.Conn
	for _, index := range co.order {
		for _, w := range co.sortedWaiting(co.shards[index]) {
			if c, ok := w.peer.(*transport.Conn); ok && c.NodeID() == broker {
				all = append(all, c)
			}
		}
	}
	return all
}

func (co *Groups) sortedWaiting(sh *shard) []*waitingRequest {
	all := make([]*waitingRequest, 0, len(sh.waiting))
	for _, t := range sorted.Keys(sh.waiting) {
		all = append(all, sh.waiting[t])
	}
	return all
}

// Submit handles a request without blocking and passes its response to deliver, now or later. Both
// run on the loop.
func (co *Groups) Submit(r *transport.Request, group string, deliver func(kmsg.Response)) {
	w := &waitingRequest{body: r.Body, client: groupClient(r), sender: co.senderOf(r), deliver: deliver}
	co.handle(w, r.NodeID, group)
	if w.realTimeout > 0 { // under a manual clock, nothing else ends this wait
		co.AfterReal(w.realTimeout, func() { co.endWait(w, group) })
	}
}

// ReleaseClients responds to the held heartbeats of the matching clients. It runs on the loop.
func (co *Groups) ReleaseClients(match func(client string, broker int32) bool) {
	co.releaseWhere(func(sh *shard, w *waitingRequest) bool {
		if c, ok := w.sender.(*connClient); ok {
			return match(c.conn.FullName(c.client), sh.node)
		}
		return w.sender != nil && match(w.client.ID, sh.node)
	})
}
