package protobuf

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// Decode converts message indexes and a message to the JSON form in the package comment.
func (s *schema) Decode(payload []byte) ([]byte, error) { return s.decode(payload, false) }

// Present also writes confluent.type.Decimal as a number, and google.type.Date and TimeOfDay as
// strings.
func (s *schema) Present(payload []byte) ([]byte, error) { return s.decode(payload, true) }

func (s *schema) decode(payload []byte, present bool) ([]byte, error) {
	m, data, err := s.readIndexes(payload)
	if err != nil {
		return nil, err
	}
	d := decoder{schema: s, limit: format.MaxDecodedBytes(len(payload)), present: present}
	if err := d.message(m, data); err != nil {
		return nil, within(string(m.Name()), err)
	}
	if err := d.checkSize(); err != nil {
		return nil, err
	}
	return d.out, nil
}

// TypeName returns the full name of a payload's message.
func (s *schema) TypeName(payload []byte) string {
	m, _, err := s.readIndexes(payload)
	if err != nil {
		return ""
	}
	return string(m.FullName())
}

type decoder struct {
	schema *schema
	out    []byte
	limit  int
	depth  int

	present    bool // use the notations
	sawUnknown bool // a message had a field that its type does not describe
}

func (d *decoder) checkSize() error {
	if len(d.out) > d.limit {
		return fmt.Errorf("the JSON form of the record exceeds the limit of %d bytes", d.limit)
	}
	return nil
}

// wireValue is one occurrence of a field in a payload.
type wireValue struct {
	number uint64
	data   []byte // a string, a message, or packed numbers
	packed bool
}

// occurrences locates the values of one field. It holds only their positions, because a value can
// take two bytes of the message.
type occurrences struct {
	message []byte
	tags    []uint32
}

// at returns the value whose tag is at a position that split has checked.
func (o occurrences) at(f *field, tag uint32) wireValue {
	number, wire, tagSize := protowire.ConsumeTag(o.message[tag:])
	data, value := o.message[int(tag)+tagSize:], wireValue{packed: wire != f.wire}
	switch wire {
	case protowire.BytesType:
		value.data, _ = protowire.ConsumeBytes(data)
	case protowire.StartGroupType:
		value.data, _ = protowire.ConsumeGroup(number, data)
	default:
		value.number, _ = consumeNumber(wire, data)
	}
	return value
}

// last returns the value that counts for a scalar field, or zero.
func (o occurrences) last(f *field) wireValue {
	if len(o.tags) == 0 {
		return wireValue{}
	}
	return o.at(f, o.tags[len(o.tags)-1])
}

// wireMessage is a message that is split into its fields.
type wireMessage struct {
	*layout
	values  map[*field]occurrences
	unknown []byte
}

// last returns the value of a scalar field, or zero.
func (m *wireMessage) last(number protowire.Number) wireValue {
	f := m.byNumber[number]
	return m.values[f].last(f)
}

// integer returns the value of an int32 field.
func (m *wireMessage) integer(number protowire.Number) int { return int(int32(m.last(number).number)) }

func (d *decoder) split(descriptor protoreflect.MessageDescriptor, data []byte) (*wireMessage, error) {
	m := &wireMessage{layout: d.schema.layout(descriptor), values: map[*field]occurrences{}}
	chosen := map[protoreflect.OneofDescriptor]*field{}
	for rest := data; len(rest) > 0; {
		number, wire, size := protowire.ConsumeField(rest)
		if size < 0 || number > protowire.MaxValidNumber {
			return nil, errors.New("the payload is truncated or is not Protobuf")
		}
		tag, raw := len(data)-len(rest), rest[:size]
		rest = rest[size:]
		f := m.byNumber[number]
		if f == nil || !f.accepts(wire) {
			m.unknown, d.sawUnknown = append(m.unknown, raw...), true
			continue
		}
		if f.oneof != nil && chosen[f.oneof] != f {
			delete(m.values, chosen[f.oneof]) // the last member wins
			chosen[f.oneof] = f
		}
		m.values[f] = occurrences{data, append(m.values[f].tags, uint32(tag))}
	}
	return m, nil
}

func consumeNumber(wire protowire.Type, data []byte) (number uint64, size int) {
	switch wire {
	case protowire.Fixed32Type:
		number, size := protowire.ConsumeFixed32(data)
		return uint64(number), size
	case protowire.Fixed64Type:
		return protowire.ConsumeFixed64(data)
	}
	return protowire.ConsumeVarint(data)
}

func (d *decoder) message(descriptor protoreflect.MessageDescriptor, data []byte) error {
	return d.nested(descriptor, data, func(m *wireMessage) error {
		if done, err := d.wellKnown(m); done || err != nil {
			return err
		}
		d.out = append(d.out, '{')
		return d.members(m)
	})
}

// nested splits a message and calls write one level deeper.
func (d *decoder) nested(descriptor protoreflect.MessageDescriptor, data []byte, write func(*wireMessage) error) error {
	if d.depth == format.MaxDepth {
		return errTooDeep
	}
	m, err := d.split(descriptor, data)
	if err != nil {
		return err
	}
	d.depth++
	err = write(m)
	d.depth--
	return err
}

// separate writes a comma unless an object or array has just started.
func (d *decoder) separate() {
	if last := d.out[len(d.out)-1]; last != '{' && last != '[' {
		d.out = append(d.out, ',')
	}
}

func (d *decoder) key(name string) {
	d.separate()
	d.out = append(jsontree.AppendString(d.out, name), ':')
}

