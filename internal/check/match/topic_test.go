package match

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// growingTopic is a Source that calls afterRead once, when it has read the records of partition 0.
type growingTopic struct {
	partitions [2][]string
	afterRead  func()
}

func (*growingTopic) Revision(string) uint64 { return 0 }

func (s *growingTopic) Extent(string) (e Extent, _ error) {
	for _, values := range s.partitions {
		e.Partitions = append(e.Partitions, Offsets{Stable: int64(len(values)), End: int64(len(values))})
	}
	return e, nil
}

func (s *growingTopic) Scan(_ string, partition int32, from int64, yield func(*Record) bool) error {
	values := s.partitions[partition][from:]
	if grow := s.afterRead; partition == 0 && grow != nil {
		s.afterRead = nil
		grow()
	}
	for i, value := range values {
		if !yield(&Record{Value: []byte(value), Partition: partition, Offset: from + int64(i)}) {
			break
		}
	}
	return nil
}

func (s *growingTopic) ScanHistory(topic string, p int32, from int64, yield func(*Record) bool) error {
	return s.Scan(topic, p, from, yield)
}

func (*growingTopic) Deleted(string, map[int32]int64, bool) (map[int32][]Span, error) {
	return nil, nil
}

type unlimitedMemory struct{}

func (unlimitedMemory) Meter() func(int) error { return func(int) error { return nil } }
func (unlimitedMemory) Capacity() int64        { return 0 }

func TestOrderOfRecordsThatArriveDuringARead(t *testing.T) {
	for name, c := range map[string]struct {
		after [2][]string
		holds bool
	}{
		"only the expected record":         {[2][]string{{"a"}, {"b"}}, true},
		"another record that precedes it":  {[2][]string{{"a", "x"}, {"b"}}, false},
		"another record that follows it":   {[2][]string{{"a"}, {"b", "x"}}, true},
		"the same record in both, in turn": {[2][]string{{"a", "b"}, {"b"}}, true},
	} {
		for _, kind := range []Kind{InOrder, PerKey} {
			source := &growingTopic{partitions: [2][]string{{"a"}}}
			source.afterRead = func() { source.partitions = c.after }
			topic := Topic{Source: source, Tracker: new(Tracker), Name: "t", Memory: unlimitedMemory{}}
			_, holds := topic.Search(Expectation{Kind: kind, Patterns: []Pattern{{Value: []byte("a")}, {Value: []byte("b")}}}).Step()
			require.Equal(t, c.holds, holds, "%s, %s", name, kind)
		}
	}
}
