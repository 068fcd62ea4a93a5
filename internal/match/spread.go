package match

import "fmt"

// spreadKey describes the first key whose records lie in several partitions, or returns "". No
// consumer receives those in order. partners has the record of each pattern of PerKey.
//
// It compares the keys' bytes, as a partitioner does. A pattern that names its partition is exempt.
func (e Expectation) spreadKey(partners []*Record) string {
	partitionOf := map[string]int32{}
	for i, r := range partners {
		if r.Key == nil || e.Patterns[i].HasPartition {
			continue
		}
		first, seen := partitionOf[string(r.Key)]
		if seen && first != r.Partition {
			return spreadText(r, first)
		}
		partitionOf[string(r.Key)] = r.Partition
	}
	return ""
}

func spreadText(r *Record, other int32) string {
	return fmt.Sprintf("the key %s is in partitions %d and %d, so no consumer receives its records in order",
		bytesText(r.keyForm().shown()), min(other, r.Partition), max(other, r.Partition))
}

// rejectsSpreadKey reports whether PerKey fails although the accepted records are as expected. New
// partitions move keys, so a spread key is a violation only if the topic has never grown.
func (s *Search) rejectsSpreadKey(accepted []*Record) bool {
	if s.expectation.Kind != PerKey {
		return false
	}
	s.eval.spread = s.expectation.spreadKey(accepted)
	if s.eval.spread == "" {
		return false
	}
	extent, err := s.topic.Source.Extent(s.topic.Name) // it may have grown during the read
	s.eval.final = err == nil && extent.NeverGrown
	return s.eval.final
}

// diffSpread is the diff of a PerKey that rejectsSpreadKey has failed.
func (v *evaluation) diffSpread() string {
	return "    " + v.spread + "; give the producer a partitioner that hashes the key, or, if the order does not matter, use " +
		v.records[0].audience.Pick("AnyOrder", "any_order")
}

// noteSpread adds to the diff of a key's wrong record that the key is also in another partition.
func (v *evaluation) noteSpread(misfit *Record) []string {
	for _, r := range v.sorted() {
		if misfit.Key != nil && sameBytes(r.Key, misfit.Key) && r.Partition != misfit.Partition {
			return []string{"    (" + spreadText(misfit, r.Partition) + ")"}
		}
	}
	return nil
}
