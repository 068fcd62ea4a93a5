package share

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/partitionlog"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// The functions in this file run on the loop.

// locked calls fn with the share-partition and its log locked, after applying deletions from the log.
func (p *partition) locked(fn func(*partitionlog.Log)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.source.WithLock(func(l metadata.Locked) {
		log := l.Log()
		if p.noteLost(log); p.state != nil {
			p.state.FollowLogStart(log.LogStart())
		}
		fn(log)
	})
}

// inspect calls fn with a share-partition locked, if it has a start offset.
func (m *Manager) inspect(group, topic string, index int32, fn func(*partition, *partitionlog.Log)) {
	if p := m.find(group, m.Meta.Load().Partition(topic, index)); p != nil {
		p.locked(func(log *partitionlog.Log) {
			if p.state != nil {
				fn(p, log)
			}
		})
	}
}

// Deliveries calls read once. Until that returns, no record of the share-partition changes its state,
// which at returns. read must not inspect the partition in any other way.
func (m *Manager) Deliveries(group, topic string, index int32, read func(at func(offset int64) sharepartition.Delivery)) {
	started := false
	m.inspect(group, topic, index, func(p *partition, _ *partitionlog.Log) {
		started = true
		read(p.state.At)
	})
	if !started {
		read(func(int64) sharepartition.Delivery { return sharepartition.Delivery{State: sharepartition.Available} })
	}
}

// Fetching reports whether a member's share session reads a partition and is still in use. It needs
// no ledger.Instant, because a session adds a partition only after a turn of the loop.
func (m *Manager) Fetching(group, member, topic string, index int32, since ledger.Stamp) (ok bool) {
	m.inspect(group, topic, index, func(p *partition, _ *partitionlog.Log) {
		for t := range p.readers {
			ok = ok || t.s.member == member && t.s.activity.Since(since) && !isGone(t.s.conn)
		}
	})
	return ok
}

// ReadsCommitted reports whether a group's share.isolation.level is read_committed.
func (m *Manager) ReadsCommitted(group string) bool {
	level, _ := m.Meta.Configs.GroupSetting(group, "share.isolation.level")
	return level == "read_committed"
}

// Progress returns the start offset, the number of unfinished offsets in the window, and the end of
// the window. ok is false if the group has not started, or has done nothing but skip records.
func (m *Manager) Progress(group, topic string, index int32) (start, unfinished, end int64, ok bool) {
	m.inspect(group, topic, index, func(p *partition, log *partitionlog.Log) {
		start, end = p.state.Window()
		unfinished, ok = p.state.Unfinished(log.End()), p.stored.exists || p.skipped == ledger.Span{}
	})
	return start, unfinished, end, ok
}

// Archived describes the records that the group has given up on, or may have.
func (m *Manager) Archived(group string, only ledger.Topics) []string {
	return m.collect(group, only, (*partition).archivedTexts)
}

// Skipped describes the records that the group has passed over without a delivery.
func (m *Manager) Skipped(group string, only ledger.Topics) []string {
	return m.collect(group, only, (*partition).skippedTexts)
}

// LetterProblems describes the dropped dead letters for a topic or for a misspelling of its name,
// and then the last ones of each share-partition that were delayed or incomplete.
func (m *Manager) LetterProblems(topic string) (texts []string) {
	for _, loss := range m.LetterLosses() {
		if loss.Topic == display.Bounded(topic) || loss.similar == topic {
			texts = append(texts, loss.String())
		}
	}
	for _, p := range m.all() {
		p.mu.Lock()
		if problem := p.outbox.problem; problem.topic == topic {
			texts = append(texts, p.describeLetters(problem.text))
		}
		p.mu.Unlock()
	}
	return texts
}

func (m *Manager) collect(group string, only ledger.Topics, of func(*partition, *partitionlog.Log) []string) (texts []string) {
	for _, p := range m.groups[group].sorted() {
		if only.Covers(p.source.Topic) {
			p.locked(func(log *partitionlog.Log) { texts = append(texts, of(p, log)...) })
		}
	}
	return texts
}

func (p *partition) describe(r sharepartition.Range, why sharepartition.Cause) string {
	return fmt.Sprintf("%s-%d %s: %s", p.source.Topic, p.source.Index, offsetsText(r), why)
}

func (p *partition) archivedTexts(log *partitionlog.Log) (texts []string) {
	if s := p.lost; s != nil && s.From < s.To {
		texts = append(texts, p.describe(sharepartition.Range{First: s.From, Last: s.To - 1}, sharepartition.Deleted))
	}
	if p.state == nil {
		return texts
	}
	for r := range p.state.Ranges() {
		switch {
		case !r.MayHaveFailed():
		case r.Cause != "":
			texts = append(texts, p.describe(r, r.Cause))
		case r.State == sharepartition.Unknown || r.First < log.LogStart():
			texts = append(texts, p.describe(r, "the outcome is unknown, because it predates a restart or the kept history"))
		default: // the stored state does not distinguish records from markers
			for s := range ledger.RecordsIn(log, ledger.Span{From: r.First, To: r.Last + 1}, true) {
				r.First, r.Last = s.From, s.To-1
				texts = append(texts, p.describe(r, "archived before a restart"))
			}
		}
	}
	return texts
}

func (p *partition) skippedTexts(log *partitionlog.Log) (texts []string) {
	if p.skipped != (ledger.Span{}) {
		texts = append(texts, p.skipText())
	}
	if p.state == nil {
		return texts
	}
	for r := range p.state.Ranges() {
		if r.Cause == sharepartition.Truncated && r.First < log.End() {
			texts = append(texts, p.describe(r, r.Cause))
		}
	}
	return texts
}
