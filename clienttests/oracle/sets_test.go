//go:build long

package oracle

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

type partition struct {
	topic string
	index int32
}

func (p partition) String() string { return fmt.Sprintf("%s-%d", p.topic, p.index) }

func comparePartitions(a, b partition) int {
	return cmp.Or(cmp.Compare(a.topic, b.topic), cmp.Compare(a.index, b.index))
}

func sorted[V any](m map[partition]V) []partition {
	return slices.SortedFunc(maps.Keys(m), comparePartitions)
}

func flatten(byTopic map[string][]int32) (all []partition) {
	for topic, indexes := range byTopic {
		for _, i := range indexes {
			all = append(all, partition{topic, i})
		}
	}
	slices.SortFunc(all, comparePartitions)
	return all
}

// without returns a copy of list that lacks the given elements.
func without[T comparable](list []T, drop ...T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(e T) bool { return slices.Contains(drop, e) })
}

// tally holds how often each finding may be reported.
type tally map[string]struct{ min, max int }

// add counts a finding. If it is not certain, fakekafka may or may not report it.
func (t tally) add(finding string, certain bool) {
	n := t[finding]
	if n.max++; certain {
		n.min++
	}
	t[finding] = n
}

// doubt makes one certain finding uncertain.
func (t tally) doubt(finding string) {
	n := t[finding]
	n.min--
	t[finding] = n
}

// diff describes how the reported findings differ from the tally. It returns "" if they agree.
func (t tally) diff(reported []string) string {
	counts := map[string]int{}
	for finding := range t {
		counts[finding] = 0
	}
	for _, finding := range reported {
		counts[finding]++
	}
	var lines []string
	for _, finding := range slices.Sorted(maps.Keys(counts)) {
		if got, want := counts[finding], t[finding]; got < want.min || got > want.max {
			lines = append(lines, fmt.Sprintf("%q is reported %d times, want %d to %d", finding, got, want.min, want.max))
		}
	}
	return strings.Join(lines, "; ")
}
