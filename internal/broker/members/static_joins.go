package members

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// The join of a static classic member needs no admission, and may or may not start a rebalance. If
// several are due, their order would decide the result. So lockstep delays two kinds until the others
// have arrived:
//
//   - The joins of fenced members, which then reach the shard in order of instance ID.
//   - The join of a restarted leader that checks the assignment. It then sees the same claims in every
//     run, and its rebalance overtakes no SyncGroup. It waits only for the members of its own process
//     that start together with it.

// staticJoins holds the delayed joins.
type staticJoins struct {
	requests []*Request
	since    time.Time // when the first arrived
}

func instanceOf(join *Request) string {
	if req, ok := join.Body.(*kmsg.JoinGroupRequest); ok && req.InstanceID != nil {
		return *req.InstanceID
	}
	return ""
}

// noteStaticJoin records a new member, which is static if it has an instance ID. If its first join comes
// after another member of its process has synced, the process may start it only then.
func (g *Group) noteStaticJoin(instance string, c *Client) {
	if instance == "" {
		return
	}
	g.hasStatic = true
	if _, isKnown := g.startsLate[instance]; isKnown || c.Process == nil {
		return
	}
	if g.startsLate == nil {
		g.startsLate = map[string]bool{}
	}
	isLate := false
	for _, r := range g.joined {
		isLate = isLate || (r.client.Process == c.Process && r.syncedIn > 0)
	}
	g.startsLate[instance] = isLate
}

// delayStaticJoin reports whether it keeps a request from the shard. If so, a later effect names it.
func (g *Group) delayStaticJoin(wall time.Time, sh Shard, req *Request) bool {
	if instanceOf(req) == "" || !g.InLockstep() {
		return false
	}
	r := g.joined[req.member()]
	if isFenced := r != nil && !r.rejoin.fencedAt.IsZero(); !isFenced && !g.replacesCheckingLeader(sh, req) {
		return false
	}
	if len(g.static.requests) == 0 {
		g.static.since = wall
	}
	g.static.requests = append(g.static.requests, req)
	g.table.timed[g.id] = true
	return true
}

func (g *Group) replacesCheckingLeader(sh Shard, join *Request) bool {
	if join.member() != "" || join.Sender.Process == nil || !join.Traits.Has(clientprofile.ChecksSkippedAssignment) {
		return false
	}
	s, _ := sh.State(g.id)
	isLeader := func(m model.MemberState) bool { return m.ID == s.Leader && m.InstanceID == instanceOf(join) }
	return s.State == groupstate.Stable && dependsOnClaims(s) && slices.ContainsFunc(s.Members, isLeader)
}

func (g *Group) keepsJoinOf(instance string) bool {
	return slices.ContainsFunc(g.static.requests, func(join *Request) bool { return instanceOf(join) == instance })
}

// releaseStaticJoins passes the delayed joins to the shard, unless another static member is about to join
// or sync. It returns when it must run again if no request arrives.
func (g *Group) releaseStaticJoins(wall time.Time, sh Shard, o Ownership) (next time.Time) {
	if len(g.static.requests) == 0 {
		return next
	}
	s, _ := sh.State(g.id)
	expected := g.Pending(wall, s, o, g.admission.reactionLimit)
	for _, reason := range g.Restarting(wall, s) {
		if g.startsWithDelayedJoin(reason.Member) {
			expected = append(expected, reason)
		}
	}
	for _, m := range s.Members {
		if s.State == groupstate.Stable && m.State == groupstate.Syncing && g.Status(wall, m.ID).SendsNext() {
			expected = append(expected, Reason{Member: m})
		}
	}
	limit := g.static.since.Add(staticJoinLimit)
	for _, reason := range expected {
		if instance := reason.Member.InstanceID; instance != "" && !g.keepsJoinOf(instance) && wall.Before(limit) {
			return Earlier(limit, reason.Until)
		}
	}
	sorted.Stable(g.static.requests, func(a, b *Request) int { return cmp.Compare(instanceOf(a), instanceOf(b)) })
	g.endStaticJoins(Effect{Kind: Dispatch})
	return next
}

// startsWithDelayedJoin reports whether the replacement of a member starts together with a delayed join.
func (g *Group) startsWithDelayedJoin(m model.MemberState) bool {
	process := g.lastClient(m.ID).Process.FullName()
	isSibling := func(join *Request) bool {
		return join.Sender.Process != nil && join.Sender.Process.FullName() == process
	}
	return !g.startsLate[m.InstanceID] && slices.ContainsFunc(g.static.requests, isSibling)
}

// endStaticJoins emits an effect for each delayed join.
func (g *Group) endStaticJoins(e Effect) {
	for _, join := range g.static.requests {
		e.Ticket = join.Ticket
		g.emit(e)
	}
	g.static = staticJoins{}
}
