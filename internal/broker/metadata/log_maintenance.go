package metadata

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// This file has the periodic log maintenance: retention, compaction and the expiry of producer IDs.
// It runs on the control loop by the broker's clock, so FastForward triggers each run.

// producerExpiryInterval names the config for the interval of producer ID expiry. It is also the
// delay before the first run.
const producerExpiryInterval = "producer.id.expiration.check.interval.ms"

// memoryCheckInterval is how often a full broker that gets no writes tries to make room.
const memoryCheckInterval = 15 * time.Second

// scheduleLogs schedules the log maintenance when a cluster starts.
func (st *Store) scheduleLogs() {
	d := st.ClusterConfig()
	st.started = st.Clock.Now()
	retention := st.Tasks.Schedule("retention", d.logTaskDelay, st.Interval("log.retention.check.interval.ms"), st.applyRetention)
	retention.KeepsPhase = func() bool { return st.anyLog(mayLoseSegments) }
	retention.Idle = func(until time.Time) bool {
		if st.retention != nil { // the gate must also see the checks that remove nothing
			return !st.anyLog(mayLoseSegments)
		}
		return !st.anyLog(func(l *partitionlog.Log) bool { return l.RetentionIsDue(until.UnixMilli()) })
	}
	producers := st.Tasks.Schedule("expiry of producer ids", d.producerExpiryInterval, st.Interval(producerExpiryInterval), st.expireProducers)
	producers.KeepsPhase = func() bool { return st.anyLog(hasProducers) }
	producers.Idle = func(until time.Time) bool {
		return !st.anyLog(func(l *partitionlog.Log) bool { return l.HasExpiredProducer(until.UnixMilli()) })
	}
	st.Tasks.Schedule("log cleaner", d.logTaskDelay, st.Interval("log.cleaner.backoff.ms"), st.cleanLogs).Idle = func(until time.Time) bool {
		return len(st.cleanable(until)) == 0 // a log that is due stays due, so one check is enough
	}
	if st.Guard != nil {
		every := func() time.Duration { return memoryCheckInterval }
		st.Tasks.Schedule("memory check", memoryCheckInterval, every, func(time.Time) { st.Guard.Recheck() }).Idle = func(time.Time) bool {
			return true // FastForward checks once, at its end
		}
	}
}

// anyLog reports whether has is true for a log.
func (st *Store) anyLog(has func(*partitionlog.Log) bool) (found bool) {
	st.EachPartition(func(p *Partition) {
		if !found {
			p.mu.Lock()
			defer p.mu.Unlock()
			found = has(p.log)
		}
	})
	return found
}

// mayLoseSegments reports whether retention can ever remove a segment of the log as it is now.
func mayLoseSegments(l *partitionlog.Log) bool {
	c := l.Config()
	limited := c.CleanupDelete && (c.RetentionMs >= 0 || c.RetentionBytes >= 0)
	if limited && l.Size() > 0 {
		return true
	}
	segments := l.Segments()
	return len(segments) > 1 && (limited || segments[1].Info().Base <= l.LogStart())
}

func hasProducers(l *partitionlog.Log) bool { return len(l.Producers()) > 0 }

// EachPartition calls fn for all partitions, ordered by topic name and index.
func (st *Store) EachPartition(fn func(*Partition)) {
	m := st.Load()
	for _, name := range m.TopicNames() {
		for _, p := range m.Topic(name).Partitions {
			fn(p)
		}
	}
}

// A RetentionGate is called on the control loop in place of each periodic retention check. It skips
// the check or calls it. The check reports whether retention is due: it has removed a segment, or the
// cluster has outlived the retention.ms of a log, even of an empty one. hasSkipped reports whether
// FastForward has moved the clock.
type RetentionGate func(hasSkipped bool, check func() (isDue bool))

func (st *Store) applyRetention(now time.Time) {
	check := func() (isDue bool) {
		st.EachPartition(func(p *Partition) {
			removed := p.applyRetention(now)
			isDue = isDue || removed.Segments > 0 || p.expiresWithin(now.Sub(st.started))
		})
		return isDue
	}
	if st.retention != nil {
		st.retention(st.Clock.SkippedBefore(now) > 0, check)
	} else {
		check()
	}
}