// members completes an open object with the fields of m.
func (d *decoder) members(m *wireMessage) error {
	fields := slices.AppendSeq(slices.Clone(m.always), maps.Keys(m.values))
	slices.SortFunc(fields, func(a, b *field) int { return cmp.Compare(a.position, b.position) })
	for _, f := range slices.Compact(fields) {
		if f.required && len(m.values[f].tags) == 0 {
			return within("."+f.name, errRequired)
		}
		d.key(f.name)
		if err := d.field(f, m.values[f]); err != nil {
			return within("."+f.name, err)
		}
	}
	if len(m.unknown) > 0 {
		d.key(unknownMember)
		d.bytes(m.unknown)
	}
	d.out = append(d.out, '}')
	return nil
}

var errRequired = errors.New("the required field is missing")

func (d *decoder) field(f *field, values occurrences) error {
	switch {
	case f.isMap:
		return d.mapField(f, values)
	case f.repeated:
		return d.list(f, values)
	case len(values.tags) > 1 && f.descriptor.Message() != nil:
		var merged []byte
		for _, tag := range values.tags {
			merged = append(merged, values.at(f, tag).data...)
		}
		return d.value(f, wireValue{data: merged})
	}
	return d.value(f, values.last(f))
}

func (d *decoder) list(f *field, values occurrences) error {
	d.out = append(d.out, '[')
	for i, tag := range values.tags {
		v := values.at(f, tag)
		if !v.packed {
			d.separate()
			if err := d.value(f, v); err != nil {
				return within(fmt.Sprintf("[%d]", i), err)
			}
			continue
		}
		for data := v.data; len(data) > 0; {
			number, size := consumeNumber(f.wire, data)
			if size < 0 {
				return errors.New("the packed values are truncated")
			}
			data = data[size:]
			d.separate()
			if err := d.value(f, wireValue{number: number}); err != nil {
				return err
			}
		}
	}
	d.out = append(d.out, ']')
	return nil
}

func (d *decoder) mapField(f *field, values occurrences) error {
	entry := d.schema.layout(f.descriptor.Message())
	keyField, valueField := entry.byNumber[1], entry.byNumber[2]
	entries := map[string]occurrences{}
	for _, tag := range values.tags {
		m, err := d.split(f.descriptor.Message(), values.at(f, tag).data)
		if err != nil {
			return err
		}
		if len(m.unknown) > 0 {
			return errors.New("a map entry does not have the key and value types of the schema")
		}
		key := m.last(1).data
		if keyField.numeric() {
			key = appendNumber(nil, keyField.kind, m.last(1).number)
		} else if !utf8.Valid(key) {
			return errors.New("a map key is not valid UTF-8")
		}
		entries[string(key)] = m.values[valueField]
	}
	d.out = append(d.out, '{')
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		d.key(key)
		if err := d.field(valueField, entries[key]); err != nil {
			return within(fmt.Sprintf("[%.100q]", key), err)
		}
	}
	d.out = append(d.out, '}')
	return nil
}

func (d *decoder) value(f *field, v wireValue) error {
	if err := d.checkSize(); err != nil {
		return err
	}
	switch f.kind {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		return d.message(f.descriptor.Message(), v.data)
	case protoreflect.StringKind:
		if !utf8.Valid(v.data) {
			return errors.New("the string is not valid UTF-8")
		}
		d.out = jsontree.AppendString(d.out, string(v.data))
	case protoreflect.BytesKind:
		d.bytes(v.data)
	case protoreflect.EnumKind:
		enum := d.schema.enumLayout(f.descriptor.Enum())
		if name, ok := enum.names[int32(v.number)]; enum.isNull && v.number == 0 {
			d.out = append(d.out, "null"...)
		} else if ok {
			d.out = jsontree.AppendString(d.out, name)
		} else {
			d.out = appendNumber(d.out, protoreflect.Int32Kind, v.number)
		}
	default:
		d.out = appendNumber(d.out, f.kind, v.number)
	}
	return nil
}

func (d *decoder) bytes(data []byte) {
	d.out = append(base64.StdEncoding.AppendEncode(append(d.out, '"'), data), '"')
}

func appendNumber(out []byte, kind protoreflect.Kind, n uint64) []byte {
	switch kind {
	case protoreflect.BoolKind:
		return strconv.AppendBool(out, n != 0)
	case protoreflect.Int32Kind, protoreflect.Sfixed32Kind:
		return strconv.AppendInt(out, int64(int32(n)), 10)
	case protoreflect.Int64Kind, protoreflect.Sfixed64Kind:
		return strconv.AppendInt(out, int64(n), 10)
	case protoreflect.Sint32Kind:
		return strconv.AppendInt(out, protowire.DecodeZigZag(n&math.MaxUint32), 10)
	case protoreflect.Sint64Kind:
		return strconv.AppendInt(out, protowire.DecodeZigZag(n), 10)
	case protoreflect.Uint32Kind:
		return strconv.AppendUint(out, n&math.MaxUint32, 10)
	case protoreflect.FloatKind:
		return appendFloat(out, float64(math.Float32frombits(uint32(n))), 32)
	case protoreflect.DoubleKind:
		return appendFloat(out, math.Float64frombits(n), 64)
	}
	return strconv.AppendUint(out, n, 10)
}

// appendFloat differs from jsontext.AppendFloat for the float 1e-6, which that writes as 0.000001.
// Stored records must keep their decoded form.
func appendFloat(out []byte, x float64, bits int) []byte {
	switch size := math.Abs(x); {
	case math.IsNaN(x):
		return append(out, `"NaN"`...)
	case math.IsInf(x, 1):
		return append(out, `"Infinity"`...)
	case math.IsInf(x, -1):
		return append(out, `"-Infinity"`...)
	case size != 0 && size < 1e-6 || size >= 1e21:
		return append(out, strings.Replace(strconv.FormatFloat(x, 'e', -1, bits), "e-0", "e-", 1)...)
	}
	return strconv.AppendFloat(out, x, 'f', -1, bits)
}
