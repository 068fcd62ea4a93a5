package jsonschema

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/formattest"
)

func TestCanonicalKeepsOrderAndNumbers(t *testing.T) {
	s := mustParse(t, "\uFEFF{ \"type\": \"number\",\r\n \"maximum\": 12345678901234567890.10, \"x\": {\"b\": \"<\\u00e9>\", \"a\": [2, 1]} }")
	assert.Equal(t, `{"type":"number","maximum":12345678901234567890.10,"x":{"b":"<é>","a":[2,1]}}`, s.Canonical())
	assert.Equal(t, `{"maximum":12345678901234567890.10,"type":"number","x":{"a":[2,1],"b":"<é>"}}`, s.Normalized())
}

func nestedObjects(levels int) string {
	return strings.Repeat(`{"properties":{"a":`, levels) + text + strings.Repeat("}}", levels)
}

func TestParseErrorsHavePositions(t *testing.T) {
	for schema, want := range map[string]string{
		`{"type":}`: "line 1, column 9: invalid character",
		`[]`:        "line 1, column 1: a schema must be an object or a boolean",

		`{"pattern":"(a"}`:           `line 1, column 12: pattern: "(a" is not a valid regex: missing closing )`,
		`{"$ref":"#/definitions/A"}`: `line 1, column 9: the target of $ref "#/definitions/A" does not exist`,
		`{"$ref":"#a"}`:              `line 1, column 9: the target of $ref "#a" does not exist`,
		`{"$ref":"other.json#/a"}`:   `line 1, column 9: $ref "other.json" is not among the references`,
		`{"$ref":"#"}`:               "line 1, column 1: the $ref leads back to itself",
		`{"maximum":1e999999999}`:    "line 1, column 12: the number 1e999999999 exceeds the limit",

		strings.ReplaceAll(doubling("allOf", maxStrays, text), "definitions", "$defs"): "limit of 1000 targets",
		nestedObjects(format.MaxDepth + 1):                                             "limit of 100 levels",
		`{}` + strings.Repeat(" ", format.MaxSchemaBytes):                              "the limit is 1048576",
		`{"allOf":[` + strings.Repeat("true,", maxSchemas) + `true]}`:                  "limit of 20000 objects",
		`{"pattern":"(` + strings.Repeat("ab", 1000) + `){1000}"}`:                     "instructions in total",
		`{"` + strings.Repeat("k", 1e5) + `":[` + strings.Repeat("1,", 100) + `1]}`:    "bytes in total",
	} {
		_, err := Language.Parse(schema, nil)
		assert.ErrorContains(t, err, want, "%.100s", schema)
	}
	mustParse(t, nestedObjects(format.MaxDepth))
	mustParse(t, strings.Repeat(`{"items":[],"additionalItems":`, format.MaxDepth)+text+strings.Repeat("}", format.MaxDepth))
}

func TestIdentityKeepsOrderAndScale(t *testing.T) {
	identity := func(schema string) string { return mustParse(t, schema).(format.Identifier).Identity() }
	for _, pair := range [][2]string{{"0.0001", "1e-4"}, {"1E+2", "1e2"}, {"-1.50", "-150e-2"}, {"15", "1.5e1"}, {"0", "-0"}} {
		assert.Equal(t, identity(`{"minimum":`+pair[0]+`}`), identity(`{"minimum": `+pair[1]+`}`))
	}
	for _, pair := range [][2]string{{"0.0001", "1.0e-4"}, {"100", "1e2"}, {"1", "1.0"}, {"1", "-1"}} {
		assert.NotEqual(t, identity(`{"minimum":`+pair[0]+`}`), identity(`{"minimum":`+pair[1]+`}`))
	}
	assert.NotEqual(t, identity(`{"type":"string","title":"a"}`), identity(`{"title":"a","type":"string"}`))
}

