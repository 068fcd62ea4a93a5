package classic

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/internal/response"
	"github.com/fakekafka/fakekafka/groups/internal/shortcut"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// This file connects classic groups to package shortcut. Nothing here is one of Kafka's rules.

// longPoll reports whether the response to a valid heartbeat waits. code is the response's code now.
func (g *Group) longPoll(c model.Command, req *kmsg.HeartbeatRequest, m *member, code int16) bool {
	m.client.NoteHeartbeat(g.ctx.Now)
	var limit time.Duration
	switch {
	case code == errcode.None && g.state == stateStable && m.sync == nil:
		limit = g.shortcuts.ClassicPollLimit(c, m.sessionTimeout, g.facts(m))
	case code == errcode.RebalanceInProgress && c.Ticket != 0 && m.join == nil:
		limit = g.shortcuts.NoticeDelay(&m.client)
	}
	if limit <= 0 {
		return false
	}
	g.startLongPoll(c, req, m, limit)
	return true
}

func (g *Group) startLongPoll(c model.Command, req *kmsg.HeartbeatRequest, m *member, limit time.Duration) {
	g.shortcuts.Release(&m.client)
	g.shortcuts.Start(shortcut.Poll{
		Ticket: c.Ticket, GroupID: g.id, MemberID: m.id, Limit: limit,
		Group: &g.groups.Entry(g.id).Shortcuts, Member: &m.client,
		Resume: func() { g.router.ResumeHeartbeat(c, req) },
		Reject: func() { g.ctx.Reply(c.Ticket, response.Heartbeat(req, errcode.NotCoordinator)) },
	})
}

// notifyLongPolls ends the long polls of a group that has started to rebalance.
func (g *Group) notifyLongPolls() {
	for _, m := range slices.Clone(g.order) {
		g.shortcuts.NotifyOfRebalance(&m.client)
	}
}

// ClosesSilently is shortcut.ClosesSilently for a member of this group.
func (g *Group) ClosesSilently(memberID string, c model.Client) bool {
	m := g.members[memberID]
	return m != nil && shortcut.ClosesSilently(c, g.facts(m))
}

func (g *Group) facts(m *member) shortcut.ClassicFacts {
	return shortcut.ClassicFacts{
		Static: m.instanceID != nil, GroupProtocol: names.OrEmpty(g.protocol),
		Protocols: m.protocols, Assignment: m.assignment,
	}
}

// startShortInitialDelay reports whether it has started a delay that counts from the last arrival.
func (g *Group) startShortInitialDelay() bool {
	if !g.shortcuts.InitialDelayFromLastArrival {
		return false
	}
	slow := slices.ContainsFunc(g.order, func(m *member) bool { return m.client.RejoinsSlowly() })
	g.joinTimer.Kind, g.joinTimer.Fire = effects.InitialDelayTimer, g.completeJoinPhase
	g.arrivals.Begin(g.ctx, &g.joinTimer, g.rebalanceTimeout(), slow)
	return true
}

func (g *Group) inShortInitialDelay() bool {
	return g.shortcuts.InitialDelayFromLastArrival && g.joinTimer.Kind == effects.InitialDelayTimer && g.joinTimer.Running()
}

func (g *Group) memberArrived() {
	if g.inShortInitialDelay() {
		g.arrivals.Joined(g.ctx, &g.joinTimer)
	}
}

// ClientAboutToJoin extends the initial delay for a client that has not joined yet.
func (g *Group) ClientAboutToJoin() {
	if g.inShortInitialDelay() {
		g.arrivals.AboutToJoin(g.ctx, &g.joinTimer)
	}
}

// planSecondRound decides, once the leader's assignment is known, whether responses wait for a
// second round. The members that revoke rejoin at once. The others would learn of that rebalance
// only from their next heartbeat, so their SyncGroup waits and then gets REBALANCE_IN_PROGRESS.
// Nobody waits if that would keep a member from new partitions.
func (g *Group) planSecondRound(r revocations) {
	g.ctx.Stop(&g.secondRound)
	g.unsyncedRevokers = 0
	for _, m := range g.order {
		if _, unsynced := g.unsynced[m.id]; unsynced && m.revokes {
			g.unsyncedRevokers++
		}
	}
	if g.shortcuts.DelaySyncResponse && r.unassigned && !r.othersGain && r.revokers < len(g.order) {
		g.ctx.Start(&g.secondRound, shortcut.SecondRoundWait)
	}
	g.admitDelayedJoins()
}

// delaysSync reports whether the member's SyncGroup response waits. A member that revokes waits only
// until all others that revoke have sent SyncGroup. Otherwise its rejoin would fail their requests,
// and they would need a third round to learn what to revoke.
func (g *Group) delaysSync(m *member) bool {
	if !g.secondRound.Running() {
		return false
	}
	if m.revokes {
		return g.unsyncedRevokers > 0
	}
	return !m.client.RejoinsSoonerByHeartbeat(g.ctx.Now)
}

// mayDelayJoins reports whether the new generation may need a second round, because a member still
// owns partitions.
func (g *Group) mayDelayJoins() bool {
	return g.shortcuts.DelayJoinResponse && g.protocolType == subscription.ProtocolType &&
		slices.ContainsFunc(g.order, func(m *member) bool {
			return len(subscription.OwnedPartitions(m.metadata(g.protocol))) > 0
		})
}

// delayJoin reports whether a follower's JoinGroup keeps waiting until the leader's assignment is
// known. If a second round follows and the member revokes nothing, it has then already joined.
func (g *Group) delayJoin(m *member) bool {
	if m.join == nil || m.id == g.leader || !m.client.JoinsRarely() {
		return false
	}
	g.ctx.Start(&g.secondRound, shortcut.SecondRoundWait)
	return true
}

// admitDelayedJoins responds to the delayed joins, except those that continue into a second round.
func (g *Group) admitDelayedJoins() {
	for _, m := range g.order {
		if m.join != nil && (m.revokes || !g.secondRound.Running()) {
			g.admit(m)
		}
	}
}

// endDelayedJoin responds to a member's delayed JoinGroup, because it has sent another.
func (g *Group) endDelayedJoin(m *member) {
	if m.join != nil {
		g.admit(m)
	}
}

// endSecondRound sends the delayed responses, because no member has rejoined in time.
func (g *Group) endSecondRound() {
	if g.state == stateStable || g.state == stateCompleting {
		g.admitDelayedJoins()
	}
	if g.state == stateStable {
		g.completeSyncs(errcode.None)
	}
}

// SecondRoundTimer returns the timer that limits the delay of a JoinGroup or SyncGroup, or nil.
func (g *Group) SecondRoundTimer(ticket model.Ticket) *effects.Timer {
	if g.secondRound.Running() && slices.ContainsFunc(g.order, func(m *member) bool {
		return m.sync != nil && m.sync.ticket == ticket || m.join != nil && m.join.ticket == ticket
	}) {
		return &g.secondRound
	}
	return nil
}
