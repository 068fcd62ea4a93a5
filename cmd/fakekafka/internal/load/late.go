package load

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// Late is the input that a run of a search produces after its workers have started. Each record gets
// the partition and the offset that it has in other runs.
type Late struct{ topics []func() error }

// Produce produces the records.
func (l *Late) Produce() error {
	for _, produce := range l.topics {
		if err := produce(); err != nil {
			return err
		}
	}
	return nil
}

// Divisible reports whether a topic has several records.
func (in *Input) Divisible() bool {
	for name, t := range in.topics {
		if name != schemas.Topic && t.records.Len() > 1 {
			return true
		}
	}
	return false
}

// divide produces the first half of each partition, rounded up, and keeps the rest. Each call of
// records starts at the first record.
func (l *Late) divide(in *Input, topic *fakekafka.TopicHandle, records func() recordSource) error {
	partitions := in.partitionsOf(topic, records())
	sizes := map[int32]int{}
	for _, p := range partitions {
		sizes[p]++
	}
	produce := func(firstHalf bool) error {
		next, left, seen := records(), partitions, map[int32]int{}
		return in.produce(topic, len(partitions), func() (jsonl.Record, error) {
			for {
				r, err := next()
				if err != nil {
					return r, err
				}
				p := left[0]
				r.Partition, left = &p, left[1:]
				seen[p]++
				if isEarly := seen[p] <= (sizes[p]+1)/2; isEarly == firstHalf {
					return r, nil
				}
			}
		})
	}
	l.topics = append(l.topics, func() error { return produce(false) })
	return produce(true)
}

// partitionsOf returns the partition that a single load gives each record.
func (in *Input) partitionsOf(topic *fakekafka.TopicHandle, next recordSource) (all []int32) {
	count, turn, encoder := int32(max(1, topic.Partitions())), int32(0), core.EncoderOf(topic).Pinned()
	for r, err := next(); err == nil; r, err = next() {
		p, keyed := in.Partitioner.Partition(encodedKey(topic.Name(), encoder, r), count)
		if r.Partition != nil {
			p = *r.Partition
		} else if !keyed {
			p, turn = turn, (turn+1)%count
		}
		all = append(all, p)
	}
	return all
}
