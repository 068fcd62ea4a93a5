package broker

import (
	"time"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// What the brokers do to their logs from time to time: retention, compaction, forgetting producers. It runs on the control loop,
// driven by the broker's clock, so that FastForward passes through each occasion.

// producerExpiryInterval is the setting of a task whose first run, too, comes an interval after the start.
const producerExpiryInterval = "producer.id.expiration.check.interval.ms"

// scheduleLogs begins the housekeeping at a cluster's start.
func (st *store) scheduleLogs() {
	d := st.clusterDerived()
	st.Tasks.Schedule("retention", d.logTaskDelay, st.interval("log.retention.check.interval.ms"), st.applyRetention)
	st.Tasks.Schedule("expiry of producer ids", d.producerExpiryInterval, st.interval(producerExpiryInterval), st.expireProducers)
	st.Tasks.Schedule("log cleaner", d.logTaskDelay, st.interval("log.cleaner.backoff.ms"), st.cleanLogs).Idle = func(until time.Time) bool {
		return len(st.cleanable(until)) == 0 // a log that is due once stays so
	}
}

// eachPartition calls fn for all partitions, in the order of names and numbers.
func (st *store) eachPartition(fn func(*partition)) {
	m := st.Load()
	for _, name := range m.topicNames() {
		for _, p := range m.topic(name).partitions {
			fn(p)
		}
	}
}

func (st *store) applyRetention(now time.Time) {
	st.eachPartition(func(p *partition) { p.applyRetention(now) })
}

// applyRetention removes the segments that are past their retention.
func (p *partition) applyRetention(now time.Time) partitionlog.Removed {
	p.mu.Lock()
	defer p.mu.Unlock()
	removed := p.log.ApplyRetention(now.UnixMilli())
	if removed.Segments > 0 {
		p.changed()
	}
	return removed
}

func (st *store) expireProducers(now time.Time) {
	st.eachPartition(func(p *partition) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.log.ExpireProducers(now.UnixMilli())
	})
}

// cleanLogs compacts the logs that are due.
func (st *store) cleanLogs(now time.Time) {
	if !st.clusterSettings().Bool("log.cleaner.enable") {
		return
	}
	for _, p := range st.cleanable(now) {
		if _, err := p.compact(now); err != nil {
			st.Log.Warn("a partition can't be compacted, and is left alone from now on", "topic", p.topic, "partition", p.index, "reason", err)
		}
	}
}

// cleanable returns the partitions that are due for compaction at the given time.
func (st *store) cleanable(now time.Time) (due []*partition) {
	m := st.Load()
	for _, name := range m.topicNames() {
		t := m.topic(name)
		if !t.configs.CleanupPolicyCompact {
			continue
		}
		for _, p := range t.partitions {
			p.mu.Lock()
			if p.log.Cleanable(now.UnixMilli()).Due {
				due = append(due, p)
			}
			p.mu.Unlock()
		}
	}
	return due
}

// compact runs one pass of the cleaner.
func (p *partition) compact(now time.Time) (partitionlog.CompactResult, error) {
	scratch := p.store.codecs.Get().(*partitionlog.Codecs)
	defer p.store.codecs.Put(scratch)
	p.mu.Lock()
	defer p.mu.Unlock()
	res, err := p.log.Compact(now.UnixMilli(), scratch)
	p.changed()
	return res, err
}
