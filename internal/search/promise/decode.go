package promise

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/schemas"
)

// typeHeader carries the name of a decoded value's type, because two kinds of event can have the
// same fields.
const typeHeader = "(schema type)"

// payloadHeader carries the JSON form of an encoded value that a dead letter encloses.
const payloadHeader = "(decoded payload)"

// DecodedLetters is Decoded for dead letters. It also decodes the values that they enclose, so that
// Payloads can return them when the registry has stopped.
func DecodedLetters(registry schemas.Registry, letters []fakekafka.Record) []fakekafka.Record {
	if registry == nil {
		return letters
	}
	for i, letter := range Decoded(registry, letters) {
		var found []fakekafka.Header
		for _, part := range Payloads(letter) {
			// The schema ID is in the value's prefix, or in a header that the application has copied.
			_, value := schemas.DecodeRecord(registry, nil, part.Value, part.Headers)
			if value == nil || value.Err != nil {
				_, value = schemas.DecodeRecord(registry, nil, part.Value, letter.Headers)
			}
			if value != nil && value.Err == nil {
				found = append(found, fakekafka.Header{Key: payloadHeader, Value: value.JSON})
			}
		}
		at := len(letter.Headers)
		if typeOf(letter) != "" { // that header must stay the last one
			at--
		}
		letters[i].Headers = slices.Insert(letter.Headers, at, found...)
	}
	return letters
}

// typeOf returns the name of a decoded value's type, or "".
func typeOf(r fakekafka.Record) string {
	if n := len(r.Headers); n > 0 && r.Headers[n-1].Key == typeHeader {
		return string(r.Headers[n-1].Value)
	}
	return ""
}

// Decoded replaces keys and values in a schema registry's wire format with their JSON form. Their
// bytes cannot identify them, because schema IDs depend on the order of registration. The registry
// may be nil.
func Decoded(registry schemas.Registry, records []fakekafka.Record) []fakekafka.Record {
	for i := range records {
		r := &records[i]
		key, value := schemas.DecodeRecord(registry, r.Key, r.Value, r.Headers)
		if key != nil && key.Err == nil {
			r.Key = schemas.KeyText(key.JSON)
		}
		if value != nil && value.Err == nil {
			r.Value = value.JSON
			r.Headers = append(r.Headers, fakekafka.Header{Key: typeHeader, Value: []byte(value.Type)})
		}
	}
	return records
}
