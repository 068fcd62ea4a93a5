package protobuf

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"strings"
	"testing"

	"github.com/bufbuild/protocompile/linker"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

func requireRoundTrip(t *testing.T, s *schema, message, document string) {
	t.Helper()
	payload, err := s.Encode([]byte(document), message, format.NoLimit)
	require.NoError(t, err)
	decoded, err := s.Decode(payload)
	require.NoError(t, err)
	require.Equal(t, document, string(decoded))
}

func fromHex(t testing.TB, text string) []byte {
	data, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	require.NoError(t, err)
	return data
}

const emptyOrder = `"order_id":"","by_sku":{},"flags":{},"lines":[],"status":"UNKNOWN"`

// records are in the form that Decode returns, which the Protobuf library can also read.
var records = []struct{ file, message, json string }{
	{"order.proto", "shop.v1.Order", `{` + emptyOrder + `}`},
	{"order.proto", "shop.v1.Order", `{"order_id":"<é>\"\n\u0001","by_sku":{"":{"count":0},"a":{"count":2}},"flags":{"-5":true,"7":false},` +
		`"lines":[{"count":1},{"count":0}],"note":"","cash":{"currency_code":"EUR","units":3,"nanos":0},"status":"REFUNDED","previous":{` + emptyOrder + `}}`},
	{"order.proto", "shop.v1.Order.Line", `{"count":-1}`},
	{"order.proto", "shop.v1.Scalars", `{"i32":-2147483648,"i64":-9223372036854775808,"u32":4294967295,"u64":18446744073709551615,` +
		`"s32":-2147483648,"s64":9223372036854775807,"f32":4294967295,"f64":9007199254740993,"sf32":-1,"sf64":-1,"f":0.1,"d":1e-7,"b":true,` +
		`"s":"x","raw":"+/8=","packed":[-1,0,1],"unpacked":[-0,1e+21,"Infinity","-Infinity"],"by_bool":{"false":77,"true":"PAID"}}`},
	{"order.proto", "shop.v1.Known", `{"time":"2024-01-31T12:00:00.500Z","duration":"-1.500s","mask":"id,user.firstName","count":9007199254740993,` +
		`"struct":{"a":[1,"x",true,null,{}],"b":[]},"value":null,"empty":{}}`},
	{"order.proto", "shop.v1.Known", `{"time":"1970-01-01T00:00:00Z","duration":"0s","mask":"","count":0,"struct":{},"value":0,"any":{}}`},
	{"order.proto", "shop.v1.Known", `{"any":{"@type":"type.googleapis.com/google.type.Money","currency_code":"EUR","units":1,"nanos":0}}`},
	{"order.proto", "shop.v1.Known", `{"any":{"@type":"type.googleapis.com/google.protobuf.Duration","value":"3s"}}`},
	{"legacy.proto", "Legacy", `{"id":"","level":"LOW","item":[{"count":0},{}],"right":{},"[marks]":[1,2],"[extra]":{}}`},
	{"editions.proto", "shop.Event", `{"plain":0,"tracked":0,"id":"","child":{"plain":1,"id":"c","expanded":[],"counts":{}},"expanded":[1,2],"counts":{"a":0}}`},
}

