package inject

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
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

func (rec *recorder) starting(within time.Duration) (n int) {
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
	is := func(name string, id [16]byte) bool {
		return name == topic || name == "" && rec.namer.topics[id] == topic
	}
	offsets := map[int32]int64{}
	switch resp := c.Response.(type) {
	case *kmsg.ProduceResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if is(t.Topic, t.TopicID) && p.ErrorCode == 0 {
					offsets[p.Partition] = p.BaseOffset
				}
			}
		}
	case *kmsg.FetchResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if is(t.Topic, t.TopicID) && len(p.RecordBatches) >= 8 {
					offsets[p.Partition] = int64(binary.BigEndian.Uint64(p.RecordBatches))
				}
			}
		}
	}
	return offsets
}
