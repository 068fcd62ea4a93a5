package protobuf

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

// unknownMember is the JSON member for the fields of a record that its schema does not describe.
const unknownMember = "@unknown"

var errTooDeep = fmt.Errorf("the record exceeds the nesting limit of %d", format.MaxDepth)

// layout indexes a message for Decode and Encode. The compiler's descriptors search linearly.
type layout struct {
	name     protoreflect.FullName
	form     form
	notation *notation // nil for most messages
	byNumber map[protowire.Number]*field
	byName   map[string]*field // by .proto name and by JSON name
	always   []*field          // the fields that are required or have no presence
	required []*field
}

type field struct {
	descriptor protoreflect.FieldDescriptor
	name       string
	position   int // in the JSON object
	number     protowire.Number
	kind       protoreflect.Kind
	wire       protowire.Type
	oneof      protoreflect.OneofDescriptor

	repeated, isMap, packed, required, presence bool
}

func (s *schema) layout(m protoreflect.MessageDescriptor) *layout {
	if cached, ok := s.layouts.Load(m); ok {
		return cached.(*layout)
	}
	l := &layout{name: m.FullName(), form: formOf(m), byNumber: map[protowire.Number]*field{}, byName: map[string]*field{}}
	l.notation = notationOf(m)
	descriptors := slices.Collect(each(m.Fields()))
	if m.ExtensionRanges().Len() > 0 {
		descriptors = append(descriptors, s.types().extensions[m.FullName()]...)
	}
	for i, d := range descriptors {
		if l.byNumber[d.Number()] != nil {
			continue // an extension of another version of the message
		}
		f := &field{
			descriptor: d, name: string(d.Name()), position: i, number: d.Number(), kind: d.Kind(),
			wire: wireType(d.Kind()), oneof: d.ContainingOneof(),
			repeated: d.Cardinality() == protoreflect.Repeated, isMap: d.IsMap(), packed: d.IsPacked(),
			required: d.Cardinality() == protoreflect.Required, presence: d.HasPresence(),
		}
		if d.IsExtension() {
			f.name = "[" + string(d.FullName()) + "]"
		} else {
			if f.required || !f.presence {
				l.always = append(l.always, f)
			}
			if f.required {
				l.required = append(l.required, f)
			}
			l.byName[d.JSONName()] = cmp.Or(l.byName[d.JSONName()], f)
		}
		l.byNumber[f.number], l.byName[f.name] = f, f
	}
	cached, _ := s.layouts.LoadOrStore(m, l)
	return cached.(*layout)
}

func wireType(kind protoreflect.Kind) protowire.Type {
	switch kind {
	case protoreflect.Fixed32Kind, protoreflect.Sfixed32Kind, protoreflect.FloatKind:
		return protowire.Fixed32Type
	case protoreflect.Fixed64Kind, protoreflect.Sfixed64Kind, protoreflect.DoubleKind:
		return protowire.Fixed64Type
	case protoreflect.StringKind, protoreflect.BytesKind, protoreflect.MessageKind:
		return protowire.BytesType
	case protoreflect.GroupKind:
		return protowire.StartGroupType
	}
	return protowire.VarintType
}

func (f *field) numeric() bool {
	return f.wire != protowire.BytesType && f.wire != protowire.StartGroupType
}

// accepts reports whether a value with a wire type belongs to the field. Otherwise, it is unknown.
func (f *field) accepts(wire protowire.Type) bool {
	return wire == f.wire || wire == protowire.BytesType && f.repeated && f.numeric()
}

type enumLayout struct {
	names   map[int32]string
	numbers map[string]int32
	isNull  bool // google.protobuf.NullValue
}

func (s *schema) enumLayout(e protoreflect.EnumDescriptor) *enumLayout {
	if cached, ok := s.layouts.Load(e); ok {
		return cached.(*enumLayout)
	}
	l := &enumLayout{map[int32]string{}, map[string]int32{}, e.FullName() == "google.protobuf.NullValue"}
	for v := range each(e.Values()) {
		name, number := string(v.Name()), int32(v.Number())
		l.names[number] = cmp.Or(l.names[number], name)
		l.numbers[name] = number
	}
	cached, _ := s.layouts.LoadOrStore(e, l)
	return cached.(*enumLayout)
}

// pathError is an error in a field of a record.
type pathError struct {
	reversed []string
	err      error
}

func (e *pathError) Unwrap() error { return e.err }

func (e *pathError) Error() string {
	path := slices.Clone(e.reversed)
	slices.Reverse(path)
	return fmt.Sprintf("%s: %v", strings.TrimPrefix(strings.Join(path, ""), "."), e.err)
}

// within prepends a step such as ".price" or "[2]" to the path of an error.
func within(step string, err error) error {
	e, ok := errors.AsType[*pathError](err)
	if !ok {
		e = &pathError{err: err}
	}
	e.reversed = append(e.reversed, step)
	return e
}
