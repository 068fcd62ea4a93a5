package jsonl

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// fieldSet is a set of an envelope's fields. Fields with the same meaning share a bit.
type fieldSet uint32

const (
	hasKey fieldSet = 1 << iota
	hasValue
	hasHeaders
	hasTimestamp
	hasPartition
	hasOffset
	hasTopic
	hasKeySchema
	hasValueSchema
	hasKeySchemaID
	hasValueSchemaID
	hasTimestampType
	hasBroker
	firstOtherField

	// rpkFields are in every record that rpk prints.
	rpkFields = hasTopic | hasTimestamp | hasPartition | hasOffset
	// contentFields are those that make an object with unknown fields look like an envelope.
	contentFields = hasKey | hasValue | hasHeaders
)

type envelopeField struct {
	name string
	bit  fieldSet
}

// envelopeFields has our own fields and those of kcat, rpk and the HTTP API.
var envelopeFields = func() map[string]envelopeField {
	fields := map[string]envelopeField{}
	for name, bit := range map[string]fieldSet{
		"key": hasKey, "key_base64": hasKey, "value": hasValue, "value_base64": hasValue, "payload": hasValue,
		"headers": hasHeaders, "timestamp": hasTimestamp, "ts": hasTimestamp, "partition": hasPartition,
		"offset": hasOffset, "topic": hasTopic, "key_schema": hasKeySchema, "value_schema": hasValueSchema,
		"key_schema_id": hasKeySchemaID, "value_schema_id": hasValueSchemaID,
		"tstype": hasTimestampType, "broker": hasBroker,
	} {
		fields[name] = envelopeField{name, bit}
	}
	for i, name := range []string{
		"key_error", "payload_error", // kcat
		"value_size",                                                             // rpk
		"key_decoded", "value_decoded", "key_decode_error", "value_decode_error", // the HTTP API
		"key_decode_warning", "value_decode_warning",
	} {
		fields[name] = envelopeField{name, firstOtherField << i}
	}
	return fields
}()

// envelope parses an object whose fields are a record's parts.
func (r *Reader) envelope(object []byte, fields []field) (record Record, err error) {
	var given fieldSet
	var isKcat bool
	fields = withoutTextCopies(fields)
	for _, f := range fields {
		bit := envelopeFields[f.name].bit
		if given&bit != 0 {
			earlier := slices.IndexFunc(fields, func(f field) bool { return envelopeFields[f.name].bit == bit })
			return record, fmt.Errorf("field %q repeats %q", f.name, fields[earlier].name)
		}
		given, isKcat = given|bit, isKcat || f.name == "payload"
		if err := r.set(&record, f); err != nil {
			return record, fmt.Errorf("field %.60q: %w%s", f.name, err, spellingAdvice(fields, allFields))
		}
	}
	key, value := &record.KeyForm, &record.ValueForm
	key.Decoded = key.Decoded && isText(schemas.Key, *key, record.Key, record.Headers)
	value.Decoded = value.Decoded && isText(schemas.Value, *value, record.Value, record.Headers)
	switch {
	case given&hasValue == 0 && given&^(hasKey|hasHeaders) != rpkFields: // rpk omits a null value
		return record, errors.New(`the field "value" is missing; use "value":null for a tombstone` + r.orEvents())
	case key.Binary && key.Schema != "", value.Binary && value.Schema != "":
		return record, errors.New("data in base64 is stored as it is, so it cannot have a schema")
	case !isKcat && !utf8.Valid(object): // kcat writes binary data unescaped
		return record, errInvalidUTF8
	}
	return record, nil
}

var errInvalidUTF8 = errors.New(`invalid UTF-8; save the file as UTF-8, and use "value_base64" for binary data`)

// isText reports whether a key or a value is neither null nor in a registry's wire format.
func isText(part schemas.Part, form Form, data []byte, headers []Header) bool {
	return data != nil && !form.Binary && !part.Framed(data, headers)
}

// withoutTextCopies drops "key" and "value" where their base64 fields hold the same bytes. The HTTP
// API returns both for binary data that is valid UTF-8.
func withoutTextCopies(fields []field) []field {
	for _, names := range [...][2]string{{"key", "key_base64"}, {"value", "value_base64"}} {
		binary := slices.IndexFunc(fields, func(f field) bool { return f.name == names[1] })
		if binary < 0 {
			continue
		}
		text := slices.IndexFunc(fields, func(f field) bool { return f.name == names[0] })
		if text < 0 {
			continue
		}
		a := content(fields[text].value)
		if b, err := fields[binary].bytes(); err == nil && (a == nil) == (b == nil) && bytes.Equal(a, b) {
			fields = slices.Delete(fields, text, text+1)
		}
	}
	return fields
}

