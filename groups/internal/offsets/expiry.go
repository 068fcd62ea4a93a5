package offsets

import (
	"cmp"
	"math"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/groups/model"
)

// StartExpiry starts the periodic deletion of expired offsets, and of empty groups that have none left.
func (m *Manager) StartExpiry() {
	m.expiry = effects.Timer{Kind: effects.ExpirationTimer, Fire: func() {
		m.expire()
		m.ctx.Start(&m.expiry, m.ctx.Config.OffsetsRetentionCheck)
	}}
	m.ctx.Start(&m.expiry, m.ctx.Config.OffsetsRetentionCheck)
}

// NextExpiry returns the first check that would delete something in the current state. It may omit one
// after until.
func (m *Manager) NextExpiry(until time.Time) (check model.Timer, ok bool) {
	if m.ctx.ReadOnly || !m.expiry.Running() || m.expiry.At().After(until) {
		return check, false
	}
	first := int64(math.MaxInt64)
	for e := range m.groups.All() {
		first = min(first, m.firstExpiry(e))
	}
	check = m.expiry.Describe()
	if ok = first <= until.UnixMilli(); ok {
		check.Deadline = m.firstCheckFrom(time.UnixMilli(first))
	}
	return check, ok
}

// firstExpiry returns the time from which expireGroup deletes something, in Unix milliseconds.
func (m *Manager) firstExpiry(e *directory.Entry) int64 {
	g, first := m.groupOf(e), int64(math.MaxInt64)
	base, mayExpire := g.ExpirationBase()
	switch {
	case !mayExpire:
		return first
	case e.Offsets.Empty() && g.Empty():
		return 0
	}
	for tp, v := range e.Offsets.Committed.All() {
		if !isKept(e, g, tp) {
			first = min(first, m.expiresAt(v, base))
		}
	}
	return first
}

// Expiring returns the groups that can lose a committed offset between now and until. isAbandoned
// reports whether all members of a group will time out.
func (m *Manager) Expiring(now, until time.Time, isAbandoned func(group string) bool) (ids []string) {
	for e := range m.groups.All() {
		first := m.firstExpiry(e)
		if g := m.groupOf(e); !g.Empty() && isAbandoned(e.ID) {
			var base int64
			if g.Listing().GroupType == "classic" { // its offsets age from the time that it becomes empty
				base = now.UnixMilli()
			}
			for _, v := range e.Offsets.Committed.All() {
				first = min(first, m.expiresAt(v, base))
			}
		}
		if !e.Offsets.Empty() && first <= until.UnixMilli() {
			ids = append(ids, e.ID)
		}
	}
	return ids
}

// PassChecks omits the checks before a time. A shard without groups keeps its next check, which is then
// late, and begins a new interval.
func (m *Manager) PassChecks(to time.Time) {
	if m.groups.Len() > 0 && m.expiry.Running() && m.expiry.At().Before(to) {
		m.ctx.Timers.Start(&m.expiry, m.firstCheckFrom(to))
	}
}

func (m *Manager) firstCheckFrom(at time.Time) time.Time {
	next, interval := m.expiry.At(), max(m.ctx.Config.OffsetsRetentionCheck, time.Millisecond)
	if !next.Before(at) {
		return next
	}
	return next.Add((at.Sub(next) - 1) / interval * interval).Add(interval)
}

// expire runs one check. What the log rejects is left for the next one.
func (m *Manager) expire() {
	if m.ctx.ReadOnly {
		return
	}
	var deletions effects.Deletions
	for _, id := range m.groups.IDs() {
		m.expireGroup(m.groups.Entry(id), &deletions)
	}
	deletions.WriteInBatches(m.ctx)
}

func (m *Manager) groupOf(e *directory.Entry) directory.Group {
	if e.Group == nil {
		return m.simpleGroup(e.ID)
	}
	return e.Group
}

// isKept reports whether an offset is in use, so that it does not expire.
func isKept(e *directory.Entry, g directory.Group, tp offsetstore.TopicPartition) bool {
	return g.SubscribedTo(tp.Topic) || e.Offsets.IsPending(tp)
}

func (m *Manager) expireGroup(e *directory.Entry, deletions *effects.Deletions) {
	g := m.groupOf(e)
	base, mayExpire := g.ExpirationBase()
	if !mayExpire {
		return
	}
	anyLeft := len(e.Offsets.Pending) > 0
	for tp, v := range e.Offsets.Committed.All() {
		if isKept(e, g, tp) || m.ctx.Now.UnixMilli() < m.expiresAt(v, base) {
			anyLeft = true
			continue
		}
		deletions.Add(Tombstone(e.ID, tp))
		deletions.Report(model.Event{Group: e.ID, Kind: model.EventOffsetsExpired, Partitions: tp.AsMap(), Cause: "their retention expired"})
	}
	if !anyLeft && g.Empty() {
		deletions.Add(g.Tombstones()...)
		deletions.Report(model.Event{
			Group: e.ID, Kind: model.EventGroupDeleted, Epoch: g.Epoch(), Cause: "the clean-up found it Empty and without offsets",
		})
	}
}

// expiresAt returns the end of an offset's retention, which begins at base, or at its commit if base is 0.
// OffsetCommit versions 2 to 4 may set their own expiry instead.
func (m *Manager) expiresAt(v offsetstore.Entry, base int64) int64 {
	if v.Expire != -1 {
		return v.Expire
	}
	return cmp.Or(base, v.Commit) + m.ctx.Config.OffsetsRetention.Milliseconds()
}
