package protobuf

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// Encode converts the output of Decode, or standard Protobuf JSON, to message indexes and a message.
func (s *schema) Encode(document []byte, message string, limit int) ([]byte, error) {
	return (&encoder{schema: s, limit: limit}).document(document, message)
}

func (e *encoder) document(document []byte, message string) ([]byte, error) {
	m, err := e.schema.findMessage(message)
	if err != nil {
		return nil, err
	}
	value, err := parseJSON(document)
	if err != nil {
		return nil, err
	}
	data, err := e.message(m, value)
	if err != nil {
		return nil, within(string(m.Name()), err)
	}
	return append(appendIndexes(nil, m), data...), nil
}

// CheckPart implements format.PartChecker.
func (s *schema) CheckPart(document []byte, message string) error {
	_, err := (&encoder{schema: s, limit: format.NoLimit, partial: true}).document(document, message)
	return err
}

type encoder struct {
	schema  *schema
	limit   int // for the size of the payload, and thus of each of its parts
	depth   int
	partial bool // a message may lack required fields
}

func (e *encoder) message(descriptor protoreflect.MessageDescriptor, value any) ([]byte, error) {
	if e.depth == format.MaxDepth {
		return nil, errTooDeep
	}
	e.depth++
	defer func() { e.depth-- }()
	l := e.schema.layout(descriptor)
	members, err := e.members(l, value)
	if err != nil {
		return nil, err
	}
	values, err := e.assign(l, members)
	if err != nil {
		return nil, err
	}
	var out []byte
	for _, f := range slices.SortedFunc(maps.Keys(values), func(a, b *field) int { return cmp.Compare(a.number, b.number) }) {
		if out, err = e.field(out, f, values[f]); err != nil {
			if l.form.hidesFields() {
				return nil, err
			}
			return nil, within("."+f.name, err)
		}
	}
	if value, ok := members[unknownMember]; ok {
		unknown, err := parseUnknown(l, value)
		if err != nil {
			return nil, within("."+unknownMember, err)
		}
		out = append(out, unknown...)
	}
	return out, nil
}

// assign returns the value of each field that members sets.
func (e *encoder) assign(l *layout, members object) (map[*field]any, error) {
	values := map[*field]any{}
	chosen := map[protoreflect.OneofDescriptor]*field{}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		f := l.byName[name]
		switch _, duplicate := values[f]; {
		case name == unknownMember:
			continue
		case f == nil:
			return nil, fmt.Errorf("message %s has no field %.100q", l.name, name)
		case members[name] == nil && !e.acceptsNull(f):
			continue
		case duplicate:
			return nil, fmt.Errorf("field %s is set twice, as %q and %q", f.name, f.name, f.descriptor.JSONName())
		case chosen[f.oneof] != nil:
			return nil, fmt.Errorf("fields %s and %s are both set, but oneof %s allows only one", chosen[f.oneof].name, f.name, f.oneof.Name())
		case f.oneof != nil:
			chosen[f.oneof] = f
		}
		values[f] = members[name]
	}
	for _, f := range l.required {
		if _, ok := values[f]; !ok && !e.partial {
			return nil, within("."+f.name, errRequired)
		}
	}
	return values, nil
}

// acceptsNull reports whether null is a value of the field. Otherwise, null leaves it unset.
func (e *encoder) acceptsNull(f *field) bool {
	switch d := f.descriptor; {
	case f.repeated:
		return false
	case d.Message() != nil:
		return e.schema.layout(d.Message()).form == valueForm
	default:
		return d.Enum() != nil && e.schema.enumLayout(d.Enum()).isNull
	}
}

func parseUnknown(l *layout, value any) ([]byte, error) {
	data, err := parseBytes(value)
	for rest := data; err == nil && len(rest) > 0; {
		number, wire, size := protowire.ConsumeField(rest)
		if size < 0 || number > protowire.MaxValidNumber {
			return nil, mismatch("Protobuf fields in base64", value)
		}
		if f := l.byNumber[number]; f != nil && f.accepts(wire) {
			return nil, fmt.Errorf("field %d is not unknown: the schema calls it %s", number, f.name)
		}
		rest = rest[size:]
	}
	return data, err
}

func (e *encoder) field(out []byte, f *field, value any) ([]byte, error) {
	switch {
	case f.isMap:
		return e.mapField(out, f, value)
	case f.repeated:
		return e.list(out, f, value)
	}
	v, err := e.value(f, value)
	if err != nil || !f.presence && v.number == 0 && len(v.data) == 0 {
		return out, err
	}
	return appendField(out, f, v), nil
}

func (e *encoder) list(out []byte, f *field, value any) ([]byte, error) {
	elements, ok := viewOf(value, jsontree.Array)
	if !ok {
		return nil, mismatch("an array", value)
	}
	var packed []byte
	for i, element := range elements.Items() {
		if len(out)+len(packed) > e.limit {
			return nil, format.ErrTooLarge
		}
		switch v, err := e.value(f, element.Plain()); {
		case err != nil:
			return nil, within(fmt.Sprintf("[%d]", i), err)
		case f.packed:
			packed = appendValue(packed, f, v)
		default:
			out = appendField(out, f, v)
		}
	}
	if len(packed) > 0 {
		out = protowire.AppendBytes(protowire.AppendTag(out, f.number, protowire.BytesType), packed)
	}
	return out, nil
}

