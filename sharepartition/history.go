package sharepartition

import (
	"iter"
	"sort"
)

// MaxHistory is the number of ranges below the start offset whose outcomes a Partition remembers.
// Consecutive records with the same outcome and delivery count form one range.
const MaxHistory = 1 << 14

func (p *Partition) remember(r Range) {
	if p.history = appendRange(p.history, r); len(p.history) > MaxHistory {
		if r := p.history[0]; r.MayHaveFailed() || r.Cause == Truncated {
			p.forgotten = ""
		}
		p.history = p.history[1:]
	}
}

// At returns the state of an offset.
func (p *Partition) At(offset int64) Delivery {
	switch {
	case offset >= p.end:
		return Delivery{State: Available}
	case offset >= p.start:
		return p.window[p.index(offset)].Delivery
	case offset < p.remembered():
		return Delivery{State: Unknown, Cause: p.forgotten}
	}
	return p.history[sort.Search(len(p.history), func(i int) bool { return p.history[i].Last >= offset })].Delivery
}

// remembered returns the lowest offset whose state is known.
func (p *Partition) remembered() int64 {
	if len(p.history) == 0 {
		return p.start
	}
	return p.history[0].First
}

// Ranges yields the state of all offsets from 0 to the end of the window, in order.
func (p *Partition) Ranges() iter.Seq[Range] {
	return func(yield func(Range) bool) {
		if first := p.remembered(); first > 0 && !yield(Range{0, first - 1, Delivery{State: Unknown, Cause: p.forgotten}}) {
			return
		}
		for _, r := range p.history {
			if !yield(r) {
				return
			}
		}
		for _, r := range p.window {
			if !yield(r.Range) {
				return
			}
		}
	}
}

// Unfinished returns the number of offsets in the window, below end, that are not finished.
func (p *Partition) Unfinished(end int64) (n int64) {
	for _, r := range p.window {
		if !r.State.Finished() {
			n += max(0, min(r.Last+1, end)-r.First)
		}
	}
	return n
}

// Truncate records that the log has lost the offsets from end on. As in Kafka, the window does not
// move back, so records that reuse finished offsets are never delivered.
func (p *Partition) Truncate(end int64) {
	skipped := Delivery{State: Skipped, Cause: Truncated}
	runs := p.isolate(end, p.end-1)
	for i := range runs {
		if runs[i].State.Finished() {
			runs[i].Delivery = skipped
		}
	}
	if end >= p.start {
		return
	}
	n := sort.Search(len(p.history), func(i int) bool { return p.history[i].First >= end })
	if p.history = p.history[:n]; n > 0 {
		p.history[n-1].Last = end - 1
	}
	p.remember(Range{end, p.start - 1, skipped})
}
