package api

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// lazyList is a JSON array whose elements exist only while they are written.
type lazyList struct {
	length  int
	element func(i int) any
}

// lazily is convert for a large list. f runs after the endpoint has returned.
func lazily[T, U any](in []T, f func(T) U) lazyList {
	return lazyList{len(in), func(i int) any { return f(in[i]) }}
}

// utf8Text is a JSON string. Invalid bytes are omitted.
type utf8Text []byte

// textChunk is how much of a utf8Text is escaped at a time. Escaping can multiply it by six.
const textChunk = 16 << 10

// jsonWriter writes what json.Marshal returns, without holding all of it. After an error it writes
// nothing more.
type jsonWriter struct {
	out     *bufio.Writer
	scratch bytes.Buffer
	err     error
}

func (w *jsonWriter) value(v any) {
	switch v := v.(type) {
	case object:
		if v == nil {
			w.text("null")
			return
		}
		w.text("{")
		for i, name := range sorted.Keys(v) {
			w.separate(i)
			w.write(w.marshal(name))
			w.text(":")
			w.value(v[name])
		}
		w.text("}")
	case lazyList:
		w.text("[")
		for i := 0; i < v.length && w.err == nil; i++ {
			w.separate(i)
			w.value(v.element(i))
		}
		w.text("]")
	case utf8Text:
		w.text(`"`)
		for len(v) > 0 && w.err == nil {
			n := min(len(v), textChunk)
			for n < len(v) && !utf8.RuneStart(v[n]) {
				n++
			}
			quoted := w.marshal(string(bytes.ToValidUTF8(v[:n], nil)))
			w.write(quoted[1 : len(quoted)-1])
			v = v[n:]
		}
		w.text(`"`)
	case []byte:
		if v == nil {
			w.text("null")
			return
		}
		w.text(`"`)
		e := base64.NewEncoder(base64.StdEncoding, w.out)
		_, _ = e.Write(v) // the next write returns the same error
		_ = e.Close()
		w.text(`"`)
	default:
		w.write(w.marshal(v))
	}
}

// marshal returns JSON that is valid until the next call.
func (w *jsonWriter) marshal(v any) []byte {
	w.scratch.Reset()
	if err := json.NewEncoder(&w.scratch).Encode(v); err != nil && w.err == nil {
		w.err = err
	}
	return bytes.TrimSuffix(w.scratch.Bytes(), []byte("\n"))
}

func (w *jsonWriter) separate(i int) {
	if i > 0 {
		w.text(",")
	}
}

func (w *jsonWriter) text(s string) {
	if w.err == nil {
		_, w.err = w.out.WriteString(s)
	}
}

func (w *jsonWriter) write(b []byte) {
	if w.err == nil {
		_, w.err = w.out.Write(b)
	}
}