func TestRecordsAgreeWithTheLibrary(t *testing.T) {
	for _, r := range records {
		t.Run(r.message, func(t *testing.T) {
			s := mustParse(t, sample(t, r.file))
			types := linker.ResolverFromFile(compileSample(t, r.file).(linker.File))
			descriptor, err := types.FindDescriptorByName(protoreflect.FullName(r.message))
			require.NoError(t, err)
			want := dynamicpb.NewMessage(descriptor.(protoreflect.MessageDescriptor))
			require.NoError(t, protojson.UnmarshalOptions{Resolver: types}.Unmarshal([]byte(r.json), want))
			wire, err := proto.Marshal(want)
			require.NoError(t, err)
			standard, err := protojson.MarshalOptions{Resolver: types}.Marshal(want)
			require.NoError(t, err)

			payload, err := s.Encode([]byte(r.json), r.message, format.NoLimit)
			require.NoError(t, err)
			fromStandard, err := s.Encode(standard, r.message, format.NoLimit)
			require.NoError(t, err)
			require.Equal(t, payload, fromStandard)

			_, data, err := s.readIndexes(payload)
			require.NoError(t, err)
			require.Len(t, data, len(wire))
			got := want.New().Interface()
			require.NoError(t, proto.UnmarshalOptions{Resolver: types}.Unmarshal(data, got))
			gotJSON, err := protojson.MarshalOptions{Resolver: types}.Marshal(got)
			require.NoError(t, err)
			require.Equal(t, string(standard), string(gotJSON))

			decoded, err := s.Decode(append(payload[:len(payload)-len(data)], wire...))
			require.NoError(t, err)
			require.Equal(t, r.json, string(decoded))
		})
	}
}

// The bytes of a key choose its partition. proto.Marshal would write these fields as 4, 1, 3, 2.
func TestFieldsAreEncodedInNumberOrder(t *testing.T) {
	s := mustParse(t, `syntax = "proto2";
		message M { optional int32 c = 3; oneof o { int32 b = 2; } optional int32 a = 1; extensions 4; }
		extend M { optional int32 d = 4; }`)
	want := []byte{0}
	for number := protowire.Number(1); number <= 4; number++ {
		want = protowire.AppendVarint(protowire.AppendTag(want, number, protowire.VarintType), 7)
	}
	got, err := s.Encode([]byte(`{"[d]":7,"c":7,"b":7,"a":7}`), "", format.NoLimit)
	require.NoError(t, err)
	require.Equal(t, want, got)
}

func TestMessageIndexes(t *testing.T) {
	s := mustParse(t, proto3+`message A { map<int32, int32> m = 1; message N { int32 in_a = 1; } }
		message B { message N { int32 in_b = 1; } message C {} }`)
	for name, want := range map[string]string{"": "00", "A": "00", "shop.B": "02 02", "B.N": "04 02 00", ".shop.A.N": "04 00 02", "C": "04 02 02"} {
		payload, err := s.Encode([]byte("{}"), name, format.NoLimit)
		require.NoError(t, err)
		require.Equal(t, fromHex(t, want), payload, name)
	}
	for name, want := range map[string]string{"N": "ambiguous", "MEntry": `no message "MEntry"`} {
		_, err := s.Encode([]byte("{}"), name, format.NoLimit)
		require.ErrorContains(t, err, want)
	}
	for indexes, want := range map[string]string{
		"02 00":    `{"m":{}}`,
		"04 00 02": `{"in_a":0}`,
		"04 00 00": `{"in_a":0}`, // JavaScript does not count the map entry
	} {
		decoded, err := s.Decode(fromHex(t, indexes))
		require.NoError(t, err)
		require.Equal(t, want, string(decoded))
	}
	for _, indexes := range []string{"", "01", "02", "02 01", "02 04", "06 00 02 00", "fe ff ff ff ff ff ff ff 7f", "02 fe ff ff ff ff ff ff ff 7f"} {
		_, err := s.Decode(fromHex(t, indexes))
		require.ErrorContains(t, err, "indexes", indexes)
	}
}

