package promise

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// typeHeader carries the name of a decoded value's type, because two kinds of event can have the
// same fields.
const typeHeader = "(schema type)"

// DecodePayloads returns the JSON form of the encoded values that a dead letter encloses. The registry
// may be nil.
func DecodePayloads(registry schemas.Registry, letter fakekafka.Record) (values [][]byte) {
	if registry == nil {
		return nil
	}
	for _, part := range (Letter{Record: letter}).Payloads() {
		// The schema ID is in the value's prefix, or in a header that the application has copied.
		_, value := schemas.DecodeRecord(registry, nil, part.Value, part.Headers)
		if value == nil || value.Err != nil {
			_, value = schemas.DecodeRecord(registry, nil, part.Value, letter.Headers)
		}
		if value != nil && value.Err == nil {
			values = append(values, value.JSON)
		}
	}
	return values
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