var validations = []struct{ schema, valid, invalid, want string }{
	{object(property("lines", typed("array", `"items":`+object(property("price", number))))),
		`{"lines":[{"price":1.50}]}`, `{"lines":[{},{"price":"1"}]}`, "lines[1].price: got string, want number"},
	{object(`"required":["id"]`), `{"id":1}`, `{}`, "missing property 'id'"},
	{object(closed), `{}`, `{"b":1,"a":1}`, "additional properties 'a', 'b' not allowed"},
	{combined("oneOf", null, text), `null`, `1`, "got number, want null or string"},
	{combined("oneOf", null, object(property("a", text))), `{"a":""}`, `{"a":1}`, "a: got number, want string"},
	{`{"enum":["a",1]}`, `1.0`, `"1"`, "value must be one of 'a', 1"},
	{`{"const":"a"}`, `"a"`, `"b"`, "value must be 'a'"},
	{`{"format":"date"}`, `"2024-01-31"`, `"today"`, `"today" is not a valid date`},
	{`{"maximum":9007199254740992}`, `9007199254740992`, `9007199254740993`, "maximum"},
	{number, `1e308`, `1e999999999`, "exceeds the limit"},
	{`{"pattern":"^\\u00e9+$"}`, `"éé"`, `"e"`, "does not match pattern"},
	{typed("string", `"pattern":"^(?!x)\\w++$"`), `"a"`, `1`, "want string"},
	{object(`"patternProperties":{"^(?=n)":` + number + `}`), `{"a":""}`, `1`, "want object"},
	{object(property("next", `{"$ref":"#"}`)), `{"next":{"next":{}}}`, `{"next":{"next":1}}`, "next.next: got number"},
	{`{}`, `[]`, strings.Repeat("[", 101) + strings.Repeat("]", 101), "limit of 100 levels"},

	{`{"items":[` + text + `],"prefixItems":[false]}`, `[""]`, `[1]`, "[0]: got number"},
	{`{` + draft4 + `,"minimum":1,"exclusiveMinimum":true}`, `2`, `1`, "exclusiveMinimum"},
	{`{` + draft19 + `,"unevaluatedProperties":false}`, `{}`, `{"a":1}`, "a: false schema"},
	{`{` + draft20 + `,"prefixItems":[true],"items":` + text + `}`, `[1,""]`, `[1,1]`, "[1]: got number"},
	{`{` + noNumber + `,"items":[` + text + `]}`, `[""]`, `[1]`, "[0]: got number"},
	{`{` + noNumber + `,"items":[{"$ref":"#a"}],"$defs":{"A":{"$anchor":"a","type":"string"}}}`, `[""]`, `[1]`, "[0]: got number"},
	{`{` + draft20 + `,"$dynamicRef":"sub#a","$defs":{"A":{"$id":"sub","$dynamicAnchor":"a","type":"string"}}}`, `""`, `1`, "want string"},
	{`{"items":[],"additionalItems":false}`, `[]`, `[1]`, "[0]: "},
	{`{"items":[],"additionalItems":` + text + `}`, `[""]`, `[1]`, "[0]: got number"},
	{object(property("a", `{"anyOf":[]}`)), `{}`, `{"a":1}`, "a: "},
	{`{` + draft4 + `,"properties":{"a":true,"b":false}}`, `{"a":1}`, `{"b":1}`, "b: "},
	{`{` + draft19 + `,"properties":{"a":{"$id":"#/properties/a","type":"string"}}}`, `{"a":""}`, `{"a":1}`, "a: got number"},
	{`{"items":{"$ref":"#/$defs/A"},"definitions":{"A":` + text + `}}`, `[""]`, `[1]`, "[0]: got number"},
	{`{"items":{"$id":"urn:a","items":{"$ref":"#/definitions/A"}},"definitions":{"A":` + text + `}}`, `[[""]]`, `[[1]]`, "[0][0]: got number"},
	{`{"$ref":"#/components/title","components":{"title":{"type":["string","string"],"minLength":-1}}}`, `""`, `1`, "want string"},
	{`{"$ref":"http://json-schema.org/draft-07/schema#"}`, text, `{"minimum":""}`, "minimum: got string"},
	{`{"$ref":"https://json-schema.org/draft/2020-12/schema"}`, text, `{"items":{"minimum":""}}`, "items.minimum: got string"},
}

