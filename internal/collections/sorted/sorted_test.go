package sorted

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKeys(t *testing.T) {
	require.Equal(t, []string{"a", "b", "c"}, Keys(map[string]int{"c": 1, "a": 2, "b": 3}))
	require.Nil(t, Keys(map[int]int{}))
}

func TestSortedCopies(t *testing.T) {
	descending := func(a, b int) int { return b - a }
	m, s := map[int]int{1: 6, 2: 4, 3: 5}, []int{2, 3, 1}
	require.Equal(t, []int{3, 2, 1}, KeysFunc(m, descending))
	require.Equal(t, []int{6, 5, 4}, ValuesFunc(m, descending))
	require.Equal(t, []int{1, 2, 3}, Copy(s))
	require.Equal(t, []int{3, 2, 1}, CopyFunc(s, descending))
	require.Equal(t, []int{2, 3, 1}, s)
	require.Nil(t, Copy([]int{}))
}

func TestSortOfUncommonTypes(t *testing.T) {
	type name string
	requireSorts(t, []name{"b", "", "a"})
	requireSorts(t, []int16{3, -1, 2})
	requireSorts(t, []uint{math.MaxUint, 0, 1})
	requireSorts(t, []float32{0.5, -1, 0.25})
}

func requireSorts[E cmp.Ordered](t *testing.T, s []E) {
	want := slices.Sorted(slices.Values(s))
	Sort(s)
	require.Equal(t, want, s)
}

// Callers rely on the order of package slices, also for elements that compare as equal.
func TestOrderEqualsThatOfSlices(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	byTens := func(a, b int) int { return a/10 - b/10 }
	for _, n := range []int{0, 1, 2, 12, 13, 100, 5000} {
		in := slices.Collect(slices.Values(r.Perm(n)))
		require.Equal(t, slices.Sorted(slices.Values(in)), Copy(in))
		require.Equal(t, slices.SortedFunc(slices.Values(in), byTens), CopyFunc(in, byTens))
		want := slices.SortedStableFunc(slices.Values(in), byTens)
		Stable(in, byTens)
		require.Equal(t, want, in)
	}
}
