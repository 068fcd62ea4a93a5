package match

import (
	"cmp"
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file finds the records that are hidden from a search that proves absence. Such a search waits
// for an open transaction, and fails with "cannot check" for every other cause.

// Span is the range of offsets from From up to, but not including, To.
type Span struct{ From, To int64 }

// CannotCheck reports whether the last Step failed although the records prove no violation.
func (s *Search) CannotCheck() bool {
	return s.Withheld() != nil || s.invalid == nil && s.err == nil && s.eval.unchecked != ""
}

// Withheld returns a record of an open transaction if the last Step failed only because of it.
func (s *Search) Withheld() *Record {
	if s.Final() || s.err != nil {
		return nil
	}
	return s.eval.withheld
}

// withholds reports whether the search must wait for the transaction of a record. It ignores the
// records that have arrived since it began, because a busy producer always has an open transaction.
// It runs no user code, which may rely on seeing only committed records.
func (s *Search) withholds(r *Record) bool {
	if !r.isUndecided() || int(r.Partition) >= len(s.began) || r.Offset >= s.began[r.Partition].End {
		return false
	}
	if s.needs == nil {
		outlines := newIndex(nil)
		for _, p := range s.expectation.Patterns {
			p.Predicates, p.Timestamp, p.AnyKey = nil, time.Time{}, p.AnyKey || p.Key == nil // as in misses
			if p.isJSON() && s.topic.Decode != nil {
				p.Mode = AnyValue
			}
			outlines.add(&p)
		}
		s.needs = func(r *Record) bool { return len(outlines.lookup(r)) > 0 }
	}
	return s.needs(r)
}

func (s *Search) whyWithheld() string {
	r := s.Withheld()
	if r == nil {
		return ""
	}
	return fmt.Sprintf("the record at partition %d offset %d is %s, and may yet be committed; %s", r.Partition, r.Offset, r.Hidden,
		s.topic.Audience.Pick("let the producer end the transaction, or call Transaction.Abort; Records returns what precedes the transaction",
			"let the producer end the transaction, or fast-forward past its transaction.timeout.ms; reading the records shows what precedes the transaction"))
}

// rulesOutCopies reports whether the last read of AtMostOnce has seen no duplicate, and has missed none.
func (s *Search) rulesOutCopies() bool {
	if v := s.eval; !v.final && v.withheld == nil {
		v.unchecked = cmp.Or(s.whyDeletedCopy(), v.misses.why(v.pairing))
		v.final = v.unchecked != ""
	}
	return !s.eval.final && s.eval.withheld == nil
}

// whyDeletedCopy reports any deleted record in a partition of the patterns. A matched one counts too,
// because it may have been the first copy.
func (s *Search) whyDeletedCopy() string {
	anyPartition, named := false, map[int32]bool{}
	for _, p := range s.expectation.Patterns {
		anyPartition, named[p.Partition] = anyPartition || !p.HasPartition, true
	}
	return s.whyDeleted(nil, "a copy", func(p int32, deleted Span) (int64, bool) { return deleted.From, anyPartition || named[p] })
}

// whyDeletedUnmatched reports a deleted offset that no assertion has matched. It may have held a
// transaction marker that the source does not know of.
func (s *Search) whyDeletedUnmatched() string {
	mu, from := &s.topic.Tracker.mu, map[int32]int64{}
	mu.Lock()
	for p, matched := range s.state.partitions {
		from[p] = matched.checked[s.topic.ReadCommitted]
	}
	mu.Unlock()
	return s.whyDeleted(from, "an unmatched record", func(p int32, deleted Span) (int64, bool) {
		mu.Lock()
		defer mu.Unlock()
		return s.state.matched(p).firstUnmatched(deleted)
	})
}

// whyDeleted describes the first offset that needed selects among those of [Source.Deleted].
func (s *Search) whyDeleted(from map[int32]int64, content string, needed func(partition int32, deleted Span) (int64, bool)) string {
	deleted, err := s.topic.Source.Deleted(s.topic.Name, from, s.topic.ReadCommitted)
	if err != nil {
		return "it is unknown whether records have been deleted: " + err.Error()
	}
	for p := range int32(len(s.extent.Partitions)) {
		for _, span := range deleted[p] {
			if offset, ok := needed(p, span); ok {
				return fmt.Sprintf("offset %d of partition %d has been deleted, and may have held %s; %s", offset, p, content, checkEarlier(s.topic.Audience))
			}
		}
	}
	return ""
}

// checkEarlier is the remedy for a test that has not expected a deleted record to count.
func checkEarlier(a textfmt.Audience) string {
	return a.Pick("assert before retention, compaction, MaxMemory or the service removes records, or use Records to see what is left",
		"assert before retention, compaction, -max-memory or the service removes records, or read the records to see what is left")
}