// ExpiringRecords returns, by topic, how many of the present records retention can delete until a time.
func (st *Store) ExpiringRecords(until time.Time) map[string]int64 {
	counts := map[string]int64{}
	st.EachPartition(func(p *Partition) {
		p.WithLock(func(l Locked) {
			if n := l.Log().ExpiredRecords(until.UnixMilli()); n > 0 {
				counts[p.Topic] += n
			}
		})
	})
	return counts
}

// expiresWithin reports whether retention deletes records of this age.
func (p *Partition) expiresWithin(age time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.log.Config()
	return c.CleanupDelete && c.RetentionMs >= 0 && age.Milliseconds() > c.RetentionMs
}

// applyRetention removes the segments that are past their retention.
func (p *Partition) applyRetention(now time.Time) partitionlog.Removed {
	p.mu.Lock()
	defer p.mu.Unlock()
	start, keepCopies := p.log.LogStart(), p.beginRemoval()
	removed := p.log.ApplyRetention(now.UnixMilli())
	if removed.Segments > 0 {
		keepCopies()
		p.noteDeleted(start, retentionText(p.log.Config()))
		p.changed()
	}
	return removed
}

func (st *Store) expireProducers(now time.Time) {
	st.EachPartition(func(p *Partition) {
		p.mu.Lock()
		defer p.mu.Unlock()
		if n := p.log.ExpireProducers(now.UnixMilli()); n > 0 {
			reason := fmt.Sprint("producer.id.expiration.ms is ", p.log.Config().ProducerIDExpirationMs)
			p.noteDiscard(journal.Discard{Kind: journal.ProducersExpired, Offsets: ledgerLog{p}.Bounds(), Reason: reason, Count: n})
		}
	})
}

// cleanLogs compacts the logs that are due. The memory guard also calls it, on any goroutine.
func (st *Store) cleanLogs(now time.Time) {
	if !st.ClusterValues().Bool("log.cleaner.enable") {
		return
	}
	due := st.cleanable(now)
	if len(due) == 0 {
		return
	}
	room := st.Guard.RoomToWork()
	for _, p := range due {
		if _, err := p.compact(now, room); err != nil {
			st.Log.Warn("a partition can't be compacted", "topic", p.Topic, "partition", p.Index, "reason", err)
			p.mu.Lock()
			p.cleaningFailed = time.Now()
			p.mu.Unlock()
		}
	}
}

// cleaningBackoff is the real time for which the cleaner skips a log that it could not compact. A
// log stays due if memory was short, and FastForward would otherwise repeat the attempt each time.
const cleaningBackoff = time.Minute

// cleanable returns the partitions that are due for compaction at the given time.
func (st *Store) cleanable(now time.Time) (due []*Partition) {
	m := st.Load()
	for _, name := range m.TopicNames() {
		t := m.Topic(name)
		if !t.Configs.CleanupPolicyCompact {
			continue
		}
		for _, p := range t.Partitions {
			p.mu.Lock()
			if p.log.Cleanable(now.UnixMilli()).Due && time.Since(p.cleaningFailed) >= cleaningBackoff {
				due = append(due, p)
			}
			p.mu.Unlock()
		}
	}
	return due
}

// compact runs one pass of the cleaner, which may take room bytes of memory.
func (p *Partition) compact(now time.Time, room int64) (partitionlog.CompactResult, error) {
	scratch := p.store.Codecs.Get().(*partitionlog.Codecs)
	defer p.store.Codecs.Put(scratch)
	p.mu.Lock()
	defer p.mu.Unlock()
	keepCopies := p.beginRemoval()
	res, err := p.log.CompactWithin(now.UnixMilli(), scratch, room)
	if res.RecordsRemoved > 0 {
		p.mayHaveGaps = true
		keepCopies()
		segments := p.log.Segments() // the cleaner skips the last one
		cleaned := ledger.Span{From: p.log.LogStart(), To: segments[len(segments)-1].Info().Base}
		p.noteDiscard(journal.Discard{Kind: journal.RecordsCompacted, Offsets: cleaned, Count: res.RecordsRemoved})
	}
	p.changed()
	return res, err
}
