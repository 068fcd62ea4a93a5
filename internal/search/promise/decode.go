package promise

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/schemas"
)

// typeHeader carries the name of a decoded value's type, because two kinds of event can have the
// same fields.
const typeHeader = "(schema type)"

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
