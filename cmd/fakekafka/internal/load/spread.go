package load

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// maxInputPartitions limits the partitions that explore chooses for an input topic. Each one adds
// steps to the search.
const maxInputPartitions = 8

// layout is the partitions that explore has chosen.
type layout struct {
	topics     []string // none if the defaults stay
	partitions int
	dealt      bool // the keys take turns, because the partitioner would leave a partition empty
}

// AppendSpread produces the records after those that the topics already have, for a run of a search.
// It changes nothing in the input, so runs can call it concurrently. It calls report if it chooses the
// partitions of the input, and returns the number of partitions for further topics. If late is not
// nil, it gets the second half of each partition's records.
func (in *Input) AppendSpread(k *fakekafka.Cluster, late *Late, ordered bool, startRegistry func() error, report func(topics []string, partitions int)) (int, error) {
	var chosen layout
	prepare := func() error {
		if err := startRegistry(); err != nil || in.partitionsGiven {
			return err
		}
		chosen = in.spreadInput(k, ordered)
		for _, name := range chosen.topics {
			if _, err := (&topicLoad{partitions: chosen.partitions}).create(k.Topic(name)); err != nil {
				return err
			}
		}
		if len(chosen.topics) > 0 {
			report(chosen.topics, chosen.partitions)
		}
		return nil
	}
	err := in.each(k, prepare, func(t *topicLoad, topic *fakekafka.TopicHandle, _ fakekafka.TopicInfo) error {
		records := func() recordSource { return chosen.place(topic.Name(), t.records.Cursor().Next) }
		if late != nil && topic.Name() != schemas.Topic {
			return late.divide(in, topic, records)
		}
		return in.produce(topic, t.records.Len(), records())
	})
	return cmp.Or(chosen.partitions, in.partitions), err
}

// place gives the records of a topic their partitions, if the partitioner is not to do it.
func (l *layout) place(topic string, next recordSource) recordSource {
	if !l.dealt || !slices.Contains(l.topics, topic) {
		return next
	}
	partitions := map[string]int32{}
	return func() (jsonl.Record, error) {
		r, err := next()
		if err == nil && r.Key != nil {
			p, seen := partitions[string(r.Key)]
			if !seen {
				p = int32(len(partitions) % l.partitions)
				partitions[string(r.Key)] = p
			}
			r.Partition = &p
		}
		return r, err
	}
}

// spreadInput chooses the partitions of the input topics for which neither a flag nor a file does.
// They all get the same number, so that a worker can join them. The partitioner places the records,
// so the number is one at which it spreads their keys. If ordered is set, records without a key stay in one partition.
// If the default partitioner would leave a partition empty, the keys of a single input take turns
// in two partitions instead.
func (in *Input) spreadInput(k *fakekafka.Cluster, ordered bool) layout {
	var topics []string
	var given []int
	for _, name := range slices.Sorted(maps.Keys(in.topics)) {
		switch t, existing := in.topics[name], k.Topic(name).Partitions(); {
		case name == schemas.Topic:
		case existing > 0:
			given = append(given, existing)
		case t.placed:
			given = append(given, t.partitions)
		default:
			topics = append(topics, name)
		}
	}
	var usages []usage
	for _, name := range topics {
		u := in.usageOf(name, schemas.Encoder{Registry: core.Of(k).Registry()}.Pinned())
		if ordered && u.keyless > 1 {
			return layout{}
		}
		usages = append(usages, u)
	}
	partitions := bestCount(usages)
	switch {
	case len(given) > 0:
		if partitions = given[0]; slices.Min(given) != slices.Max(given) {
			return layout{}
		}
	// With one input, nothing is joined with it, so any placement of its keys will do.
	case len(usages) == 1 && !in.PartitionerGiven && usages[0].severalKeys && usages[0].filled(partitions) < max(2, partitions):
		return layout{topics, 2, true}
	}
	if partitions == 1 || len(topics) == 0 {
		return layout{}
	}
	return layout{topics: topics, partitions: partitions}
}

// usage describes where the records of a topic would go.
type usage struct {
	severalKeys bool
	keyless     int // these records take turns, starting at partition 0
	// keyed[n][p] is set if partition p of n gets a record with a key.
	keyed [maxInputPartitions + 1][maxInputPartitions]bool
}

func (in *Input) usageOf(topic string, e schemas.Encoder) (u usage) {
	var first []byte
	records := in.topics[topic].records.Cursor()
	for r, err := records.Next(); err == nil; r, err = records.Next() {
		r.Key = encodedKey(topic, e, r)
		if _, keyed := in.Partitioner.Partition(r.Key, 1); !keyed {
			u.keyless++
			continue
		}
		if first == nil {
			first = bytes.Clone(r.Key)
		}
		u.severalKeys = u.severalKeys || !bytes.Equal(first, r.Key)
		for n := 2; n <= maxInputPartitions; n++ {
			p, _ := in.Partitioner.Partition(r.Key, int32(n))
			u.keyed[n][p] = true
		}
	}
	return u
}

// encodedKey returns the key that the partitioner sees.
func encodedKey(topic string, e schemas.Encoder, r jsonl.Record) []byte {
	if r.KeyForm.Binary {
		return r.Key
	}
	key, _ := e.Encode(topic, schemas.Key, r.KeyForm.Schema, schemas.Input{Text: r.Key, IsJSON: r.KeyForm.IsJSON}, r.Headers) // the load reports an error
	return key
}

// filled returns how many of n partitions get records.
func (u *usage) filled(n int) (count int) {
	for p, keyed := range u.keyed[n][:n] {
		if keyed || p < u.keyless {
			count++
		}
	}
	return count
}

// bestCount returns the number of partitions that gives the most topics records in several. Among
// equals, it takes the smallest that leaves the fewest partitions empty. It is 1 if no number helps.
func bestCount(usages []usage) int {
	best, mostSpread, fewestEmpty := 1, 0, 0
	for n := 2; n <= maxInputPartitions; n++ {
		spread, empty := 0, 0
		for _, u := range usages {
			if filled := u.filled(n); filled > 1 {
				spread, empty = spread+1, empty+n-filled
			}
		}
		if spread > mostSpread || spread == mostSpread && empty < fewestEmpty {
			best, mostSpread, fewestEmpty = n, spread, empty
		}
	}
	return best
}