func TestDecodeUnusualPayloads(t *testing.T) {
	s := mustParse(t, proto3+`import "google/protobuf/any.proto"; import "google/protobuf/timestamp.proto";
		message M { optional int32 n = 1; oneof o { string a = 2; M b = 3; } google.protobuf.Timestamp t = 4; google.protobuf.Any any = 5; }
		message L { repeated int32 list = 1; map<int32, int32> m = 2; }`)
	for _, c := range []struct{ name, payload, want string }{
		{"unknown field", "00 0801 7801", `{"n":1,"@unknown":"eAE="}`},
		{"nested unknown field", "00 1a02 7802", `{"b":{"@unknown":"eAI="}}`},
		{"wrong wire type", "00 0a00", `{"@unknown":"CgA="}`},
		{"last value wins", "00 0801 0802", `{"n":2}`},
		{"last member of a oneof wins", "00 1a02 0801 1200 1a00", `{"b":{}}`},
		{"messages merge", "00 1a02 0801 1a02 1200", `{"b":{"n":1,"a":""}}`},
		{"packed and unpacked", "0202 0801 0a02 0203 0804", `{"list":[1,2,3,4],"m":{}}`},
		{"incomplete map entries", "0202 1200 1202 0801 1202 1005", `{"list":[],"m":{"0":5,"1":0}}`},
		{"timestamp out of range", "00 2207 08 808080808020", `{"t":{"seconds":1099511627776,"nanos":0}}`},
		{"timestamp with an unknown field", "00 2202 7801", `{"t":{"seconds":0,"nanos":0,"@unknown":"eAE="}}`},
		{"Any of an unknown type", "00 2a06 0a0178 120101", `{"any":{"type_url":"x","value":"AQ=="}}`},
	} {
		t.Run(c.name, func(t *testing.T) {
			decoded, err := s.Decode(fromHex(t, c.payload))
			require.NoError(t, err)
			require.Equal(t, c.want, string(decoded))
			requireRoundTrip(t, s, map[bool]string{true: "L"}[strings.HasPrefix(c.payload, "02")], c.want)
		})
	}
	for payload, want := range map[string]string{
		"00 08":            "M: the payload is truncated",
		"00 0801 00":       "M: the payload is truncated",
		"00 12 ffffffff0f": "M: the payload is truncated",
		"00 1a03 1201ff":   "M.b.a: the string is not valid UTF-8",
		"0202 0a01 80":     "L.list: the packed values are truncated",
		"0202 1202 7801":   "L.m: a map entry",
	} {
		_, err := s.Decode(fromHex(t, payload))
		require.ErrorContains(t, err, want)
	}
	// The entry repeats its key with the wrong type, for which proto.Unmarshal panics.
	_, err := s.Decode(fromHex(t, "0202 1207 0801 0d00000000"))
	require.ErrorContains(t, err, "L.m: a map entry")
	_, err = mustParse(t, sample(t, "legacy.proto")).Decode([]byte{0})
	require.EqualError(t, err, "Legacy.id: the required field is missing")
}

// Stored records keep their decoded form, although an empty list means the same as an absent one.
func TestEmptyPackedExtensionIsShown(t *testing.T) {
	s := mustParse(t, sample(t, "legacy.proto"))
	for payload, want := range map[string]string{
		"00 0a00 a20600":          `{"id":"","item":[],"[marks]":[]}`,
		"00 0a00 a20600 a2060107": `{"id":"","item":[],"[marks]":[7]}`,
	} {
		decoded, err := s.Decode(fromHex(t, payload))
		require.NoError(t, err)
		require.Equal(t, want, string(decoded))
	}
}

func TestOwnDefinitionOfAWellKnownName(t *testing.T) {
	s := mustParse(t, `syntax = "proto3"; package google.protobuf; message Timestamp { string text = 7; }`)
	requireRoundTrip(t, s, "", `{"text":"now"}`)
}

func TestEncodeAcceptsOtherSpellings(t *testing.T) {
	s := mustParse(t, sample(t, "order.proto"))
	for _, c := range []struct{ message, json, same string }{
		{"Scalars", `{"i32":1.0,"i64":"12e2","u32":-0,"u64":0.5E1,"d":"1.5","raw":"-_8"}`, `{"i32":1,"i64":1200,"u64":5,"d":1.5,"raw":"+/8="}`},
		{"Order", "\ufeff{\r\n}\r\n", `{}`},
		{"Order", `{"orderId":"a","note":null,"lines":null,"card":null,"cash":{},"status":1}`, `{"order_id":"a","cash":{},"status":"SETTLED"}`},
		{"Known", `{"any":{"@type":"x/google.protobuf.Empty","value":{}}}`, `{"any":{"@type":"x/google.protobuf.Empty"}}`},
		{"Known", `{"time":"2024-01-31T13:00:00+01:00"}`, `{"time":{"seconds":1706702400}}`},
	} {
		got, err := s.Encode([]byte(c.json), c.message, format.NoLimit)
		require.NoError(t, err)
		want, err := s.Encode([]byte(c.same), c.message, format.NoLimit)
		require.NoError(t, err)
		require.Equal(t, want, got, c.json)
	}
}

