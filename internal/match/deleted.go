package match

import "fmt"

// This file finds the deleted records that an assertion would have needed.

// deletionCheck is what RequireNoMore has learned about a partition, so that the next call need not
// examine the whole log again.
type deletionCheck struct {
	from      int64 // no unmatched record below it has been deleted, or can be
	isDeleted bool  // the offset from has been deleted, and was unmatched then
}

// whyDeletedCopy reports any deleted record in a partition of the patterns. A matched one counts too,
// because it may have been the first copy.
func (s *Search) whyDeletedCopy() string {
	deleted, err := s.deleted(nil)
	if err != nil {
		return err.Error()
	}
	anyPartition, named := false, map[int32]bool{}
	for _, p := range s.expectation.Patterns {
		anyPartition, named[p.Partition] = anyPartition || !p.HasPartition, true
	}
	for p := range int32(len(s.extent.Partitions)) {
		if len(deleted[p]) > 0 && (anyPartition || named[p]) {
			return s.deletionText(position{p, deleted[p][0].From}, "a copy")
		}
	}
	return ""
}

// whyDeletedUnmatched reports a deleted offset that no assertion has matched. It may have held a
// transaction marker that the source does not know of.
func (s *Search) whyDeletedUnmatched() string {
	from, matchedTo, at := s.knownDeletion()
	if at == nil {
		deleted, err := s.deleted(from)
		if err != nil {
			return err.Error()
		}
		at = s.noteDeletions(deleted, matchedTo)
	}
	if at == nil {
		return ""
	}
	return s.deletionText(*at, "an unmatched record")
}

// knownDeletion returns the deleted and unmatched offset that an earlier call has found. If there is
// none, it returns by partition where to look for one, and below which offset all records that are
// left have been matched.
func (s *Search) knownDeletion() (from, matchedTo map[int32]int64, _ *position) {
	s.topic.Tracker.mu.Lock()
	defer s.topic.Tracker.mu.Unlock()
	from, matchedTo = map[int32]int64{}, map[int32]int64{}
	for p := range int32(len(s.extent.Partitions)) {
		matched := s.state.matched(p)
		check := matched.deletions[s.topic.ReadCommitted]
		// A concurrent assertion may have read the record before the deletion, and marked it since.
		if _, isUnmatched := matched.firstUnmatched(Span{check.from, check.from + 1}); check.isDeleted && isUnmatched {
			return nil, nil, &position{p, check.from}
		}
		from[p], matchedTo[p] = check.from, matched.from
	}
	return from, matchedTo, nil
}

// noteDeletions returns the first deleted offset that is unmatched, or nil, and remembers the result.
func (s *Search) noteDeletions(deleted map[int32][]Span, matchedTo map[int32]int64) *position {
	s.topic.Tracker.mu.Lock()
	defer s.topic.Tracker.mu.Unlock()
	for p := range int32(len(s.extent.Partitions)) {
		matched := s.state.matched(p)
		for _, span := range deleted[p] {
			if offset, ok := matched.firstUnmatched(span); ok {
				matched.deletions[s.topic.ReadCommitted] = deletionCheck{offset, true}
				return &position{p, offset}
			}
		}
		matched.deletions[s.topic.ReadCommitted] = deletionCheck{from: min(matchedTo[p], matched.from)}
	}
	return nil
}

func (s *Search) deletionText(at position, content string) string {
	return fmt.Sprintf("offset %d of partition %d has been deleted, and may have held %s; check before retention, compaction, %s removes records",
		at.offset, at.partition, content, s.topic.Audience.Pick("MaxMemory or DeleteRecords", "-max-memory or a request"))
}

func (s *Search) deleted(from map[int32]int64) (map[int32][]Span, error) {
	deleted, err := s.topic.Source.Deleted(s.topic.Name, from, s.topic.ReadCommitted)
	if err != nil {
		return nil, fmt.Errorf("it is unknown whether records have been deleted: %w", err)
	}
	return deleted, nil
}
