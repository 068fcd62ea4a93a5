package protobuf

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

func (p *printer) optionLines(options []string) {
	for _, option := range options {
		p.line("option %s;", option)
	}
}

func brackets(options []string) string {
	if len(options) == 0 {
		return ""
	}
	return " [" + strings.Join(options, ", ") + "]"
}

// fieldOptions includes the two options that a descriptor stores in the field itself.
func (p *printer) fieldOptions(f *fieldProto) []string {
	var options []string
	if f.DefaultValue != nil {
		options = append(options, "default = "+p.defaultValue(f))
	}
	// Some compilers store the default JSON name in the descriptor, and others do not.
	if f.JsonName != nil && f.GetJsonName() != camelCase(f.GetName()) && f.Extendee == nil {
		options = append(options, "json_name = "+quote(f.GetJsonName()))
	}
	return append(options, p.options(f)...)
}

func (p *printer) defaultValue(f *fieldProto) string {
	value := f.GetDefaultValue()
	switch f.GetType() {
	case descriptorpb.FieldDescriptorProto_TYPE_STRING:
		return quote(value)
	case descriptorpb.FieldDescriptorProto_TYPE_BYTES:
		// The descriptor holds the value with C escapes. Go has the same ones, except for \'.
		if raw, err := strconv.Unquote(`"` + strings.NewReplacer(`\\`, `\\`, `\'`, `'`).Replace(value) + `"`); err == nil {
			return quote(raw)
		}
	default:
		if _, err := strconv.ParseFloat(value, 64); err == nil || protoreflect.Name(value).IsValid() {
			return value
		}
	}
	p.fail("field %.200q has the invalid default %.200q", f.GetName(), value)
	return ""
}

// options returns "name = value" for each option of a declaration.
func (p *printer) options(declaration proto.Message) []string {
	texts := p.definedOptions(optionsOf(declaration).Interface())
	for _, o := range ordered(p, p.undefined[declaration], func(o undefinedOption) string { return o.name }) {
		texts = append(texts, o.name+" = "+o.value)
	}
	if p.noExtensions {
		texts = slices.DeleteFunc(texts, func(text string) bool {
			return text[0] == '(' && !strings.HasPrefix(strings.TrimLeft(text, "(."), "confluent.")
		})
	}
	return texts
}

// definedOptions returns options in the order of their numbers. It skips numbers without a
// definition, such as those of a newer Protobuf release.
func (p *printer) definedOptions(options proto.Message) []string {
	if p.err != nil || !options.ProtoReflect().IsValid() {
		return nil
	}
	// The round trip resolves the custom options.
	resolved := options.ProtoReflect().New()
	data, err := proto.MarshalOptions{AllowPartial: true}.Marshal(options)
	if err == nil {
		err = unmarshal(data, resolved.Interface(), p.types)
	}
	if err != nil {
		p.fail("invalid option: %v", err)
		return nil
	}
	var texts []string
	size := 0
	p.eachValue(resolved, func(f protoreflect.FieldDescriptor, write func(*strings.Builder)) {
		var text strings.Builder
		if f.IsExtension() {
			fmt.Fprintf(&text, "(.%s) = ", f.FullName())
		} else {
			fmt.Fprintf(&text, "%s = ", f.Name())
		}
		write(&text)
		if size += text.Len(); p.reserve(size) {
			texts = append(texts, text.String())
		}
	})
	return texts
}

// eachValue calls visit for each value in m, with a function that prints the value. A repeated field
// has one value per element.
func (p *printer) eachValue(m protoreflect.Message, visit func(protoreflect.FieldDescriptor, func(*strings.Builder))) {
	p.skippedOptions = p.skippedOptions || len(m.GetUnknown()) > 0
	var fields []protoreflect.FieldDescriptor
	for f := range m.Range {
		fields = append(fields, f)
	}
	slices.SortFunc(fields, func(a, b protoreflect.FieldDescriptor) int { return cmp.Compare(a.Number(), b.Number()) })
	for _, f := range fields {
		switch value := m.Get(f); {
		case p.err != nil:
			return
		case f.IsMap():
			var keys []protoreflect.MapKey
			for key := range value.Map().Range {
				keys = append(keys, key)
			}
			slices.SortFunc(keys, func(a, b protoreflect.MapKey) int { return cmp.Compare(a.String(), b.String()) })
			for i := 0; i < len(keys) && p.err == nil; i++ {
				visit(f, func(out *strings.Builder) {
					out.WriteString("{ key: ")
					p.optionValue(out, f.MapKey(), keys[i].Value())
					out.WriteString(" value: ")
					p.optionValue(out, f.MapValue(), value.Map().Get(keys[i]))
					out.WriteString(" }")
				})
			}
		case f.IsList():
			for i := 0; i < value.List().Len() && p.err == nil; i++ {
				visit(f, func(out *strings.Builder) { p.optionValue(out, f, value.List().Get(i)) })
			}
		default:
			visit(f, func(out *strings.Builder) { p.optionValue(out, f, value) })
		}
	}
}

func (p *printer) optionValue(out *strings.Builder, f protoreflect.FieldDescriptor, value protoreflect.Value) {
	switch v := value.Interface().(type) {
	case protoreflect.Message:
		out.WriteString("{")
		p.eachValue(v, func(f protoreflect.FieldDescriptor, write func(*strings.Builder)) {
			fmt.Fprintf(out, " %s: ", f.TextName())
			write(out)
		})
		out.WriteString(" }")
	case string:
		out.WriteString(quote(v))
	case []byte:
		out.WriteString(quote(string(v)))
	case protoreflect.EnumNumber:
		if known := f.Enum().Values().ByNumber(v); known != nil {
			out.WriteString(string(known.Name()))
		} else {
			fmt.Fprint(out, int32(v))
		}
	case float32, float64:
		out.WriteString(floatLiteral(v))
	default:
		fmt.Fprint(out, v)
	}
	p.reserve(out.Len())
}

// floatLiteral returns a float32 or float64 as a literal of the Protobuf language.
func floatLiteral(x any) string {
	text := strings.ToLower(strings.TrimPrefix(fmt.Sprint(x), "+")) // also inf and nan
	if text == "-0" {
		return "-0.0"
	}
	return text
}

// quote returns a string literal of the Protobuf language.
func quote(s string) string {
	out := []byte{'"'}
	for len(s) > 0 {
		r, size := utf8.DecodeRuneInString(s)
		switch {
		case r == '"' || r == '\\':
			out = append(out, '\\', byte(r))
		case r == '\n':
			out = append(out, `\n`...)
		case r == utf8.RuneError || unicode.IsControl(r):
			for _, b := range []byte(s[:size]) {
				out = fmt.Appendf(out, `\%03o`, b)
			}
		default:
			out = append(out, s[:size]...)
		}
		s = s[size:]
	}
	return string(append(out, '"'))
}

// camelCase returns the default JSON name of a field.
func camelCase(name string) string {
	var out strings.Builder
	upper := false
	for _, r := range name {
		if upper && r != '_' {
			r = unicode.ToUpper(r)
		}
		if upper = r == '_'; !upper {
			out.WriteRune(r)
		}
	}
	return out.String()
}
