package jsonl

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// detect decides from the first object whether the input holds envelopes or events.
func (r *Reader) detect(fields []field) (Shape, error) {
	var given fieldSet
	var unknown, likeEnvelope, value *field
	for i := range fields {
		f := &fields[i]
		bit := envelopeFields[f.name].bit
		given |= bit
		if bit == 0 && unknown == nil {
			unknown = f
		}
		if bit == hasValue {
			value = f
		}
		if likeEnvelope == nil && envelopeFields[strings.ToLower(strings.TrimSpace(f.name))].bit&contentFields != 0 {
			likeEnvelope = f
		}
	}
	switch {
	case unknown != nil && likeEnvelope != nil:
		return Detect, fmt.Errorf("field %.60q: unknown in an envelope, but %.60q suggests one; correct the field, or use %s to load each object as a record's value%s",
			unknown.name, likeEnvelope.name, r.setting("events"), spellingAdvice(fields, allFields))
	case unknown != nil:
		r.warn(warnShape, `the object has no "value", so each object is loaded whole as a value, with a null key; %s confirms that, and %s takes the key from a field`,
			r.setting("events"), r.setting("key:FIELD"))
		return Events, nil
	case value != nil && couldBeEvent(given, *value):
		r.warn(warnShape, "the object could be an envelope or an event, and only its %q is loaded as the value; %s confirms that, and %s loads each object whole",
			value.name, r.setting("envelopes"), r.setting("events"))
	case given == rpkFields: // a delivery report has the same fields
		r.warn(warnShape, "the object has no key and no value, so it is loaded as a null record; %s confirms that, and %s loads each object whole",
			r.setting("envelopes"), r.setting("events"))
	}
	return Envelopes, nil
}

// couldBeEvent reports whether an object with only the fields of an envelope could well be an event.
// An envelope discards the offset, the broker and the type of the timestamp, so these count as an
// event's data unless they appear as in an export.
func couldBeEvent(given fieldSet, value field) bool {
	const kcatFields = hasBroker | hasTimestampType
	switch {
	case given&kcatFields != 0 && value.name != "payload":
		return true
	case given&^(hasValue|rpkFields|kcatFields) != 0: // it has a key, headers or a schema
		return false
	case given&(hasOffset|hasPartition) == hasOffset: // every export has both
		return true
	case given&(hasOffset|hasPartition) == hasPartition && given&kcatFields == 0: // it places the record
		return false
	}
	return likeEventField(value)
}

// likeEventField reports whether an envelope's value could well be a field of an event: a
// measurement, or a "payload" without the other fields that kcat prints.
func likeEventField(value field) bool {
	return value.name == "payload" || value.name == "value" && !strings.ContainsRune(`"{[n`, rune(value.value[0]))
}

// isEnvelope reports whether an object has a value and only the fields of an envelope.
func isEnvelope(fields []field) bool {
	var given fieldSet
	for _, f := range fields {
		known, ok := envelopeFields[f.name]
		if !ok {
			return false
		}
		given |= known.bit
	}
	return given&hasValue != 0 || given&rpkFields == rpkFields
}

// event makes a record whose value is a whole JSON value.
func (r *Reader) event(value []byte, fields []field) (record Record, err error) {
	format := r.options.Format
	switch {
	case format.Shape == Detect && isEnvelope(fields):
		return record, fmt.Errorf("this object is an envelope, but the first one is an event; correct the file, or use %s to load each object as a record's value", r.setting("events"))
	case !utf8.Valid(value):
		return record, errInvalidUTF8
	case r.scanner.arrays > 1 && r.scanner.arrayLine > 0:
		r.warn(warnArrays, `the input has several arrays, and each element is loaded as a record; to load an array as one value, write {"value": [...]}`)
	}
	record.Value, record.ValueForm.IsJSON = content(value), isDocument(value)
	r.checkText(field{name: "value"}, record.Value)
	if format.KeyField != "" {
		key := lookUp(fields, format.KeyField)
		if key == nil {
			return record, fmt.Errorf("the event has no field %.60q for its key", format.KeyField)
		}
		record.Key = content(key)
	}
	return record, nil
}

// lookUp returns the value of a field, or nil. Dots separate nested fields, unless a field has the
// whole path as its name.
func lookUp(fields []field, path string) []byte {
	if i := slices.IndexFunc(fields, func(f field) bool { return f.name == path }); i >= 0 {
		return fields[i].value
	}
	outer, inner, nested := strings.Cut(path, ".")
	if !nested {
		return nil
	}
	if object := lookUp(fields, outer); object != nil && object[0] == '{' {
		return lookUp(appendFields(nil, object), inner)
	}
	return nil
}
