package protobuf

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/fieldmaskpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// form is the way in which a message is written in JSON.
type form int

const (
	objectForm    form = iota // an object with a member for each field
	textForm                  // a string: Timestamp, Duration and FieldMask
	wrapperForm               // the value of its only field: Int32Value and the like
	containerForm             // the same for Struct and ListValue, which cannot fall back to an object
	valueForm                 // any JSON value: Value
	anyForm                   // an object with "@type": Any
)

// hidesFields reports whether the JSON form omits the names of the fields.
func (f form) hidesFields() bool { return f == wrapperForm || f == containerForm || f == valueForm }

// wellKnownMessage returns the standard definition of a well-known type, or nil.
func wellKnownMessage(name protoreflect.FullName) protoreflect.MessageDescriptor {
	if name.Parent() != "google.protobuf" {
		return nil
	}
	for _, file := range []string{"any", "duration", "empty", "field_mask", "struct", "timestamp", "wrappers"} {
		if m := standardSchema("google/protobuf/" + file + ".proto").file.Messages().ByName(name.Name()); m != nil {
			return m
		}
	}
	return nil
}

// sameFields reports whether m is a standard message. The name does not tell, because a schema can
// define its own google.protobuf.Any.
func sameFields(m, standard protoreflect.MessageDescriptor) bool {
	same := func(a, b protoreflect.FieldDescriptor) bool {
		return a.Name() == b.Name() && a.Number() == b.Number() && a.Kind() == b.Kind() &&
			a.Cardinality() == b.Cardinality() && describeType(a) == describeType(b)
	}
	return standard != nil && m.ExtensionRanges().Len() == 0 &&
		slices.EqualFunc(slices.Collect(each(m.Fields())), slices.Collect(each(standard.Fields())), same)
}

func formOf(m protoreflect.MessageDescriptor) form {
	if !sameFields(m, wellKnownMessage(m.FullName())) {
		return objectForm
	}
	switch m.Name() {
	case "Empty":
		return objectForm
	case "Timestamp", "Duration", "FieldMask":
		return textForm
	case "Struct", "ListValue":
		return containerForm
	case "Value":
		return valueForm
	case "Any":
		return anyForm
	}
	return wrapperForm
}

// anyType returns the message that the type URL of an Any names, or nil.
func (s *schema) anyType(url string) protoreflect.MessageDescriptor {
	name := protoreflect.FullName(url[strings.LastIndexByte(url, '/')+1:])
	if m := s.types().messages[name]; m != nil {
		return m
	}
	return wellKnownMessage(name)
}

// wellKnown writes the special form of m, and reports whether it has one.
func (d *decoder) wellKnown(m *wireMessage) (bool, error) {
	if len(m.unknown) > 0 {
		if m.form == containerForm || m.form == valueForm {
			return false, fmt.Errorf("the %s has unknown fields", m.name)
		}
		return false, nil
	}
	if d.present && m.notation != nil {
		text := m.notation.format(m)
		d.out = append(d.out, text...)
		return text != "", nil
	}
	switch m.form {
	case textForm:
		text, err := protojson.Marshal(textMessage(m))
		d.out = append(d.out, text...)
		return err == nil, nil
	case wrapperForm, containerForm:
		return true, d.field(m.byNumber[1], m.values[m.byNumber[1]])
	case valueForm:
		if x := math.Float64frombits(m.last(2).number); len(m.values) != 1 || m.last(1).number != 0 || math.IsNaN(x) || math.IsInf(x, 0) {
			return false, errors.New("the google.protobuf.Value does not hold a JSON value")
		}
		f := slices.Collect(maps.Keys(m.values))[0]
		return true, d.field(f, m.values[f])
	case anyForm:
		return d.anyMessage(m.last(1).data, m.last(2).data)
	}
	return false, nil
}

// textMessage converts m to the generated type, whose JSON form the library implements.
func textMessage(m *wireMessage) proto.Message {
	seconds, nanos := int64(m.last(1).number), int32(m.last(2).number)
	switch m.name.Name() {
	case "Timestamp":
		return &timestamppb.Timestamp{Seconds: seconds, Nanos: nanos}
	case "Duration":
		return &durationpb.Duration{Seconds: seconds, Nanos: nanos}
	}
	mask := new(fieldmaskpb.FieldMask)
	f := m.byNumber[1]
	for _, tag := range m.values[f].tags {
		mask.Paths = append(mask.Paths, string(m.values[f].at(f, tag).data))
	}
	return mask
}

