package share

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// The functions in this file run on the loop.

// locked calls fn with the share-partition and its log locked, after applying deletions from the log.
func (p *partition) locked(fn func(metadata.Locked)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.source.WithLock(func(l metadata.Locked) {
		p.noteLost(l.Log())
		if p.state != nil {
			p.state.FollowLogStart(l.Log().LogStart())
		}
		fn(l)
	})
}

// inspect calls fn with a share-partition locked, if it has a start offset.
func (m *Manager) inspect(group, topic string, index int32, fn func(*partition, metadata.Locked)) {
	if p := m.find(group, m.Meta.Load().Partition(topic, index)); p != nil {
		p.locked(func(l metadata.Locked) {
			if p.state != nil {
				fn(p, l)
			}
		})
	}
}

// Deliveries calls read once. Until that returns, no record of the share-partition changes its state,
// which at returns. read must not inspect the partition in any other way.
func (m *Manager) Deliveries(group, topic string, index int32, read func(at func(offset int64) sharepartition.Delivery)) {
	started := false
	m.inspect(group, topic, index, func(p *partition, _ metadata.Locked) {
		started = true
		read(p.state.At)
	})
	if !started {
		read(func(int64) sharepartition.Delivery { return sharepartition.Delivery{State: sharepartition.Available} })
	}
}

func (p *partition) readsCommitted() bool { return concurrent.Load(&p.group.config).ReadCommitted }

func spanOf(r sharepartition.Range) ledger.Span { return ledger.Span{From: r.First, To: r.Last + 1} }

func partOf(r sharepartition.Range, s ledger.Span) sharepartition.Range {
	return sharepartition.Range{First: s.From, Last: s.To - 1, Delivery: r.Delivery}
}

// Archived describes the records that the group has given up on, or may have.
func (m *Manager) Archived(group string, only ledger.Topics) []string {
	return append(m.past[group].archived.list(only), m.collect(group, only, (*partition).archivedTexts)...)
}

// Skipped describes the records that the group has passed over without a delivery.
func (m *Manager) Skipped(group string, only ledger.Topics) []string {
	return append(m.past[group].skipped.list(only), m.collect(group, only, (*partition).skippedTexts)...)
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

func (m *Manager) collect(group string, only ledger.Topics, of func(*partition, metadata.Locked) []string) (texts []string) {
	for _, p := range m.groups[group].sorted() {
		if only.Covers(p.source.Topic) {
			p.locked(func(l metadata.Locked) { texts = append(texts, of(p, l)...) })
		}
	}
	return texts
}

func (p *partition) describe(r sharepartition.Range, why sharepartition.Cause) string {
	return fmt.Sprintf("%s-%d %s: %s", p.source.Topic, p.source.Index, offsetsText(r), why)
}

// describeRecords describes the parts of a range that are not transaction markers, with their cause.
func (p *partition) describeRecords(l metadata.Locked, r sharepartition.Range) (texts []string) {
	for _, s := range l.WithoutMarkers(spanOf(r), p.readsCommitted()) {
		texts = append(texts, p.describe(partOf(r, s), r.Cause))
	}
	return texts
}

func (p *partition) archivedTexts(l metadata.Locked) (texts []string) {
	if s := p.lost; s != nil && s.From < s.To {
		deleted := sharepartition.Range{First: s.From, Last: s.To - 1, Delivery: sharepartition.Delivery{Cause: sharepartition.Deleted}}
		texts = p.describeRecords(l, deleted)
	}
	if p.state == nil {
		return texts
	}
	for r := range p.state.Ranges() {
		switch {
		case !r.MayHaveFailed():
		case r.Cause != "":
			texts = append(texts, p.describeRecords(l, r)...)
		case r.State == sharepartition.Unknown || r.First < l.Log().LogStart():
			texts = append(texts, p.describe(r, "the outcome is unknown, because it predates a restart or the kept history"))
		default: // the stored state does not distinguish records from markers
			for s := range ledger.RecordsIn(l.Log(), spanOf(r), true) {
				texts = append(texts, p.describe(partOf(r, s), "archived before a restart"))
			}
		}
	}
	return texts
}

func (p *partition) skippedTexts(l metadata.Locked) (texts []string) {
	if p.skipped != (ledger.Span{}) {
		texts = append(texts, p.skipText())
	}
	if p.state == nil {
		return texts
	}
	for r := range p.state.Ranges() {
		if r.Cause == sharepartition.Truncated && r.First < l.Log().End() {
			texts = append(texts, p.describeRecords(l, r)...)
		}
	}
	return texts
}
