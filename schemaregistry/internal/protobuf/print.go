package protobuf

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

type (
	messageProto = descriptorpb.DescriptorProto
	fieldProto   = descriptorpb.FieldDescriptorProto
)

// printer writes one descriptor as .proto text. The descriptor may be invalid: the printer checks
// what text cannot express, and the compiler checks the rest.
type printer struct {
	types     extensionResolver // defines the custom options
	undefined undefinedOptions
	// explicit reports whether a map's entry is printed as a message. If it is nil, none is.
	explicit func(entry *messageProto) bool
	sorted   bool // print the normalized form
	// fieldsFirst prints nested messages after all fields, which can change their indexes.
	fieldsFirst bool
	// noExtensions omits extensions, their ranges and all custom options but Confluent's.
	noExtensions bool

	skippedOptions bool // an option had no definition
	syntax         string
	out            strings.Builder
	indent         int
	err            error
}

func (p *printer) fail(text string, args ...any) {
	if p.err == nil {
		p.err = fmt.Errorf(text, args...)
	}
}

// reserve reports whether the text has room for n more bytes.
func (p *printer) reserve(n int) bool {
	if p.out.Len()+n > format.MaxSchemaBytes {
		p.fail("the canonical form of the schema exceeds the limit of %d bytes", format.MaxSchemaBytes)
	}
	return p.err == nil
}

func (p *printer) line(text string, args ...any) {
	if text = fmt.Sprintf(text, args...); p.reserve(2*p.indent + len(text) + 1) {
		p.out.WriteString(strings.Repeat("  ", p.indent))
		p.out.WriteString(text)
		p.out.WriteByte('\n')
	}
}

func (p *printer) block(head string, body func()) {
	if p.indent == 0 {
		p.line("")
	}
	p.line("%s {", head)
	if p.err == nil {
		p.indent++
		body()
		p.indent--
	}
	p.line("}")
}

func (p *printer) name(name string) string {
	if !protoreflect.Name(name).IsValid() {
		p.fail("invalid name %.200q", name)
	}
	return name
}

func (p *printer) fullName(name string) string {
	if !protoreflect.FullName(strings.TrimPrefix(name, ".")).IsValid() {
		p.fail("invalid name %.200q", name)
	}
	return name
}

// ordered returns the items in the order in which to print them.
func ordered[T any, K cmp.Ordered](p *printer, items []T, key func(T) K) []T {
	if !p.sorted {
		return items
	}
	return slices.SortedStableFunc(slices.Values(items), func(a, b T) int { return cmp.Compare(key(a), key(b)) })
}

func identity(s string) string { return s }

func (p *printer) print(file *descriptorpb.FileDescriptorProto) (string, error) {
	if p.syntax = cmp.Or(file.GetSyntax(), "proto2"); p.syntax == "editions" {
		p.line("edition = %s;", quote(strings.TrimPrefix(file.GetEdition().String(), "EDITION_")))
	} else {
		p.line("syntax = %s;", quote(p.syntax))
	}
	prefix := ""
	if file.GetPackage() != "" {
		p.line("package %s;", p.fullName(file.GetPackage()))
		prefix = "." + file.GetPackage()
	}
	p.imports(file)
	if options := p.options(file); len(options) > 0 {
		p.line("")
		p.optionLines(options)
	}
	s := p.newScope(prefix, file.MessageType, file.Extension)
	p.extensions(s, file.Extension)
	p.remainingMessages(s)
	p.enums(file.EnumType)
	for _, service := range file.Service {
		p.service(service)
	}
	return p.out.String(), p.err
}

func (p *printer) imports(file *descriptorpb.FileDescriptorProto) {
	modifiers := map[int32]string{}
	for _, i := range file.WeakDependency {
		modifiers[i] = "weak "
	}
	for _, i := range file.PublicDependency {
		modifiers[i] = "public "
	}
	var imports []string
	for i, path := range file.Dependency {
		imports = append(imports, modifiers[int32(i)]+quote(path))
	}
	if len(imports) > 0 {
		p.line("")
	}
	for _, text := range ordered(p, imports, identity) {
		p.line("import %s;", text)
	}
}

// scope tracks the messages of a file or message. A map or group field declares its message
// implicitly. Records identify a message by its index, so the printer must write the explicit
// messages at the right positions between such fields.
type scope struct {
	prefix   string
	pending  []*messageProto // the positions that are not filled yet
	implicit map[*messageProto]bool
	declares map[*fieldProto]*messageProto
}

