package traffic

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// maxFields bounds the JSON fields of one record that get variants.
const maxFields = 20

// A variant turns a valid record into one that producers send now and then.
type variant struct {
	name    string // completes "a record with"
	apply   func(*fakekafka.Record)
	isExtra bool // it does not count toward maxVariants
}

// variantsOf returns the variants that change a record. A very large value has about size bytes.
func variantsOf(r fakekafka.Record, size int, needsKey bool) (all []variant) {
	large := size - len(r.Value)
	add := func(applies bool, name string, apply func(*fakekafka.Record)) {
		if applies {
			all = append(all, variant{name: name, apply: apply})
		}
	}
	setValue := func(value []byte) func(*fakekafka.Record) { return func(r *fakekafka.Record) { r.Value = value } }
	object := parseObject(r.Value)
	add(r.Value != nil, "a null value (a tombstone)", setValue(nil))
	add(true, "an empty value", setValue([]byte{}))
	add(len(r.Value) > 1, "only the first half of its value", setValue(r.Value[:len(r.Value)/2]))
	add(true, "a value that is not UTF-8", setValue(bytes.Repeat([]byte{0xff}, 8)))
	add(object != nil, "the JSON value null", setValue([]byte("null")))
	add(r.Key != nil && !needsKey, "no key", func(r *fakekafka.Record) { r.Key = nil })
	add(len(r.Headers) > 0, "no headers", func(r *fakekafka.Record) { r.Headers = nil })
	if object == nil {
		add(large > 0, "a very large value", func(r *fakekafka.Record) { r.Value = append(slices.Clip(r.Value), letters(large)...) })
		return all
	}

	hasRoom := len(r.Value) < 2*size // otherwise a few more bytes may exceed the limit
	// edit changes the object that has a field.
	edit := func(f field, change func(parent map[string]any)) func(*fakekafka.Record) {
		return func(r *fakekafka.Record) {
			root := parseObject(r.Value)
			change(f.parent(root))
			var value bytes.Buffer
			e := json.NewEncoder(&value)
			e.SetEscapeHTML(false) // escapes would make the value grow
			_ = e.Encode(root)     // it has come from JSON
			r.Value = bytes.TrimSpace(value.Bytes())
		}
	}
	add(large > 0, "a very large value, in an unknown field", edit(field{}, func(root map[string]any) { root["padding"] = letters(large) }))
	for _, f := range fieldsOf(object) {
		text, isText := f.value.(string)
		var other any = "text"
		if isText {
			other = 7
		}
		add(true, fmt.Sprintf("no field %q", f.path), edit(f, func(parent map[string]any) { delete(parent, f.key) }))
		add(f.value != nil, fmt.Sprintf("null in the field %q", f.path), edit(f, func(parent map[string]any) { parent[f.key] = nil }))
		add(hasRoom, fmt.Sprintf("another type in the field %q", f.path), edit(f, func(parent map[string]any) { parent[f.key] = other }))
		add(isText && hasRoom, fmt.Sprintf("a NUL character in the field %q", f.path), edit(f, func(parent map[string]any) { parent[f.key] = text + "\x00" }))
		add(isText && large > 0, fmt.Sprintf("a very large value in the field %q", f.path), edit(f, func(parent map[string]any) { parent[f.key] = text + letters(large) }))
	}
	return all
}

// headerVariants adds a header without content to a record, and removes the content of its own.
func headerVariants(r fakekafka.Record, size int) (all []variant) {
	add := func(name string, headers []fakekafka.Header) {
		all = append(all, variant{name, func(r *fakekafka.Record) { r.Headers = headers }, true})
	}
	for i, value := range [][]byte{nil, {}} {
		kind, own := []string{"a null value", "an empty value"}[i], slices.Clone(r.Headers)
		if len(r.Value) < 2*size { // otherwise a few more bytes may exceed the limit
			add("a header that has "+kind, slices.Concat(own, []fakekafka.Header{{Key: "extra", Value: value}}))
		}
		for i := range own {
			own[i].Value = value
		}
		if len(own) > 0 {
			add(kind+" in each of its headers", own)
		}
	}
	return all
}

// letters returns text that needs no escaping, and that compression cannot shrink to nothing.
func letters(n int) string {
	text, random := make([]byte, n), rand.New(rand.NewPCG(1, 1))
	for i := range text {
		text[i] = byte('a' + random.IntN(26))
	}
	return string(text)
}

// parseObject returns nil unless the value is a JSON object.
func parseObject(value []byte) (object map[string]any) {
	d := json.NewDecoder(bytes.NewReader(value))
	d.UseNumber()
	if !json.Valid(value) || d.Decode(&object) != nil {
		return nil
	}
	return object
}

// A field is a member of a JSON object.
type field struct {
	within []string // the keys of the enclosing objects; an array stands for its first element
	key    string
	path   string
	value  any
}

// objectIn returns the object that a value is, or that it begins with if it is an array.
func objectIn(value any) map[string]any {
	if array, ok := value.([]any); ok && len(array) > 0 {
		value = array[0]
	}
	object, _ := value.(map[string]any)
	return object
}

func (f field) parent(root map[string]any) map[string]any {
	for _, key := range f.within {
		root = objectIn(root[key])
	}
	return root
}

// fieldsOf returns up to maxFields fields, the outermost first.
func fieldsOf(root map[string]any) (fields []field) {
	add := func(object map[string]any, within []string, prefix string) {
		for _, key := range slices.Sorted(maps.Keys(object)) {
			fields = append(fields, field{within, key, prefix + key, object[key]})
		}
	}
	add(root, nil, "")
	for i := 0; i < len(fields) && len(fields) < maxFields; i++ {
		f := fields[i]
		add(objectIn(f.value), append(slices.Clip(f.within), f.key), f.path+".")
	}
	return fields[:min(len(fields), maxFields)]
}
