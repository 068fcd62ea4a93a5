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
// partitions move keys, so the partitioner is to blame only if the topic has never grown.
func (s *Search) rejectsSpreadKey(accepted []*Record) bool {
	if s.expectation.Kind != PerKey {
		return false
	}
	spread := s.expectation.spreadKey(accepted)
	if spread == "" {
		return false
	}
	pick := s.topic.Audience.Pick
	// The topic may have grown during the read.
	if extent, err := s.topic.Source.Extent(s.topic.Name); err == nil && extent.NeverGrown {
		s.eval.spread = spread + "; give the producer a partitioner that hashes the key, or, if the order does not matter, use " + pick("AnyOrder", "any_order")
	} else {
		s.eval.unchecked = spread + ", and partitions may have been added in between; " +
			pick("give the expected records their partitions with On, or use AnyOrder", "give the expected records their partitions, or use any_order")
	}
	s.eval.final = true
	return true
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
