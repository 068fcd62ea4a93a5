package wire

import (
	_ "embed"
	"fmt"
	"strconv"
	"strings"
	"sync"
)

// requestSchemas describes the body of every served request, with one field per line:
//
//	Name type [versions] [?versions] [#tag]
//
// The primitive types are i8, i16, u16, i32, i64, f64, bool, uuid, str and bytes. The prefix "[]"
// makes an array of such a type. "{}" is a struct, and "[]" alone is an array of structs. A
// struct's fields are indented below it.
//
// Versions have the form from-to or from+. A field without versions exists in all versions. "?"
// marks a nullable field, and versions after it limit when the field can be null. "#" marks a
// tagged field. In flexible versions, every struct ends with a tag section.
//
//go:embed requests.txt
var requestSchemas string

type fieldType uint8

const (
	fixedField  fieldType = iota // has field.size bytes
	stringField                  // has an int16 or compact length prefix
	bytesField                   // has an int32 or compact length prefix
	arrayField
	structField
)

// versions is an inclusive range. In an empty range, to is -1.
type versions struct{ from, to int16 }

func (v versions) has(version int16) bool { return v.from <= version && version <= v.to }

var (
	allVersions = versions{0, 1<<15 - 1}
	noVersions  = versions{0, -1}
)

// field is one line of the schema.
type field struct {
	name     string
	kind     fieldType
	size     int // fixedField: the size in bytes
	versions versions
	nullable versions
	tag      int     // -1 if the field is not tagged
	elem     *field  // arrayField: the element type
	fields   []field // structField: the fields
}

// goSize estimates the size of the field in kmsg's struct, without the memory that it points to.
func (f *field) goSize() int {
	nullable := f.nullable != noVersions
	switch f.kind {
	case fixedField:
		return f.size
	case stringField:
		if nullable {
			return 8
		}
		return 16
	case structField:
		if nullable {
			return 8
		}
		size := 8 // unknown tags
		for i := range f.fields {
			size += f.fields[i].goSize()
		}
		return (size + 7) &^ 7
	default:
		return 24
	}
}

var fixedSizes = map[string]int{"i8": 1, "bool": 1, "i16": 2, "u16": 2, "i32": 4, "i64": 8, "f64": 8, "uuid": 16}

// schemas parses requestSchemas once.
var schemas = sync.OnceValue(func() map[Key]*field { return parseSchemas(requestSchemas) })

func parseSchemas(text string) map[Key]*field {
	text = strings.ReplaceAll(text, "\r\n", "\n") // a checkout may have Windows line endings
	all := make(map[Key]*field)
	for _, block := range strings.Split(strings.TrimSpace(text), "\n\n") {
		lines := strings.Split(block, "\n")
		key, ok := KeyNamed(lines[0])
		if !ok {
			panic("wire: requests.txt: no API named " + lines[0])
		}
		body := &field{name: lines[0], kind: structField, versions: allVersions, nullable: noVersions, tag: -1}
		rest := parseFields(lines[1:], 1, &body.fields)
		if len(rest) > 0 {
			panic(fmt.Sprintf("wire: requests.txt: %s: bad indentation at %q", lines[0], rest[0]))
		}
		all[key] = body
	}
	return all
}

// parseFields appends the fields at this depth, with their nested fields, to fields. It returns the
// remaining lines.
func parseFields(lines []string, depth int, fields *[]field) []string {
	for len(lines) > 0 {
		text := strings.TrimLeft(lines[0], " ")
		if len(lines[0])-len(text) != 2*depth {
			return lines
		}
		f, inner := parseField(text)
		lines = lines[1:]
		if inner {
			target := &f.fields
			if f.kind == arrayField {
				target = &f.elem.fields
			}
			lines = parseFields(lines, depth+1, target)
		}
		*fields = append(*fields, f)
	}
	return nil
}

// parseField parses one line. inner reports whether the fields of a struct follow.
func parseField(text string) (f field, inner bool) {
	words := strings.Fields(text)
	f = field{name: words[0], versions: allVersions, nullable: noVersions, tag: -1}
	typ, isArray := strings.CutPrefix(words[1], "[]")
	switch typ {
	case "", "{}":
		f.kind, inner = structField, true
	case "str":
		f.kind = stringField
	case "bytes":
		f.kind = bytesField
	default:
		f.kind, f.size = fixedField, fixedSizes[typ]
		if f.size == 0 {
			panic("wire: requests.txt: unknown type in " + text)
		}
	}
	if isArray {
		elem := f
		f = field{name: f.name, kind: arrayField, versions: allVersions, nullable: noVersions, tag: -1, elem: &elem}
	}
	for _, word := range words[2:] {
		switch word[0] {
		case '?':
			f.nullable = parseVersions(word[1:])
		case '#':
			f.tag, _ = strconv.Atoi(word[1:])
		default:
			f.versions = parseVersions(word)
		}
	}
	return f, inner
}

func parseVersions(s string) versions {
	if s == "" {
		return allVersions
	}
	from, to, isRange := strings.Cut(s, "-")
	v := versions{0, allVersions.to}
	n, err := strconv.Atoi(strings.TrimSuffix(from, "+"))
	v.from = int16(n)
	if isRange && err == nil {
		n, err = strconv.Atoi(to)
		v.to = int16(n)
	}
	if err != nil {
		panic("wire: requests.txt: bad versions " + s)
	}
	return v
}
