package coordinator

import (
	"cmp"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// This file decides which members survive skipped time although they have no connection, and when
// the others expire. All functions run on the loop.

// reconnecting reports whether a member's connection is closed and a healthy client would open
// another. That is so if the broker has closed it, or if the client has closed it after an error:
// kafka-go uses a new connection for each generation, and most clients do for a new coordinator.
func (co *Groups) reconnecting(k memberKey) bool {
	client, _ := co.clients[k].(*connClient)
	p := co.paces[k]
	if client == nil || p == nil || p.stopped || client.conn.IsOpen() || client.paused() || client.crashed() {
		return false
	}
	return p.rejected || p.displaced || !client.conn.DroppedAt().IsZero()
}

// keepsSession reports whether skipped time renews a member's session.
func (co *Groups) keepsSession(group, member string) bool {
	return co.isHeartbeating(group, member) || co.reconnecting(memberKey{group, member})
}

// displaceMembers records that the live members of a shard must find another coordinator.
func (co *Groups) displaceMembers(sh *shard) {
	for k, p := range co.paces {
		if sh.HasMember(k.group, k.member) && co.keepsSession(k.group, k.member) {
			p.displaced = true
		}
	}
}

// maxAlignedInterval is Kafka's longest default heartbeat interval. It replaces a longer estimate.
const maxAlignedInterval = 5 * time.Second

// AlignSilentSessions makes the members of a group that have gone silent together expire together,
// in order of client ID. Otherwise their last heartbeats would decide the order, and whether the
// group computes an assignment between two expiries. It gives them the latest of these heartbeats,
// which each of them could have sent.
func (co *Groups) AlignSilentSessions() {
	silent := map[string]int{}
	for k := range co.clients {
		if !co.keepsSession(k.group, k.member) {
			silent[k.group]++
		}
	}
	for _, group := range sorted.Keys(silent) {
		if sh := co.shardNow(group); sh != nil && silent[group] > 1 {
			co.alignSessions(sh, group)
		}
	}
}

func (co *Groups) alignSessions(sh *shard, group string) {
	s, _ := co.State(group)
	var silent []groups.MemberState
	var latest time.Time
	for _, m := range s.Members {
		// If time was skipped after a member's last heartbeat, the test has chosen its head start.
		sinceLastSkip := !m.LastHeartbeat.Before(co.skippedTo)
		if sinceLastSkip && !m.SessionDeadline.IsZero() && !co.keepsSession(group, m.ID) {
			silent, latest = append(silent, m), later(latest, m.LastHeartbeat)
		}
	}
	sorted.Stable(silent, func(a, b groups.MemberState) int { return cmp.Compare(a.ClientID, b.ClientID) })
	for _, m := range silent {
		var interval time.Duration // a scripted member has none
		if p := co.paces[memberKey{group, m.ID}]; p != nil {
			interval = min(p.interval(m.SessionDeadline.Sub(m.LastHeartbeat)), maxAlignedInterval)
		}
		if latest.Sub(m.LastHeartbeat) <= interval+stallAllowance {
			sh.Touch(latest, group, m.ID)
		}
	}
}
