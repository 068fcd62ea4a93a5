package jsonl

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"encoding/json/jsontext"
	"iter"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"
)

// The functions in this file take apart JSON that the scanner has validated. Unlike encoding/json
// they keep the order of fields, repeated fields and bytes that are not UTF-8.

// field is one member of a JSON object.
type field struct {
	name  string
	value []byte
}

// appendFields appends the members of an object. Their values share its memory.
func appendFields(fields []field, object []byte) []field {
	const many = 1024
	for name, value := range pairs(object) {
		if len(fields) == many { // growing in steps would take five times the final size
			fields = slices.Grow(fields, max(countValues(object)/2-many, 0))
		}
		fields = append(fields, field{fieldName(name), value})
	}
	return fields
}

// splitter is a decoder that reads directly from the bytes of its input.
type splitter struct {
	input   bytes.Buffer
	decoder jsontext.Decoder
}

// splitters saves several allocations for each record and each header.
var splitters = sync.Pool{New: func() any { return new(splitter) }}

// values returns the elements of an array, or the names and values of an object in turn.
func values(container []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		s := splitters.Get().(*splitter)
		s.input = *bytes.NewBuffer(container)
		d := &s.decoder
		d.Reset(&s.input, lenient)
		_, _ = d.ReadToken() // the container is valid
		for kind := d.PeekKind(); kind != ']' && kind != '}'; kind = d.PeekKind() {
			value, _ := d.ReadValue()
			if end := int(d.InputOffset()); !yield(container[end-len(value) : end]) {
				break
			}
		}
		splitters.Put(s)
	}
}

// pairs returns the results of values two at a time.
func pairs(container []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(_, _ []byte) bool) {
		var first []byte
		for value := range values(container) {
			if first == nil {
				first = value
			} else if yield(first, value) {
				first = nil
			} else {
				return
			}
		}
	}
}

func countValues(container []byte) (n int) {
	for range values(container) {
		n++
	}
	return n
}

func fieldName(quoted []byte) string {
	if known, ok := envelopeFields[string(quoted[1:len(quoted)-1])]; ok {
		return known.name // saves an allocation
	}
	name := unquote(quoted)
	if !utf8.Valid(name) {
		return string(bytes.Runes(name))
	}
	return string(name)
}

// bytes returns a field's content, decoded from base64 if its name says so.
func (f field) bytes() ([]byte, error) {
	switch {
	case !strings.HasSuffix(f.name, "_base64"):
		return content(f.value), nil
	case f.value[0] == '"':
		return base64.StdEncoding.AppendDecode([]byte{}, unquote(f.value))
	}
	var data []byte
	err := json.Unmarshal(f.value, &data)
	return data, err
}

// content returns a copy of a string's text, nil for null, and any other value without its white
// space.
func content(value []byte) []byte {
	switch value[0] {
	case 'n':
		return nil
	case '"':
		return unquote(value)
	}
	out, inString := make([]byte, 0, len(value)), false
	for i := 0; i < len(value); i++ {
		switch c := value[i]; {
		case c == '\\':
			out, i = append(out, c, value[i+1]), i+1
		case c == '"':
			out, inString = append(out, c), !inString
		case c > ' ' || inString:
			out = append(out, c)
		}
	}
	return out
}

// isDocument reports whether the content of a value is JSON. That of a string is its text.
func isDocument(value []byte) bool { return value[0] != '"' && value[0] != 'n' }

// unquote returns a copy of a string's text with its escapes resolved.
func unquote(quoted []byte) []byte {
	text := quoted[1 : len(quoted)-1]
	return AppendUnescaped(make([]byte, 0, len(text)), text)
}
