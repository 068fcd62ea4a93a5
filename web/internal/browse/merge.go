package browse

import (
	"cmp"
	"context"
	"iter"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/schemas"
)

// reader reads ahead in one partition.
type reader struct {
	Position
	end    int64     // later records are not read
	resume *Position // its entry in Page.Resume
	buffer []entry
	batch  int // matches to read at a time; it grows for the partitions that fill the page
	done   bool
}

// entry is a match, or the record at which a search was suspended.
type entry struct {
	Record
	matches bool
}

// merge is a heap of readers, ordered by their next records.
type merge struct {
	scan      func(partition int32, from int64) iter.Seq2[fakekafka.LogRecord, error]
	direction int64 // 1 or -1
	search    *search
	schemas   schemas.Registry
	readers   []*reader
	work      int
}

// fill refills an empty buffer. The buffer stays empty only at the end of the partition.
func (m *merge) fill(ctx context.Context, r *reader, maxWork int) error {
	if len(r.buffer) > 0 || r.done {
		return nil
	}
	stop := m.work + maxWork
	for stored, err := range m.scan(r.Partition, r.Offset) {
		if err != nil {
			return err
		}
		if stored.Offset >= r.end {
			break
		}
		record := Decode(stored, m.schemas)
		m.work += record.Size()
		if matches := m.search.matches(&record); matches || m.work >= stop {
			r.buffer = append(r.buffer, entry{record, matches})
		}
		if m.work >= stop || len(r.buffer) == r.batch {
			r.batch = min(4*r.batch, 1024)
			return ctx.Err()
		}
	}
	r.done = true
	return ctx.Err()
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
