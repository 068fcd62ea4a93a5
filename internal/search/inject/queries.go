package inject

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file has the queries of the recorder. The methods of Run that call them are in observe.go.

func (rec *recorder) visited(match func(schedule.Visit) bool) bool {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	return slices.ContainsFunc(rec.visits, match)
}

func (rec *recorder) processes() (all []*fakekafka.Process) {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	for _, inc := range rec.latest {
		all = append(all, inc.process)
	}
	return all
}

func (rec *recorder) used(api fakekafka.API, topic string) bool {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	for step := range rec.namer.counts {
		if step.API == api && step.Resource == topic {
			return true
		}
	}
	return false
}

func (rec *recorder) countCalls() (n int) {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	for step, count := range rec.namer.counts {
		if step.API == fakekafka.External {
			n += count
		}
	}
	return n
}

func (rec *recorder) mark() (forget func()) {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	n := len(rec.visits)
	return func() {
		rec.mu.Lock()
		defer rec.mu.Unlock()
		rec.visits = slices.Clone(rec.visits[:n])
		for _, inc := range rec.incarnations {
			inc.history.spans = slices.DeleteFunc(inc.history.spans, func(s *span) bool { return s.visit >= n })
		}
	}
}

func (rec *recorder) beforeFirstStep(within time.Duration) (n int) {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	for _, inc := range rec.latest {
		if inc.firstStep.IsZero() && !inc.ended() && time.Since(inc.started) < within {
			n++
		}
	}
	return n
}

// firstBatches returns, by partition, the offset of the first batch that a call wrote to or read
// from a topic.
func (rec *recorder) firstBatches(c *fakekafka.Call, topic string) map[int32]int64 {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	inTopic := func(r decode.Ref) bool { return rec.namer.topics.resolve(r).Topic == topic }
	offsets := map[int32]int64{}
	for _, w := range decode.Writes(c.Response) {
		if w.Code == 0 && inTopic(w.Ref) {
			offsets[w.Index] = w.BaseOffset
		}
	}
	for _, f := range decode.Fetches(c.Response) {
		if first, ok := f.FirstOffset(); ok && inTopic(f.Ref) {
			offsets[f.Index] = first
		}
	}
	return offsets
}

// shareGroups returns the share groups that the applications have joined.
func (rec *recorder) shareGroups() (ids []string) {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	for _, inc := range rec.incarnations {
		if inc.share && !slices.Contains(ids, inc.group) {
			ids = append(ids, inc.group)
		}
	}
	return ids
}
