// Package sorted sorts like package slices, with the same results, but compiles quickly. Each use of
// slices.Sort or slices.SortFunc instantiates the whole algorithm in the calling package, and those
// copies would be a sixth of the library's code. Where a comparison function is on a hot path,
// slices.SortFunc is faster.
package sorted

import (
	"cmp"
	"reflect"
	"slices"
	"sort"
)

// Sort sorts s in ascending order.
func Sort[E cmp.Ordered](s []E) {
	if len(s) > 1 && !sortCommon(s) {
		sortOther(s)
	}
}

// sortCommon sorts a slice of a common type, and reports whether s is one.
//
//go:noinline
func sortCommon(s any) bool {
	switch s := s.(type) {
	case []string:
		slices.Sort(s)
	case []int32:
		slices.Sort(s)
	case []int64:
		slices.Sort(s)
	case []uint64:
		slices.Sort(s)
	default:
		return false
	}
	return true
}

// sortOther sorts a slice of any ordered type. It uses reflection, so that Sort stays small.
//
//go:noinline
func sortOther(s any) {
	v := reflect.ValueOf(s)
	sort.Slice(s, func(i, j int) bool {
		switch a, b := v.Index(i), v.Index(j); {
		case a.CanInt():
			return a.Int() < b.Int()
		case a.CanUint():
			return a.Uint() < b.Uint()
		case a.CanFloat():
			return cmp.Less(a.Float(), b.Float())
		default:
			return a.String() < b.String()
		}
	})
}

// Keys returns a map's keys in ascending order, or nil if it has none.
func Keys[K cmp.Ordered, V any](m map[K]V) []K {
	if len(m) == 0 {
		return nil
	}
	keys := make([]K, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	Sort(keys)
	return keys
}

// KeysFunc returns a map's keys in the order of compare, or nil if it has none.
func KeysFunc[K comparable, V any](m map[K]V, compare func(a, b K) int) (keys []K) {
	for k := range m {
		keys = append(keys, k)
	}
	Func(keys, compare)
	return keys
}

// ValuesFunc returns a map's values in the order of compare, or nil if it has none.
func ValuesFunc[K comparable, V any](m map[K]V, compare func(a, b V) int) (values []V) {
	for _, v := range m {
		values = append(values, v)
	}
	Func(values, compare)
	return values
}

// Copy returns a sorted copy of s, or nil if s is empty.
func Copy[E cmp.Ordered](s []E) []E {
	s = append([]E(nil), s...)
	Sort(s)
	return s
}

// CopyFunc is Copy in the order of compare.
func CopyFunc[E any](s []E, compare func(a, b E) int) []E {
	s = append([]E(nil), s...)
	Func(s, compare)
	return s
}

// Func sorts s as slices.SortFunc does.
func Func[E any](s []E, compare func(a, b E) int) {
	if len(s) > 1 {
		sort.Slice(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
	}
}

// Stable sorts s as slices.SortStableFunc does.
func Stable[E any](s []E, compare func(a, b E) int) {
	if len(s) > 1 {
		sort.SliceStable(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
	}
}