func TestEncodeErrors(t *testing.T) {
	s := mustParse(t, sample(t, "order.proto"))
	for _, c := range []struct{ message, json, want string }{
		{"", `{"lines":[{},{"cuont":1}]}`, `Order.lines[1]: message shop.v1.Order.Line has no field "cuont"`},
		{"", `{"typo":null}`, `has no field "typo"`},
		{"", `{"by_sku":{"a":{"count":"x"}}}`, `Order.by_sku["a"].count: expected an integer of type int32, got "x"`},
		{"", `{"flags":{"x":true}}`, `Order.flags["x"]: expected an integer`},
		{"", `{"lines":[null]}`, "Order.lines[0]: expected an object"},
		{"", `{"status":"LOST"}`, `Order.status: expected a value of enum shop.v1.Status, got "LOST"`},
		{"", `{"card":"1","cash":{}}`, "oneof payment allows only one"},
		{"", `{"order_id":"a","orderId":"b"}`, "order_id is set twice"},
		{"", `{"@unknown":"CgA="}`, "field 1 is not unknown"},
		{"", `{"@unknown":"CA=="}`, "expected Protobuf fields"},
		{"", `[]`, "Order: expected an object"},
		{"", `{} {}`, "line 1, column 4"},
		{"", `{"note":`, "unexpected end"},
		{"", "{\"note\":\"\xff\"}", "UTF-8"},
		{"", strings.Repeat("[", 100000), "limit of 100"},
		{"Scalars", `{"i32":2147483648}`, "Scalars.i32"},
		{"Scalars", `{"u64":-1}`, "Scalars.u64"},
		{"Scalars", `{"i64":1.5}`, "Scalars.i64"},
		{"Scalars", `{"i64":1e999999999}`, "Scalars.i64"},
		{"Scalars", `{"f":1e39}`, "Scalars.f"},
		{"Scalars", `{"raw":"a b"}`, "Scalars.raw"},
		{"Known", `{"time":1706702400}`, "Known.time: expected a Timestamp such as"},
		{"Known", `{"count":"x"}`, "Known.count: expected an integer"},
		{"Known", `{"any":{"@type":"x/Missing"}}`, "Known.any.@type"},
	} {
		_, err := s.Encode([]byte(c.json), c.message, format.NoLimit)
		require.ErrorContains(t, err, c.want)
	}
	_, err := mustParse(t, sample(t, "legacy.proto")).Encode([]byte("{}"), "", format.NoLimit)
	require.EqualError(t, err, "Legacy.id: the required field is missing")
}

func TestRecordLimits(t *testing.T) {
	s := mustParse(t, proto3+"message M { repeated M m = 1; }")
	nested := func(depth int) string { return strings.Repeat(`{"m":[`, depth) + strings.Repeat("]}", depth) }
	requireRoundTrip(t, s, "", nested(format.MaxDepth))
	_, err := s.Encode([]byte(nested(format.MaxDepth+1)), "", format.NoLimit)
	require.ErrorContains(t, err, "limit of 100")
	var data []byte
	for range format.MaxDepth {
		data = protowire.AppendBytes([]byte{0x0a}, data)
	}
	_, err = s.Decode(append([]byte{0}, data...))
	require.ErrorContains(t, err, "nesting limit of 100")

	s = mustParse(t, fmt.Sprintf("%s message M { repeated M m = 1; int32 %s = 2; }", proto3, strings.Repeat("n", 10000)))
	_, err = s.Decode(append([]byte{0}, bytes.Repeat([]byte{0x0a, 0}, 1000)...))
	require.ErrorContains(t, err, "exceeds the limit of 1248676 bytes")
}