func (e *encoder) mapField(out []byte, f *field, value any) ([]byte, error) {
	entries, ok := viewOf(value, jsontree.Object)
	if !ok {
		return nil, mismatch("an object", value)
	}
	entry := e.schema.layout(f.descriptor.Message())
	keyField, valueField := entry.byNumber[1], entry.byNumber[2]
	for _, m := range entries.SortedMembers() {
		if len(out) > e.limit {
			return nil, format.ErrTooLarge
		}
		name := m.Key
		var key any = name
		if keyField.kind == protoreflect.BoolKind && (name == "true" || name == "false") {
			key = name == "true"
		}
		k, keyErr := e.value(keyField, key)
		v, valueErr := e.value(valueField, m.Value.Plain())
		if err := cmp.Or(keyErr, valueErr); err != nil {
			return nil, within(fmt.Sprintf("[%.100q]", name), err)
		}
		data := appendField(appendField(nil, keyField, k), valueField, v)
		out = protowire.AppendBytes(protowire.AppendTag(out, f.number, protowire.BytesType), data)
	}
	return out, nil
}

func appendField(out []byte, f *field, v wireValue) []byte {
	return appendValue(protowire.AppendTag(out, f.number, f.wire), f, v)
}

func appendValue(out []byte, f *field, v wireValue) []byte {
	switch f.wire {
	case protowire.Fixed32Type:
		return protowire.AppendFixed32(out, uint32(v.number))
	case protowire.Fixed64Type:
		return protowire.AppendFixed64(out, v.number)
	case protowire.BytesType:
		return protowire.AppendBytes(out, v.data)
	case protowire.StartGroupType:
		return protowire.AppendGroup(out, f.number, v.data)
	}
	return protowire.AppendVarint(out, v.number)
}

func (e *encoder) value(f *field, value any) (v wireValue, err error) {
	switch f.kind {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		v.data, err = e.message(f.descriptor.Message(), value)
	case protoreflect.StringKind:
		text, ok := value.(string)
		if !ok {
			return v, mismatch("a string", value)
		}
		v.data = []byte(text)
	case protoreflect.BytesKind:
		v.data, err = parseBytes(value)
	case protoreflect.BoolKind:
		b, ok := value.(bool)
		if !ok {
			return v, mismatch("true or false", value)
		}
		v.number = protowire.EncodeBool(b)
	case protoreflect.EnumKind:
		v.number, err = e.enum(f.descriptor.Enum(), value)
	default:
		v.number, err = parseNumber(f.kind, value)
	}
	return v, err
}

func (e *encoder) enum(descriptor protoreflect.EnumDescriptor, value any) (uint64, error) {
	enum := e.schema.enumLayout(descriptor)
	name, _ := value.(string)
	if number, ok := enum.numbers[name]; ok || value == nil && enum.isNull {
		return uint64(number), nil
	}
	number, err := parseNumber(protoreflect.Int32Kind, value)
	if err != nil {
		return 0, mismatch("a value of enum "+string(descriptor.FullName()), value)
	}
	return number, nil
}

// parseBytes accepts both base64 alphabets, with or without padding.
func parseBytes(value any) ([]byte, error) {
	text, ok := value.(string)
	encoding := base64.RawStdEncoding
	if strings.ContainsAny(text, "-_") {
		encoding = base64.RawURLEncoding
	}
	data, err := encoding.DecodeString(strings.TrimRight(text, "="))
	if !ok || err != nil {
		return nil, mismatch("a base64 string", value)
	}
	return data, nil
}

// smallInteger returns the wire form of a number that fits every integer type, for which the
// library would allocate over 200 bytes.
func smallInteger(kind protoreflect.Kind, text string) (uint64, bool) {
	if kind == protoreflect.FloatKind || kind == protoreflect.DoubleKind {
		return 0, false
	}
	n, err := strconv.ParseUint(text, 10, 31)
	if kind == protoreflect.Sint32Kind || kind == protoreflect.Sint64Kind {
		n = protowire.EncodeZigZag(int64(n))
	}
	return n, err == nil
}

// parseNumber returns the wire form of a number. The library parses it as a wrapper of its type.
func parseNumber(kind protoreflect.Kind, value any) (uint64, error) {
	want, text := "an integer", numberText(value)
	if n, ok := smallInteger(kind, text); ok {
		return n, nil
	}
	var wrapper proto.Message
	switch kind {
	case protoreflect.FloatKind:
		wrapper, want = new(wrapperspb.FloatValue), "a number"
	case protoreflect.DoubleKind:
		wrapper, want = new(wrapperspb.DoubleValue), "a number"
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind:
		wrapper = new(wrapperspb.UInt32Value)
	case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		wrapper = new(wrapperspb.UInt64Value)
	case protoreflect.Int32Kind, protoreflect.Sint32Kind, protoreflect.Sfixed32Kind:
		wrapper = new(wrapperspb.Int32Value)
	default:
		wrapper = new(wrapperspb.Int64Value)
	}
	if value == "NaN" || value == "Infinity" || value == "-Infinity" {
		text = strconv.Quote(value.(string))
	}
	if protojson.Unmarshal([]byte(text), wrapper) != nil {
		return 0, mismatch(want+" of type "+kind.String(), value)
	}
	m := wrapper.ProtoReflect()
	switch v := m.Get(m.Descriptor().Fields().Get(0)); kind {
	case protoreflect.FloatKind:
		return uint64(math.Float32bits(float32(v.Float()))), nil
	case protoreflect.DoubleKind:
		return math.Float64bits(v.Float()), nil
	case protoreflect.Sint32Kind, protoreflect.Sint64Kind:
		return protowire.EncodeZigZag(v.Int()), nil
	case protoreflect.Uint32Kind, protoreflect.Fixed32Kind, protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
		return v.Uint(), nil
	default:
		return uint64(v.Int()), nil
	}
}
