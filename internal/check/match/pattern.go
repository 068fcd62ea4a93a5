package match

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// ValueMode selects how a pattern compares values.
type ValueMode uint8

// The value modes.
const (
	ExactValue ValueMode = iota
	AnyValue
	JSONEqual
	JSONSubset
)

// Predicate is a user's condition on a record, with a description for messages.
type Predicate struct {
	Description string
	Accepts     func(*Record) bool
}

// Rules are the parts of a pattern that go beyond equality. The zero value compares exactly.
type Rules struct {
	AnyKey     bool
	JSONKey    bool // Key is JSON text, and matches a key that is equal as JSON
	Mode       ValueMode
	HasHeaders []Header // must be present, among any others
	Predicates []*Predicate
}

// Pattern describes an expected record.
type Pattern struct {
	Key, Value   []byte
	Headers      []Header  // nil: not compared
	Timestamp    time.Time // zero: not compared
	Offset       int64     // likewise
	Partition    int32
	HasPartition bool
	ByField      bool // the test has set Partition without On; for messages
	Rules

	root         any        // Value, parsed by compile in the JSON modes
	key          keyForm    // set by compile
	keys, values *spellings // likewise
	hadMatch     bool       // when its assertion passed; the test may have deleted the record since
}

func (p *Pattern) isJSON() bool { return p.Mode == JSONEqual || p.Mode == JSONSubset }

// isText reports whether the value is exact bytes that are not in a schema registry's wire format.
func (p *Pattern) isText() bool {
	return p.Mode == ExactValue && p.Value != nil && !schemas.Value.Framed(p.Value, p.Headers)
}

func (p *Pattern) compile(registry schemas.Registry) (err error) {
	if p.JSONKey {
		if err := p.compileJSONKey(); err != nil {
			return err
		}
	} else if !p.AnyKey {
		p.key = *newKeyForm(p.Key, slices.Concat(p.Headers, p.HasHeaders), registry)
	}
	for _, pred := range p.Predicates {
		if pred.Accepts == nil {
			return fmt.Errorf("the function of Where(%q) is nil", pred.Description)
		}
	}
	if p.isJSON() {
		p.root, err = parseJSON(p.Value)
	}
	p.keys = newSpellings(meaning{p.key.text, p.key.root, p.Mode == JSONSubset && !p.JSONKey})
	p.values = newSpellings(meaning{root: p.root, subset: p.Mode == JSONSubset})
	return err
}

// hasKeyOf reports whether two compiled patterns require the same key.
func (p *Pattern) hasKeyOf(other *Pattern) bool {
	return sameBytes(p.Key, other.Key) && p.key.decoded() == other.key.decoded() && p.keyIsSubset() == other.keyIsSubset()
}

// withAnyKey returns a copy of a compiled pattern that accepts every key.
func (p Pattern) withAnyKey() *Pattern {
	p.AnyKey, p.JSONKey, p.key, p.keys = true, false, keyForm{}, newSpellings(meaning{})
	return &p
}

func (p *Pattern) matches(r *Record) bool { return p.matchesFields(r) && p.failedPredicate(r) == nil }

func (p *Pattern) matchesFields(r *Record) bool {
	return p.matchesKey(r) &&
		(!p.HasPartition || p.Partition == r.Partition) &&
		p.matchesOffset(r) &&
		(p.Timestamp.IsZero() || p.Timestamp.UnixMilli() == r.Timestamp) &&
		p.matchesHeaderList(r) && len(p.missingHeaders(r)) == 0 && p.matchesValue(r)
}

func (p *Pattern) matchesOffset(r *Record) bool { return p.Offset == 0 || p.Offset == r.Offset }

func (p *Pattern) matchesHeaderList(r *Record) bool {
	return p.Headers == nil || slices.EqualFunc(p.Headers, r.Headers, sameHeader)
}

func (p *Pattern) missingHeaders(r *Record) (missing []Header) {
	for _, want := range p.HasHeaders {
		if !slices.ContainsFunc(r.Headers, func(h Header) bool { return sameHeader(want, h) }) {
			missing = append(missing, want)
		}
	}
	return missing
}

func (p *Pattern) matchesValue(r *Record) bool {
	if !p.isJSON() {
		return p.Mode == AnyValue || sameBytes(p.Value, r.Value)
	}
	doc := r.document()
	return doc.err == nil && slices.ContainsFunc(p.valuesFor(doc.origin).list, func(want meaning) bool { return want.matches(doc.root) })
}

func (p *Pattern) failedPredicate(r *Record) *Predicate {
	for _, pred := range p.Predicates {
		if !pred.Accepts(r) {
			return pred
		}
	}
	return nil
}

// Content formats the pattern without its partition, offset and timestamp.
func (p *Pattern) Content() string {
	key, value := bytesText(p.Key), bytesText(p.Value)
	if p.AnyKey {
		key = "<any>"
	} else if p.JSONKey {
		key = "JSON " + jsonText(p.key.root)
	}
	if p.root != nil {
		value = jsonText(p.root)
	}
	switch p.Mode {
	case AnyValue:
		value = "<any>"
	case JSONEqual:
		value = "JSON " + value
	case JSONSubset:
		value = "JSON containing " + value
	}
	text := key + "=" + value + headersText(p.Headers)
	if len(p.HasHeaders) > 0 {
		text += " with at least" + headersText(p.HasHeaders)
	}
	for _, pred := range p.Predicates {
		text += fmt.Sprintf(" where %q", pred.Description)
	}
	return text
}

// String formats everything that the pattern requires.
func (p *Pattern) String() string {
	text := p.Content()
	if p.HasPartition {
		text += fmt.Sprintf(" on partition %d", p.Partition)
	}
	if p.Offset != 0 {
		text += fmt.Sprintf(" at offset %d", p.Offset)
	}
	if !p.Timestamp.IsZero() {
		text += " at " + timeText(p.Timestamp.UnixMilli())
	}
	return text
}
