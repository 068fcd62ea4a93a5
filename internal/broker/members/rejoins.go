package members

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Some clients join again although the coordinator has not asked them to. This file predicts those joins.

// rejoin is what a member's responses say about its next join. A JoinGroup request resets it.
type rejoin struct {
	fencedAt time.Time // when a fence rejected its classic request
	// isLockedOut means that a fence has rejected the heartbeat of a static KIP-848 member, and that none
	// has succeeded since. Its instance ID is still taken, so the coordinator rejects its joins too.
	// librdkafka 2.14 does not join, but repeats its heartbeat.
	isLockedOut     bool
	hasJoinedInVain bool // it is locked out and has tried to join, so no heartbeat will renew its session

	// skippedAt is when a restarted static leader was told to skip the assignment, if its client checks
	// that assignment. hasHeartbeated means that it has sent a heartbeat since.
	skippedAt      time.Time
	hasHeartbeated bool
	hasHeldFetch   bool // the test has blocked a fetch of its partitions, so Env.HasFetched may miss it
}

// noteFence records that a fence has rejected a request of the member, which is still in the group.
func (r *record) noteFence(wall time.Time, resp kmsg.Response) {
	switch resp := resp.(type) {
	case *kmsg.JoinGroupResponse, *kmsg.SyncGroupResponse, *kmsg.HeartbeatResponse:
		r.rejoin.fencedAt = wall
	case *kmsg.ConsumerGroupHeartbeatResponse:
		r.rejoin.isLockedOut = wire.Code(resp.ErrorCode) == wire.FencedInstanceID
	}
}

// noteResponse records a response to the member.
func (r *record) noteResponse(wall time.Time, resp kmsg.Response) {
	switch resp := resp.(type) {
	case *kmsg.JoinGroupResponse:
		if resp.SkipAssignment && r.client.Traits.Has(clientprofile.ChecksSkippedAssignment) {
			r.rejoin.skippedAt = wall
		}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		switch wire.Code(resp.ErrorCode) {
		case wire.None:
			r.rejoin = rejoin{}
		case wire.UnreleasedInstanceID:
			r.rejoin.hasJoinedInVain = r.rejoin.isLockedOut
		}
	case *kmsg.HeartbeatResponse:
		r.rejoin.hasHeartbeated = true
	case *kmsg.SyncGroupResponse:
		r.rejoin.hasHeartbeated = false
	}
}

// NoteHeldFetch records that the test has blocked a client's fetch of a partition that the member owns.
func (g *Group) NoteHeldFetch(member string, from *Client) {
	r := g.joined[member]
	if r != nil && r.client.ID == from.ID && r.client.Within == from.Within && r.client.Process == from.Process {
		r.rejoin.hasHeldFetch = true
	}
}

// FencesRejoins reports whether the coordinator fences a dynamic member that joins again with its ID.
func (g *Group) FencesRejoins() bool { return groupcontrol.ChecksJoinEpochs(g.table.controls) }

// IsLockedOut reports whether a static KIP-848 member was fenced, and so cannot rejoin.
func (g *Group) IsLockedOut(member string) bool {
	r := g.joined[member]
	return r != nil && r.rejoin.isLockedOut
}

// expectedRejoin returns why a member is expected to join again. A prediction about a static member
// lapses after reactionLimit, because its application may not restart the client.
func (g *Group) expectedRejoin(wall time.Time, s model.State, m model.MemberState, o Ownership, reactionLimit time.Duration) (Reason, bool) {
	r := g.joined[m.ID]
	if r == nil {
		return Reason{}, false
	}
	status, isFenced := r.status(wall), !r.rejoin.fencedAt.IsZero()
	if m.InstanceID == "" {
		rejoins := (isFenced && status.SendsNext()) || (o.MustRejoin(m.ID) && status.Heartbeats())
		return Reason{Kind: Rejoining, Member: m}, rejoins
	}
	if isFenced && g.keepsJoinOf(m.InstanceID) {
		return Reason{Kind: Rejoining, Member: m}, true
	}
	var reason Reason
	switch {
	case !status.SendsNext():
	case isFenced && r.client.Traits.Has(clientprofile.RejoinsAfterFence):
		reason = Reason{Rejoining, m, r.rejoin.fencedAt.Add(reactionLimit)}
	case g.mayRejectAssignment(s, m, r, o):
		reason = Reason{CheckingAssignment, m, r.rejoin.skippedAt.Add(reactionLimit)}
	}
	return reason, wall.Before(reason.Until)
}

// mayRejectAssignment reports whether a restarted leader may start a rebalance, because the assignment
// that it has computed differs from the stored one. It does that before it fetches, and before its first
// heartbeat unless a callback is slow. A cooperative client can also fetch during that callback.
func (g *Group) mayRejectAssignment(s model.State, m model.MemberState, r *record, o Ownership) bool {
	if r.rejoin.skippedAt.IsZero() || (!dependsOnClaims(s) && !o.ReturnedWithOtherTopics(m.ID)) {
		return false
	}
	switch {
	case groupstate.SamePartitions(m.Owned, nil):
		return !r.rejoin.hasHeartbeated
	case !r.rejoin.hasHeldFetch && !g.table.env.HasFetched(g.id, m.ID):
		return true
	}
	return s.Assignor == "cooperative-sticky" && !r.rejoin.hasHeartbeated
}

// dependsOnClaims reports whether a classic group's assignment may depend on the partitions that its
// members claim. A restarted client claims none.
func dependsOnClaims(s model.State) bool {
	return len(s.Members) > 1 && s.Assignor != "range" && s.Assignor != "roundrobin"
}

// repeatsJoin reports whether a member only has to sync after a join that has started no rebalance.
// kafka-go can send such a join while it closes.
func (g *Group) repeatsJoin(m model.MemberState) bool {
	r := g.joined[m.ID]
	return r != nil && m.State == groupstate.Syncing && r.syncedIn > 0 && r.syncedIn == m.Epoch
}

// noteSync records the generation of a successful SyncGroup request.
func (r *record) noteSync(req kmsg.Request, resp kmsg.Response) {
	if synced, ok := resp.(*kmsg.SyncGroupResponse); ok && wire.Code(synced.ErrorCode) == wire.None {
		r.syncedIn = req.(*kmsg.SyncGroupRequest).Generation
	}
}
