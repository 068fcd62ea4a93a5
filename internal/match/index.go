package match

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/sorted"
)

// index finds the patterns that match a record without trying each one. Patterns that compare the
// same fields share a shape, and each shape has a hash table keyed by the values of those fields.
// Only patterns that differ in nothing but predicates or HasHeaders are tried one by one; of
// HasHeaders, the last is part of the key.
type index struct {
	shapes  []*shape
	classOf []*class // by position in the expectation
	key     []byte   // scratch
}

type shape struct {
	example *Pattern
	classes map[string][]*class
}

// class is a set of identical patterns, with the records that a pairing has given to them.
type class struct {
	pattern  *Pattern
	size     int
	assigned int
	movable  []*candidate // assigned records that also match another class
	visited  bool         // see pairing.place
}

func newIndex(patterns []Pattern) *index {
	type shapeID struct {
		anyKey, partition, timestamp, headers, hasHeaders bool
		mode                                              ValueMode
		fields, keyFields                                 string
	}
	x := &index{classOf: make([]*class, len(patterns))}
	shapes := map[shapeID]*shape{}
	for i := range patterns {
		p := &patterns[i]
		id := shapeID{p.AnyKey, p.HasPartition, !p.Timestamp.IsZero(), p.Headers != nil, len(p.HasHeaders) > 0, p.Mode, "", ""}
		if p.Mode == JSONSubset {
			id.fields = string(appendJSON(nil, p.root, nil))
		}
		if p.key.root != nil {
			id.keyFields = string(appendJSON(nil, p.key.root, nil))
		}
		s := shapes[id]
		if s == nil {
			s = &shape{p, map[string][]*class{}}
			shapes[id], x.shapes = s, append(x.shapes, s)
		}
		r := Record{key: &p.key, Value: p.Value, Headers: p.Headers, Partition: p.Partition, Timestamp: p.Timestamp.UnixMilli()}
		x.key = s.appendKey(x.key[:0], &r, p.root)
		if id.hasHeaders {
			x.key = appendHeader(x.key, p.HasHeaders[len(p.HasHeaders)-1])
		}
		bucket := s.classes[string(x.key)]
		at := slices.IndexFunc(bucket, func(c *class) bool {
			return (p.AnyKey || sameBytes(c.pattern.Key, p.Key) && c.pattern.key.decoded == p.key.decoded) &&
				slices.Equal(c.pattern.Predicates, p.Predicates) && slices.EqualFunc(c.pattern.HasHeaders, p.HasHeaders, sameHeader)
		})
		if at < 0 {
			at, bucket = len(bucket), append(bucket, &class{pattern: p})
			s.classes[string(x.key)] = bucket
		}
		bucket[at].size++
		x.classOf[i] = bucket[at]
	}
	return x
}

// lookup returns the classes that match r.
func (x *index) lookup(r *Record) (found []*class) {
	for _, s := range x.shapes {
		var root any
		if s.example.isJSON() {
			root = r.document().root
		}
		try := func(key []byte) {
			for _, c := range s.classes[string(key)] {
				if c.pattern.matches(r) {
					found = append(found, c)
				}
			}
		}
		x.key = s.appendKey(x.key[:0], r, root)
		if len(s.example.HasHeaders) == 0 {
			try(x.key)
			continue
		}
		for _, h := range r.Headers {
			try(appendHeader(x.key, h))
		}
	}
	return found
}

// appendKey encodes the fields of r that the shape compares. root is r's parsed value.
func (s *shape) appendKey(dst []byte, r *Record, root any) []byte {
	p := s.example
	if p.key.root != nil {
		dst = appendJSON(dst, p.key.root, r.keyForm().root)
	} else if !p.AnyKey {
		dst = appendBytes(dst, r.keyForm().text)
	}
	if p.HasPartition {
		dst = binary.AppendVarint(dst, int64(r.Partition))
	}
	if !p.Timestamp.IsZero() {
		dst = binary.AppendVarint(dst, r.Timestamp)
	}
	if p.Headers != nil {
		dst = binary.AppendVarint(dst, int64(len(r.Headers)))
		for _, h := range r.Headers {
			dst = appendHeader(dst, h)
		}
	}
	switch p.Mode {
	case ExactValue:
		return appendBytes(dst, r.Value)
	case JSONEqual:
		return appendJSON(dst, root, root)
	case JSONSubset:
		return appendJSON(dst, p.root, root)
	}
	return dst
}

func appendBytes(dst, v []byte) []byte {
	if v == nil {
		return binary.AppendVarint(dst, -1)
	}
	return append(binary.AppendVarint(dst, int64(len(v))), v...)
}

func appendHeader(dst []byte, h Header) []byte {
	return appendBytes(appendBytes(dst, []byte(h.Key)), h.Value)
}

// appendJSON encodes the structure of template, with the scalars that v has in the same places.
func appendJSON(dst []byte, template, v any) []byte {
	switch t := template.(type) {
	case map[string]any:
		object, _ := v.(map[string]any)
		dst = append(dst, '{')
		for _, name := range sorted.Keys(t) {
			dst = appendJSON(appendBytes(append(dst, '.'), []byte(name)), t[name], object[name])
		}
		return append(dst, '}')
	case []any:
		array, _ := v.([]any)
		dst = append(dst, '[')
		for i := range t {
			dst = appendJSON(dst, t[i], element(array, i))
		}
		return append(dst, ']')
	}
	switch v := v.(type) {
	case string:
		return appendBytes(append(dst, 's'), []byte(v))
	case json.Number:
		return appendBytes(append(dst, 'n'), []byte(canonicalNumber(v)))
	case bool:
		return fmt.Append(dst, v)
	}
	return append(dst, '0')
}
