package protobuf

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/formattest"
)

const (
	proto2 = `syntax = "proto2"; package shop; `
	proto3 = `syntax = "proto3"; package shop; `
)

func mustParse(t testing.TB, text string, references ...format.Reference) *schema {
	t.Helper()
	s, err := Language.Parse(text, references)
	require.NoError(t, err)
	return s.(*schema)
}

func reference(t testing.TB, name, text string, references ...format.Reference) format.Reference {
	t.Helper()
	return format.Reference{Name: name, Schema: mustParse(t, text, references...)}
}

func findings(reader, writer format.Schema) string {
	var all []string
	for _, f := range reader.Incompatibilities(writer) {
		all = append(all, f.Rule+" "+f.Path)
	}
	return strings.Join(all, ", ")
}

func TestKarapaceVerdicts(t *testing.T) { formattest.TestVerdicts(t, Language) }

// The expected rules come from the source of Confluent's server. Karapace differs for many of them.
func TestConfluentRules(t *testing.T) {
	m2 := func(body string) string { return proto2 + "message M {" + body + "}" }
	m3 := func(body string) string { return proto3 + "message M {" + body + "}" }
	const ab = "message A {} message B {} "
	for _, c := range []struct{ name, writer, reader, want string }{
		{"renumber a field", m3("string a = 1;"), m3("string a = 2;"), ""},
		{"add optional", m3("int32 a = 1;"), m3("optional int32 a = 1;"), ""},
		{"drop optional", m3("optional int32 a = 1;"), m3("int32 a = 1;"), ""},
		{"remove an optional field", m3("optional int32 a = 1; optional int32 b = 2;"), m3("optional int32 a = 1;"), ""},
		{"add repeated", m3("int32 a = 1;"), m3("repeated int32 a = 1;"), ""},
		{"change the label of a string", m2("optional string a = 1;"), m2("required string a = 1;"), ""},
		{"change the label of a number", m2("optional int32 a = 1;"), m2("required int32 a = 1;"), "FIELD_NUMERIC_LABEL_CHANGED M.a"},
		{"change the package", m3(""), `syntax = "proto3"; package store; message M {}`, "PACKAGE_CHANGED package"},
		{"remove a nested message", m3("message N {}"), m3(""), "MESSAGE_REMOVED M.N"},
		{"change to another message", m3(ab + "A a = 1;"), m3(ab + "B a = 1;"), "FIELD_NAMED_TYPE_CHANGED M.a"},
		{"change to a message", m3(ab + "bytes a = 1;"), m3(ab + "B a = 1;"), "FIELD_KIND_CHANGED M.a"},
		{"change a scalar", m3("float a = 1;"), m3("double b = 1;"), "FIELD_SCALAR_KIND_CHANGED M.b"},
		{"change sint32 and fixed64", m3("sint32 a = 1; fixed64 b = 2;"), m3("sint64 a = 1; sfixed64 b = 2;"), ""},
		{"widen and rename a map", m3("map<int32, string> a = 1;"), m3("map<int64, bytes> b = 1;"), ""},
		{"change a map value", m3(ab + "map<int32, A> a = 1;"), m3(ab + "map<int32, B> a = 1;"), "FIELD_NAMED_TYPE_CHANGED M.a.value"},
		{"add a required field", m2(""), m2("required string a = 1;"), "REQUIRED_FIELD_ADDED M.a"},
		{"remove a required field", m2("required string a = 1;"), m2(""), "REQUIRED_FIELD_REMOVED M.a"},
		{"move one field into a new oneof", m3("string a = 1;"), m3("oneof o { string a = 1; string b = 2; }"), ""},
		{"move a field out of a oneof", m3("oneof o { string a = 1; string b = 2; }"), m3("oneof o { string a = 1; } string b = 2;"), ""},
		{"move the only field out of a oneof", m3("oneof o { string a = 1; }"), m3("string a = 1;"), ""},
		{"rename a oneof", m3("oneof o { string a = 1; string b = 2; }"), m3("oneof p { string a = 1; string b = 2; }"), ""},
		{"rename a oneof and remove a member", m3("oneof o { string a = 1; string b = 2; }"), m3("oneof p { string a = 1; }"), "ONEOF_FIELD_REMOVED M.b"},
		{"move a field out and change its type", m3("oneof o { string a = 1; }"), m3("int32 a = 1;"), "FIELD_SCALAR_KIND_CHANGED M.a"},
		{"move a field into an existing oneof", m3("string a = 1; oneof o { string b = 2; }"), m3("oneof o { string a = 1; string b = 2; }"), "FIELD_MOVED_TO_EXISTING_ONEOF M.a"},
		{"merge two oneofs", m3("oneof o { string a = 1; } oneof p { string b = 2; }"), m3("oneof o { string a = 1; string b = 2; }"), "FIELD_MOVED_TO_EXISTING_ONEOF M.b"},
		{"move optional fields into a oneof", m3("optional string a = 1; optional string b = 2;"), m3("oneof o { string a = 1; string b = 2; }"), "MULTIPLE_FIELDS_MOVED_TO_ONEOF M.o"},
		{"change a recursive message", m3("M next = 1; int32 a = 2;"), m3("M next = 1; string a = 2;"), "FIELD_SCALAR_KIND_CHANGED M.a"},
	} {
		t.Run(c.name, func(t *testing.T) {
			require.Equal(t, c.want, findings(mustParse(t, c.reader), mustParse(t, c.writer)))
		})
	}
}

func TestChangesInReferences(t *testing.T) {
	order := func(geo string) *schema {
		address := reference(t, "address.proto", proto3+`import "geo.proto"; message Address { Geo geo = 1; Address next = 2; }`,
			reference(t, "geo.proto", proto3+geo))
		return mustParse(t, proto3+`import "address.proto"; message Order { Address to = 1; }`, address)
	}
	writer := order("message Geo { int32 x = 1; } message Unused {}")
	require.Empty(t, findings(order("message Geo { int64 x = 1; int64 y = 2; }"), writer))
	require.Equal(t, "FIELD_SCALAR_KIND_CHANGED Geo.x, FIELD_NAMED_TYPE_CHANGED Order.to",
		findings(order("message Geo { string x = 1; }"), writer))
}

func TestFindingsAreLimited(t *testing.T) {
	text := proto3
	for i := range 2 * format.MaxFindings {
		text += fmt.Sprintf("message M%d {}", i)
	}
	require.Len(t, mustParse(t, proto3).Incompatibilities(mustParse(t, text)), format.MaxFindings)
}
