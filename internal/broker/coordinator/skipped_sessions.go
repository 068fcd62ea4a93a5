package coordinator

import (
	"cmp"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// This file decides which members survive skipped time although they have no connection, and when
// the others expire. All functions run on the loop.

// retryLimit exceeds the longest default heartbeat interval or backoff of any client, which is 5 s.
const retryLimit = 6 * time.Second

// reconnecting reports whether a member's connection is closed and a healthy client would be about to
// open another. That is so if the broker has closed it, if the coordinator has moved, or after the
// start of a rebalance, because kafka-go uses a new connection for each generation.
func (co *Groups) reconnecting(k memberKey) bool {
	client, _ := co.clients[k].(*connClient)
	p := co.paces[k]
	if client == nil || p == nil || p.stopped || client.conn.IsOpen() || client.paused() || client.crashed() {
		return false
	}
	since := co.disconnectedAt(k)
	if p.rebalancing {
		since = later(since, p.responded)
	}
	return time.Since(since) < retryLimit
}

// disconnectedAt returns the wall-clock time from which a member could have found its coordinator
// again, after the broker closed its connection or the coordinator moved. Otherwise it is zero.
func (co *Groups) disconnectedAt(k memberKey) (at time.Time) {
	client, _ := co.clients[k].(*connClient)
	if p := co.paces[k]; client != nil && p != nil {
		at = later(client.conn.DroppedAt(), p.displaced)
	}
	if sh := co.shardNow(k.group); sh != nil && !at.IsZero() {
		at = later(at, sh.loadedAt) // the group may have had no coordinator for a long time
	}
	return at
}

// isLive reports whether a member is heartbeating or reconnecting.
func (co *Groups) isLive(k memberKey) bool {
	return co.isHeartbeating(k.group, k.member) || co.reconnecting(k)
}

// sendsNext reports whether a member's next request will arrive without the test's help.
func (co *Groups) sendsNext(k memberKey) bool {
	return co.isHeartbeating(k.group, k.member) && co.clients[k].Acts() || co.reconnecting(k)
}

// displaceMembers records that the live members of a shard must find another coordinator.
func (co *Groups) displaceMembers(sh *shard) {
	for k, p := range co.paces {
		if sh.HasMember(k.group, k.member) && co.isLive(k) {
			p.displaced = time.Now()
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
		if !co.isLive(k) {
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
		if sinceLastSkip && !m.SessionDeadline.IsZero() && !co.isLive(memberKey{group, m.ID}) {
			silent, latest = append(silent, m), later(latest, m.LastHeartbeat)
		}
	}
	sorted.Stable(silent, func(a, b groups.MemberState) int { return cmp.Compare(a.ClientID, b.ClientID) })
	allowance := stallAllowance
	if co.InLockstep(group) { // the test wants one result even from a starved process
		allowance = retryLimit
	}
	for _, m := range silent {
		var interval time.Duration // a scripted member has none
		if p := co.paces[memberKey{group, m.ID}]; p != nil {
			interval = min(p.interval(m.SessionDeadline.Sub(m.LastHeartbeat)), maxAlignedInterval)
		}
		if latest.Sub(m.LastHeartbeat) <= interval+allowance {
			sh.Touch(latest, group, m.ID)
		}
	}
}
