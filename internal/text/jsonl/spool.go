package jsonl

import (
	"encoding/binary"
	"io"
	"time"
)

// maxChunk is the size to which a spool's chunks grow.
const maxChunk = 1 << 20

// Spool holds parsed records in about the space of their data, which is a fraction of what a slice
// of Record needs. It keeps timestamps in milliseconds, and drops Topic and Offset.
type Spool struct {
	chunks  [][]byte
	records int
	size    int64
}

// Bits of the flags that start a spooled record.
const (
	spooledTimestamp = 1 << iota
	spooledPartition
	spooledKeyForm
	spooledValueForm
)

// Len returns the number of records.
func (s *Spool) Len() int { return s.records }

// Size returns the number of bytes that the records take.
func (s *Spool) Size() int64 { return s.size }

// Add appends a copy of a record.
func (s *Spool) Add(r *Record) {
	const maxOverhead, maxHeaderOverhead = 128, 20 // of lengths and numbers
	need := maxOverhead + len(r.Key) + len(r.Value) + len(r.KeyForm.Schema) + len(r.ValueForm.Schema)
	for _, h := range r.Headers {
		need += maxHeaderOverhead + len(h.Key) + len(h.Value)
	}
	if last := len(s.chunks) - 1; last < 0 || cap(s.chunks[last])-len(s.chunks[last]) < need {
		s.chunks = append(s.chunks, make([]byte, 0, max(need, int(min(s.size, maxChunk)))))
	}
	chunk := &s.chunks[len(s.chunks)-1]
	start := len(*chunk)
	b := binary.AppendVarint(binary.AppendVarint(append(*chunk, 0), int64(r.Line)), int64(r.Element))
	if !r.Timestamp.IsZero() {
		b[start] |= spooledTimestamp
		b = binary.AppendVarint(b, r.Timestamp.UnixMilli())
	}
	if r.Partition != nil {
		b[start] |= spooledPartition
		b = binary.AppendVarint(b, int64(*r.Partition))
	}
	if r.KeyForm != (Form{}) {
		b[start] |= spooledKeyForm
		b = appendForm(b, r.KeyForm)
	}
	if r.ValueForm != (Form{}) {
		b[start] |= spooledValueForm
		b = appendForm(b, r.ValueForm)
	}
	b = binary.AppendVarint(appendData(appendData(b, r.Key), r.Value), int64(len(r.Headers)))
	for _, h := range r.Headers {
		b = appendData(appendData(b, []byte(h.Key)), h.Value)
	}
	*chunk, s.records, s.size = b, s.records+1, s.size+int64(len(b)-start)
}

func appendData(b, data []byte) []byte {
	if data == nil {
		return binary.AppendVarint(b, -1)
	}
	return append(binary.AppendVarint(b, int64(len(data))), data...)
}

func appendForm(b []byte, f Form) []byte {
	var bits int64
	if f.Binary {
		bits |= 1
	}
	if f.Decoded {
		bits |= 2
	}
	if f.IsJSON {
		bits |= 4
	}
	return appendData(binary.AppendVarint(b, bits), []byte(f.Schema))
}

// Cursor reads the records of a spool. Several cursors can read one spool concurrently.
type Cursor struct {
	chunks [][]byte
	rest   []byte
	read   int64
}

// Cursor returns a cursor at the first record. If the spool itself is dropped, the records that its
// cursors have passed can be collected.
func (s *Spool) Cursor() *Cursor { return &Cursor{chunks: append([][]byte(nil), s.chunks...)} }

// Position returns how much of the spool's Size has been read.
func (c *Cursor) Position() int64 { return c.read - int64(len(c.rest)) }

// Next returns the next record, or io.EOF. The caller must not change the record's bytes.
func (c *Cursor) Next() (r Record, _ error) {
	if len(c.rest) == 0 {
		if len(c.chunks) == 0 {
			return r, io.EOF
		}
		c.rest, c.chunks[0] = c.chunks[0], nil
		c.chunks, c.read = c.chunks[1:], c.read+int64(len(c.rest))
	}
	flags := c.rest[0]
	c.rest = c.rest[1:]
	r.Line, r.Element = int(c.number()), int(c.number())
	if flags&spooledTimestamp != 0 {
		r.Timestamp = time.UnixMilli(c.number())
	}
	if flags&spooledPartition != 0 {
		r.Partition = new(int32(c.number()))
	}
	if flags&spooledKeyForm != 0 {
		r.KeyForm = c.form()
	}
	if flags&spooledValueForm != 0 {
		r.ValueForm = c.form()
	}
	r.Key, r.Value = c.data(), c.data()
	if count := c.number(); count > 0 {
		r.Headers = make([]Header, count)
	}
	for i := range r.Headers {
		r.Headers[i] = Header{Key: string(c.data()), Value: c.data()}
	}
	return r, nil
}

func (c *Cursor) number() int64 {
	n, size := binary.Varint(c.rest)
	c.rest = c.rest[size:]
	return n
}

func (c *Cursor) data() (data []byte) {
	if n := c.number(); n >= 0 {
		data, c.rest = c.rest[:n:n], c.rest[n:]
	}
	return data
}

func (c *Cursor) form() Form {
	bits := c.number()
	return Form{Binary: bits&1 != 0, Decoded: bits&2 != 0, IsJSON: bits&4 != 0, Schema: string(c.data())}
}