func (p *printer) newScope(prefix string, messages []*messageProto, fields []*fieldProto) *scope {
	if len(prefix) > 2*maxNameBytes {
		p.fail("the full name %.200q exceeds the limit of %d bytes", prefix[1:], maxNameBytes)
		return &scope{}
	}
	s := &scope{prefix, messages, map[*messageProto]bool{}, map[*fieldProto]*messageProto{}}
	byName := map[string]*messageProto{}
	for _, m := range messages {
		byName[m.GetName()] = m
	}
	for _, f := range fields {
		// Descriptors from Confluent's server can have relative type names.
		typeName := f.GetTypeName()
		m := byName[typeName[strings.LastIndexByte(typeName, '.')+1:]]
		if m == nil || s.implicit[m] {
			continue
		}
		if full := prefix + "." + m.GetName(); full != typeName && !strings.HasSuffix(full, "."+typeName) {
			continue
		}
		if p.isGroup(f) || isMapField(f, m) && !p.isExplicit(m) {
			s.implicit[m], s.declares[f] = true, m
		}
	}
	return s
}

func (p *printer) isGroup(f *fieldProto) bool {
	return f.GetType() == descriptorpb.FieldDescriptorProto_TYPE_GROUP && p.syntax != "editions"
}

func (p *printer) isExplicit(m *messageProto) bool {
	return p.explicit != nil && m.GetOptions().GetMapEntry() && p.explicit(m)
}

func isMapField(f *fieldProto, entry *messageProto) bool {
	return entry.GetOptions().GetMapEntry() && f.GetLabel() == descriptorpb.FieldDescriptorProto_LABEL_REPEATED &&
		len(entry.Field) == 2 && entry.Field[0].GetNumber() == 1 && entry.Field[1].GetNumber() == 2
}

// makeRoom prints the explicit messages that precede those that fields are about to declare.
func (p *printer) makeRoom(s *scope, fields ...*fieldProto) {
	for _, f := range fields {
		for s.declares[f] != nil && len(s.pending) > 0 && !p.fieldsFirst {
			m := s.pending[0]
			if s.pending = s.pending[1:]; s.implicit[m] {
				break
			}
			p.message(s, m)
		}
	}
}

func (p *printer) remainingMessages(s *scope) {
	for _, m := range s.pending {
		if !s.implicit[m] {
			p.message(s, m)
		}
	}
}

func (p *printer) message(parent *scope, m *messageProto) {
	p.block("message "+p.name(m.GetName()), func() {
		switch {
		case p.isExplicit(m):
			p.entryBody(parent, m)
		case m.GetOptions().GetMapEntry():
			p.fail("message %.200q has the option map_entry, but is not the entry of a map field", m.GetName())
		default:
			p.messageBody(parent, m)
		}
	})
}

// entryBody prints what a map field would declare. The compiler has accepted m as such an entry.
func (p *printer) entryBody(parent *scope, m *messageProto) {
	if len(parent.prefix)+1+len(m.GetName()) > maxNameBytes {
		p.fail("the full name of %.200q exceeds the limit of %d bytes", m.GetName(), maxNameBytes)
	}
	label := p.label(new(fieldProto))
	p.line("option map_entry = true;")
	p.line("%s%s key = 1;", label, p.typeName(m.Field[0]))
	p.line("%s%s value = 2;", label, p.typeName(m.Field[1]))
}

func (p *printer) messageBody(parent *scope, m *messageProto) {
	s := p.newScope(parent.prefix+"."+m.GetName(), m.NestedType, slices.Concat(m.Field, m.Extension))
	p.optionLines(p.options(m))
	for _, r := range ordered(p, m.ReservedRange, (*descriptorpb.DescriptorProto_ReservedRange).GetStart) {
		p.line("reserved %s;", fieldRange(m, r.GetStart(), r.GetEnd()))
	}
	p.reservedNames(m.ReservedName)

	fields := ordered(p, m.Field, (*fieldProto).GetNumber)
	inOneof := func(f *fieldProto) bool { return f.OneofIndex != nil && !f.GetProto3Optional() }
	members := map[int32][]*fieldProto{}
	for _, f := range fields {
		if inOneof(f) {
			members[f.GetOneofIndex()] = append(members[f.GetOneofIndex()], f)
		}
	}
	for _, f := range fields {
		switch i := f.GetOneofIndex(); {
		case !inOneof(f):
			p.makeRoom(s, f)
			p.field(s, f, p.label(f))
		case i < 0 || int(i) >= len(m.OneofDecl):
			p.fail("field %.200q of message %q has an invalid oneof index", f.GetName(), m.GetName())
		case members[i][0] == f:
			p.makeRoom(s, members[i]...)
			p.block("oneof "+p.name(m.OneofDecl[i].GetName()), func() {
				p.optionLines(p.options(m.OneofDecl[i]))
				for _, member := range members[i] {
					p.field(s, member, "")
				}
			})
		}
	}
	if !p.noExtensions {
		for _, r := range ordered(p, m.ExtensionRange, (*descriptorpb.DescriptorProto_ExtensionRange).GetStart) {
			p.line("extensions %s%s;", fieldRange(m, r.GetStart(), r.GetEnd()), brackets(p.options(r)))
		}
	}
	p.extensions(s, m.Extension)
	p.remainingMessages(s)
	p.enums(m.EnumType)
}

