// Package promise compares the output of a run with that of a reference run.
package promise

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Identity returns the text that identifies a record, or an error if the record lacks that part.
// The text is also how messages name the record.
type Identity func(fakekafka.Record) (string, error)

// ParseIdentity parses "content", "key", "header:NAME" or "json:PATH". The empty string means content.
func ParseIdentity(text string) (Identity, error) {
	switch kind, arg, _ := strings.Cut(text, ":"); {
	case text == "" || text == "content":
		return byContent, nil
	case text == "key":
		return byKey, nil
	case kind == "header" && arg != "":
		return func(r fakekafka.Record) (string, error) { return byHeader(r, arg) }, nil
	case kind == "json" && splitPath(arg) != nil:
		path := splitPath(arg)
		return func(r fakekafka.Record) (string, error) { return byField(r, path) }, nil
	}
	return nil, fmt.Errorf("the record ID %.100q is not content, key, header:NAME or json:PATH", text)
}

// splitPath accepts items.0.sku and $.items[0].sku. It returns nil if a part is empty.
func splitPath(text string) []string {
	text = strings.NewReplacer("[", ".", "]", "").Replace(text)
	path := strings.Split(strings.TrimPrefix(strings.TrimPrefix(text, "$."), "."), ".")
	if slices.Contains(path, "") {
		return nil
	}
	return path
}

func quote(b []byte) string {
	if b == nil {
		return "null"
	}
	return strconv.Quote(string(b))
}

// ValueText compares JSON objects and arrays by value, because maps are written in any order.
func ValueText(value []byte) string {
	if v, ok := parseJSON(value); ok && isContainer(v) {
		return formatJSON(v)
	}
	return quote(value)
}

func content(r fakekafka.Record) string {
	text, _ := byContent(r)
	return text
}

func byContent(r fakekafka.Record) (string, error) {
	value := ValueText(r.Value)
	if name := typeOf(r); name != "" {
		value = name + " " + value
	}
	if r.Key == nil {
		return value, nil
	}
	return quote(r.Key) + "=" + value, nil
}

func byKey(r fakekafka.Record) (string, error) {
	if r.Key == nil {
		return "", errors.New("it has no key")
	}
	return "key " + quote(r.Key), nil
}

func byHeader(r fakekafka.Record, name string) (string, error) {
	for i := len(r.Headers) - 1; i >= 0; i-- {
		if h := r.Headers[i]; h.Key == name {
			return fmt.Sprintf("header %q: %s", name, quote(h.Value)), nil
		}
	}
	return "", fmt.Errorf("it has no header %q", name)
}

func byField(r fakekafka.Record, path []string) (string, error) {
	v, ok := parseJSON(r.Value)
	if !ok {
		return "", errors.New("its value is not JSON")
	}
	for _, part := range path {
		switch parent := v.(type) {
		case map[string]any:
			v, ok = parent[part]
		case []any:
			i, err := strconv.Atoi(part)
			if ok = err == nil && i >= 0 && i < len(parent); ok {
				v = parent[i]
			}
		default:
			ok = false
		}
		if !ok {
			return "", fmt.Errorf("it has no JSON field %q", strings.Join(path, "."))
		}
	}
	return fmt.Sprintf("%q: %s", strings.Join(path, "."), formatJSON(v)), nil
}

func parseJSON(b []byte) (v any, ok bool) {
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber() // large IDs do not fit a float64
	ok = json.Valid(b) && d.Decode(&v) == nil
	return v, ok
}

func formatJSON(v any) string {
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	_ = e.Encode(v) // it was decoded from JSON
	return strings.TrimSuffix(b.String(), "\n")
}

func isContainer(v any) bool {
	switch v.(type) {
	case map[string]any, []any:
		return true
	}
	return false
}
