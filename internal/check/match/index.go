package match

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// index finds the patterns that match a record without trying each one. Patterns that compare the
// same fields share a shape, and each shape has a hash table keyed by the values of those fields.
// Each of a pattern's HasHeaders leads one level further down from there. Only patterns that differ
// in nothing but predicates are tried one by one.
//
// A schema gives a pattern other meanings, so each dialect among the records has its own shapes.
type index struct {
	classes []*class
	classOf []*class // by position in the expectation
	tables  map[dialects]*table

	comparesKeys, comparesJSON bool // some pattern does

	lookups int
	key     []byte // scratch
}

// dialects identifies the schemas of a record. It is zero if nothing is decoded.
type dialects struct{ key, value string }

// table holds the shapes for the records that have the same dialects.
type table struct {
	shapes []*shape
	byID   map[shapeID]*shape
	err    error // why some meanings of a pattern are missing

	key, value origin // of a record that has these dialects
}

type shapeID struct {
	anyKey, jsonKey, partition, offset, timestamp, headers, hasHeaders bool
	mode                                                               ValueMode
	fields, keyFields                                                  string
}

type shape struct {
	example *Pattern
	buckets map[bucketID]*bucket
}

// bucketID holds the compared fields, or one header that is required in addition to those of parent.
type bucketID struct {
	parent *bucket
	key    string
}

type bucket struct {
	classes []*class
	tried   int // the last lookup that has tried it
}

// bucketFor returns the bucket below parent, which it adds if necessary.
func (s *shape) bucketFor(parent *bucket, key []byte) *bucket {
	b := s.buckets[bucketID{parent, string(key)}]
	if b == nil {
		b = &bucket{}
		s.buckets[bucketID{parent, string(key)}] = b
	}
	return b
}

// class is a set of identical patterns, with the records that a pairing has given to them.
type class struct {
	pattern  *Pattern
	size     int
	assigned int
	movable  []*candidate // assigned records that also match another class
	visited  bool         // see pairing.place
	tried    int          // the last lookup that has tried it
}

func newIndex(patterns []Pattern) *index {
	x := &index{classOf: make([]*class, 0, len(patterns)), tables: map[dialects]*table{{}: {byID: map[shapeID]*shape{}}}}
	for i := range patterns {
		x.add(&patterns[i])
	}
	return x
}

// add appends a compiled pattern, and returns its class.
func (x *index) add(p *Pattern) *class {
	plain := x.tables[dialects{}]
	x.comparesKeys, x.comparesJSON = x.comparesKeys || !p.AnyKey, x.comparesJSON || p.isJSON()
	b := x.locate(plain, p)
	at := slices.IndexFunc(b.classes, func(c *class) bool {
		return (p.AnyKey || p.hasKeyOf(c.pattern)) && slices.Equal(c.pattern.Predicates, p.Predicates)
	})
	if at < 0 {
		at, b.classes = len(b.classes), append(b.classes, &class{pattern: p})
		x.classes = append(x.classes, b.classes[at])
		for _, t := range x.tables {
			if t != plain {
				x.addMeanings(t, b.classes[at])
			}
		}
	}
	b.classes[at].size++
	x.classOf = append(x.classOf, b.classes[at])
	return b.classes[at]
}

func shapeOf(p *Pattern) shapeID {
	id := shapeID{p.AnyKey, p.JSONKey, p.HasPartition, p.Offset != 0, !p.Timestamp.IsZero(), p.Headers != nil, len(p.HasHeaders) > 0, p.Mode, "", ""}
	if p.Mode == JSONSubset {
		id.fields = string(appendJSON(nil, p.root, nil))
	}
	if p.key.root != nil {
		id.keyFields = string(appendJSON(nil, p.key.root, nil))
	}
	return id
}