// fieldRange formats a range of field numbers whose end is exclusive.
func fieldRange(m *messageProto, start, end int32) string {
	if end-1 == int32(protowire.MaxValidNumber) && !m.GetOptions().GetMessageSetWireFormat() {
		return fmt.Sprintf("%d to max", start)
	}
	return numberRange(start, end-1)
}

func numberRange(first, last int32) string {
	if first == last {
		return strconv.Itoa(int(first))
	}
	return fmt.Sprintf("%d to %d", first, last)
}

func (p *printer) reservedNames(names []string) {
	for _, name := range ordered(p, names, identity) {
		if p.syntax == "editions" {
			p.line("reserved %s;", p.name(name))
		} else {
			p.line("reserved %s;", quote(name))
		}
	}
}

func (p *printer) extensions(s *scope, fields []*fieldProto) {
	if p.noExtensions {
		return
	}
	for _, f := range fields {
		p.makeRoom(s, f)
		p.block("extend "+p.fullName(f.GetExtendee()), func() { p.field(s, f, p.label(f)) })
	}
}

func (p *printer) label(f *fieldProto) string {
	switch {
	case f.GetLabel() == descriptorpb.FieldDescriptorProto_LABEL_REPEATED:
		return "repeated "
	case p.syntax == "editions":
		return ""
	case f.GetLabel() == descriptorpb.FieldDescriptorProto_LABEL_REQUIRED:
		return "required "
	case p.syntax == "proto2" || f.GetProto3Optional():
		return "optional "
	}
	return ""
}

func (p *printer) field(s *scope, f *fieldProto, label string) {
	tail := fmt.Sprintf(" = %d%s", f.GetNumber(), brackets(p.fieldOptions(f)))
	switch m := s.declares[f]; {
	case m == nil && p.isGroup(f):
		p.fail("group %.200q has no message of its own", f.GetName())
	case m == nil:
		p.line("%s%s %s%s;", label, p.typeName(f), p.name(f.GetName()), tail)
	case p.isGroup(f):
		p.block(label+"group "+p.name(m.GetName())+tail, func() { p.messageBody(s, m) })
	default:
		p.line("map<%s, %s> %s%s;", p.typeName(m.Field[0]), p.typeName(m.Field[1]), p.name(f.GetName()), tail)
	}
}

func (p *printer) typeName(f *fieldProto) string {
	if f.GetTypeName() != "" {
		return p.fullName(f.GetTypeName())
	}
	if f.Type == nil {
		p.fail("field %.200q has no type", f.GetName())
	}
	return protoreflect.Kind(f.GetType()).String()
}

func (p *printer) enums(enums []*descriptorpb.EnumDescriptorProto) {
	for _, e := range ordered(p, enums, (*descriptorpb.EnumDescriptorProto).GetName) {
		p.block("enum "+p.name(e.GetName()), func() {
			p.optionLines(p.options(e))
			for _, r := range ordered(p, e.ReservedRange, (*descriptorpb.EnumDescriptorProto_EnumReservedRange).GetStart) {
				p.line("reserved %s;", numberRange(r.GetStart(), r.GetEnd()))
			}
			p.reservedNames(e.ReservedName)
			// Negative numbers sort last, because an open enum must start with zero.
			number := func(v *descriptorpb.EnumValueDescriptorProto) uint32 { return uint32(v.GetNumber()) }
			for _, v := range ordered(p, e.Value, number) {
				p.line("%s = %d%s;", p.name(v.GetName()), v.GetNumber(), brackets(p.options(v)))
			}
		})
	}
}

func (p *printer) service(service *descriptorpb.ServiceDescriptorProto) {
	argument := func(streaming bool, typeName string) string {
		if streaming {
			return "stream " + p.fullName(typeName)
		}
		return p.fullName(typeName)
	}
	p.block("service "+p.name(service.GetName()), func() {
		p.optionLines(p.options(service))
		for _, m := range service.Method {
			head := fmt.Sprintf("rpc %s(%s) returns (%s)", p.name(m.GetName()),
				argument(m.GetClientStreaming(), m.GetInputType()), argument(m.GetServerStreaming(), m.GetOutputType()))
			if options := p.options(m); len(options) > 0 {
				p.block(head, func() { p.optionLines(options) })
			} else {
				p.line("%s;", head)
			}
		}
	})
}
