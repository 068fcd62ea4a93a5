package match

import (
	"hash/maphash"
	"math"
	"sync"
	"time"
)

// AtMostOnce covers the whole topic, so a table of cases would read each record once for each case. From
// the second such assertion on, a topic therefore remembers where the records with given fields are.

const (
	maxLocatedShapes = 4
	maxLocated       = 1 << 18 // distinct records of one shape; about 15 MB
)

// locator has the locations of one topic's records.
type locator struct {
	mu      sync.Mutex
	isUsed  bool
	byShape map[shapeID]*locations
}

// locations has the places of the records below next, by a hash of the fields that a shape compares.
type locations struct {
	shape shape
	next  Cursor
	of    map[uint64]place // nil after more than maxLocated
}

// place is the smallest span that covers some records. partition is -1 if they are in several.
type place struct {
	Span
	partition int32
}

func (a place) with(b place) place {
	switch {
	case a.To == 0:
		return b
	case b.To == 0:
		return a
	case a.partition != b.partition:
		a.partition = -1
	}
	return place{Span{min(a.From, b.From), max(a.To, b.To)}, a.partition}
}

// places has the offsets that a search must read: a place, and all from next on.
type places struct {
	place
	next Cursor
}

// in returns the spans to read in a partition. If ps is nil, that is all from an offset on.
func (ps *places) in(partition int32, from int64) []Span {
	if ps == nil {
		return []Span{{from, math.MaxInt64}}
	}
	rest := Span{ps.next[partition], math.MaxInt64}
	if ps.From >= min(ps.To, rest.From) || (ps.partition >= 0 && ps.partition != partition) {
		return []Span{rest}
	}
	return []Span{{ps.From, min(ps.To, rest.From)}, rest}
}

var locatorSeed = maphash.MakeSeed()

// locate returns where the records are that the patterns can match, or nil if that is unknown. What a
// schema or a decoder makes of a record can change, and a truncation reuses offsets.
func (s *Search) locate() *places {
	l := &s.state.locator
	l.mu.Lock()
	defer l.mu.Unlock()
	isFirst := !l.isUsed
	l.isUsed = true
	if isFirst || s.topic.Schemas != nil || s.topic.Decode != nil || len(s.extent.Truncations) > 0 {
		return nil
	}
	found, updated := &places{next: Cursor{}}, map[*locations]bool{}
	for _, p := range s.expectation.Patterns {
		p.Timestamp, p.Headers, p.HasHeaders = time.Time{}, nil, nil // misses needs the records that differ in these
		known := l.locationsFor(&p)
		if known == nil || (!updated[known] && !known.update(s)) {
			return nil
		}
		updated[known] = true
		found.place = found.with(known.of[maphash.Bytes(locatorSeed, known.shape.appendPatternKey(nil, &p))])
	}
	for p, offsets := range s.extent.Partitions {
		found.next[int32(p)] = offsets.Stable
	}
	return found
}

// locationsFor returns nil if there are too many shapes.
func (l *locator) locationsFor(p *Pattern) *locations {
	id := shapeOf(p)
	if l.byShape[id] == nil && len(l.byShape) < maxLocatedShapes {
		if l.byShape == nil {
			l.byShape = map[shapeID]*locations{}
		}
		l.byShape[id] = &locations{shape{example: p}, Cursor{}, map[uint64]place{}}
	}
	return l.byShape[id]
}

// update adds the records below the search's last stable offsets, and reports whether it could.
func (l *locations) update(s *Search) bool {
	var key []byte
	return l.of != nil && s.topic.readHistory(l.next, s.extent, func(r *Record) bool {
		if len(l.of) == maxLocated || s.makeRoomFor(r) != nil {
			l.of = nil
			return false
		}
		key = l.shape.appendRecordKey(key[:0], r)
		hash := maphash.Bytes(locatorSeed, key)
		l.of[hash] = l.of[hash].with(place{Span{r.Offset, r.Offset + 1}, r.Partition})
		return true
	})
}

// readHistory calls yield for the records from a cursor up to the last stable offsets, and advances the
// cursor. It reports whether it has read them all.
func (t Topic) readHistory(next Cursor, extent Extent, yield func(*Record) bool) bool {
	for i, offsets := range extent.Partitions {
		p, isStopped := int32(i), false
		if next[p] >= offsets.Stable {
			continue
		}
		err := t.Source.ScanHistory(t.Name, p, next[p], t.presenting(func(r *Record) bool {
			if r.Offset >= offsets.Stable {
				return false
			}
			isStopped = !yield(r)
			return !isStopped
		}))
		if err != nil || isStopped {
			return false
		}
		next[p] = offsets.Stable
	}
	return true
}
