package share

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/ledger"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// The functions in this file run on the loop.

// inspect calls fn with a share-partition and its log locked, if it has a start offset.
func (m *Manager) inspect(group, topic string, index int32, fn func(*partition)) {
	if p := m.find(group, m.Meta.Load().Partition(topic, index)); p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.source.Mu.Lock()
		defer p.source.Mu.Unlock()
		if p.state != nil {
			fn(p)
		}
	}
}

// Delivery returns the state of a record in a share group.
func (m *Manager) Delivery(group, topic string, index int32, offset int64) sharepartition.Delivery {
	d := sharepartition.Delivery{State: sharepartition.Available}
	m.inspect(group, topic, index, func(p *partition) { d = p.state.At(offset) })
	return d
}

// Fetching reports whether a member's share session reads a partition.
func (m *Manager) Fetching(group, member, topic string, index int32) (ok bool) {
	m.inspect(group, topic, index, func(p *partition) {
		for t := range p.readers {
			ok = ok || t.s.member == member
		}
	})
	return ok
}

// Progress returns the start offset, the number of unfinished offsets in the window, and the end of
// the window. ok is false if the group has not started, or has done nothing but skip records.
func (m *Manager) Progress(group, topic string, index int32) (start, unfinished, end int64, ok bool) {
	m.inspect(group, topic, index, func(p *partition) {
		start, end = p.state.Window()
		unfinished, ok = p.state.Unfinished(), p.stored.exists || p.skipped == ledger.Span{}
	})
	return start, unfinished, end, ok
}

// describe returns the nonempty texts that fn gives for the ranges of all share-partitions.
func (m *Manager) describe(group string, fn func(*partition, sharepartition.Range) string) (texts []string) {
	for _, p := range m.groups[group].sorted() {
		m.inspect(group, p.source.Topic, p.source.Index, func(p *partition) {
			for r := range p.state.Ranges() {
				if text := fn(p, r); text != "" {
					texts = append(texts, fmt.Sprintf("%s-%d %s: %s", p.source.Topic, p.source.Index, offsetsText(r), text))
				}
			}
		})
	}
	return texts
}

const forgotten = "the outcome is unknown, because it predates a restart or the kept history"

// Archived describes the records that the group has given up on, or may have.
func (m *Manager) Archived(group string) []string {
	return m.describe(group, func(_ *partition, r sharepartition.Range) string {
		switch {
		case r.State == sharepartition.Unknown:
			return forgotten
		case r.State != sharepartition.Archived || r.Cause == sharepartition.Gap || r.Cause == sharepartition.Aborted:
			return ""
		case r.Cause == "":
			return "archived before a restart"
		}
		return string(r.Cause)
	})
}

// Skipped describes the records that the group has passed over without a delivery.
func (m *Manager) Skipped(group string) []string {
	texts := m.describe(group, func(p *partition, r sharepartition.Range) string {
		if r.Cause == sharepartition.Truncated && r.First < p.source.Log.End() {
			return string(r.Cause)
		}
		return ""
	})
	for _, p := range m.groups[group].sorted() {
		p.mu.Lock()
		if p.skipped != (ledger.Span{}) {
			texts = append(texts, p.skipText())
		}
		p.mu.Unlock()
	}
	return texts
}