func (r *Reader) set(record *Record, f field) (err error) {
	switch f.name {
	case "key", "key_base64":
		record.Key, err = f.bytes()
		record.KeyForm.Binary, record.KeyForm.IsJSON = f.name == "key_base64", isDocument(f.value)
		r.checkText(f, record.Key)
	case "value", "value_base64", "payload":
		record.Value, err = f.bytes()
		record.ValueForm.Binary, record.ValueForm.IsJSON = f.name == "value_base64", isDocument(f.value)
		r.checkText(f, record.Value)
	case "key_schema":
		record.KeyForm.Schema, err = parseString(f.value)
	case "value_schema":
		record.ValueForm.Schema, err = parseString(f.value)
	case "key_schema_id":
		record.KeyForm.Decoded = f.value[0] != 'n'
	case "value_schema_id":
		record.ValueForm.Decoded = f.value[0] != 'n'
	case "headers":
		record.Headers, err = r.headers(f.value)
	case "timestamp", "ts":
		record.Timestamp, err = r.timestamp(f.value)
	case "partition":
		record.Partition, err = parsePartition(f.value)
	case "topic":
		record.Topic, err = parseString(f.value)
	case "key_error", "payload_error":
		err = errors.New("kcat could not decode this record; export it without -s")
	case "value_size":
		err = errors.New("rpk has left out the value; export it without --meta-only")
	default:
		if _, ignored := envelopeFields[f.name]; !ignored {
			err = errors.New("unknown; the fields are key, value, key_base64, value_base64, key_schema, value_schema, headers, partition and timestamp" + r.orEvents())
		}
	}
	return err
}

func parseString(raw []byte) (string, error) {
	if raw[0] == '"' {
		return string(unquote(raw)), nil
	}
	var text string
	err := json.Unmarshal(raw, &text)
	return text, err
}

func parsePartition(raw []byte) (*int32, error) {
	if raw[0] == 'n' {
		return nil, nil
	}
	// Exports of tables also write "1" and 1.0.
	n, err := strconv.ParseInt(strings.TrimSuffix(strings.Trim(string(raw), `"`), ".0"), 10, 32)
	if err != nil || n < 0 {
		return nil, fmt.Errorf("expected an integer of 0 or more, got %.60q", raw)
	}
	return new(int32(n)), nil
}

var errHeaders = errors.New(`expected {"name":"value"}, [{"key":"name","value":"value"}] or ["name","value"]`)

func (r *Reader) headers(raw []byte) (headers []Header, err error) {
	isArray := raw[0] == '['
	switch {
	case raw[0] == 'n':
		return nil, nil
	case !isArray && raw[0] != '{':
		return nil, errHeaders
	case isArray && bytes.TrimLeft(raw[1:], whiteSpace)[0] == '{':
		return r.headerObjects(raw)
	}
	count := countValues(raw)
	if count%2 != 0 {
		return nil, errHeaders
	}
	if count > 0 {
		headers = make([]Header, 0, count/2)
	}
	for name, value := range pairs(raw) { // kcat alternates names and values in an array
		h := Header{Value: content(value)}
		switch {
		case name[0] != '"':
			return nil, errHeaders
		case isArray: // kcat's names may be binary
			h.Key = string(unquote(name))
		default:
			h.Key = fieldName(name)
		}
		r.checkText(field{name: "headers"}, h.Value)
		headers = append(headers, h)
	}
	return headers, nil
}

func (r *Reader) headerObjects(array []byte) (headers []Header, err error) {
	headers = make([]Header, 0, countValues(array))
	for item := range values(array) {
		if item[0] != '{' {
			return nil, errHeaders
		}
		fields := withoutTextCopies(appendFields(make([]field, 0, 2), item))
		var key, value []byte
		var given fieldSet
		for _, f := range fields {
			data, err := f.bytes()
			if err != nil {
				return nil, err
			}
			name, isBinary := strings.CutSuffix(f.name, "_base64")
			if !isBinary {
				r.checkText(field{name: "headers"}, data)
			}
			switch name {
			case "key":
				key = data
			case "value":
				value, given = data, hasValue
			}
		}
		if len(fields) != 2 || key == nil || given == 0 {
			return nil, fmt.Errorf("%w%s", errHeaders, spellingAdvice(fields, hasKey|hasValue))
		}
		headers = append(headers, Header{Key: string(key), Value: value})
	}
	return headers, nil
}
