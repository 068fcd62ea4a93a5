package main

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// fieldReader reads the keys of one batch or record object. Its methods return no errors, so call
// finish after the last one.
type fieldReader struct {
	object *tree.Object
	used   map[string]bool
	err    error
}

func newFieldReader(j any) (*fieldReader, error) {
	o, ok := j.(*tree.Object)
	if !ok {
		return nil, fmt.Errorf("want an object, have %s", tree.Text(j))
	}
	return &fieldReader{object: o, used: map[string]bool{}}, nil
}

// value returns the value of a key, or nil if the key is missing.
func (f *fieldReader) value(key string) any {
	f.used[key] = true
	return f.object.Values[key]
}

// number accepts a number, a substituted placeholder (a string of digits), or a time in
// milliseconds: "now", "now+N" or "now-N". It returns fallback for null or a missing key.
func (f *fieldReader) number(key string, fallback int64) int64 {
	v := f.value(key)
	if v == nil {
		return fallback
	}
	var base int64
	digits, isTime := strings.CutPrefix(tree.Text(v), "now")
	if isTime {
		base, digits = time.Now().UnixMilli(), cmp.Or(digits, "0")
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil && (isTime || f.err == nil) {
		f.err = fmt.Errorf("%s: %w", key, err)
	}
	return base + n
}

func (f *fieldReader) flag(key string) bool { return f.value(key) == true }

func (f *fieldReader) text(key string) string {
	text, _ := f.value(key).(string)
	return text
}

func (f *fieldReader) list(key string) []any {
	list, _ := f.value(key).([]any)
	return list
}

// bytes decodes "hex:...", and returns any other text as it is. It returns nil for null or a
// missing key.
func (f *fieldReader) bytes(key string) []byte {
	text, ok := f.value(key).(string)
	if !ok {
		return nil
	}
	digits, isHex := strings.CutPrefix(text, "hex:")
	if !isHex {
		return []byte(text)
	}
	b, err := hex.DecodeString(digits)
	if err != nil && f.err == nil {
		f.err = fmt.Errorf("%s: %w", key, err)
	}
	return b
}

// finish returns an error if a value was invalid, or if the object has a key that was not read.
func (f *fieldReader) finish() error {
	if f.err != nil {
		return f.err
	}
	for _, key := range f.object.Keys {
		if !f.used[key] {
			return fmt.Errorf("unknown key %q", key)
		}
	}
	return nil
}
