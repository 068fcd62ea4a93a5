// Package jsonl reads and writes records as JSON Lines. It also reads the output of kcat -J.
// docs/seeding.md specifies the format.
package jsonl

import (
	"bytes"
	"encoding/json"
	"time"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// Header is a record header. A nil value is null.
type Header = partitionlog.Header

// Record is one line. Nil keys and values are null.
type Record struct {
	Key, Value []byte
	Headers    []Header
	Timestamp  time.Time // zero: none given
	Partition  *int32    // nil: none given
	Offset     int64     // written, but ignored when reading
	Topic      string    // read, but not written
	Line       int       // set by Read, counted from 1
}

// pair is the JSON form of a key and a value: text where possible, otherwise base64.
type pair struct {
	Key         any    `json:"key,omitempty"`
	KeyBase64   []byte `json:"key_base64,omitempty"`
	Value       any    `json:"value,omitempty"`
	ValueBase64 []byte `json:"value_base64,omitempty"`
}

func pairOf(key, value []byte) (p pair) {
	p.Key, p.KeyBase64 = textOrBinary(key)
	p.Value, p.ValueBase64 = textOrBinary(value)
	return p
}

func textOrBinary(v []byte) (text any, binary []byte) {
	switch {
	case v == nil:
		return json.RawMessage("null"), nil
	case utf8.Valid(v):
		return string(v), nil
	}
	return nil, v
}

// MarshalJSON returns the record's line, without a line break.
func (r Record) MarshalJSON() ([]byte, error) {
	line := struct {
		Partition *int32 `json:"partition,omitempty"`
		Offset    int64  `json:"offset"`
		Timestamp any    `json:"timestamp,omitempty"`
		pair
		Headers []pair `json:"headers,omitempty"`
	}{Partition: r.Partition, Offset: r.Offset, pair: pairOf(r.Key, r.Value)}
	switch t := r.Timestamp.UTC(); {
	case t.IsZero():
	case t.Year() < 1970 || t.Year() > 9999:
		line.Timestamp = t.UnixMilli()
	default:
		line.Timestamp = t.Format("2006-01-02T15:04:05.000Z")
	}
	for _, h := range r.Headers {
		line.Headers = append(line.Headers, pairOf([]byte(h.Key), h.Value))
	}
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(line)
	return bytes.TrimSpace(b.Bytes()), err
}
