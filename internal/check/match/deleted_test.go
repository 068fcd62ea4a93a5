package match

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// compacted is a Source with one partition. It counts the offsets that it has examined.
type compacted struct {
	partitions
	gap      int64 // the offset that has been deleted, or -1
	examined int64
}

func (c *compacted) Scan(topic string, p int32, from int64, yield func(*Record) bool) error {
	return c.partitions.Scan(topic, p, from, func(r *Record) bool { return r.Offset == c.gap || yield(r) })
}

func (c *compacted) ScanHistory(topic string, p int32, from int64, yield func(*Record) bool) error {
	c.examined += int64(len(c.records[0])) - from
	return c.Scan(topic, p, from, yield)
}

func (c *compacted) Deleted(_ string, from map[int32]int64, _ bool) (map[int32][]Span, error) {
	c.examined += int64(len(c.records[0])) - from[0]
	if c.gap < from[0] {
		return nil, nil
	}
	return map[int32][]Span{0: {{c.gap, c.gap + 1}}}, nil
}

func TestRepeatedNoMoreExaminesEachOffsetOnce(t *testing.T) {
	const n = 100
	for _, wasMatched := range []bool{true, false} {
		source := &compacted{partitions: partitions{records: make([][]Record, 1)}, gap: -1}
		topic := Topic{Source: source, Tracker: new(Tracker), Name: "t", Memory: unlimitedMemory{}}
		take := func() {
			_, ok := topic.Search(Expectation{Kind: Count, N: 1}).Step()
			require.True(t, ok)
		}
		source.add(0, "k", "old")
		if wasMatched {
			take()
		}
		source.gap = 0
		for range n {
			source.add(0, "k", "new")
			take()
			search := topic.Search(Expectation{Kind: NoMore})
			_, ok := search.Step()
			require.Equal(t, wasMatched, ok)
			require.Equal(t, !wasMatched, search.CannotCheck())
		}
		if wasMatched { // a failure ends a test, so it need not be fast
			require.LessOrEqual(t, source.examined, int64(n+1))
		}
	}
}
