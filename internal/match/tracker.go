package match

import (
	"maps"
	"slices"
	"sort"
	"sync"

	"github.com/fakekafka/fakekafka/internal/sorted"
)

// Tracker remembers which records assertions have matched. The zero value is ready for use.
type Tracker struct {
	mu     sync.Mutex
	topics map[string]*topicState
}

// topicState is guarded by Tracker.mu.
type topicState struct {
	id         [16]byte // a topic that is created again starts with no matches
	version    int      // changes whenever records are marked or truncated
	partitions map[int32]*offsetSet
	standing   []standing

	aborted      int // matched records of aborted transactions
	firstAborted *Record
	warned       bool // about uncommitted matches
}

// standing is an AtLeastOnce or AtMostOnce that passed. It also covers records that arrive later.
type standing struct {
	topic Topic
	Expectation
	read []Offsets // when it passed
}

// hasNewRecords reports whether the topic has records that the assertion could not see.
func (s standing) hasNewRecords(now Extent) bool {
	for p, o := range now.Partitions {
		var before Offsets
		if p < len(s.read) {
			before = s.read[p]
		}
		if o.End != before.End || o.Stable != before.Stable {
			return true
		}
	}
	return false
}

// offsetSet holds all offsets below from, and those in more.
type offsetSet struct {
	from int64
	more map[int64]bool
	// skipped lists the offsets that skipTo has passed. They are matched only if they are in more.
	skipped []Span

	deletions map[bool]deletionCheck // by Topic.ReadCommitted

	truncations int // applied so far
}

// truncate removes the offsets from end on, because other records will reuse them.
func (s *offsetSet) truncate(end int64) {
	s.truncations++
	s.from = min(s.from, end)
	clear(s.deletions)
	maps.DeleteFunc(s.more, func(offset int64, _ bool) bool { return offset >= end })
	s.skipped = slices.DeleteFunc(s.skipped, func(gap Span) bool { return gap.From >= end })
	if n := len(s.skipped); n > 0 {
		s.skipped[n-1].To = min(s.skipped[n-1].To, end)
	}
}

func (s *offsetSet) has(offset int64) bool { return offset < s.from || s.more[offset] }

func (s *offsetSet) add(offset int64) {
	switch {
	case offset == s.from:
		for s.from++; s.more[s.from]; s.from++ {
			delete(s.more, s.from)
		}
	case offset > s.from:
		s.more[offset] = true
	}
}

// skipTo moves from past a matched record that follows transaction markers or deleted offsets. No
// record may lie between from and the offset.
func (s *offsetSet) skipTo(offset int64) {
	if offset > s.from {
		s.skipped = append(s.skipped, Span{s.from, offset})
	}
	if offset >= s.from {
		delete(s.more, offset)
		s.from = offset + 1
	}
}

// firstUnmatched returns the first offset of a span that no assertion has matched.
func (s *offsetSet) firstUnmatched(span Span) (int64, bool) {
	first := func(gap Span) (int64, bool) {
		offset, end := max(gap.From, span.From), min(gap.To, span.To)
		for offset < end && s.more[offset] {
			offset++
		}
		return offset, offset < end
	}
	i := sort.Search(len(s.skipped), func(i int) bool { return s.skipped[i].To > span.From })
	for ; i < len(s.skipped) && s.skipped[i].From < span.To; i++ {
		if offset, ok := first(s.skipped[i]); ok {
			return offset, true
		}
	}
	return first(Span{s.from, span.To})
}

func (s *topicState) matched(partition int32) *offsetSet {
	if s.partitions[partition] == nil {
		s.partitions[partition] = &offsetSet{more: map[int64]bool{}, deletions: map[bool]deletionCheck{}}
	}
	return s.partitions[partition]
}

func (s *topicState) mark(records []*Record) {
	s.version++
	for _, r := range records {
		s.matched(r.Partition).add(r.Offset)
		if r.Hidden == Aborted {
			if s.aborted++; s.aborted == 1 {
				s.firstAborted = r
			}
		}
	}
}

func (t *Tracker) state(name string, extent Extent) (s *topicState, version int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s = t.topics[name]; s == nil || s.id != extent.ID {
		if t.topics == nil {
			t.topics = map[string]*topicState{}
		}
		s = &topicState{id: extent.ID, partitions: map[int32]*offsetSet{}}
		t.topics[name] = s
	}
	for p, ends := range extent.Truncations {
		for set := s.matched(p); set.truncations < len(ends); s.version++ {
			set.truncate(ends[set.truncations])
		}
	}
	return s, s.version
}

// Unwarned returns the topics with matches for which no message has mentioned uncommitted records.
func (t *Tracker) Unwarned() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.DeleteFunc(sorted.Keys(t.topics), func(name string) bool {
		return t.topics[name].warned || t.topics[name].version == 0
	})
}
