// Package browse pages through and searches the records of a topic, with bounded work per page.
package browse

import (
	"container/heap"
	"context"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Work is measured in bytes of records read, plus recordCost for each record.
const (
	recordCost   = 128
	workPerPage  = 128 << 20
	workPerRead  = 1 << 20
	maxPageBytes = 16 << 20
)

// Query selects a page of records.
type Query struct {
	From   Cursor
	Newest bool   // read backward
	Search string // text in the key, the value or a header, in any case
	Limit  int
}

// Read returns a page of records and the cursor of the next page, which is empty at the end.
// It merges the partitions by timestamp and keeps each partition in offset order. A page ends early
// when it is large or a search has used up its share of work.
func Read(ctx context.Context, topic *fakekafka.TopicHandle, q Query) ([]fakekafka.LogRecord, Cursor, error) {
	m := &merge{scan: topic.Scan, direction: 1, search: newSearch(q.Search)}
	if q.Newest {
		m.scan, m.direction = topic.ScanBackward, -1
	}
	for _, position := range q.From {
		r := &reader{Position: position, batch: 1 + q.Limit/len(q.From)}
		if err := m.fill(ctx, r, min(workPerRead, 2*workPerPage/len(q.From))); err != nil {
			return nil, nil, err
		}
		if len(r.buffer) > 0 {
			heap.Push(m, r)
		}
	}
	var records []fakekafka.LogRecord
	pageBytes := 0
	for m.work = 0; m.Len() > 0 && len(records) < q.Limit && pageBytes < maxPageBytes && m.work < workPerPage; {
		r := m.readers[0]
		head := r.buffer[0]
		if head.matches {
			records, pageBytes = append(records, head.LogRecord), pageBytes+size(&head.Record)
		}
		r.buffer, r.Offset = r.buffer[1:], head.Offset+m.direction
		if err := m.fill(ctx, r, workPerRead); err != nil {
			return nil, nil, err
		}
		if len(r.buffer) == 0 {
			heap.Pop(m)
		} else {
			heap.Fix(m, 0)
		}
	}
	var next Cursor
	for _, r := range m.readers {
		next = append(next, Position{r.Partition, r.buffer[0].Offset})
	}
	return records, next, nil
}

func size(r *fakekafka.Record) int {
	n := recordCost + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		n += recordCost/4 + len(h.Key) + len(h.Value)
	}
	return n
}
