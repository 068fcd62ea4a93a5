package api

import (
	"bytes"
	"encoding/json"
	"unicode"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/web/internal/browse"
)

// recordFormat converts records to their JSON form.
type recordFormat struct {
	truncate int
	// decodedText puts decoded JSON in a string, which can be truncated and which JavaScript reads
	// without rounding 64-bit integers.
	decodedText bool
	readable    bool // dates, times and decimals have their usual notation
}

// decoder returns the registry that decodes records for this format.
func (f recordFormat) decoder(registry schemas.Registry) schemas.Registry {
	if f.readable {
		return schemas.Readable(registry)
	}
	return registry
}

func (f recordFormat) convert(r browse.Record) object {
	out := object{"partition": r.Partition, "offset": r.Offset, "timestamp": r.Timestamp.UnixMilli()}
	shorten := func(data []byte) []byte {
		if len(data) > f.truncate {
			data, out["truncated"] = data[:f.truncate], true
		}
		return data
	}
	text := func(data []byte) utf8Text { return shorten(data) } // truncation may split a character
	put := func(into object, name string, data []byte, d *schemas.Decoded) {
		isUTF8 := utf8.Valid(data)
		if data == nil {
			into[name] = nil
		} else if isUTF8 {
			into[name] = text(data)
		}
		if !isUTF8 || d != nil || bytes.ContainsFunc(data, isBinary) {
			into[name+"_base64"] = shorten(data)
		}
		switch {
		case d == nil:
		case d.Err != nil:
			into[name+"_decode_error"] = d.Err.Error()
		case f.decodedText:
			into[name+"_schema_id"], into[name+"_decoded"] = d.SchemaID, text(d.JSON)
		default:
			into[name+"_schema_id"], into[name+"_decoded"] = d.SchemaID, json.RawMessage(d.JSON)
		}
		if d != nil && d.Alternative != nil {
			into[name+"_decode_warning"] = d.Warning()
		}
	}
	put(out, "key", r.Key, r.DecodedKey)
	put(out, "value", r.Value, r.DecodedValue)
	// The headers are converted only while out is written, which is too late to add "truncated".
	for _, h := range r.Headers {
		shorten(h.Value)
	}
	out["headers"] = lazily(r.Headers, func(h fakekafka.Header) object {
		header := object{"key": h.Key}
		if !utf8.ValidString(h.Key) {
			header["key_base64"] = []byte(h.Key)
		}
		put(header, "value", h.Value, nil)
		return header
	})
	if r.Uncommitted != "" {
		out["uncommitted"] = r.Uncommitted
	}
	return out
}

// isBinary reports whether a character is unlikely in text.
func isBinary(r rune) bool { return unicode.IsControl(r) && r != '\t' && r != '\n' && r != '\r' }
