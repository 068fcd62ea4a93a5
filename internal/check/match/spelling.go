package match

import (
	"bytes"
	"sync"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// origin links a key or a value to the schema that decoded it. It is zero for other data.
type origin struct {
	source  *schemas.Decoded
	dialect string
}

func originOf(d *schemas.Decoded) origin { return origin{d, d.Speller.Dialect()} }

// meaning is the key or the value of a pattern in the spelling of a record.
type meaning struct {
	text   []byte // only for a key, as in keyForm
	root   any
	subset bool
}

func (m meaning) matches(root any) bool { return compareJSON(nil, m.root, root, m.subset, stopAtFirst) }

// markAbsent replaces each [schemas.Unset] in a parsed spelling with absent.
func markAbsent(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for name, member := range v {
			v[name] = markAbsent(member)
		}
	case []any:
		for i, item := range v {
			v[i] = markAbsent(item)
		}
	case string:
		if v == schemas.Unset {
			return absent{}
		}
	}
	return v
}

// meanings holds the alternatives for the records of one dialect. A record must match one of them.
type meanings struct {
	list []meaning
	err  error // why some are missing
}

// explain lists the differences between root and the closest meaning.
func (ms *meanings) explain(root any) (notes []string) {
	if ms.err != nil {
		return []string{"the expected JSON cannot be compared: " + ms.err.Error()}
	}
	for _, m := range ms.list {
		if differences := explainJSON(m.root, root, m.subset); notes == nil || len(differences) < len(notes) {
			notes = differences
		}
	}
	return notes
}

// spellings remembers the meanings of a key or a value, so that each is computed once for all
// records. Concurrent assertions share the patterns of a standing expectation.
type spellings struct {
	literal meanings // for records that are not encoded

	mu        sync.Mutex
	byDialect map[string]*meanings
}

func newSpellings(literal meaning) *spellings {
	return &spellings{literal: meanings{list: []meaning{literal}}}
}

func (s *spellings) in(o origin, find func(schemas.Speller) *meanings) *meanings {
	if o.source == nil {
		return &s.literal
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byDialect == nil {
		s.byDialect = map[string]*meanings{}
	}
	if s.byDialect[o.dialect] == nil {
		s.byDialect[o.dialect] = find(o.source.Speller)
	}
	return s.byDialect[o.dialect]
}

// valuesFor returns the meanings of the pattern's value for a record's.
func (p *Pattern) valuesFor(o origin) *meanings {
	if !p.isJSON() {
		return &p.values.literal
	}
	return p.values.in(o, func(speller schemas.Speller) *meanings {
		found, err := speller.Respell(p.Value, p.Mode == JSONSubset)
		ms := &meanings{err: err}
		for _, s := range found {
			root := p.root
			if !bytes.Equal(s.JSON, p.Value) {
				if root, err = parseJSON(s.JSON); err != nil {
					continue
				}
				root = markAbsent(root)
			}
			ms.list = append(ms.list, meaning{root: root, subset: s.Subset})
		}
		return ms
	})
}

// keyIsSubset reports whether an encoded key may have more fields than the compiled pattern's.
func (p *Pattern) keyIsSubset() bool { return p.keys.literal.list[0].subset }

// keysFor returns the meanings of the pattern's key for a record's. The last is the key itself.
func (p *Pattern) keysFor(o origin) *meanings {
	if p.JSONKey {
		return p.keys.in(o, p.respellJSONKey)
	}
	quoted := bytes.HasPrefix(bytes.TrimSpace(p.Key), []byte(`"`))
	if p.AnyKey || p.Key == nil || p.key.decoded() || quoted && o.source != nil && o.source.IsString() {
		return &p.keys.literal // Quotes are part of a string key.
	}
	return p.keys.in(o, func(speller schemas.Speller) *meanings {
		found, err := speller.Respell(p.Key, p.keyIsSubset())
		ms := &meanings{err: err}
		for _, s := range found {
			if text := schemas.KeyText(s.JSON); !bytes.Equal(text, p.Key) {
				ms.list = append(ms.list, meaning{text, markAbsent(container(text)), s.Subset})
			}
		}
		ms.list = append(ms.list, p.keys.literal.list...)
		return ms
	})
}