func TestEncodeValidates(t *testing.T) {
	for _, c := range validations {
		s := mustParse(t, c.schema)
		payload, err := s.Encode([]byte(" "+strings.ReplaceAll(c.valid, `":`, "\" :\n")), "", format.NoLimit)
		assert.NoError(t, err, c.schema)
		assert.Equal(t, c.valid, string(payload))
		_, err = s.Encode([]byte(c.invalid), "", format.NoLimit)
		assert.ErrorContains(t, err, c.want, c.schema)
	}
}

func TestDecodeChecksOnlyTheSyntax(t *testing.T) {
	s := mustParse(t, text)
	got, err := s.Decode([]byte(`{"a": 1}`))
	require.NoError(t, err)
	assert.Equal(t, `{"a": 1}`, string(got))
	for _, payload := range []string{``, `{} x`, "\"\xff\"", strings.Repeat("[", 101) + strings.Repeat("]", 101)} {
		_, err := s.Decode([]byte(payload))
		assert.ErrorContains(t, err, "line 1")
	}
}

func TestValidationIsLimited(t *testing.T) {
	// Only the $dynamicRef leads to the costly schema.
	costly := strings.Replace(doubling("allOf", 45, text), `{`, `{"$dynamicAnchor":"x",`, 1)
	dynamic := `{` + draft20 + `,"$ref":"urn:inner","$defs":{"a":` + strings.ReplaceAll(costly, "#/", "#/$defs/a/") +
		`,"b":{"$id":"urn:inner","$dynamicRef":"#x","$defs":{"x":{"$dynamicAnchor":"x"}}}}}`
	for schema, want := range map[string]string{
		doubling("allOf", 45, text):       "steps for a document",
		doubling("oneOf", 45, number):     "steps for a document",
		dynamic:                           "steps for a document",
		doubling("anyOf", 80, text):       "limit of 100 levels",
		combined("allOf", `{"$ref":"#"}`): "in a cycle",
	} {
		_, err := mustParse(t, schema).Encode([]byte(`""`), "", format.NoLimit)
		assert.ErrorContains(t, err, want, "%.100s", schema)
	}
}

func TestConcurrentUse(t *testing.T) {
	schema := object(`"patternProperties":{"^a":{"enum":[1]}}`, property("b", `{"$ref":"b"}`))
	reference := format.Reference{Name: "b", Schema: mustParse(t, text)}
	s, other := mustParse(t, schema, reference), mustParse(t, schema, reference)
	var group sync.WaitGroup
	for range 4 {
		group.Go(func() {
			_, err := s.Encode([]byte(`{"a":1,"b":""}`), "", format.NoLimit)
			assert.NoError(t, err)
			assert.Empty(t, s.Incompatibilities(other))
		})
	}
	group.Wait()
}

func TestReferences(t *testing.T) {
	order := func(amount string) format.Schema {
		money := mustParse(t, `{"$id":"https://shop.example/money","definitions":{"Amount":`+amount+`}}`)
		paid := mustParse(t, object(property("sum", `{"$ref":"../money.json#/definitions/Amount"}`)), format.Reference{Name: "../money.json", Schema: money})
		refunded := mustParse(t, object(property("sum", `{"$ref":"https://shop.example/money#/definitions/Amount"}`)), format.Reference{Name: "Money", Schema: money})
		return mustParse(t, object(`"$id":"https://shop.example/v1/order"`, `"properties":{"paid":{"$ref":"./paid.json"},"refunded":{"$ref":"Refunded Event"}}`),
			format.Reference{Name: "paid.json", Schema: paid}, format.Reference{Name: "Refunded Event", Schema: refunded})
	}
	integers, numbers := order(integer), order(number)
	for _, field := range []string{"paid", "refunded"} {
		document := []byte(`{"` + field + `":{"sum":1.5}}`)
		_, err := numbers.Encode(document, "", format.NoLimit)
		assert.NoError(t, err)
		_, err = integers.Encode(document, "", format.NoLimit)
		assert.ErrorContains(t, err, field+".sum: got number, want integer")
	}
	assert.Empty(t, numbers.Incompatibilities(integers))
	findings := integers.Incompatibilities(numbers)
	require.Len(t, findings, 2)
	assert.Equal(t, "refunded.sum", findings[1].Path)

	_, err := Language.Parse(`{"$ref":"order#/nothing"}`, []format.Reference{{Name: "order", Schema: numbers}})
	assert.ErrorContains(t, err, `line 1, column 9: the target of $ref "order#/nothing" does not exist`)
}

