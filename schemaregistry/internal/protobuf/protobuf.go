// Package protobuf implements the Protobuf schema language for the registry.
//
// Every schema is compiled from .proto text. A FileDescriptorProto is printed as text first, so both
// forms get the same validation and the same canonical text.
//
// The JSON form of a record differs from the standard one so that it is easy to write in a test. It
// uses the field names of the .proto file, writes 64-bit integers as numbers, and includes the zero
// value of each field without presence. The member "@unknown" holds the fields that the schema does
// not describe, as base64. A well-known type whose value has no standard form, such as an Any of an
// unknown type, is written like any other message.
//
// protojson parses numbers, and reads and writes timestamps, durations and field masks. The rest of
// the conversion is in this package, because the libraries would change its results or its cost:
//
//   - dynamicpb holds a whole record in memory. A long list of numbers takes over 60 times the size
//     of its JSON, and protojson cannot stop reading at the topic's size limit.
//   - protojson quotes 64-bit integers, drops unknown fields, even in a Struct, and rejects a
//     well-known type without a standard form. Its errors give a position, not the path of a field.
//   - proto.Unmarshal with dynamicpb turns a map value of the wrong type into zero, and panics if a
//     map entry repeats its key with the wrong type.
//   - proto.Marshal writes extensions first and the members of a oneof last. Java writes fields in
//     the order of their numbers, and the bytes of a key choose its partition.
//   - Neither protobuf nor protocompile prints .proto text.
package protobuf

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

// Language parses .proto text and base64 FileDescriptorProtos. Its schemas also have the methods
// Serialized, WithoutExtensions and Outline.
var Language = format.Language{Parse: parse, Names: names}

// fileName is the name of every compiled file. Clients replace it with the name of the reference.
const fileName = "default"

// schema is one compiled file.
type schema struct {
	file       protoreflect.FileDescriptor
	descriptor *descriptorpb.FileDescriptorProto // nil for a file that the Protobuf library provides
	undefined  undefinedOptions
	canonical  string
	imports    []dependency
	references []dependency

	types   func() *typeIndex // built on first use
	layouts sync.Map          // from message and enum descriptors to *layout and *enumLayout
}

func newSchema(file protoreflect.FileDescriptor, imports, references []dependency) *schema {
	s := &schema{file: file, imports: imports, references: references}
	s.types = sync.OnceValue(func() *typeIndex { return indexTypes(s) })
	return s
}

func parse(text string, references []format.Reference) (format.Schema, error) {
	var direct []dependency
	for _, r := range references {
		s, ok := r.Schema.(*schema)
		if !ok {
			return nil, fmt.Errorf("reference %q is not a Protobuf schema", r.Name)
		}
		direct = append(direct, dependency{name: r.Name, schema: s})
	}
	s, err := parseSchema(text, direct)
	if err != nil {
		return nil, err
	}
	return s, nil
}

func parseSchema(text string, references []dependency) (s *schema, err error) {
	defer recoverCompiler(&err)
	if err := checkSize(text); err != nil {
		return nil, err
	}
	c, err := newCompiler(references)
	if err != nil {
		return nil, err
	}
	descriptor, err := decodeDescriptor(text)
	if descriptor != nil {
		s, err = c.compileDescriptor(descriptor)
	} else if err == nil {
		s, err = c.compile(text)
	}
	if err != nil {
		return nil, err
	}
	if s.canonical == "" {
		s.canonical, err = s.printer().print(s.descriptor)
	}
	return s, err
}

func (s *schema) printer() *printer { return &printer{types: s.optionTypes(), undefined: s.undefined} }

func names(text string) (needs, defines []string, err error) {
	defer recoverCompiler(&err)
	if err := checkSize(text); err != nil {
		return nil, nil, err
	}
	descriptor, err := decodeDescriptor(text)
	if err != nil {
		return nil, nil, err
	}
	if descriptor == nil {
		source, err := parseSource(text)
		if err != nil {
			return nil, nil, err
		}
		descriptor = source.FileDescriptorProto()
	}
	return slices.DeleteFunc(descriptor.Dependency, isStandard), nil, nil
}

// recoverCompiler turns a panic into an error. The compiler's own driver does the same, but this
// package calls the compiler's stages directly.
func recoverCompiler(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("%w: %v", errCompilerPanic, p)
	}
}

var errCompilerPanic = errors.New("the Protobuf compiler failed")

func checkSize(text string) error {
	if len(text) > format.MaxSchemaBytes {
		return fmt.Errorf("the schema exceeds the limit of %d bytes", format.MaxSchemaBytes)
	}
	if strings.TrimSpace(text) == "" {
		return errors.New("line 1, column 1: the schema is empty")
	}
	return nil
}

// decodeDescriptor returns nil and no error if text is not base64. It leaves custom options as
// unknown fields, even if the program links generated code for them.
func decodeDescriptor(text string) (*descriptorpb.FileDescriptorProto, error) {
	data, err := base64.StdEncoding.DecodeString(strings.TrimSpace(text))
	if err != nil {
		return nil, nil
	}
	file := new(descriptorpb.FileDescriptorProto)
	err = unmarshal(data, file, new(typeIndex))
	if err != nil || file.Name == nil && file.Syntax == nil && len(file.MessageType)+len(file.EnumType) == 0 {
		return nil, fmt.Errorf("line 1, column 1: the schema is not .proto text, and not a valid "+
			"FileDescriptorProto within the nesting limit of %d", format.MaxDepth)
	}
	return file, nil
}

func unmarshal(data []byte, m proto.Message, types extensionResolver) error {
	options := proto.UnmarshalOptions{AllowPartial: true, Resolver: types, RecursionLimit: format.MaxDepth + 2}
	return options.Unmarshal(data, m)
}

// Canonical returns .proto text without comments and with fully qualified type names.
func (s *schema) Canonical() string { return s.canonical }

// Normalized also sorts imports, fields, enum values and ranges, and writes every map as map<>.
// Messages keep their positions, because records refer to them by index.
func (s *schema) Normalized() string { return s.sorted(false) }

// Outline is like Normalized, but ignores whether a nested message precedes a map field. Confluent's
// Go serializer does not keep that order when it prints a descriptor.
func (s *schema) Outline() string { return s.sorted(true) }

func (s *schema) sorted(fieldsFirst bool) string {
	p := s.printer()
	p.sorted, p.fieldsFirst = true, fieldsFirst
	return s.reprint(p)
}

// WithoutExtensions is like Canonical, but omits extensions and all custom options but Confluent's.
func (s *schema) WithoutExtensions() string {
	p := s.printer()
	p.noExtensions = true
	if text := s.reprint(p); text != s.reprint(s.printer()) {
		return text
	}
	return s.canonical // which may have explicit map entries
}

func (s *schema) reprint(p *printer) string {
	text, err := p.print(s.descriptor)
	if err != nil {
		return s.canonical // not reached: the same declarations were printed before
	}
	return text
}

// Serialized returns the schema as a base64 FileDescriptorProto. Like Confluent's, it lacks undefined
// options and the imports that have no reference.
func (s *schema) Serialized() string {
	// Marshal fails only for invalid UTF-8 in an option, which printing the schema has ruled out.
	data, _ := proto.MarshalOptions{Deterministic: true, AllowPartial: true}.Marshal(s.withoutMissingImports())
	return base64.StdEncoding.EncodeToString(data)
}
