package main

import (
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
)

// stateReader reads a key or a value of a coordinator's topic. Its results are JSON values.
type stateReader struct {
	kbin.Reader
	flexible bool // the version has compact lengths and tagged fields
}

func newStateReader(b []byte) *stateReader { return &stateReader{Reader: kbin.Reader{Src: b}} }

// length reads the length of an array or of bytes. It is negative for null.
func (r *stateReader) length() int {
	if r.flexible {
		return int(r.Uvarint()) - 1
	}
	return int(r.Int32())
}

// text reads a string, and returns nil for null.
func (r *stateReader) text() any {
	read := r.NullableString
	if r.flexible {
		read = r.CompactNullableString
	}
	if s := read(); s != nil {
		return *s
	}
	return nil
}

// bytes reads a byte string, and returns nil for null.
func (r *stateReader) bytes() any {
	if n := r.length(); n >= 0 {
		return bytesToText(r.Span(n))
	}
	return nil
}

// timestamp reads a time, and returns "now" if it is recent.
func (r *stateReader) timestamp() any {
	millis := r.Int64()
	if age := time.Since(time.UnixMilli(millis)); age > -time.Minute && age < 10*time.Minute {
		return "now"
	}
	return num(millis)
}

// eachTag reads the tagged fields, if the version has them.
func (r *stateReader) eachTag(visit func(tag uint32, field []byte)) {
	if !r.flexible {
		return
	}
	for n := r.Uvarint(); n > 0 && r.Ok(); n-- {
		tag := r.Uvarint()
		visit(tag, r.Span(int(r.Uvarint())))
	}
}

// skipTagCount ends a struct that is expected to have no tagged fields.
func (r *stateReader) skipTagCount() {
	if r.flexible {
		r.Uvarint()
	}
}
