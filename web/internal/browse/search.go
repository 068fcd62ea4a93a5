package browse

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// maxEscapeDepth is how many layers of JSON a search unescapes. A string can hold JSON itself, as
// the payload of an outbox does. The limit keeps the cost linear.
const maxEscapeDepth = 3

// search finds text in records, ignoring case.
type search struct {
	text      []byte // in lower case
	ascii     bool
	scratch   []byte // reused by contains
	unescaped []byte // reused by in
}

func newSearch(text string) *search {
	return &search{text: bytes.ToLower([]byte(text)), ascii: utf8.RuneCountInString(text) == len(text)}
}

func (s *search) matches(r *Record) bool {
	return len(s.text) == 0 || s.in(r.Key) || s.in(r.Value) ||
		(r.DecodedKey != nil && s.in(r.DecodedKey.JSON)) || (r.DecodedValue != nil && s.in(r.DecodedValue.JSON)) ||
		slices.ContainsFunc(r.Headers, func(h fakekafka.Header) bool { return s.in([]byte(h.Key)) || s.in(h.Value) })
}

// Keys selects the matches of a search by their keys.
type Keys string

// The values of Keys. The zero value selects all matches.
const (
	EqualKeys Keys = "equal" // those whose whole key is the text
	OtherKeys Keys = "other" // the others
)

func (s *search) accepts(keys Keys, r *Record) bool {
	if keys == "" {
		return true
	}
	key := r.Key
	if r.DecodedKey != nil && r.DecodedKey.Err == nil {
		key = schemas.KeyText(r.DecodedKey.JSON)
	}
	return bytes.EqualFold(key, s.text) == (keys == EqualKeys)
}

// in reports whether data has the text, as it is stored or with its JSON escapes resolved. The data
// need not be valid JSON, because it may be truncated or have a binary prefix.
func (s *search) in(data []byte) bool {
	hasStrings := bytes.ContainsRune(data, '"')
	for depth := 0; !s.contains(data); depth++ {
		if depth == maxEscapeDepth || !hasStrings || !bytes.ContainsRune(data, '\\') {
			return false
		}
		// The next layer has strings only if this one has escaped quotes.
		hasStrings = bytes.Contains(data, []byte(`\"`)) || bytes.Contains(data, []byte(`\u0022`))
		s.unescaped = jsonl.AppendUnescaped(s.unescaped[:0], data)
		data = s.unescaped
	}
	return true
}

func (s *search) contains(data []byte) bool {
	if !s.ascii {
		return bytes.Contains(bytes.ToLower(data), s.text)
	}
	// bytes.ToLower allocates, and is slow on binary data.
	lower := append(s.scratch[:0], data...)
	for i, c := range lower {
		if 'A' <= c && c <= 'Z' {
			lower[i] += 'a' - 'A'
		}
	}
	s.scratch = lower
	return bytes.Contains(lower, s.text)
}
