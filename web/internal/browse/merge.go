package browse

import (
	"cmp"
	"context"

	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// reader reads ahead in one partition.
type reader struct {
	Position
	end    int64     // later records are not read
	resume *Position // its entry in Page.Resume
	buffer []entry
	batch  int // matches to read at a time; it grows for the partitions that fill the page
	done   bool
	isNext bool // its next match is the next of the page
}

// entry is a match, or only the place of a record.
type entry struct {
	Record
	matches  bool
	deferred bool // a match that is read again when it is next
}

// placeOf returns a record without its content.
func placeOf(r *Record) (place Record) {
	place.Timestamp, place.Partition, place.Offset = r.Timestamp, r.Partition, r.Offset
	return place
}

// merge is a heap of readers, ordered by their next records.
type merge struct {
	scan       func(from Position, yield func(*match.Record) bool) error
	direction  int64 // 1 or -1
	search     *search
	keys       Keys
	placesOnly bool
	schemas    schemas.Registry
	readers    []*reader
	work       int
	held       int // bytes of the matches that were read
	ahead      int // the part of held that is in the buffers
	hold       func(bytes int) error
}

// fill refills an empty buffer. The buffer stays empty only at the end of the partition.
func (m *merge) fill(ctx context.Context, r *reader, maxWork int) error {
	if len(r.buffer) > 0 || r.done {
		return nil
	}
	stop := m.work + maxWork
	var noRoom error
	r.done = true
	err := m.scan(r.Position, func(stored *match.Record) bool {
		if stored.Offset >= r.end {
			return false
		}
		record := Decode(stored, m.schemas)
		m.work += record.Size()
		switch size := record.Size(); {
		case !m.search.accepts(m.keys, &record) || !m.search.matches(&record):
			if m.work >= stop { // the search is suspended here
				r.buffer = append(r.buffer, entry{Record: placeOf(&record)})
			}
		case m.placesOnly:
			r.buffer, m.ahead = append(r.buffer, entry{Record: placeOf(&record), matches: true}), m.ahead+recordCost
		case m.ahead > maxReadAhead && size > smallRecord && !r.isNext:
			r.buffer, r.done = append(r.buffer, entry{Record: placeOf(&record), deferred: true}), false
			return false
		default:
			r.buffer, r.isNext = append(r.buffer, entry{Record: record, matches: true}), false
			m.held, m.ahead = m.held+size, m.ahead+size
			noRoom = m.hold(m.held)
		}
		if m.work >= stop || len(r.buffer) == r.batch {
			r.batch, r.done = min(4*r.batch, 1024), false
		}
		return r.done && noRoom == nil
	})
	return cmp.Or(err, noRoom, ctx.Err())
}

func (m *merge) Len() int      { return len(m.readers) }
func (m *merge) Swap(i, j int) { m.readers[i], m.readers[j] = m.readers[j], m.readers[i] }
func (m *merge) Push(r any)    { m.readers = append(m.readers, r.(*reader)) }

func (m *merge) Pop() any {
	last := m.readers[len(m.readers)-1]
	m.readers = m.readers[:len(m.readers)-1]
	return last
}

func (m *merge) Less(i, j int) bool {
	a, b := &m.readers[i].buffer[0], &m.readers[j].buffer[0]
	return int64(cmp.Or(a.Timestamp.Compare(b.Timestamp), cmp.Compare(a.Partition, b.Partition)))*m.direction < 0
}
