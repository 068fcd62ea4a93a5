// Package jsonl reads and writes records as JSON Lines. It also reads indented objects, arrays,
// plain events and the output of kcat -J and rpk. docs/seeding.md specifies the format.
package jsonl

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"time"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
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
	Line       int       // where a Reader found its start, counted from 1
	Element    int       // its number in an array, if an earlier element is on the same line; otherwise 0

	KeyForm, ValueForm Form
}

// Form says how a schema registry encodes a key or a value.
type Form struct {
	Binary bool   // it was given in base64, so it is never encoded
	IsJSON bool   // it was given as JSON other than a string, so it is never encoded as a string
	Schema string // SUBJECT[@VERSION][#MESSAGE], or empty for the topic's subject
	// Decoded is set if an export has decoded it from the wire format. Unless a registry encodes it
	// again, consumers cannot read it.
	Decoded bool
}

// Encode converts the key and the value to the wire format of a schema registry. It first rejects
// headers that exceed the encoder's limit, because each later copy takes much more memory.
func (r *Record) Encode(topic string, e schemas.Encoder) (err error) {
	const minHeaderBytes = 2 // the lengths of its key and value
	if e.MaxMessageBytes > 0 && minHeaderBytes*len(r.Headers) > e.MaxMessageBytes {
		return fmt.Errorf("the topic rejects the record: its %d headers are too large; max.message.bytes is %d", len(r.Headers), e.MaxMessageBytes)
	}
	if !r.KeyForm.Binary {
		r.Key, err = e.Encode(topic, schemas.Key, r.KeyForm.Schema, schemas.Input{Text: r.Key, IsJSON: r.KeyForm.IsJSON}, r.Headers)
	}
	if !r.ValueForm.Binary && err == nil {
		r.Value, err = e.Encode(topic, schemas.Value, r.ValueForm.Schema, schemas.Input{Text: r.Value, IsJSON: r.ValueForm.IsJSON}, r.Headers)
	}
	return err
}

// pair is the JSON form of a key and a value: text where possible, otherwise base64.
type pair struct {
	Key         any `json:"key,omitempty"`
	KeyBase64   any `json:"key_base64,omitempty"`
	Value       any `json:"value,omitempty"`
	ValueBase64 any `json:"value_base64,omitempty"`
}

func pairOf(key, value []byte) (p pair) {
	p.Key, p.KeyBase64 = textOrBinary(key, Form{})
	p.Value, p.ValueBase64 = textOrBinary(value, Form{})
	return p
}

func textOrBinary(v []byte, form Form) (text, binary any) {
	switch {
	case v == nil:
		return json.RawMessage("null"), nil
	case form.Binary || !utf8.Valid(v):
		return nil, v
	case form.IsJSON:
		return json.RawMessage(v), nil
	}
	return string(v), nil
}

// MarshalJSON returns the record's line, without a line break.
func (r Record) MarshalJSON() ([]byte, error) {
	line := struct {
		Partition *int32 `json:"partition,omitempty"`
		Offset    int64  `json:"offset"`
		Timestamp any    `json:"timestamp,omitempty"`
		pair
		KeySchema   string `json:"key_schema,omitempty"`
		ValueSchema string `json:"value_schema,omitempty"`
		Headers     []pair `json:"headers,omitempty"`
	}{Partition: r.Partition, Offset: r.Offset, KeySchema: r.KeyForm.Schema, ValueSchema: r.ValueForm.Schema}
	line.Key, line.KeyBase64 = textOrBinary(r.Key, r.KeyForm)
	line.Value, line.ValueBase64 = textOrBinary(r.Value, r.ValueForm)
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
	hasJSON := r.KeyForm.IsJSON || r.ValueForm.IsJSON // an escape in it would change the record's bytes
	return jsonv2.Marshal(line, json.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsontext.EscapeForJS(!hasJSON))
}
