package match

import (
	"maps"
	"slices"
	"sort"
	"sync"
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
	watch      *watch // nil while a search uses it
	locator    locator
}

// offsetSet holds the offsets below from that are not skipped, and those in more.
type offsetSet struct {
	from int64
	more map[int64]bool
	// skipped lists the offsets that skipTo has passed. They are matched only if they are in more.
	skipped []Span

	// checked is, by Topic.ReadCommitted, the offset below which RequireNoMore has accepted everything.
	checked map[bool]int64

	truncations int // applied so far
}

// truncate removes the offsets from end on, because other records will reuse them.
func (s *offsetSet) truncate(end int64) {
	s.truncations++
	s.from = min(s.from, end)
	clear(s.checked)
	maps.DeleteFunc(s.more, func(offset int64, _ bool) bool { return offset >= end })
	s.skipped = slices.DeleteFunc(s.skipped, func(gap Span) bool { return gap.From >= end })
	if n := len(s.skipped); n > 0 {
		s.skipped[n-1].To = min(s.skipped[n-1].To, end)
	}
}

func (s *offsetSet) has(offset int64) bool {
	_, isUnmatched := s.firstUnmatched(Span{offset, offset + 1})
	return !isUnmatched
}

func (s *offsetSet) add(offset int64) {
	switch {
	case offset == s.from:
		for s.from++; s.more[s.from]; s.from++ {
			delete(s.more, s.from)
		}
	case !s.has(offset):
		s.more[offset] = true
	}
}

// skipTo moves from past a matched record that follows transaction markers or deleted offsets. The
// log must have no record between from and the offset.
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
		s.partitions[partition] = &offsetSet{more: map[int64]bool{}, checked: map[bool]int64{}}
	}
	return s.partitions[partition]
}

func (s *topicState) mark(records []*Record) {
	s.version++
	for _, r := range records {
		s.matched(r.Partition).add(r.Offset)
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
