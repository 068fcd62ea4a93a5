package traffic

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A store calls Service.Stored, and records between which events each extra effect has appeared.
type store struct {
	stored         func(i int) (got, want int) // may be nil
	reads, samples int
	began          time.Time
	spent          time.Duration // on samples
	earliest       map[int]int   // by input, the first event that can still cause an extra effect
	extras         map[int]report.Span
}

func newStore(source Source) *store {
	return &store{stored: source.Stored, began: faketime.RealNow(), earliest: map[int]int{}, extras: map[int]report.Span{}}
}

// read returns the effects of inputs during an event, for the checker. See Observer.Read for blocks.
func (s *store) read(inputs []*verdict.Input, blocks []bool, event int) (all []verdict.Stored) {
	if s.stored == nil || len(inputs) == 0 {
		return nil
	}
	defer paceSweep()()
	isBlocked := map[int32]bool{}
	for i, in := range inputs {
		if isBlocked[in.Record.Partition] {
			continue
		}
		s.reads++
		effects := s.query(in, event, event)
		all = append(all, verdict.Stored{Number: in.Number, Effects: effects})
		isBlocked[in.Record.Partition] = blocks != nil && blocks[i] && effects < in.Effects
	}
	return all
}

// paceSweep paces the virtual clock for several calls of Stored. Each call paces it too, but only the
// outermost pacing inspects the sockets of the process, which is expensive.
func paceSweep() (end func()) { return faketime.PaceCalls(nil) }

// sample reads the latest inputs at the end of an event. The checker does not get the
// results, so a store may still merge its duplicates before the end.
func (s *store) sample(inputs []*verdict.Input, event int) {
	const timeShare = 25 // a slow store gets fewer samples
	if s.stored == nil || event < 0 {
		return
	}
	defer paceSweep()()
	// The checker and the sender need at least three calls for an input. This adds at most a third.
	n := min(len(inputs), (s.reads+2*len(s.earliest))/3-s.samples)
	for _, in := range slices.Backward(inputs[len(inputs)-n:]) {
		if s.spent > faketime.RealSince(s.began)/timeShare {
			return
		}
		start := faketime.RealNow()
		s.query(in, event, event+1)
		s.samples++
		s.spent += faketime.RealSince(start)
	}
}

// query calls Stored during an event. A later change cannot belong to an event before next.
func (s *store) query(in *verdict.Input, event, next int) int {
	effects, _ := s.stored(in.Number)
	isExtra := effects > in.Effects || (in.Aborted && effects > 0)
	if _, isKnown := s.extras[in.Number]; isExtra && !isKnown {
		s.extras[in.Number] = report.Span{First: s.earliest[in.Number], Last: event}
	} else if !isExtra {
		delete(s.extras, in.Number)
		s.earliest[in.Number] = max(next, 0)
	}
	return effects
}
