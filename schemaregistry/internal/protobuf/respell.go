package protobuf

import (
	"encoding/json"
	"maps"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// Respell encodes and decodes each value of a document separately, so that no field is added. A
// null that leaves a field with presence unset becomes [schemas.Unset], because Decode omits that field.
func (s *schema) Respell(document, payload []byte) []byte {
	return respeller{schema: s}.document(document, payload)
}

// Variant replaces each decimal that is written as a number with confluent-kafka-go's fields.
func (s *schema) Variant(document, payload []byte) []byte {
	if s.types().messages[decimalName] == nil {
		return nil
	}
	var hasVaried bool
	variant := respeller{schema: s, hasVaried: &hasVaried}.document(document, payload)
	if !hasVaried {
		return nil
	}
	return variant
}

type respeller struct {
	schema    *schema
	limit     int
	hasVaried *bool // nil except in Variant, whose result is for Encode and therefore keeps each null
}

func (r respeller) document(document, payload []byte) []byte {
	m, _, err := r.schema.readIndexes(payload)
	if err != nil {
		return document
	}
	value, err := parseJSON(document)
	if err != nil {
		return document
	}
	r.limit = format.MaxDecodedBytes(len(document))
	respelled, err := json.Marshal(r.message(m, value))
	if err != nil {
		return document
	}
	return respelled
}

// decoded returns the JSON that write produces, or the original if it fails.
func (r respeller) decoded(original any, write func(*decoder) error) any {
	d := decoder{schema: r.schema, limit: r.limit}
	if write(&d) != nil {
		return original
	}
	return json.RawMessage(d.out)
}

func (r respeller) message(descriptor protoreflect.MessageDescriptor, value any) any {
	l := r.schema.layout(descriptor)
	members, isObject := asObject(value)
	switch url, typed := members["@type"].(string); {
	case l.form == anyForm && typed:
		return r.anyMessage(r.schema.anyType(url), members)
	case isObject && (l.form == objectForm || l.form == anyForm && len(members) < len(l.byNumber)):
		return r.members(l, members)
	case r.hasVaried != nil && l.notation != nil && l.name == decimalName:
		if decimal := parseGoDecimal(value); decimal != nil {
			*r.hasVaried = true
			return decimal
		}
	}
	return r.decoded(value, func(d *decoder) error {
		data, err := (&encoder{schema: r.schema, limit: format.NoLimit}).message(descriptor, value)
		if err != nil {
			return err
		}
		return d.message(descriptor, data)
	})
}

func (r respeller) anyMessage(content protoreflect.MessageDescriptor, members object) object {
	value, wrapped := members["value"]
	switch empty, isObject := asObject(value); {
	case content == nil:
	case content.FullName() == "google.protobuf.Empty" && isObject && len(empty) == 0:
		delete(members, "value")
	case r.schema.layout(content).form == objectForm:
		return r.members(r.schema.layout(content), members)
	case wrapped:
		members["value"] = r.message(content, value)
	}
	return members
}

func (r respeller) members(l *layout, members object) object {
	return rewrite(members, func(name string, value any) (string, any) {
		if f := l.byName[name]; f != nil {
			return f.name, r.field(f, value)
		}
		if name == unknownMember {
			if data, err := parseBytes(value); err == nil {
				return name, data
			}
		}
		return name, value
	})
}

// rewrite changes each member of an object, except one that would replace another.
func rewrite(members object, change func(name string, value any) (string, any)) object {
	out := make(object, len(members))
	for _, name := range slices.Sorted(maps.Keys(members)) {
		newName, value := change(name, members[name])
		_, given := members[newName]
		if _, written := out[newName]; newName != name && (given || written) {
			newName, value = name, members[name]
		}
		out[newName] = value
	}
	return out
}

func (r respeller) field(f *field, value any) any {
	switch v, _ := value.(jsontree.View); {
	case value == nil && !f.presence:
		return r.decoded(value, func(d *decoder) error { return d.field(f, occurrences{}) })
	case value == nil && r.hasVaried != nil:
		return nil
	case value == nil && !(&encoder{schema: r.schema}).acceptsNull(f):
		return schemas.Unset
	case f.isMap && v.Kind == jsontree.Object:
		entries, _ := asObject(value)
		return r.mapField(r.schema.layout(f.descriptor.Message()), entries)
	case f.repeated && !f.isMap && v.Kind == jsontree.Array:
		items := make([]any, v.Len())
		for i, item := range v.Items() {
			items[i] = r.value(f, item.Plain())
		}
		return items
	case f.repeated:
		return value
	}
	return r.value(f, value)
}

func (r respeller) mapField(entry *layout, entries object) object {
	return rewrite(entries, func(name string, value any) (string, any) {
		if key := entry.byNumber[1]; key.numeric() {
			if text, ok := r.value(key, name).(json.RawMessage); ok {
				name = string(text)
			}
		}
		return name, r.value(entry.byNumber[2], value)
	})
}

func (r respeller) value(f *field, value any) any {
	if m := f.descriptor.Message(); m != nil {
		return r.message(m, value)
	}
	return r.decoded(value, func(d *decoder) error {
		v, err := (&encoder{schema: r.schema, limit: format.NoLimit}).value(f, value)
		if err != nil {
			return err
		}
		return d.value(f, v)
	})
}
