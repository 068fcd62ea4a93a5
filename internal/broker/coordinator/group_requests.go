package coordinator

import (
	"cmp"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
	"github.com/fakekafka/fakekafka/internal/kafka/response"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file has the control loop's side of a group request: it passes the request to a shard and
// tracks it until the shard responds. group_wait.go has the connection's side.

// waitingRequest is a request whose sender, a connection or a scripted member, waits for the
// response.
type waitingRequest struct {
	members.Request
	client groups.Client
	peer   transport.Peer // waits for the response; nil if nothing blocks
	// deliver receives the response on the loop. If it is nil, the response goes to the channel.
	deliver func(kmsg.Response)
	updates chan requestUpdate // capacity 2: one update for parking, one for the response
	// likelyWaits means that the connection already treats the request as parked, so it needs no
	// update when that happens.
	likelyWaits bool
}

// requestUpdate notifies a connection about its waiting request. Exactly one field is set.
type requestUpdate struct {
	resp    kmsg.Response
	parked  bool             // the shard did not respond at once
	keptOut bool             // the request is a join that lockstep keeps from the shard
	paused  func() error     // the client is paused, so the request was not handled; this waits out the pause
	failed  *eventloop.Panic // the handler panicked
}

// respond delivers the response to the sender. It runs on the loop.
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

// respondEarly responds in place of the shard, whose own response is then discarded.
func (w *waitingRequest) respondEarly(resp kmsg.Response) {
	w.respond(resp)
	w.peer, w.deliver = nil, func(kmsg.Response) {}
}

func (w *waitingRequest) reject(code wire.Code) { w.respond(groups.Refuse(w.Body, int16(code))) }

// newRequest wraps a member's request.
func (co *Groups) newRequest(r *transport.Request) *waitingRequest {
	return &waitingRequest{
		Request: members.Request{Body: r.Body, Sender: co.senderOf(r), Traits: r.Traits()},
		client:  groupClient(r),
	}
}

// handle passes a request to its group's shard, unless package members keeps it back. It runs on the loop.
func (co *Groups) handle(w *waitingRequest, node int32, group string) {
	sh := co.shardOn(node, group)
	if sh == nil {
		w.respond(co.respondWithoutShard(groups.Command{Client: w.client, Request: w.Body}, wire.NotCoordinator))
		return
	}
	co.tickets++
	w.Ticket = co.tickets
	verdict, effects := co.clients.Group(group).Arrived(time.Now(), sh, &w.Request)
	if verdict != members.Pass {
		co.keptOut[w.Ticket] = w
	}
	if verdict == members.Defer {
		w.respondEarly(response.Left(w.Body))
	}
	co.carryOut(sh, group, effects)
	switch {
	case verdict == members.Pass:
		co.dispatch(sh, group, w)
	case w.deliver == nil:
		w.likelyWaits = true // so that dispatch sends no second update
		w.updates <- requestUpdate{keptOut: true}
	}
	switch {
	case w.peer == nil:
	case co.keptOut[w.Ticket] == w:
		w.peer.Waits(transport.ForLockstep, nil)
	case sh.waiting[w.Ticket] == w:
		w.peer.Waits(transport.ForMembers, nil)
	}
}

// dispatch lets a shard handle a request. It runs on the loop.
func (co *Groups) dispatch(sh *shard, group string, w *waitingRequest) {
	now := co.Clock.Now()
	sh.waiting[w.Ticket] = w
	co.dirty[sh.partition] = struct{}{}
	co.endAbsenceByRequest(&w.Request)
	if c := connected(w.Sender); c != nil {
		if c.lastTicket == 0 { // a member has the client ID of its latest connection
			sh.revisingSteps++
		}
		c.lastTicket, c.lastRequest, c.member = w.Ticket, time.Now(), cmp.Or(wire.SenderOf(w.Body), c.member)
	}
	co.clients.Group(group).Dispatched(time.Now(), sh, &w.Request)
	recordRequest(co.ledger, &w.Request, now)
	cmd := groups.Command{Ticket: w.Ticket, Client: w.client, Request: w.Body}
	if req, ok := w.Body.(*kmsg.TxnOffsetCommitRequest); ok {
		cmd.Verify = func() int16 { return int16(co.txns.verifyOffsets(req)) }
	}
	co.fixNextID(sh, group, w)
	effects := sh.Handle(now, cmd)
	sh.seed.unfix() // a rejected join has drawn no ID
	co.applyFor(&w.Request, now, sh, effects)
	recordUse(co.ledger, group, w.Body)
	if awaitsUpdate := w.deliver == nil && !w.likelyWaits; awaitsUpdate && sh.waiting[w.Ticket] == w {
		w.updates <- requestUpdate{parked: true}
	}
	if req, ok := w.Body.(*kmsg.HeartbeatRequest); ok && co.onHeartbeat != nil && sh.HasMember(req.Group, req.MemberID) {
		co.onHeartbeat(req.Group)
	}
}

// OnHeartbeat sets the function that runs on the loop after a classic member's heartbeat. It must be
// called on the loop.
func (co *Groups) OnHeartbeat(fn func(group string)) { co.onHeartbeat = fn }

// respondWithoutShard returns the response to a request for a group that this broker does not
// coordinate. It runs on the loop.
func (co *Groups) respondWithoutShard(cmd groups.Command, code wire.Code) kmsg.Response {
	m := co.Meta.Load()
	if m.Topic(protocol.OffsetsTopic) == nil && m.Topic(protocol.TransactionsTopic) == nil {
		// Kafka first asks the transaction coordinator whether the offsets belong to a transaction.
		cmd.Verify = func() int16 { return int16(wire.CoordinatorNotAvailable) }
	}
	return groups.Unreached(co.config, m.ForGroups(), cmd, int16(code))
}

// ask passes a request that never waits to its group's shard and returns the response. It runs on
// the loop.
func (co *Groups) ask(r *transport.Request, group string, req kmsg.Request) kmsg.Response {
	sh := co.shardOn(r.NodeID, group)
	if sh == nil {
		return co.respondWithoutShard(groups.Command{Client: groupClient(r), Request: req}, wire.NotCoordinator)
	}
	recordUse(co.ledger, group, req)
	return co.askShard(r, sh, req)
}

// byShard splits the groups of a request by shard, in the iteration order of Kafka's hash map of
// partitions. Each shard gets one request for all of its groups, so it writes their records in one batch.
func (co *Groups) byShard(node int32, names []string) (parts [][]string) {
	var order []int32
	of := map[int32][]string{}
	for _, name := range names {
		p := co.partitionOf(node, name)
		if of[p] == nil {
			order = append(order, p)
		}
		of[p] = append(of[p], name)
	}
	for _, p := range javatext.MapOrder(order, offsetsPartitionHash) {
		parts = append(parts, of[p])
	}
	return parts
}

// offsetsPartitionHash returns the Java hash code of a partition of __consumer_offsets.
func offsetsPartitionHash(partition int32) int32 {
	return 31*(31+partition) + javatext.HashCode(protocol.OffsetsTopic)
}

func (co *Groups) askShard(r *transport.Request, sh *shard, req kmsg.Request) kmsg.Response {
	now := co.Clock.Now()
	co.tickets++
	w := &waitingRequest{Request: members.Request{Ticket: co.tickets, Body: req}, updates: make(chan requestUpdate, 1)}
	sh.waiting[w.Ticket] = w
	co.dirty[sh.partition] = struct{}{}
	co.applyFor(&w.Request, now, sh, sh.Handle(now, groups.Command{Ticket: w.Ticket, Client: groupClient(r), Request: req}))
	select {
	case n := <-w.updates:
		return n.resp
	default:
		delete(sh.waiting, w.Ticket)
		panic(fmt.Sprintf("the group coordinator did not respond to %s at once", wire.Key(req.Key())))
	}
}

// lookedUp notifies a group's shard that a client has looked up its coordinator and is probably
// about to join. It runs on the loop.
func (co *Groups) lookedUp(node int32, group string) {
	if sh := co.shardOn(node, group); sh != nil {
		now := co.Clock.Now()
		co.apply(now, sh, sh.LookedUp(now, group))
	}
}

// inOrder returns requests in the order of their arrival.
func inOrder(byTicket map[groups.Ticket]*waitingRequest) []*waitingRequest {
	return sorted.ValuesFunc(byTicket, func(a, b *waitingRequest) int { return cmp.Compare(a.Ticket, b.Ticket) })
}

// Submit handles a request without blocking and passes its response to deliver, now or later. Both
// run on the loop.
func (co *Groups) Submit(r *transport.Request, group string, deliver func(kmsg.Response)) {
	w := co.newRequest(r)
	w.deliver = deliver
	co.handle(w, r.NodeID, group)
}
