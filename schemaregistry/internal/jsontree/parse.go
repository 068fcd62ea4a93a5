// Package jsontree reads and writes JSON. Unlike a decoded map, a tree keeps the order of members,
// the spelling of numbers and the position of each value. A view does the same without the tree.
//
// encoding/json validates the text and resolves its escapes, and this package only steps through
// valid text. A jsontext.Decoder cannot skip a value without reading it, so it would read a record
// again at each level of nesting and for each branch of an Avro union. An index of its tokens
// avoids that, but needs about as much code, and up to three times the memory for a large record.
package jsontree

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"strings"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

// byteOrderMark can start a stored schema or a record, which are not decoded as files are.
const byteOrderMark = "\ufeff"

// ErrTooDeep is the error for a schema or record beyond [format.MaxDepth].
var ErrTooDeep = fmt.Errorf("the nesting exceeds the limit of %d levels", format.MaxDepth)

// ParseSchema is like [Parse], but also applies [format.MaxSchemaBytes].
func ParseSchema(text string, maxDepth int) (*Value, error) {
	if len(text) > format.MaxSchemaBytes {
		return nil, fmt.Errorf("the schema has %d bytes, and the limit is %d", len(text), format.MaxSchemaBytes)
	}
	return Parse(text, maxDepth)
}

// Parse parses one value with at most maxDepth levels of arrays and objects. It skips a byte order
// mark. If an object repeats a key, the last value counts.
func Parse(text string, maxDepth int) (*Value, error) {
	p, err := newParser(text, maxDepth)
	if err != nil {
		return nil, err
	}
	return p.value(), nil
}

// Validate returns an error with a position unless text is one JSON value in UTF-8 with at most
// maxDepth levels of arrays and objects.
func Validate(text string, maxDepth int) error { return validate(text, 0, maxDepth) }

func validate(text string, start, maxDepth int) error {
	if !utf8.ValidString(text) {
		for i, r := range text {
			if r == utf8.RuneError && !strings.HasPrefix(text[i:], "\uFFFD") {
				return ErrorAt(text, i, errors.New("invalid UTF-8"))
			}
		}
	}
	data := []byte(text[start:])
	if json.Valid(data) {
		return checkDepth(text, maxDepth)
	}
	err := json.Unmarshal(data, new(json.RawMessage))
	offset := len(text)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok && !strings.HasPrefix(err.Error(), "unexpected end") {
		_, size := utf8.DecodeLastRune(data[:syntax.Offset]) // the offset follows the invalid character
		offset = start + int(syntax.Offset) - size
	}
	if strings.HasSuffix(err.Error(), "exceeded max depth") {
		err = ErrTooDeep
	}
	return ErrorAt(text, offset, err)
}

func checkDepth(text string, maxDepth int) error {
	depth := 0
	for at, opens := range brackets(text, 0) {
		if !opens {
			depth--
		} else if depth++; depth > maxDepth {
			return ErrorAt(text, at, ErrTooDeep)
		}
	}
	return nil
}

// brackets returns the position of each bracket and brace of a valid text from start on, and
// whether it opens a value.
func brackets(text string, start int) iter.Seq2[int, bool] {
	return func(yield func(int, bool) bool) {
		inString := false
		for i := start; i < len(text); i++ {
			switch c := text[i]; {
			case c == '\\':
				i++
			case c == '"':
				inString = !inString
			case inString:
			case c == '[' || c == '{' || c == ']' || c == '}':
				if !yield(i, c == '[' || c == '{') {
					return
				}
			}
		}
	}
}

// ErrorAt adds the line and column of a byte offset in text to err.
func ErrorAt(text string, offset int, err error) error {
	before := strings.TrimPrefix(text[:offset], byteOrderMark)
	line := strings.Count(before, "\n") + 1
	column := utf8.RuneCountInString(before[strings.LastIndexByte(before, '\n')+1:]) + 1
	return fmt.Errorf("line %d, column %d: %w", line, column, err)
}

// parser reads a text that is known to be valid.
type parser struct {
	text string
	at   int
}

func newParser(text string, maxDepth int) (parser, error) {
	start := len(text) - len(strings.TrimPrefix(text, byteOrderMark))
	return parser{text, start}, validate(text, start, maxDepth)
}

// next skips white space and separators, and returns the first byte of the next token.
func (p *parser) next() byte {
	for strings.IndexByte(" \t\r\n,:", p.text[p.at]) >= 0 {
		p.at++
	}
	return p.text[p.at]
}

// kind moves to the next value and returns its kind.
func (p *parser) kind() Kind {
	switch p.next() {
	case '"':
		return String
	case '[':
		return Array
	case '{':
		return Object
	case 'n':
		return Null
	case 't', 'f':
		return Bool
	}
	return Number
}

func (p *parser) value() *Value {
	v := &Value{Kind: p.kind()}
	switch v.Offset = p.at; v.Kind {
	case Array:
		for p.at++; p.next() != ']'; {
			v.Items = append(v.Items, p.value())
		}
		p.at++
	case Object:
		for p.at++; p.next() != '}'; {
			key := p.string()
			v.Set(key, p.value())
		}
		p.at++
	default:
		v.Text = p.scalar()
	}
	return v
}

func (p *parser) scalar() string {
	if p.text[p.at] == '"' {
		return p.string()
	}
	start := p.at
	for p.at < len(p.text) && strings.IndexByte(" \t\r\n,]}", p.text[p.at]) < 0 {
		p.at++
	}
	return p.text[start:p.at]
}

func (p *parser) string() string {
	start, escaped := p.at, false
	for p.at++; p.text[p.at] != '"'; p.at++ {
		if p.text[p.at] == '\\' {
			escaped = true
			p.at++
		}
	}
	p.at++
	if !escaped {
		return p.text[start+1 : p.at-1]
	}
	var s string
	_ = json.Unmarshal([]byte(p.text[start:p.at]), &s) // The text is valid.
	return s
}
