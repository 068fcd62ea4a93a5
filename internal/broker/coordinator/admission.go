package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/kafka/response"
)

// This file carries out the decisions of package members about joins and leaves. All functions run on the loop.

// advanceClients admits and retries the joins that are due.
func (co *Groups) advanceClients() {
	next := co.releaseStopping(time.Now())
	for _, id := range co.clients.Timed() {
		if sh := co.shardNow(id); sh != nil {
			effects, deadline := co.clients.Group(id).Advance(time.Now(), sh, co.ledger.Ownership(id))
			co.carryOut(sh, id, effects)
			next = members.Earlier(next, deadline)
		}
	}
	if next.Equal(co.wakesAt) {
		return
	}
	if co.wakesAt = next; co.wake != nil {
		co.wake.Stop()
	}
	if !next.IsZero() {
		co.wake = time.AfterFunc(time.Until(next), func() { co.Loop.Post(func() {}) }) // a turn ends in Flush
	}
}

// applyDueLeaves passes the deferred leaves that are due to their shards.
func (co *Groups) applyDueLeaves(now time.Time) {
	for _, id := range co.clients.Leaving() {
		if sh := co.shardNow(id); sh != nil {
			co.carryOut(sh, id, co.clients.Group(id).DueLeaves(now, sh))
		}
	}
}

// carryOut applies the effects of a call of a members.Group. A group whose shard is nil has none.
func (co *Groups) carryOut(sh *shard, group string, effects []members.Effect) {
	for _, e := range effects {
		now, w := co.Clock.Now(), co.keptOut[e.Ticket]
		delete(co.keptOut, e.Ticket) // which is all that Drop needs
		switch e.Kind {
		case members.Dispatch:
			co.dispatch(sh, group, w)
		case members.Reject:
			if join, ok := w.Body.(*kmsg.JoinGroupRequest); ok && e.Member != "" {
				w.respond(response.JoinError(join, e.Member, int16(e.Code)))
			} else {
				w.reject(e.Code)
			}
		case members.Record:
			e.Event.At = now
			co.Journal.Add(e.Event)
		case members.BeginEntry:
			co.apply(now, sh, sh.ExpectMembers(now, group, e.Size, members.SecondJoinLimit))
		case members.EndEntry:
			co.apply(now, sh, sh.Flush(now))
			co.apply(now, sh, sh.ExpectMembers(now, group, 0, 0)) // the group may have rejected a join
		case members.EndExpectation:
			co.apply(now, sh, sh.EndExpectation(now, group))
			co.dirty[sh.partition] = struct{}{}
		case members.Unattended:
			co.lockstep[group].test.Unattended()
		}
	}
}

// Withdraw forgets a client that lockstep keeps out of a group, and reports whether it did.
func (co *Groups) Withdraw(group string, c *members.Client) bool {
	g := co.clients.Group(group)
	keptOut := g.KeepsOut(c)
	co.carryOut(co.shardNow(group), group, g.Withdraw(c))
	return keptOut
}
