package match

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// stablePartitions has no open transaction.
type stablePartitions struct{ partitions }

func (s *stablePartitions) Extent(topic string) (Extent, error) {
	e, err := s.partitions.Extent(topic)
	for i := range e.Partitions {
		e.Partitions[i].Stable = e.Partitions[i].End
	}
	return e, err
}

func stableTopic(n int) (*stablePartitions, Topic) {
	s := &stablePartitions{partitions{records: make([][]Record, n)}}
	return s, Topic{Source: s, Tracker: new(Tracker), Name: "t", Memory: memory{limit: math.MaxInt}}
}

func holds(t Topic, kind Kind, patterns ...Pattern) bool {
	_, ok := t.Search(Expectation{Kind: kind, Patterns: patterns}).Step()
	return ok
}

func TestTableOfCasesReadsEachRecordAFewTimes(t *testing.T) {
	const cases = 300
	for _, kind := range []Kind{AtMostOnce, AtLeastOnce} {
		s, topic := stableTopic(2)
		for i := range cases {
			s.add(i%2, fmt.Sprint("k", i), "v")
			require.True(t, holds(topic, kind, kv(fmt.Sprint("k", i), "v")))
			require.True(t, holds(topic, NoMore))
		}
		require.Less(t, s.scanned, 10*cases, kind)
		s.add(1, "k0", "v")
		require.Equal(t, kind == AtLeastOnce, holds(topic, NoMore))
	}
}

// The model counts the copies of each record. Each has its own key and value, so only the duplicates of
// a record that was never asserted make the assertion of an absent one fail.
func TestAtMostOnceFindsEachDuplicate(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		s, topic := stableTopic(3)
		copies, asserted := map[string]int{}, map[string]bool{}
		for range 25 {
			name := fmt.Sprint(random.IntN(30))
			switch step := random.IntN(8); {
			case step < 3:
				s.add(random.IntN(3), name, name)
				copies[name]++
				if step == 0 {
					continue
				}
				fallthrough
			case step < 5:
				want := copies[name] < 2
				for other, n := range copies {
					want = want && (copies[name] > 0 || n < 2 || asserted[other])
				}
				require.Equal(t, want, holds(topic, AtMostOnce, kv(name, name)), "seed %d", seed)
				asserted[name] = asserted[name] || want
			default:
				want := true
				for name, n := range copies {
					want = want && n == 1 && asserted[name]
				}
				require.Equal(t, want, holds(topic, NoMore), "seed %d", seed)
			}
		}
	}
}

// A pattern that has matched nothing is doubtful once later records repeat each other under another key.
func TestNoMoreFindsLaterEvidenceAgainstAPattern(t *testing.T) {
	s, topic := stableTopic(1)
	require.True(t, holds(topic, AtMostOnce, kv("typo", "v")))
	require.True(t, holds(topic, NoMore))
	for range 2 {
		s.add(0, "key", "v")
		require.True(t, holds(topic, AnyOrder, kv("key", "v")))
	}
	search := topic.Search(Expectation{Kind: NoMore})
	_, ok := search.Step()
	require.False(t, ok)
	require.Contains(t, search.Diff(), "differs only in its key")
}

func TestWatchKeepsNoEvaluationThatGrowsWithTheTopic(t *testing.T) {
	s, topic := stableTopic(1)
	require.True(t, holds(topic, AtMostOnce, kv("early", "v")))
	require.True(t, holds(topic, NoMore))
	var all []Pattern
	for i := range 1000 {
		s.add(0, fmt.Sprint("k", i), "v")
		all = append(all, kv(fmt.Sprint("k", i), "v"))
	}
	require.True(t, holds(topic, InOrder, all...))
	require.True(t, holds(topic, AtMostOnce, kv("late", "v")))
	require.True(t, holds(topic, NoMore))
	for _, state := range topic.Tracker.topics {
		require.Len(t, state.watch.all, 2)
		for _, e := range state.watch.all {
			require.Nil(t, e.eval)
		}
	}
}
