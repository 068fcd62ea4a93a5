package ownership

import (
	"cmp"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// maxInterruptions is how many ended interruptions a group keeps, or four per partition if that is
// more.
const maxInterruptions = 4096

// Interruption is a period in which a partition that once had an owner had none. Only the order of
// events defines it, because a virtual clock may not move between Lost and Regained.
type Interruption struct {
	TopicPartition
	From, To       string // member names; To is empty while there is no owner
	Lost, Regained time.Time
	Cause          string

	order uint64 // of its loss
}

// beginInterruption starts an interruption, unless the partition still has an owner or is deleted.
func (g *Group) beginInterruption(p *partition, from *member, why loss) {
	if p.owner() == nil && g.exists(p) && !g.isShare {
		p.gap = &Interruption{TopicPartition: p.key(), From: from.name(), Lost: why.at, Cause: why.cause, order: why.order}
	}
}

func (g *Group) endInterruption(p *partition, to *member, at time.Time) {
	gap := p.gap
	if p.gap = nil; gap == nil {
		return
	}
	gap.To, gap.Regained = to.name(), at
	if len(g.ended) >= max(maxInterruptions, 4*g.partitions) {
		g.ended = g.ended[1:]
	}
	g.ended = append(g.ended, *gap)
}

// Interruptions returns the current and the most recent interruptions, ordered by their start.
func (g *Group) Interruptions() []Interruption {
	all := slices.Clone(g.ended)
	for p := range g.all {
		if p.gap != nil {
			all = append(all, *p.gap)
		}
	}
	sorted.Stable(all, func(a, b Interruption) int {
		return cmp.Or(cmp.Compare(a.order, b.order), a.Compare(b.TopicPartition))
	})
	return all
}
