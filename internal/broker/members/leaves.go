package members

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// The members of a stopping process leave in any order, and each leave would start a rebalance. So a
// leave gets its response at once and is deferred, and the shard receives all of them in one turn.
//
// That must change only when the leaves take effect. A leave is therefore deferred only if the shard
// would accept it, and only until a response or an expiry would depend on it.

// leaveOf returns the IDs of the one member that a request removes, if that leave may be deferred.
func leaveOf(body kmsg.Request) (member string, instance *string, ok bool) {
	leave, _ := wire.LeaveOf(body)
	ok = leave.Final || leave.Temporary
	if req, isStreams := body.(*kmsg.StreamsGroupHeartbeatRequest); isStreams {
		// The shard rejects a static member, and the others learn of a shutdown in their next response.
		ok = leave.Final && !req.ShutdownApplication
	}
	return leave.ID, leave.Instance, ok && leave.ID != ""
}

// leaver returns the member that a request removes, or "".
func (r *Request) leaver() string {
	if member, _, ok := leaveOf(r.Body); ok {
		return member
	}
	return ""
}

// leavesTogether reports whether the leaves of a process are deferred now.
func (g *Group) leavesTogether(p Process) bool {
	stop := p.Stop()
	return stop == StoppingTogether || (stop == Stopping && g.controls().LeaveTogether)
}

func (g *Group) isLeaving(member string) bool {
	return slices.ContainsFunc(g.leaves, func(leave *Request) bool { return leave.leaver() == member })
}

// staying returns how many members of a process have sent no leave.
func (g *Group) staying(p Process) int {
	left := map[string]bool{}
	for _, leave := range g.leaves {
		left[leave.leaver()] = true
	}
	return len(slices.DeleteFunc(g.membersOf(p), func(r *record) bool { return left[r.member] }))
}

// deferLeave reports whether a request is a leave that it has deferred.
func (g *Group) deferLeave(sh Shard, req *Request) bool {
	member, instance, isLeave := leaveOf(req.Body)
	p := req.Sender.Process
	if !isLeave || p == nil || !g.leavesTogether(p) {
		return false
	}
	r := g.joined[member]
	mayBeRejected := r == nil || r.client.Process != p || g.isLeaving(member) || g.controls().Fenced[member] || !sh.Writable()
	if mayBeRejected {
		return false
	}
	s, _ := g.State(sh)
	isNamed := func(m model.MemberState) bool {
		return m.ID == member && (instance == nil || *instance == m.InstanceID)
	}
	i := slices.IndexFunc(s.Members, isNamed)
	if i < 0 || g.isRebalancing(s) {
		return false
	}
	g.leaves = append(g.leaves, req)
	g.table.leaving[g.id] = true
	if g.staying(p) == 0 {
		g.applyLeaves(s, "")
		return true
	}
	g.reportLeave(model.EventHeld, s.Members[i], "its leave waits for the other members of its instance")
	return true
}

// isRebalancing reports whether a rebalance of the running clients is in progress.
func (g *Group) isRebalancing(s model.State) bool {
	s.Members = slices.Clone(s.Members)
	for i, m := range s.Members {
		if g.repeatsJoin(m) {
			s.Members[i].State = groupstate.Stable
		}
	}
	return !g.hasFinishedRebalance(s)
}

func (g *Group) reportLeave(kind model.EventKind, m model.MemberState, cause string) {
	ev := model.Event{Group: g.id, Kind: kind, Member: m.ID, ClientID: m.ClientID, Epoch: m.Epoch, Cause: cause}
	g.emit(Effect{Kind: Record, Event: ev})
}

// applyLeavesBefore applies the deferred leaves if the response to a request would depend on them.
func (g *Group) applyLeavesBefore(sh Shard, req *Request) {
	if len(g.leaves) == 0 {
		return
	}
	member := req.member()
	if commit, ok := req.Body.(*kmsg.TxnOffsetCommitRequest); ok {
		member = commit.MemberID
	}
	// A member's own join may start no rebalance. kafka-go can send one while it closes.
	_, _, isJoin := joinOf(req.Body)
	isJoin = isJoin && !sh.HasMember(g.id, member)
	_, isLeaveGroup := req.Body.(*kmsg.LeaveGroupRequest)
	var cause string
	switch {
	case g.isLeaving(member) || g.isLeaving(req.leaver()):
		cause = fmt.Sprintf("a member has sent %s after its leave", kmsg.NameForKey(req.Body.Key()))
	case isJoin || (isLeaveGroup && req.leaver() == ""): // these can name a static member by its instance ID
		cause = anotherRebalance
	default:
		return
	}
	s, _ := g.State(sh)
	g.applyLeaves(s, cause)
}

const anotherRebalance = "another rebalance has begun"

// Leaving returns the sorted IDs of the groups that need [Group.DueLeaves].
func (t *Table) Leaving() []string {
	if len(t.leaving) == 0 {
		return nil
	}
	return sorted.Keys(t.leaving)
}

// DueLeaves applies the deferred leaves if they cannot wait any longer. The coordinator calls it after
// each of its turns, before it fires timers, and when a stop has ended. now is the broker's time.
func (g *Group) DueLeaves(now time.Time, sh Shard) []Effect {
	if !sh.Writable() {
		return nil // the shard would reject leaves that have succeeded
	}
	s, _ := g.State(sh)
	hasEnded := func(leave *Request) bool {
		return leave.Sender.Link().Crashed || !g.leavesTogether(leave.Sender.Process)
	}
	expires := func(m model.MemberState) bool {
		return !m.SessionDeadline.IsZero() && !m.SessionDeadline.After(now) && g.isLeaving(m.ID)
	}
	switch {
	case g.isRebalancing(s):
		g.applyLeaves(s, anotherRebalance)
	case slices.ContainsFunc(g.leaves, hasEnded):
		g.applyLeaves(s, "")
	case slices.ContainsFunc(s.Members, expires):
		g.applyLeaves(s, "the stop has lasted for a session timeout")
	}
	return g.takeEffects()
}

// applyLeaves passes all deferred leaves to the shard, in order of client and then of membership. Those
// of one process start a rebalance, for which the others would be due too. early says why they cannot
// wait for the end of the stop, and is "" if they have.
func (g *Group) applyLeaves(s model.State, early string) {
	byMember := map[string]*Request{}
	for _, leave := range g.leaves {
		byMember[leave.leaver()] = leave
	}
	due := slices.DeleteFunc(s.Members, func(m model.MemberState) bool { return byMember[m.ID] == nil })
	sorted.Stable(due, func(a, b model.MemberState) int { return compareClients(byMember[a.ID].Sender, byMember[b.ID].Sender) })
	for _, m := range due {
		if early != "" {
			g.reportLeave(model.EventReleased, m, "its leave no longer waits, because "+early)
		}
		byMember[m.ID].deferred = true
		g.emit(Effect{Kind: Dispatch, Ticket: byMember[m.ID].Ticket})
		delete(byMember, m.ID)
	}
	for _, member := range sorted.Keys(byMember) { // the test has removed these meanwhile
		g.emit(Effect{Kind: Drop, Ticket: byMember[member].Ticket})
	}
	g.leaves = nil
	delete(g.table.leaving, g.id)
	g.prune()
}
