package match

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// Decoder turns a record value into JSON text ([]byte) or into a value that encoding/json marshals.
type Decoder func(value []byte) (any, error)

// document is a parsed record value, or the reason why there is none.
type document struct {
	root any // of an encoded value, in its comparable spelling
	err  error
	origin
	alternative []byte // see [schemas.Decoded]
}

func (r *Record) document() *document {
	if r.doc == nil {
		r.doc = &document{}
		r.doc.root, r.doc.err = r.decodeValue(r.doc)
	}
	return r.doc
}

// decodeValue sets the origin and the alternative if the schema registry decodes the value.
func (r *Record) decodeValue(doc *document) (any, error) {
	value := r.Value
	switch {
	case value == nil:
		return nil, errors.New("the value is null (a tombstone)")
	case r.lacksEncoding():
		return nil, errors.New("the value is not encoded, although the topic has a value subject; write it with a serializer, or expect plain text with " +
			r.audience.Pick("KV or V", "a string"))
	case r.encoded():
		d := r.schemas.Decode(schemas.Value, value, r.Headers)
		doc.alternative = d.Alternative
		err := d.Err
		if err == nil {
			value, err = d.Speller.Comparable()
		}
		if err != nil {
			return nil, fmt.Errorf("the value cannot be decoded: %w", err)
		}
		doc.origin = originOf(d)
	case r.decode == nil && schemas.Value.Framed(value, nil):
		return nil, errors.New("the value is not JSON; if a schema registry's serializer wrote it, " +
			r.audience.Pick("use package schemaregistry or Decode", "give that serializer the registry of -schema-registry"))
	case r.decode != nil:
		decoded, err := (*r.decode)(bytes.Clone(value))
		if err != nil {
			return nil, fmt.Errorf("the decoder failed: %w", err)
		}
		var isText bool
		if value, isText = decoded.([]byte); !isText {
			if value, err = json.Marshal(decoded); err != nil {
				return nil, fmt.Errorf("the decoder's result has no JSON form: %w", err)
			}
		}
	}
	return parseJSON(value)
}

func parseJSON(text []byte) (root any, err error) {
	if !utf8.Valid(text) { // encoding/json would make different invalid bytes equal
		return nil, errors.New("the value is not JSON: invalid UTF-8")
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&root); err != nil {
		return nil, fmt.Errorf("the value is not JSON: %w", err)
	}
	if _, err := d.Token(); err != io.EOF {
		return nil, errors.New("the value is not JSON: data follows the first value")
	}
	return root, nil
}

// CanonicalNumber spells equal numbers identically without rounding, so 64-bit IDs stay distinct.
func CanonicalNumber(n json.Number) string {
	mantissa, exponent, hasExponent := strings.Cut(strings.ToLower(string(n)), "e")
	var exp int64
	if hasExponent {
		var err error
		if exp, err = strconv.ParseInt(exponent, 10, 32); err != nil {
			return string(n)
		}
	}
	mantissa, negative := strings.CutPrefix(mantissa, "-")
	whole, fraction, _ := strings.Cut(mantissa, ".")
	digits := strings.TrimRight(whole+fraction, "0")
	exp += int64(len(whole) - len(digits))
	if digits = strings.TrimLeft(digits, "0"); digits == "" {
		return "0"
	}
	if negative {
		digits = "-" + digits
	}
	return digits + "e" + strconv.FormatInt(exp, 10)
}

// stopAtFirst is a report function for compareJSON.
func stopAtFirst([]any, any, any) bool { return false }

// absent stands for a field or an element that one side of a comparison lacks.
type absent struct{}

// MarshalJSON shows a field within an expected value as the test has written it.
func (absent) MarshalJSON() ([]byte, error) { return []byte("null"), nil }

// compareJSON calls report for each difference until it returns false. It returns false if it
// was stopped. With subset, objects in got may have additional fields.
func compareJSON(path []any, want, got any, subset bool, report func(path []any, want, got any) bool) bool {
	switch w := want.(type) {
	case map[string]any:
		g, ok := got.(map[string]any)
		if !ok {
			break
		}
		names := slices.Collect(maps.Keys(w))
		if !subset {
			names = slices.AppendSeq(names, maps.Keys(g))
		}
		sorted.Sort(names)
		for _, name := range slices.Compact(names) {
			if !compareJSON(append(path, name), field(w, name), field(g, name), subset, report) {
				return false
			}
		}
		return true
	case []any:
		g, ok := got.([]any)
		if !ok {
			break
		}
		for i := range max(len(w), len(g)) {
			if !compareJSON(append(path, i), element(w, i), element(g, i), subset, report) {
				return false
			}
		}
		return true
	case json.Number:
		if g, ok := got.(json.Number); ok && (w == g || CanonicalNumber(w) == CanonicalNumber(g)) {
			return true
		}
	default:
		if want == got {
			return true
		}
	}
	return report(path, want, got)
}

func field(object map[string]any, name string) any {
	if v, ok := object[name]; ok {
		return v
	}
	return absent{}
}

func element(array []any, i int) any {
	if i < len(array) {
		return array[i]
	}
	return absent{}
}

var identifier = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// pathText formats field names and indexes as $.items[0].sku.
func pathText(path []any) string {
	var b strings.Builder
	b.WriteByte('$')
	for _, step := range path {
		if name, ok := step.(string); ok && identifier.MatchString(name) {
			b.WriteString("." + name)
		} else {
			fmt.Fprintf(&b, "[%#v]", step)
		}
	}
	return b.String()
}

func jsonText(v any) string {
	if v == (absent{}) {
		return "nothing"
	}
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(v) // v came from parseJSON
	return truncate(strings.TrimSpace(b.String()), b.Len()-1)
}