func (d *decoder) anyMessage(url, data []byte) (bool, error) {
	if len(url) == 0 && len(data) == 0 {
		d.out = append(d.out, "{}"...)
		return true, nil
	}
	descriptor := d.schema.anyType(string(url))
	if descriptor == nil || !utf8.Valid(url) {
		return false, nil
	}
	d.out = jsontree.AppendString(append(d.out, `{"@type":`...), string(url))
	if d.schema.layout(descriptor).form == objectForm {
		return true, d.nested(descriptor, data, d.members)
	}
	d.key("value")
	err := d.message(descriptor, data)
	d.out = append(d.out, '}')
	return true, err
}

// members converts the JSON form of a message to an object with a member for each field.
func (e *encoder) members(l *layout, value any) (object, error) {
	switch {
	case l.form == valueForm:
		return object{valueField(value): value}, nil
	case l.form == containerForm && value != nil:
		return object{l.byNumber[1].name: value}, nil
	}
	members, isObject := asObject(value)
	switch _, typed := members["@type"]; {
	case l.form == wrapperForm && value != nil && !isObject:
		return object{l.byNumber[1].name: value}, nil
	case l.form == textForm && !isObject:
		// A FieldMask is no shorter than its text, and parsing takes much memory for each path.
		if text, _ := value.(string); l.name.Name() == "FieldMask" && len(strings.TrimSpace(text)) > e.limit {
			return nil, format.ErrTooLarge
		}
		return parseTextForm(l, value)
	case l.form == anyForm && typed:
		return e.anyMembers(members)
	case l.notation != nil && !isObject:
		if members = l.notation.parse(value); members == nil {
			return nil, mismatch(fmt.Sprintf("an object or a %s such as %s", l.name.Name(), l.notation.example), value)
		}
	case !isObject:
		return nil, mismatch("an object for message "+string(l.name), value)
	}
	return members, nil
}

// valueField returns the field of google.protobuf.Value that holds a JSON value.
func valueField(value any) string {
	switch value := value.(type) {
	case json.Number:
		return "number_value"
	case string:
		return "string_value"
	case bool:
		return "bool_value"
	case jsontree.View:
		if value.Kind == jsontree.Array {
			return "list_value"
		}
		return "struct_value"
	}
	return "null_value"
}

func parseTextForm(l *layout, value any) (object, error) {
	m := textMessage(&wireMessage{layout: l})
	if text, ok := value.(string); !ok || protojson.Unmarshal(jsontree.AppendString(nil, text), m) != nil {
		examples := map[protoreflect.Name]string{"Timestamp": "2024-01-31T12:00:00Z", "Duration": "1.5s", "FieldMask": "id,user.firstName"}
		return nil, mismatch(fmt.Sprintf("a %s such as %q", l.name.Name(), examples[l.name.Name()]), value)
	}
	if t, ok := m.(interface {
		GetSeconds() int64
		GetNanos() int32
	}); ok {
		return object{"seconds": strconv.FormatInt(t.GetSeconds(), 10), "nanos": strconv.Itoa(int(t.GetNanos()))}, nil
	}
	text, _ := json.Marshal(m.(*fieldmaskpb.FieldMask).Paths)
	paths, err := parseJSON(text)
	return object{"paths": paths}, err
}

func (e *encoder) anyMembers(members object) (object, error) {
	url, _ := members["@type"].(string)
	descriptor := e.schema.anyType(url)
	if descriptor == nil {
		return nil, within(".@type", mismatch("the URL of a message in the schema or its references", members["@type"]))
	}
	delete(members, "@type")
	var content any = members
	// Go's protojson also puts an Empty into the member "value".
	value, wrapped := members["value"]
	if e.schema.layout(descriptor).form != objectForm || wrapped && descriptor.FullName() == "google.protobuf.Empty" {
		if !wrapped || len(members) != 1 {
			return nil, fmt.Errorf(`an Any with a %s must have exactly the members "@type" and "value"`, descriptor.FullName())
		}
		content = value
	}
	data, err := e.message(descriptor, content)
	return object{"type_url": url, "value": base64.StdEncoding.EncodeToString(data)}, err
}
