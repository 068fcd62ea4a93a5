package match

import (
	"bytes"
	"cmp"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// misses collects the evidence that a pattern of AtMostOnce cannot match the records that it is
// meant for, and so misses a duplicate. Too few records for a duplicate are no such evidence.
type misses struct {
	patterns []Pattern
	audience textfmt.Audience

	count int // of the records that match no pattern

	loose     *pairing          // of all records, ignoring timestamps and further headers; nil if no pattern excludes them
	looseCopy string            // the location of its first duplicate
	anyKey    *index            // the patterns without their keys
	anyKeyOf  []*class          // by position in patterns; nil if it is not in anyKey
	keyMisses map[keyMiss]int   // counts the records that differ only in their key
	otherKey  map[*class]string // the location of such a record that is probably a duplicate

	encodedKey, encodedValue string // why the first that looks encoded is not decoded
	notText                  string // why text cannot match the first value that is for the registry
	unreadable               string // why the first binary or rejected value has no JSON form
	hasPlainJSON             bool   // some value has a JSON form without a schema
	hasPlainKey              bool   // some key is neither null nor decoded
	keySchemas, valueSchemas dialectSet
}

// dialectSet has one origin for each dialect.
type dialectSet []origin

func (s *dialectSet) add(o origin) {
	if !slices.ContainsFunc(*s, func(known origin) bool { return known.dialect == o.dialect }) {
		*s = append(*s, o)
	}
}

// misfit returns the first dialect's reason if a test's text fits none of the dialects.
func (s dialectSet) misfit(text []byte, subset bool) (first error) {
	for _, o := range s {
		err := o.source.Speller.Check(text, subset)
		if err == nil {
			return nil
		}
		first = cmp.Or(first, err)
	}
	return first
}

// keyMiss identifies a record that differs from the patterns of a class only in its key.
type keyMiss struct {
	class      *class
	key, value uint64 // hashes; 0 if one of the keys is null
}

// maxRemembered limits the memory that finding a repeated record takes.
const maxRemembered = 1 << 16

var repeatSeed = maphash.MakeSeed()

// observe takes each record of the topic, after x has looked it up.
func (m *misses) observe(x *index, r *Record, matches bool) {
	if x.comparesJSON && r.Value != nil {
		m.observeValue(r)
	}
	if x.comparesKeys && r.Key != nil {
		if key := r.keyForm(); key.decoded() {
			m.keySchemas.add(key.origin)
		} else {
			m.hasPlainKey = true
		}
	}
	if m.anyKey == nil {
		m.audience = r.audience
		m.relax()
	}
	if m.loose != nil && m.looseCopy == "" {
		if isCopy, isListed := m.loose.add(r); isCopy && !isListed {
			m.looseCopy = r.location()
		}
	}
	if matches {
		return
	}
	m.count++
	m.observeEncoding(x, r)
	for _, c := range m.anyKey.lookup(r) {
		m.observeKey(c, r)
	}
}

// observeEncoding takes a record that matches no pattern.
func (m *misses) observeEncoding(x *index, r *Record) {
	if m.encodedValue == "" && r.decode == nil && r.schemas == nil && schemas.Value.Framed(r.Value, r.Headers) {
		m.encodedValue = noRegistry(schemas.Value, r)
	}
	if m.notText == "" && r.encoded() {
		m.notText = whyNotText(r)
	}
	switch {
	case m.encodedKey != "" || !x.comparesKeys || !schemas.Key.Framed(r.Key, r.Headers):
	case r.schemas == nil:
		m.encodedKey = noRegistry(schemas.Key, r)
	case r.keyForm().err != nil:
		m.encodedKey = fmt.Sprintf("at %s the key cannot be decoded: %v; %s", r.location(), r.keyForm().err, useThisRegistry)
	}
}

const useThisRegistry = "if a serializer wrote it, give that serializer the URL of this cluster's registry"

func whyNotText(r *Record) string {
	if err := r.document().err; err != nil {
		return fmt.Sprintf("at %s %v; %s", r.location(), err, useThisRegistry)
	}
	return fmt.Sprintf("at %s %s", r.location(), useJSON(r))
}

func (m *misses) observeValue(r *Record) {
	switch doc := r.document(); {
	case doc.source != nil:
		m.valueSchemas.add(doc.origin)
	case doc.err == nil:
		m.hasPlainJSON = true
	case m.unreadable != "":
	case r.encoded():
		m.unreadable = whyNotText(r)
	case r.decode != nil:
		m.unreadable = fmt.Sprintf("no value can be decoded, as at %s: %v; pass Decode a function for the topic's format", r.location(), doc.err)
	case isBinary(r.Value):
		m.unreadable = fmt.Sprintf("the value at %s looks binary, not like JSON; %s", r.location(),
			m.audience.Pick("use Decode, or expect its bytes", "expect its bytes"))
	}
}

// isBinary also accepts text that starts with a line break or a tab. Those bytes are tags of a
// Protobuf message's first field, and the rest of a message of strings can be printable.
func isBinary(value []byte) bool {
	first, _ := utf8.DecodeRune(value)
	isControl := func(c rune) bool { return unicode.IsControl(c) && !unicode.IsSpace(c) }
	return !utf8.Valid(value) || unicode.IsControl(first) || bytes.ContainsFunc(value, isControl)
}

// observeKey takes a record that differs from the patterns of c only in its key. A record with
// another key is merely another record. So it counts as a copy of an earlier one only if both have the
// same key and value, or if a key is null. A tombstone never counts, because it has only a key.
func (m *misses) observeKey(c *class, r *Record) {
	if r.Value == nil || m.otherKey[c] != "" {
		return
	}
	miss, allowed := keyMiss{class: c}, c.size
	if r.Key != nil && c.pattern.Key != nil {
		miss.key, miss.value = maphash.Bytes(repeatSeed, r.Key), maphash.Bytes(repeatSeed, r.Value)
		allowed = 1 // the patterns of c may have different keys
	}
	switch n := m.keyMisses[miss]; {
	case n == allowed:
		m.otherKey[c] = r.location()
	case n > 0 || len(m.keyMisses) < maxRemembered:
		m.keyMisses[miss]++
	}
}

// mayBeRelaxed is false for a pattern that accepts any value, because every record would resemble it, and
// for one with predicates, because they may rely on the other conditions.
func (p *Pattern) mayBeRelaxed() bool { return p.Mode != AnyValue && len(p.Predicates) == 0 }

// loosened returns a pattern that ignores the timestamp and further headers, if p may be relaxed.
func (p *Pattern) loosened() Pattern {
	loose := *p
	if p.mayBeRelaxed() {
		loose.Timestamp, loose.Headers, loose.HasHeaders = time.Time{}, nil, slices.Concat(p.HasHeaders, p.Headers)
	}
	return loose
}

// relax builds loose and anyKey.
func (m *misses) relax() {
	m.anyKey, m.anyKeyOf = newIndex(nil), make([]*class, len(m.patterns))
	m.keyMisses, m.otherKey = map[keyMiss]int{}, map[*class]string{}
	var loose []Pattern
	for i, p := range m.patterns {
		if !p.mayBeRelaxed() {
			continue
		}
		if !p.Timestamp.IsZero() || p.Headers != nil {
			if loose == nil {
				loose = slices.Clone(m.patterns)
			}
			loose[i] = p.loosened()
		}
		if !p.AnyKey {
			m.anyKeyOf[i] = m.anyKey.add(p.withAnyKey())
		}
	}
	if loose != nil {
		m.loose = &pairing{index: newIndex(loose)}
	}
}

// why returns the cause and the remedy, or "" if the topic merely holds other records.
func (m *misses) why(p *pairing) string {
	if m.count == 0 {
		return "" // every record has matched
	}
	hasMatched := p.matchedClasses()
	for i, class := range p.index.classOf {
		if hasMatched[class] || class.pattern.hadMatch || m.count <= class.size {
			continue
		}
		if cause := cmp.Or(m.whyNoValue(class.pattern), m.whyNoKey(i)); cause != "" {
			return fmt.Sprintf("the expected %s matches nothing, and %s", class.pattern, cause)
		}
	}
	if m.looseCopy == "" {
		return ""
	}
	var ignored, remedies []string
	if slices.ContainsFunc(m.patterns, func(p Pattern) bool { return !p.Timestamp.IsZero() }) {
		ignored = append(ignored, "its timestamp")
		remedies = append(remedies, m.audience.Pick("remove the timestamp of the expected record with At(time.Time{})", "omit the timestamp"))
	}
	if slices.ContainsFunc(m.patterns, func(p Pattern) bool { return p.Headers != nil }) {
		ignored = append(ignored, "its other headers")
		remedies = append(remedies, m.audience.Pick("expect headers with HasHeader", "expect only some of the headers"))
	}
	return fmt.Sprintf("the record at %s is a duplicate except for %s; if it is another event, expect it too; otherwise %s", m.looseCopy,
		strings.Join(ignored, " or "), strings.Join(remedies, ", and "))
}

func (m *misses) whyNoValue(p *Pattern) string {
	switch {
	case m.encodedValue != "" && (p.isJSON() || p.isText()):
		return m.encodedValue
	case p.isText():
		return m.notText
	case !p.isJSON() || m.hasPlainJSON:
		return ""
	case len(m.valueSchemas) == 0:
		return m.unreadable
	}
	if err := m.valueSchemas.misfit(p.Value, p.Mode == JSONSubset); err != nil {
		return fmt.Sprintf("it fits the schema of no record: %v; correct the expected JSON", err)
	}
	return ""
}

func (m *misses) whyNoKey(i int) string {
	p := &m.patterns[i]
	isText := !p.AnyKey && p.Key != nil && !schemas.Key.Framed(p.Key, p.Headers)
	if isText && m.encodedKey != "" {
		return m.encodedKey
	}
	if isText && !m.hasPlainKey {
		if err := m.keySchemas.misfit(p.Key, p.keyIsSubset()); err != nil {
			return fmt.Sprintf("its key fits the schema of no record: %v; correct the expected key", err)
		}
	}
	if at := m.otherKey[m.anyKeyOf[i]]; at != "" {
		return fmt.Sprintf("the record at %s differs only in its key, and repeats an earlier one; correct the key, expect those records too, or %s", at,
			m.audience.Pick("accept any with AnyKey()", "omit it to accept any"))
	}
	return ""
}

func noRegistry(part schemas.Part, r *Record) string {
	return fmt.Sprintf("the %s at %s looks encoded, but no schema registry reads it; %s", part, r.location(),
		r.audience.Pick("check while the registry of package schemaregistry runs, or use Decode for values", "give the serializer the registry of -schema-registry"))
}
