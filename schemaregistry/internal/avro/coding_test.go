package avro

import (
	"encoding/binary"
	"encoding/hex"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

func unhex(t testing.TB, text string) []byte {
	data, err := hex.DecodeString(text)
	require.NoError(t, err)
	return data
}

func assertEncodes(t *testing.T, s format.Schema, document, payload string) {
	t.Helper()
	got, err := s.Encode([]byte(document), "", format.NoLimit)
	if assert.NoError(t, err, document) {
		assert.Equal(t, payload, hex.EncodeToString(got), document)
	}
}

// assertCodes checks both directions.
func assertCodes(t *testing.T, s format.Schema, document, payload string) {
	t.Helper()
	assertEncodes(t, s, document, payload)
	got, err := s.Decode(unhex(t, payload))
	if assert.NoError(t, err, document) {
		assert.Equal(t, document, string(got))
	}
}

func logical(kind, name string) string { return `{"type":"` + kind + `","logicalType":"` + name + `"}` }

const (
	price   = `{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}`
	state   = `{"type":"enum","name":"State","symbols":["NEW","PAID"]}`
	intMap  = `{"type":"map","values":"int"}`
	nulls   = `{"type":"array","items":"null"}`
	linked  = `{"type":"record","name":"L","fields":[{"name":"next","type":["null","L"]}]}`
	twoKeys = `[{"type":"record","name":"x.A","fields":[{"name":"id","type":"int"}]},{"type":"record","name":"x.B","fields":[{"name":"id","type":"int"}]}]`
)

// The payloads follow the section "Binary Encoding" of the Avro specification.
var codings = []struct{ schema, document, payload string }{
	{`"null"`, `null`, ""},
	{`"boolean"`, `true`, "01"},
	{`"int"`, `-64`, "7f"},
	{`"long"`, `9223372036854775807`, "feffffffffffffffff01"},
	{`"float"`, `0.1`, "cdcccc3d"},
	{`"double"`, `1.5`, "000000000000f83f"},
	{`"double"`, `"NaN"`, "000000000000f87f"},
	{`"float"`, `"-Infinity"`, "000080ff"},
	{`"string"`, `"<é\n"`, "083cc3a90a"},
	{`["bytes"]`, `"a\u0000\u00FF"`, "00066100ff"},
	{`{"type":"fixed","name":"F","size":2}`, `"ab"`, "6162"},
	{state, `"PAID"`, "02"},
	{`{"type":"array","items":"long"}`, `[3,27]`, "04063600"},
	{nulls, `[null,null]`, "0400"},
	{intMap, `{"a":1,"b":2,"c":3}`, "0602610202620402630600"},
	{intMap, `{}`, "00"},
	{record("R", member("a", `"long"`), member("b", `"string"`)), `{"a":27,"b":"foo"}`, "3606666f6f"},
	{linked, `{"next":{"next":null}}`, "0200"},

	{`[` + price + `]`, `12.30`, "000404ce"},
	{`{"type":"fixed","name":"F","size":3,"logicalType":"decimal","precision":6}`, `-2`, "fffffe"},
	{`{"type":"bytes","logicalType":"decimal","precision":2000000000,"scale":2000000000}`, `"a"`, "61"},
	{`{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}`, `"00112233-4455-6677-8899-aabbccddeeff"`, "00112233445566778899aabbccddeeff"},
	{logical("long", "timestamp-millis"), `1000`, "d00f"},

	// Confluent's serializers write bytes at the top without a length, whatever the logical type.
	{`"bytes"`, `"a\u0000\u00FF"`, "6100ff"},
	{`"bytes"`, `""`, ""},
	{`"bytes"`, `"` + strings.Repeat("a", 64) + `"`, strings.Repeat("61", 64)},
	{price, `12.30`, "04ce"},
	{price, `0.00`, "00"},
	{price, `-0.01`, "ff"},
	{price, `1.28`, "0080"},
	{price, `-1.28`, "80"},

	{`["null","string"]`, `null`, "00"},
	{`["null","string"]`, `"a"`, "020261"},
	{`["string","null"]`, `null`, "02"},
	{`["int","long"]`, `1`, "0002"},
	{`["int","long"]`, `{"long":1}`, "0202"},
	{`["int","long"]`, `4294967296`, "028080808020"},
	{`["float","double"]`, `0.1234567890123`, "0284e94637dd9abf3f"},
	{`["string",` + state + `]`, `{"State":"NEW"}`, "0200"},
	{`[` + state + `,"string"]`, `"OLD"`, "02064f4c44"},
	{`[` + logical("int", "date") + `,"string"]`, `"1970-01-02"`, "0214313937302d30312d3032"},
	{`["double","string"]`, `{"double":"NaN"}`, "00000000000000f87f"},
	{`["int",` + intMap + `]`, `{"a":1}`, "020202610200"},
	{`["int",` + intMap + `]`, `{"map":{"int":1}}`, "020206696e740200"},
	{`[` + nulls + `,` + intMap + `]`, `{}`, "0200"},
	{`["string",` + logical("int", "date") + `,` + price + `]`, `1`, "0202"},
	{twoKeys, `{"id":1}`, "0002"},
	{twoKeys, `{"x.B":{"id":1}}`, "0202"},
	{`[` + record("A", member("x", `"int"`, `"default":0`)) + `,` + record("B") + `]`, `{}`, "02"},
}

func TestDecodeAndEncode(t *testing.T) {
	for _, c := range codings {
		assertCodes(t, mustParse(t, c.schema), c.document, c.payload)
	}
}

func TestDecodeReadsBlocksAndSortsMaps(t *testing.T) {
	got, err := mustParse(t, intMap).Decode(unhex(t, "0106026204"+"02026102"+"00"))
	require.NoError(t, err)
	assert.Equal(t, `{"a":1,"b":2}`, string(got))
}

func TestEncodeAcceptsOtherForms(t *testing.T) {
	for _, c := range []struct{ schema, document, payload string }{
		{`["null","string"]`, `{"string":"a"}`, "020261"},
		{twoKeys, `{"B":{"id":1}}`, "0202"},
		{`"int"`, ` 1.0e1 `, "14"},
		{price, `"12.3"`, "04ce"},
		{logical("int", "date"), `"1969-12-31"`, "01"},
		{logical("int", "date"), `"1970-01-02T00:30:00+02:00"`, "02"},
		{logical("int", "time-millis"), `"00:00:01"`, "d00f"},
		{`["null",` + logical("long", "timestamp-millis") + `]`, `"1970-01-01T01:00:01.0009+01:00"`, "02d00f"},
		{logical("long", "timestamp-micros"), `"1970-01-01T00:00:00.001Z"`, "d00f"},
		{logical("long", "local-timestamp-millis"), `"1970-01-01T00:00:01"`, "d00f"},
		{record("R", member("a", `["string","null"]`, `"default":null`), member("b", price, `"default":"\u00ff"`),
			member("c", record("C", member("d", `"int"`, `"default":1`)), `"default":{}`)), `{}`, "0202ff02"},
	} {
		assertEncodes(t, mustParse(t, c.schema), c.document, c.payload)
	}
}

func TestPresent(t *testing.T) {
	millis, date := logical("long", "timestamp-millis"), logical("int", "date")
	for _, c := range []struct{ schema, decoded, want string }{
		{millis, `1772359200000`, `"2026-03-01T10:00:00Z"`},
		{millis, `-1`, `"1969-12-31T23:59:59.999Z"`},
		{logical("long", "timestamp-micros"), `1`, `"1970-01-01T00:00:00.000001Z"`},
		{logical("long", "timestamp-nanos"), `-9223372036854775808`, `"1677-09-21T00:12:43.145224192Z"`},
		{logical("long", "local-timestamp-millis"), `1500`, `"1970-01-01T00:00:01.5"`},
		{date, `-1`, `"1969-12-31"`},
		{logical("int", "time-millis"), `86399999`, `"23:59:59.999"`},
		{logical("long", "time-micros"), `0`, `"00:00:00"`},
		{price, `12.30`, `12.30`},
		{`["null",` + date + `]`, `1`, `"1970-01-02"`},
		{`["string",` + date + `]`, `1`, `{"int":"1970-01-02"}`},
		{`[` + date + `,` + millis + `]`, `{"long":0}`, `{"long":"1970-01-01T00:00:00Z"}`},
		// These have no text.
		{millis, `253402300800000`, `253402300800000`},
		{millis, `-9223372036854775808`, `-9223372036854775808`},
		{date, `2147483647`, `2147483647`},
		{logical("int", "time-millis"), `86400000`, `86400000`},
		{logical("int", "time-millis"), `-1`, `-1`},
		{logical("int", "timestamp-millis"), `1`, `1`},
	} {
		s := mustParse(t, c.schema)
		payload, err := s.Encode([]byte(c.decoded), "", format.NoLimit)
		require.NoError(t, err)
		got, err := s.(format.Presenter).Present(payload)
		require.NoError(t, err)
		assert.Equal(t, c.want, string(got))
		assertEncodes(t, s, c.want, hex.EncodeToString(payload))
	}
}

func TestEncodeErrorsNameTheField(t *testing.T) {
	order := record("Order", member("lines", `{"type":"array","items":["null",`+record("Line", member("price", price))+`]}`))
	for _, c := range []struct{ schema, document, want string }{
		{order, `{}`, `Order: missing field "lines"`},
		{order, `{"lines":[{"prize":1}]}`, `Order.lines[0]: unknown field "prize"`},
		{order, `{"lines":[null,{"price":1.234}]}`, "Order.lines[1].price: 1.234 does not fit a decimal with precision 6 and scale 2"},
		{order, `{"lines":[{"price":10000}]}`, "does not fit a decimal"},
		{order, `{"lines":[{"price":1e999999999}]}`, "limit of 1000"},
		{order, `{"lines":[7]}`, "Order.lines[0]: expected [null, Line], got 7"},
		{order, `{"lines":[}`, "line 1, column 11"},
		{twoKeys, `{"id":"x"}`, `A.id: expected int, got "x"`},
		{intMap, `{"a":1.5}`, `["a"]: expected int, got 1.5`},
		{`"int"`, `2147483648`, "out of range"},
		{`"long"`, `9223372036854775808`, "out of range"},
		{`"double"`, `1e999999999`, "out of range"},
		{state, `"OLD"`, `"OLD" is not a symbol of enum State (NEW, PAID)`},
		{`"bytes"`, `"€"`, "U+20AC"},
		{`{"type":"fixed","name":"F","size":2147483647}`, `""`, "needs 2147483647 bytes"},
		{logical("long", "timestamp-nanos"), `"9999-01-01T00:00:00Z"`, "out of range"},
		{logical("long", "timestamp-millis"), `"yesterday"`, "2024-01-31T13:30:00Z"},
		{record("R", member("f", `"string"`, `"default":null`)), `{}`, "R.f: the field is missing, and its default cannot be used"},
		{record("R", member("f", `"R"`, `"default":{}`)), `{}`, "limit of 100 levels"},
		{doubling(80, intMap, `"default":{}`), `{}`, "steps for a document of this size"},
		{linked, strings.Repeat(`{"next":`, 101) + "null" + strings.Repeat("}", 101), "limit of 100 levels"},
	} {
		_, err := mustParse(t, c.schema).Encode([]byte(c.document), "", format.NoLimit)
		if assert.ErrorContains(t, err, c.want, c.document) {
			assert.Less(t, len(err.Error()), 1000)
		}
	}
}

func TestDecodeRejectsBadPayloads(t *testing.T) {
	billions := hex.EncodeToString(binary.AppendVarint(nil, 5e9))
	for _, c := range []struct{ schema, payload, want string }{
		{`"int"`, "0200", "1 bytes after the value"},
		{`"int"`, billions, "out of range"},
		{`"long"`, strings.Repeat("ff", 11), "more than 64 bits"},
		{`"boolean"`, "02", "not a boolean"},
		{record("R", member("f", `"string"`)), billions, "R.f: the payload ends too early"},
		{`"string"`, "01", "negative"},
		{`"string"`, "02ff", "UTF-8"},
		{state, "04", "index 2 is out of range"},
		{`[]`, "00", "index 0 is out of range"},
		{price, "7fffffff", "its precision is 6"},
		{`{"type":"fixed","name":"F","size":2147483647}`, "00", "ends too early"},
		{nulls, billions + "00", "limit of 4096 items"},
		{doubling(80, `"null"`), "", "exceeds the limit of 1048576 bytes"},
		{record("R", member("f", `"R"`)), "", "limit of 100 levels"},
		{linked, strings.Repeat("02", 100) + "00", "limit of 100 levels"},
	} {
		_, err := mustParse(t, c.schema).Decode(unhex(t, c.payload))
		assert.ErrorContains(t, err, c.want, "%.100s", c.schema)
	}
}

// Only the last field tells the two records apart, so each level tries its subtree twice.
func TestNestedUnionsAreMatchedOnce(t *testing.T) {
	b := record("B", member("next", `["null","A","B"]`), member("tag", `"string"`))
	s := mustParse(t, record("A", member("next", `["null","A",`+b+`]`), member("tag", `"int"`)))
	const levels = format.MaxDepth - 1
	document := strings.Repeat(`{"next":`, levels+1) + "null" + strings.Repeat(`,"tag":""}`, levels) + `,"tag":0}`
	assertCodes(t, s, document, strings.Repeat("04", levels)+strings.Repeat("00", levels+2))
	readings, err := s.(format.Comparer).Readings([]byte(document))
	require.NoError(t, err)
	assert.Len(t, readings, 1)
}

func TestAlternativeNeedsTheShortestLength(t *testing.T) {
	s := mustParse(t, price).(*schema)
	require.Equal(t, "12.30", string(s.Alternative(unhex(t, "0404ce"))))
	// These are -327.68 and -82575.35, which start like the lengths 0 and 1 with a padding byte.
	require.Nil(t, s.Alternative(unhex(t, "8000")))
	require.Nil(t, s.Alternative(unhex(t, "820001")))
}
