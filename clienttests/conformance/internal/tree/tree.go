// Package tree represents Kafka messages as trees that can be printed and compared.
//
// A tree is an *Object, a []any or a scalar. Parse returns JSON's scalars: string, json.Number,
// bool and nil. A Format may add its own, which must implement fmt.Stringer.
package tree

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Object is a JSON object that keeps the order of its keys.
type Object struct {
	Keys   []string
	Values map[string]any
}

// NewObject returns an empty object.
func NewObject() *Object { return &Object{Values: map[string]any{}} }

// Set stores a value. A new key becomes the last one.
func (o *Object) Set(key string, v any) {
	if _, ok := o.Values[key]; !ok {
		o.Keys = append(o.Keys, key)
	}
	o.Values[key] = v
}

// Delete removes a key, if the object has it.
func (o *Object) Delete(key string) {
	o.Keys = slices.DeleteFunc(o.Keys, func(k string) bool { return k == key })
	delete(o.Values, key)
}

// A Format chooses the tree for v, which is the field name of the struct type owner, or is
// inside that field. It may return Omit for a field. If ok is false, Of descends into v, which
// must then be a non-nil pointer, a struct or a slice.
type Format func(owner, name string, v reflect.Value) (tree any, ok bool)

// Omit is the result of a Format for a field that the tree does not have.
type Omit struct{}

// Of returns the tree of a kmsg struct, or of a pointer to one. Fields that the message's version
// lacks have kmsg's defaults.
func Of(message any, format Format) *Object {
	return format.of("", "", reflect.ValueOf(message)).(*Object)
}

func (f Format) of(owner, name string, v reflect.Value) any {
	if tree, ok := f(owner, name, v); ok {
		return tree
	}
	switch v.Kind() {
	case reflect.Pointer:
		return f.of(owner, name, v.Elem())
	case reflect.Slice:
		list := make([]any, v.Len())
		for i := range list {
			list[i] = f.of(owner, name, v.Index(i))
		}
		return list
	}
	o := NewObject()
	for field, value := range v.Fields() {
		if !field.IsExported() {
			continue
		}
		if child := f.of(v.Type().Name(), field.Name, value); child != (Omit{}) {
			o.Set(field.Name, child)
		}
	}
	return o
}

// Walk calls visit for every value of a tree, children first. A path has the keys that lead to the
// value, without indexes: "Topics.Partitions.ErrorCode".
func Walk(tree any, visit func(path string, v any)) { walk(tree, "", visit) }

func walk(tree any, path string, visit func(path string, v any)) {
	switch x := tree.(type) {
	case *Object:
		for _, k := range x.Keys {
			walk(x.Values[k], Join(path, k), visit)
		}
	case []any:
		for _, v := range x {
			walk(v, path, visit)
		}
	}
	visit(path, tree)
}

// Join returns the path of a key in the object at path.
func Join(path, key string) string { return strings.TrimPrefix(path+"."+key, ".") }

// Map returns a copy of a tree with each scalar replaced by change(key, scalar). The key is that of
// the nearest object.
func Map(tree any, change func(key string, scalar any) any) any { return mapBelow("", tree, change) }

func mapBelow(key string, tree any, change func(string, any) any) any {
	switch x := tree.(type) {
	case *Object:
		o := NewObject()
		for _, k := range x.Keys {
			o.Set(k, mapBelow(k, x.Values[k], change))
		}
		return o
	case []any:
		list := make([]any, len(x))
		for i := range x {
			list[i] = mapBelow(key, x[i], change)
		}
		return list
	}
	return change(key, tree)
}

// Flat prints a tree as JSON on one line.
func Flat(tree any) string {
	var parts []string
	switch x := tree.(type) {
	case *Object:
		for _, k := range x.Keys {
			parts = append(parts, Flat(k)+": "+Flat(x.Values[k]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case []any:
		for _, v := range x {
			parts = append(parts, Flat(v))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case string:
		var b strings.Builder
		enc := json.NewEncoder(&b)
		enc.SetEscapeHTML(false)
		enc.Encode(x) // a string cannot fail
		return strings.TrimSpace(b.String())
	case nil:
		return "null"
	}
	return fmt.Sprint(tree)
}

// Text is like Flat, but returns a string without quotes.
func Text(tree any) string {
	switch x := tree.(type) {
	case string:
		return x
	case json.Number:
		return string(x)
	}
	return Flat(tree)
}

// Short is like Flat, but truncates a long tree.
func Short(tree any) string {
	const maxLength = 400
	text := Flat(tree)
	if len(text) > maxLength {
		return text[:maxLength] + "..."
	}
	return text
}

// Parse decodes JSON.
func Parse(raw []byte) (any, error) {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	return parseValue(d)
}

func parseValue(d *json.Decoder) (any, error) {
	t, err := d.Token()
	if err != nil {
		return nil, err
	}
	switch t := t.(type) {
	case json.Delim:
		if t == '{' {
			o := NewObject()
			for d.More() {
				k, err := d.Token()
				if err != nil {
					return nil, err
				}
				v, err := parseValue(d)
				if err != nil {
					return nil, err
				}
				o.Set(k.(string), v)
			}
			_, err := d.Token()
			return o, err
		}
		arr := []any{}
		for d.More() {
			v, err := parseValue(d)
			if err != nil {
				return nil, err
			}
			arr = append(arr, v)
		}
		_, err := d.Token()
		return arr, err
	default:
		return t, nil
	}
}
