package avro

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/formattest"
)

func mustParse(t testing.TB, text string, references ...format.Schema) format.Schema {
	t.Helper()
	var named []format.Reference
	for i, r := range references {
		named = append(named, format.Reference{Name: fmt.Sprint(i), Schema: r})
	}
	s, err := Language.Parse(text, named)
	require.NoError(t, err)
	return s
}

func record(name string, fields ...string) string {
	return `{"type":"record","name":"` + name + `","fields":[` + strings.Join(fields, ",") + `]}`
}

func member(name, typ string, attributes ...string) string {
	return `{"name":"` + name + `","type":` + strings.Join(append([]string{typ}, attributes...), ",") + `}`
}

func TestVerdictsMatchKarapace(t *testing.T) { formattest.TestVerdicts(t, Language) }

func TestFindingsNameRuleAndField(t *testing.T) {
	id := member("id", `"string"`)
	order := func(fields ...string) string { return record("Order", fields...) }
	lines := func(price string) string {
		return order(member("lines", `{"type":"array","items":`+record("Line", member("price", price))+`}`))
	}
	enum := func(rest string) string {
		return order(member("state", `{"type":"enum","name":"State","symbols":`+rest+`}`))
	}
	decimal := func(scale string) string {
		return `{"type":"bytes","logicalType":"decimal","precision":9,"scale":` + scale + `}`
	}
	for _, c := range []struct{ name, reader, writer, want string }{
		{"nullable field without default", order(id, member("note", `["null","string"]`)), order(id), "READER_FIELD_MISSING_DEFAULT_VALUE Order.note"},
		{"null field without default", order(member("x", `"null"`)), order(), "READER_FIELD_MISSING_DEFAULT_VALUE Order.x"},
		{"enum default is no field default", enum(`["A"],"default":"A"`), order(), "READER_FIELD_MISSING_DEFAULT_VALUE Order.state"},
		{"all problems", order(member("id", `"int"`), member("n", `"int"`)), order(id), "TYPE_MISMATCH Order.id; READER_FIELD_MISSING_DEFAULT_VALUE Order.n"},
		{"nested", lines(`"int"`), lines(`"long"`), "TYPE_MISMATCH Order.lines.price"},
		{"promotion", lines(`"double"`), lines(`"long"`), ""},
		{"map values", `{"type":"map","values":"int"}`, `{"type":"map","values":"long"}`, "TYPE_MISMATCH map"},
		{"reader's field alias", order(member("key", `"string"`, `"aliases":["id"]`)), order(id), ""},
		{"writer's field alias", order(id), order(member("key", `"string"`, `"aliases":["id"]`)), "READER_FIELD_MISSING_DEFAULT_VALUE Order.id"},
		{"alias with another type", order(member("key", `"int"`, `"aliases":["id"]`, `"default":0`)), order(id), "TYPE_MISMATCH Order.key"},
		{"name and alias both match", order(member("key", `"string"`, `"aliases":["id"]`)), order(id, member("key", `"string"`)), "READER_FIELD_AMBIGUOUS Order.key"},
		{"renamed record", order(), record("Sale"), "NAME_MISMATCH Order"},
		{"full alias", `{"type":"record","name":"a.New","aliases":["b.Old"],"fields":[]}`, record("b.Old"), ""},
		{"alias in another namespace", `{"type":"record","name":"a.New","aliases":["Old"],"fields":[]}`, record("b.Old"), "NAME_MISMATCH New"},
		{"namespace in a union", `["null",` + record("a.R") + `]`, `["null",` + record("b.R") + `]`, ""},
		{"second branch with the name", `[` + record("a.R", id) + `,` + record("b.R") + `]`, record("a.R"), ""},
		{"missing symbol", enum(`["A"]`), enum(`["A","B"]`), "MISSING_ENUM_SYMBOLS Order.state"},
		{"enum default", enum(`["A"],"default":"A"`), enum(`["A","B"]`), ""},
		{"writer's enum default", enum(`["A"]`), enum(`["A","B"],"default":"A"`), "MISSING_ENUM_SYMBOLS Order.state"},
		{"fixed", `{"type":"fixed","name":"F","size":1}`, `{"type":"fixed","name":"F","size":2}`, "FIXED_SIZE_MISMATCH F"},
		{"lost branch", lines(`["null","int"]`), lines(`["null","int","string"]`), "MISSING_UNION_BRANCH Order.lines.price"},
		{"union to its widest branch", `"long"`, `["int","long"]`, ""},
		{"no longer nullable", lines(`"int"`), lines(`["null","int"]`), "TYPE_MISMATCH Order.lines.price"},
		{"field in a branch", `["null",` + order(id) + `]`, `["null",` + order() + `]`, "MISSING_UNION_BRANCH union; READER_FIELD_MISSING_DEFAULT_VALUE Order.id"},
		{"decimal scale", decimal("2"), decimal("4"), ""},
	} {
		var got []string
		for _, f := range mustParse(t, c.reader).Incompatibilities(mustParse(t, c.writer)) {
			got = append(got, f.Rule+" "+f.Path)
			assert.Contains(t, f.Detail, "writer", c.name)
		}
		assert.Equal(t, c.want, strings.Join(got, "; "), c.name)
	}
}

// doubling returns a schema whose value has 2^levels leaves.
func doubling(levels int, leaf string, attributes ...string) string {
	text := record("R0", member("leaf", leaf, attributes...))
	for i := range levels {
		text = record(fmt.Sprint("R", i+1), member("a", text, attributes...), member("b", fmt.Sprintf(`"R%d"`, i), attributes...))
	}
	return text
}

func TestSharedTypesAreComparedOnce(t *testing.T) {
	ints, longs := mustParse(t, doubling(80, `"int"`)), mustParse(t, doubling(80, `"long"`))
	assert.Empty(t, longs.Incompatibilities(ints))
	findings := ints.Incompatibilities(longs)
	require.Len(t, findings, format.MaxFindings)
	assert.Equal(t, "R80"+strings.Repeat(".a", 80)+".leaf", findings[0].Path)
}
