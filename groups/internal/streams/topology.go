package streams

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// Limits of a topology. They bound the time and memory that one request can cost.
const (
	MaxSubtopologies = 1000
	MaxTopics        = 10_000  // references to topics, including those in copartition groups
	MaxPartitions    = 100_000 // of the input and changelog topics of all subtopologies
)

// Sorted returns the topology with its subtopologies ordered by ID.
func Sorted(t records.Topology) records.Topology {
	t.Subtopologies = sorted.CopyFunc(t.Subtopologies, func(a, b records.Subtopology) int {
		return cmp.Compare(a.SubtopologyID, b.SubtopologyID)
	})
	return t
}

// inputs returns the topics that a subtopology reads.
func inputs(s records.Subtopology) []string {
	names := slices.Clone(s.SourceTopics)
	for _, t := range s.RepartitionSourceTopics {
		names = append(names, t.Topic)
	}
	return names
}

// Validate makes the checks that do not depend on the cluster's topics.
func Validate(t records.Topology) error {
	if len(t.Subtopologies) > MaxSubtopologies {
		return fmt.Errorf("it has more than %d subtopologies", MaxSubtopologies)
	}
	seen, topics := map[string]bool{}, 0
	for _, s := range t.Subtopologies {
		if seen[s.SubtopologyID] {
			return fmt.Errorf("subtopology %q is listed twice", s.SubtopologyID)
		}
		seen[s.SubtopologyID] = true
		if err := validateSubtopology(s); err != nil {
			return fmt.Errorf("subtopology %q %w", s.SubtopologyID, err)
		}
		topics += len(inputs(s)) + len(s.StateChangelogTopics) + len(s.RepartitionSinkTopics)
		for _, c := range s.CopartitionGroups {
			topics += max(1, len(c.SourceTopics)+len(c.RepartitionSourceTopics))
		}
	}
	if topics > MaxTopics {
		return fmt.Errorf("it refers to more than %d topics", MaxTopics)
	}
	return nil
}

func validateSubtopology(s records.Subtopology) error {
	if len(inputs(s)) == 0 {
		return fmt.Errorf("has no source topics")
	}
	for _, t := range s.StateChangelogTopics {
		if t.NumPartitions != 0 {
			return fmt.Errorf("sets a partition count for the changelog topic %s", t.Topic)
		}
	}
	for _, t := range s.RepartitionSourceTopics {
		if t.NumPartitions < 0 {
			return fmt.Errorf("sets a negative partition count for %s", t.Topic)
		}
	}
	outside := func(indexes []int16, n int) bool {
		return slices.ContainsFunc(indexes, func(i int16) bool { return i < 0 || int(i) >= n })
	}
	for _, c := range s.CopartitionGroups {
		if outside(c.SourceTopics, len(s.SourceTopics)) || outside(c.RepartitionSourceTopics, len(s.RepartitionSourceTopics)) {
			return fmt.Errorf("has a copartition group with an index out of range")
		}
	}
	return nil
}
