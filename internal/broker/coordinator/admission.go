package coordinator

import (
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/members"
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

// idSource is the source of a shard's random member IDs. The IDs of one process's members differ only in
// the random part. A classic group's leader sorts the members by ID, and Java's sticky assignors also
// depend on the IDs' hashes. So in lockstep that part is the same in every run, and begins with a rank
// that follows the order of admission.
type idSource struct {
	rand.PCG
	next []uint64 // the halves of the next ID, if it is not random
}

func (s *idSource) Uint64() uint64 {
	n := s.PCG.Uint64() // drawn in any case, so that a seed gives the other clients the same IDs
	if len(s.next) > 0 {
		n, s.next = s.next[0], s.next[1:]
	}
	return n
}

// fixNextID chooses the ID of the next member of a process. The ranks start over with each lockstep,
// so the generation keeps the ID from being that of an earlier member, as one from a data directory.
func (co *Groups) fixNextID(sh *shard, group string) {
	co.lockstep[group].entries++
	rank := uint64(co.lockstep[group].entries)
	s, _ := sh.State(group)
	rest := rand.NewPCG(rank, uint64(s.Epoch))
	sh.seed.next = []uint64{rank<<32 | rest.Uint64()>>32, rest.Uint64()}
}

// carryOut applies the effects of a call of a members.Group. A group whose shard is nil has none.
func (co *Groups) carryOut(sh *shard, group string, effects []members.Effect) {
	for _, e := range effects {
		now, w := co.Clock.Now(), co.keptOut[e.Ticket]
		delete(co.keptOut, e.Ticket) // which is all that Drop needs
		switch e.Kind {
		case members.Dispatch:
			if join, ok := w.Body.(*kmsg.JoinGroupRequest); ok && join.MemberID == "" && w.Sender.Process != nil {
				co.fixNextID(sh, group)
			}
			co.dispatch(sh, group, w)
			sh.seed.next = nil // a rejected join has drawn no ID
		case members.Reject:
			w.reject(e.Code)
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
