package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/response"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Most clients cannot close while their JoinGroup waits, so an unmet ExpectMembers would block the
// stop of a process. This file ends that wait without an error that the application could see.

const (
	// stoppingRetry is how long a join of a stopping process waits before its client is asked to
	// send it again. A client that is closing leaves instead.
	stoppingRetry = 100 * time.Millisecond
	// stoppingLimit is how long a stop may last before a join that still waits ends the expectation.
	stoppingLimit = time.Second
	// siblingGrace is how long after a process's latest join another of its consumers may follow.
	siblingGrace = 300 * time.Millisecond
)

// StopBegan records that a process is stopping. It may be called on any goroutine, and does not block.
func (co *Groups) StopBegan(owner *transport.Owner) {
	co.Loop.Post(func() {
		if !owner.CutOff.Load() && co.stopping[owner].IsZero() {
			co.stopping[owner] = time.Now()
		}
	})
}

// StopEnded applies the leaves of a process that is no longer stopping, before any later call sees
// their group. It may be called on any goroutine, and does not block.
func (co *Groups) StopEnded(owner *transport.Owner) {
	co.Loop.Post(func() {
		delete(co.stopping, owner)
		co.applyDueLeaves(co.Clock.Now())
	})
}

// releaseStopping releases the joins of stopping processes from unmet expectations. It returns when
// it must run again, or the zero time. It runs on the loop.
func (co *Groups) releaseStopping(wall time.Time) (next time.Time) {
	if len(co.stopping) == 0 {
		return next
	}
	for _, group := range groupcontrol.Groups(&co.controls) {
		sh := co.shardNow(group)
		if sh == nil || !co.Expected(group).Waits() || co.clients.Group(group).InLockstep() {
			continue
		}
		s, _ := sh.State(group)
		for _, m := range s.Members {
			next = members.Earlier(next, co.releaseJoin(wall, sh, s, m.ID))
		}
	}
	return next
}

// releaseJoin is releaseStopping for one member.
func (co *Groups) releaseJoin(wall time.Time, sh *shard, s groups.State, member string) (next time.Time) {
	c := connected(co.clients.Group(s.ID).Client(member))
	if c == nil {
		return next
	}
	owner, w := c.conn.Owner, sh.waiting[c.lastTicket]
	began, expected := co.stopping[owner], co.Expected(s.ID)
	if began.IsZero() || w == nil || w.deliver != nil || !expected.Waits() {
		return next
	}
	join, isJoin := w.Body.(*kmsg.JoinGroupRequest)
	if !isJoin || !c.Link().Reachable() || c.Abandoned() {
		return next
	}
	// Other waits also allow half of their limit for a process that is starting.
	awaitsStarts := !owner.InCleanup() && wall.Before(began.Add(expected.Limit/2))
	retryAt, endAt := c.lastRequest.Add(stoppingRetry), began.Add(stoppingLimit)
	switch {
	case awaitsStarts && co.mayReach(wall, s, expected.N, c):
		// If the member left before the expectation is met, the others would keep waiting.
		return wall.Add(stoppingRetry)
	case !wall.Before(endAt):
		co.endExpectation(sh, s.ID, owner.Name)
	case !co.canRetryJoin(w, join, member):
		return endAt
	case wall.Before(retryAt):
		return retryAt
	default:
		co.Journal.Add(groups.Event{
			At: co.Clock.Now(), Group: s.ID, Kind: groups.EventReleased, Member: member, ClientID: c.ID,
			Cause: "its join no longer waits for ExpectMembers, because its process is stopping",
		})
		w.respondEarly(response.JoinError(join, member, int16(wire.MemberIDRequired)))
	}
	return next
}

// mayReach reports whether the processes that are starting could bring a group to n members. Nothing
// shows how many consumers a process has before they have joined.
func (co *Groups) mayReach(wall time.Time, s groups.State, n int, stopping *connClient) bool {
	clients := co.clients.Group(s.ID)
	if latest := clients.LastNewcomer(); latest.ClientID != stopping.ID && wall.Sub(latest.At) < siblingGrace {
		return true
	}
	sizes, largest := map[*transport.Owner]int{}, 0
	for _, client := range clients.Clients() {
		if c := connected(client); c != nil && c.conn.Owner != nil {
			sizes[c.conn.Owner]++
			largest = max(largest, sizes[c.conn.Owner])
		}
	}
	size := len(s.Members)
	for _, owner := range co.processes.Newcomers(s.ID) { // a process is starting until its first join has a response
		if sizes[owner] == 0 {
			return true
		}
		size += largest - sizes[owner] // the instances of a service usually have as many consumers
	}
	return size >= n
}

// canRetryJoin reports whether a client takes MEMBER_ID_REQUIRED as a normal step of its join. One
// that has partitions might report them as lost, and could then not commit.
func (co *Groups) canRetryJoin(w *waitingRequest, join *kmsg.JoinGroupRequest, member string) bool {
	knowsError := join.Version >= 4 || w.Traits.Has(clientprofile.RetriesMemberIDRequired)
	past, _ := co.ledger.Group(join.Group)
	return knowsError && join.ProtocolType == "consumer" && len(past.Ownership.Owned(member)) == 0
}

// endExpectation lets a group continue without the members that it expects, for a stopping process.
func (co *Groups) endExpectation(sh *shard, group, process string) {
	groupcontrol.Update(&co.controls, group, func(c *groupcontrol.Controls) { c.Expect.Blocked = process })
	co.carryOut(sh, group, []members.Effect{{Kind: members.EndExpectation}})
}
