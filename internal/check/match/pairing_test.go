package match

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

// mostPairs tries every assignment of records to patterns.
func mostPairs(patterns []Pattern, records []*Record, taken uint) int {
	if len(patterns) == 0 {
		return 0
	}
	best := mostPairs(patterns[1:], records, taken)
	for i, r := range records {
		if taken&(1<<i) == 0 && patterns[0].matches(r) {
			best = max(best, 1+mostPairs(patterns[1:], records, taken|1<<i))
		}
	}
	return best
}

func TestPairingAgreesWithExhaustiveSearch(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	values := []string{`{}`, `{"a":1}`, `{"a":1.0}`, `{"a":1,"b":[null]}`, `{"b":[null]}`}
	random := func() *Record {
		r := &Record{Key: []byte{byte(rng.IntN(2))}, Value: []byte(values[rng.IntN(len(values))]), Partition: rng.Int32N(2)}
		for range rng.IntN(3) {
			r.Headers = append(r.Headers, Header{Key: fmt.Sprint(rng.IntN(2))})
		}
		return r
	}
	for range 2000 {
		e := Expectation{Kind: AnyOrder}
		for range 5 {
			r := random()
			e.Patterns = append(e.Patterns, Pattern{
				Key: r.Key, Value: r.Value, Partition: r.Partition, HasPartition: rng.IntN(4) == 0,
				Rules: Rules{AnyKey: rng.IntN(4) > 0, Mode: ValueMode(rng.IntN(4)), HasHeaders: r.Headers[:rng.IntN(len(r.Headers)+1)]},
			})
		}
		require.NoError(t, e.compile(nil))
		v := newEvaluation(e)
		for range 7 {
			v.add(random())
		}
		partners, _ := v.pairing.partners()
		distinct := map[*Record]bool{}
		for i, r := range partners {
			if r != nil {
				require.True(t, e.Patterns[i].matches(r))
				distinct[r] = true
			}
		}
		require.Len(t, distinct, mostPairs(e.Patterns, v.records, 0))
		require.Len(t, distinct, v.pairing.paired)
	}
}

func TestEqualRecordsAreComparedOnce(t *testing.T) {
	const n = 1000
	calls := 0
	counting := Rules{Predicates: []*Predicate{{Accepts: func(*Record) bool { calls++; return true }}}}
	e := Expectation{Kind: AnyOrder}
	for range n {
		p := Pattern{Rules: counting}
		require.NoError(t, p.compile(nil))
		e.Patterns = append(e.Patterns, p)
	}
	v := newEvaluation(e)
	for i := range n {
		v.add(&Record{})
		_, ok := v.result()
		require.Equal(t, i == n-1, ok)
	}
	require.Equal(t, n, calls)
}

func BenchmarkAnyOrder(b *testing.B) {
	for _, c := range []struct {
		name string
		mode ValueMode
		step int
	}{{"equal", ExactValue, 0}, {"distinct", ExactValue, 1}, {"subset", JSONSubset, 1}} {
		for _, n := range []int{2000, 20000} {
			b.Run(fmt.Sprint(c.name, "/", n), func(b *testing.B) {
				e := Expectation{Kind: AnyOrder}
				for i := range n {
					e.Patterns = append(e.Patterns, Pattern{Value: fmt.Appendf(nil, `{"id":%d}`, i*c.step), Rules: Rules{Mode: c.mode}})
				}
				for b.Loop() {
					require.NoError(b, e.compile(nil))
					v := newEvaluation(e)
					for i := range n {
						v.add(&Record{Value: e.Patterns[n-1-i].Value})
					}
					_, ok := v.result()
					require.True(b, ok)
				}
			})
		}
	}
}