// locate returns the bucket of p in t, which it adds if necessary.
func (x *index) locate(t *table, p *Pattern) *bucket {
	id := shapeOf(p)
	s := t.byID[id]
	if s == nil {
		s = &shape{p, map[bucketID]*bucket{}}
		t.byID[id], t.shapes = s, append(t.shapes, s)
	}
	x.key = s.appendPatternKey(x.key[:0], p)
	b := s.bucketFor(nil, x.key)
	for _, h := range p.HasHeaders {
		x.key = appendHeader(x.key[:0], h)
		b = s.bucketFor(b, x.key)
	}
	return b
}

// tableFor returns the table for the dialects of r. It has an entry for each meaning of a class.
func (x *index) tableFor(r *Record) *table {
	key, doc := &keyForm{}, &document{}
	if x.comparesKeys {
		key = r.keyForm()
	}
	if x.comparesJSON && r.encoded() {
		doc = r.document()
	}
	id := dialects{key.dialect, doc.dialect}
	if t := x.tables[id]; t != nil {
		return t
	}
	t := &table{byID: map[shapeID]*shape{}, key: key.origin, value: doc.origin}
	for _, c := range x.classes {
		x.addMeanings(t, c)
	}
	x.tables[id] = t
	return t
}

func (x *index) addMeanings(t *table, c *class) {
	keys, values := c.pattern.keysFor(t.key), c.pattern.valuesFor(t.value)
	t.err = cmp.Or(t.err, keys.err, values.err)
	for _, key := range keys.list {
		for _, value := range values.list {
			respelled := *c.pattern
			respelled.key, respelled.root = keyForm{text: key.text, root: key.root}, value.root
			if respelled.JSONKey {
				respelled.key = parsedKey(key.text, key.root)
			}
			b := x.locate(t, &respelled)
			b.classes = append(b.classes, c)
		}
	}
}

// lookup returns the classes that match r.
func (x *index) lookup(r *Record) (found []*class) {
	x.lookups++
	for _, s := range x.tableFor(r).shapes {
		x.key = s.appendRecordKey(x.key[:0], r)
		found = x.appendMatches(found, s, s.buckets[bucketID{nil, string(x.key)}], r)
	}
	return found
}

// appendMatches appends the classes that match r, from b and the buckets below it. b may be nil.
func (x *index) appendMatches(found []*class, s *shape, b *bucket, r *Record) []*class {
	if b == nil || b.tried == x.lookups { // a record may repeat a header
		return found
	}
	b.tried = x.lookups
	for _, c := range b.classes {
		if c.tried != x.lookups && c.pattern.matches(r) {
			found = append(found, c)
		}
		c.tried = x.lookups
	}
	if len(s.example.HasHeaders) > 0 {
		for _, h := range r.Headers {
			x.key = appendHeader(x.key[:0], h)
			found = x.appendMatches(found, s, s.buckets[bucketID{b, string(x.key)}], r)
		}
	}
	return found
}

func (s *shape) appendPatternKey(dst []byte, p *Pattern) []byte {
	r := Record{key: &p.key, Value: p.Value, Headers: p.Headers, Partition: p.Partition, Offset: p.Offset, Timestamp: p.Timestamp.UnixMilli()}
	return s.appendKey(dst, &r, p.root)
}

func (s *shape) appendRecordKey(dst []byte, r *Record) []byte {
	var root any
	if s.example.isJSON() {
		root = r.document().root
	}
	return s.appendKey(dst, r, root)
}

// appendKey encodes the fields of r that the shape compares. root is r's parsed value.
func (s *shape) appendKey(dst []byte, r *Record, root any) []byte {
	p := s.example
	if p.JSONKey {
		dst = appendJSON(dst, p.key.root, r.keyForm().document().root)
	} else if p.key.root != nil {
		dst = appendJSON(dst, p.key.root, r.keyForm().root)
	} else if !p.AnyKey {
		dst = appendBytes(dst, r.keyForm().text)
	}
	if p.HasPartition {
		dst = binary.AppendVarint(dst, int64(r.Partition))
	}
	if p.Offset != 0 {
		dst = binary.AppendVarint(dst, r.Offset)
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
		return appendBytes(append(dst, 'n'), []byte(CanonicalNumber(v)))
	case bool:
		return fmt.Append(dst, v)
	}
	return append(dst, '0')
}
