package metadata

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// This file remembers the offsets that the test itself has deleted. Assertions do not count their
// records, so the partition keeps no copies of them.

// maxCleared limits that memory. A forgotten range counts as deleted without a copy.
const maxCleared = 4096

// beginClearing returns a function that remembers the offsets by which the log start has advanced since
// this call, except those that compaction had already removed. The caller holds p.mu during both.
func (p *Partition) beginClearing() (remember func()) {
	held := p.heldOffsets(ledger.Span{From: p.log.LogStart(), To: p.log.End()})
	sortSpans(held)
	return func() {
		cleared := p.removed.cleared
		for _, s := range held {
			if s.To = min(s.To, p.log.LogStart()); s.From >= s.To {
				break
			}
			if last := len(cleared) - 1; last >= 0 && cleared[last].To == s.From {
				cleared[last].To = s.To
			} else {
				cleared = append(cleared, s)
			}
		}
		p.removed.cleared = slices.Clone(cleared[max(0, len(cleared)-maxCleared):])
	}
}

// forgetCleared drops the offsets that a truncation frees for other records. The caller holds p.mu.
func (p *Partition) forgetCleared(end int64) {
	cleared := slices.DeleteFunc(p.removed.cleared, func(s ledger.Span) bool { return s.From >= end })
	if last := len(cleared) - 1; last >= 0 {
		cleared[last].To = min(cleared[last].To, end)
	}
	p.removed.cleared = cleared
}