func TestReferencesAreLimited(t *testing.T) {
	s := mustParse(t, text)
	const link = `{"items":{"$ref":"previous"}}`
	for range format.MaxReferences {
		s = mustParse(t, link, format.Reference{Name: "previous", Schema: s})
	}
	_, err := s.Encode([]byte(`[[]]`), "", format.NoLimit)
	assert.NoError(t, err)
	_, err = Language.Parse(link, []format.Reference{{Name: "previous", Schema: s}})
	assert.ErrorContains(t, err, "limit of 1000")
}

func TestRefReadsNoFileAndNoServer(t *testing.T) {
	file := filepath.Join(t.TempDir(), "schema.json")
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		fmt.Fprint(w, text)
	}))
	defer server.Close()
	path := "/" + strings.TrimPrefix(filepath.ToSlash(file), "/")
	for _, address := range []string{path, "file://" + path, server.URL + "/schema.json"} {
		for _, schema := range []string{
			`{"$ref":"%s"}`,
			`{"$id":"%s","items":{"$ref":"?again"}}`,
			`{` + draft20 + `,"$dynamicRef":"%s"}`,
			`{` + draft19 + `,"$recursiveRef":"%s"}`,
			`{"$ref":"#/default","default":{"$ref":"%s"}}`,
		} {
			_, err := Language.Parse(fmt.Sprintf(schema, address), nil)
			assert.ErrorContains(t, err, "not among the references", "%s with %s", schema, address)
		}
		mustParse(t, `{"$schema":"`+address+`"}`)
	}
	assert.Zero(t, requests.Load())
}

func TestNames(t *testing.T) {
	needs, _, err := Language.Names(`{"$id":"https://shop.example/order","allOf":[{"$ref":"b.json#/x"},{"$ref":"a.json"},{"$ref":"b.json"},
		{"$ref":"#/x"},{"$ref":"order#/x"},{"$ref":"http://json-schema.org/draft-07/schema#"}],
		"properties":{"default":{"$ref":"c.json"}},"default":{"$ref":"data.json"}}`)
	require.NoError(t, err)
	assert.Equal(t, []string{"a.json", "b.json", "c.json"}, needs)
}

func FuzzSchema(f *testing.F) {
	for _, p := range formattest.RecordedPairs(f) {
		f.Add(p.Old, p.New, []byte(`{"id":"a"}`))
	}
	for _, c := range validations {
		f.Add(c.schema, doubling("oneOf", 2, `{"$ref":"r"}`), []byte(c.invalid))
	}
	f.Fuzz(func(t *testing.T, first, second string, document []byte) {
		var references []format.Reference
		for _, schema := range []string{first, second} {
			s, err := Language.Parse(schema, references)
			if require.NotErrorIs(t, err, errLibrary); err != nil {
				return
			}
			again := mustParse(t, s.Canonical(), references...)
			require.Equal(t, s.Canonical(), again.Canonical())
			require.Empty(t, s.Incompatibilities(again))
			require.Equal(t, validate(s) == nil, validate(again) == nil)
			for _, r := range references {
				require.Equal(t, s.Incompatibilities(r.Schema), again.Incompatibilities(r.Schema))
			}
			payload, err := s.Encode(document, "", format.NoLimit)
			if require.NotErrorIs(t, err, errLibrary); err == nil {
				_, err = s.Decode(payload)
				require.NoError(t, err)
			}
			references = append(references, format.Reference{Name: "r", Schema: s})
		}
	})
}

func BenchmarkParse(b *testing.B) {
	for _, n := range []int{10, 1000, 10_000} {
		var properties []string
		for i := range n {
			properties = append(properties, fmt.Sprintf(`"field%d":%s`, i, text))
		}
		schema := object(`"properties":{` + strings.Join(properties, ",") + `}`)
		b.Run(fmt.Sprint(n, "fields"), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				mustParse(b, schema)
			}
		})
	}
}
