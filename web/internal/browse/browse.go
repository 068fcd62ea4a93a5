// Package browse pages through and searches the records of a topic, with bounded work per page.
package browse

import (
	"container/heap"
	"context"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// Work is measured in bytes of records read, plus recordCost for each record.
const (
	recordCost   = 128
	failureCost  = 16 << 10 // a record that cannot be decoded may have reached the decoder's limit
	workPerPage  = 128 << 20
	workPerRead  = 1 << 20
	maxPageBytes = 16 << 20
)

// Beyond maxReadAhead, the partitions keep only the place of their next match, unless it is small.
// A page of a topic with many compressed partitions would otherwise hold a record of each.
const (
	maxReadAhead = 4 << 20
	smallRecord  = 1 << 10
)

// Query selects a page of records.
type Query struct {
	From      Cursor
	Newest    bool   // read backward
	Committed bool   // read as a read_committed consumer does
	Search    string // text in the key, the value or a header, in any case
	Keys      Keys   // narrows Search
	Limit     int
	// PlacesOnly omits the content of the records, for a caller that counts them.
	PlacesOnly bool
	// Schemas decodes the records, so that Search also sees their JSON. It may be nil.
	Schemas schemas.Registry
	// Hold replaces the meter of the memory guard, for a caller that keeps several pages.
	Hold func(bytes int) error
}

// End returns the offset at which the query stops in a partition.
func (q Query) End(p fakekafka.PartitionInfo) int64 {
	if q.Committed {
		return p.LastStable
	}
	return p.EndOffset
}

// hides reports whether the query's isolation level leaves out a record.
func (q Query) hides(r *match.Record) bool { return q.Committed && r.Hidden != "" }

// Page is the result of a query.
type Page struct {
	Records []Record
	// Start selects this page again. Reading backward, it leaves out the records that were added since.
	Start Cursor
	// Next selects the next page. It has no positions at the end.
	Next Cursor
	// Resume reads forward from the end of this page, even if no record follows yet. After reading
	// backward, it is at the end of the query's partitions.
	Resume Cursor
}

// Read returns a page of the records that the snapshot info covers. It merges the partitions by
// timestamp and keeps each partition in offset order. A page ends early when it is large or a
// search has used up its share of work.
func Read(ctx context.Context, topic *fakekafka.TopicHandle, info fakekafka.TopicInfo, q Query) (page Page, err error) {
	cluster := core.Of(topic)
	m := &merge{direction: 1, search: newSearch(q.Search), keys: q.Keys, placesOnly: q.PlacesOnly, schemas: q.Schemas, hold: q.Hold}
	if m.hold == nil {
		m.hold = cluster.MemoryGuard().Meter()
	}
	if q.Newest {
		m.direction = -1
	}
	m.scan = func(from Position, yield func(*match.Record) bool) error {
		return cluster.Scan(topic.Name(), from.Partition, from.Offset, q.Newest, func(r *match.Record) bool {
			return q.hides(r) || yield(r)
		})
	}
	page.Resume = q.From.including(info)
	var readers []*reader
	for i, position := range page.Resume.Positions {
		p := info.Partitions[position.Partition]
		r := &reader{Position: position, end: q.End(p), resume: &page.Resume.Positions[i]}
		if r.resume.Offset = max(r.Offset, r.end); q.Newest {
			r.resume.Offset, r.Offset = r.end, min(r.Offset, r.end-1)
		}
		if max(r.Offset, p.LogStart) < r.end {
			readers = append(readers, r)
		}
	}
	if !q.Newest {
		page.Start = q.From
	}
	for _, r := range readers {
		if q.Newest && r.Offset >= 0 {
			page.Start.Positions = append(page.Start.Positions, r.Position)
		}
		r.batch = 1 + q.Limit/len(readers)
		if err := m.fill(ctx, r, min(workPerRead, 2*workPerPage/len(readers))); err != nil {
			return Page{}, err
		}
		if len(r.buffer) > 0 {
			heap.Push(m, r)
		}
	}
	if page.Records, err = m.take(ctx, q.Limit); err != nil {
		return Page{}, err
	}
	for _, r := range m.readers {
		if q.Newest {
			page.Next.Positions = append(page.Next.Positions, Position{r.Partition, r.buffer[0].Offset})
		} else {
			r.resume.Offset, page.Next = r.buffer[0].Offset, page.Resume
		}
	}
	return page, nil
}

// take removes the records of one page from the readers.
func (m *merge) take(ctx context.Context, limit int) (records []Record, err error) {
	pageBytes := 0
	for m.work = 0; m.Len() > 0 && len(records) < limit && pageBytes < maxPageBytes && m.work < workPerPage; {
		r := m.readers[0]
		head := r.buffer[0]
		if head.matches {
			records, pageBytes = append(records, head.Record), pageBytes+head.Size()
			m.ahead -= head.Size()
		}
		r.buffer[0] = entry{}
		r.buffer, r.Offset = r.buffer[1:], head.Offset+m.direction
		if head.deferred { // it was the last in the buffer
			r.Offset, r.isNext = head.Offset, true
		}
		if err := m.fill(ctx, r, workPerRead); err != nil {
			return nil, err
		}
		if len(r.buffer) == 0 {
			heap.Pop(m)
		} else {
			heap.Fix(m, 0)
		}
	}
	return records, nil
}
