package schemaregistry_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

const (
	millis  = `{"type":"long","logicalType":"timestamp-millis"}`
	micros  = `{"type":"long","logicalType":"timestamp-micros"}`
	decimal = `{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}`
)

// avroRecord returns a record with pairs of a field's name and what follows its "type".
func avroRecord(name string, fields ...string) string {
	var list []string
	for i := 0; i < len(fields); i += 2 {
		list = append(list, fmt.Sprintf(`{"name":%q,"type":%s}`, fields[i], fields[i+1]))
	}
	return fmt.Sprintf(`{"type":"record","name":%q,"fields":[%s]}`, name, strings.Join(list, ","))
}

type expect func(...fk.Record) fk.Expectation

// attach returns a topic whose keys or values have a schema.
func attach(t testing.TB, part, kind, schema string) *fk.TopicHandle {
	k := fk.Start(t, fk.Topic("orders", 1))
	registry := schemaregistry.Start(t, k)
	mustRegister(t, registry, "orders-"+part, kind, schema)
	return registry.Attach(k.Topic("orders"))
}

func failure(t *testing.T, topic *fk.TopicHandle, want fk.Expectation) string {
	return faketb.Run(t, func(tb testing.TB) { topic.RequireRecords(tb, want) })
}

// checkMatching writes a record, and tries each kind of expectation with each pattern.
func checkMatching(t *testing.T, topic *fk.TopicHandle, written fk.Record, same, different []fk.Record) {
	t.Helper()
	require.NoError(t, topic.Produce(written, written))
	for _, order := range []expect{fk.InOrder, fk.PerKey, fk.AnyOrder, fk.AtLeastOnce} {
		for _, p := range different {
			require.Contains(t, failure(t, topic, order(p)), "wanted", "%s matches %s", p, written)
		}
	}
	for _, p := range same {
		require.Contains(t, failure(t, topic, fk.AtMostOnce(p)), "1 duplicate", "%s differs from %s", p, written)
	}
	for _, p := range different {
		require.Regexp(t, "^$|cannot check: the expected .* matches nothing", failure(t, topic, fk.AtMostOnce(p)))
	}
	for _, order := range []expect{fk.InOrder, fk.PerKey, fk.AnyOrder} {
		for _, p := range same {
			require.NoError(t, topic.Produce(written))
			topic.RequireRecords(t, order(p))
		}
	}
}

func TestSpellingsOfAValueMatch(t *testing.T) {
	t.Parallel()
	type list = []string
	logical := func(kind, name string) string { return `{"type":"` + kind + `","logicalType":"` + name + `"}` }
	twins := `[` + avroRecord("x.A", "id", `"int"`) + `,` + avroRecord("x.B", "id", `"int"`) + `]`
	events := `[` + avroRecord("A", "at", millis, "a", `"int","default":0`) + `,` + avroRecord("B", "at", micros, "b", `"int","default":0`) + `]`
	// The first spelling is written. `date -u -d 2026-03-01T10:00:00Z +%s` prints 1772359200.
	for _, c := range []struct {
		kind, typ       string
		same, different list
	}{
		{"AVRO", millis, list{`"2026-03-01T10:00:00Z"`, `1772359200000`, `"2026-03-01T12:00:00.000+02:00"`, `"2026-03-01T10:00:00.0009Z"`},
			list{`"2026-03-01T10:00:00.001Z"`, `"2026-03-01T10:00:00+02:00"`, `1772359200`, `"1772359200000"`, `"today"`}},
		{"AVRO", micros, list{`1772359200000001`, `"2026-03-01T10:00:00.000001Z"`}, list{`"2026-03-01T10:00:00Z"`}},
		{"AVRO", millis, list{`9223372036854775807`}, list{`9223372036854775806`}},
		{"AVRO", logical("long", "local-timestamp-millis"), list{`"2026-03-01T10:00:00"`, `1772359200000`}, list{`"2026-03-01T10:00:01"`}},
		{"AVRO", logical("int", "date"), list{`"1969-12-31"`, `-1`}, list{`"1970-01-01"`, `1`}},
		{"AVRO", logical("int", "time-millis"), list{`"00:00:01.50"`, `1500`}, list{`"00:00:01"`, `86401500`}},
		{"AVRO", decimal, list{`"12.3"`, `12.30`, `"1.23e1"`}, list{`"12.31"`, `12.301`, `"12.301"`, `1230`}},
		{"AVRO", `{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}`,
			list{`"00112233-4455-6677-8899-AABBCCDDEEFF"`, `"00112233-4455-6677-8899-aabbccddeeff"`}, list{`"00112233-4455-6677-8899-AABBCCDDEEF0"`}},
		{"AVRO", `"float"`, list{`16777217`, `16777216`}, list{`16777218`}},
		{"AVRO", `"double"`, list{`9007199254740993`, `9007199254740992`}, list{`9007199254740994`}},
		{"AVRO", `"long"`, list{`9007199254740993`}, list{`9007199254740992`, `"9007199254740993"`}},
		{"AVRO", `"string"`, list{`"2026-03-01T10:00:00Z"`}, list{`"2026-03-01T12:00:00+02:00"`}},
		{"AVRO", `["null",` + millis + `]`, list{`{"long":"1970-01-01T00:00:01Z"}`, `1000`, `{"long":1000}`}, list{`null`, `{"long":1}`, `{"int":1000}`}},
		{"AVRO", `["int","long"]`, list{`{"int":1}`, `1`}, list{`{"long":1}`}},
		{"AVRO", `["int","long"]`, list{`{"long":1}`}, list{`{"int":1}`, `1`}},
		{"AVRO", `["string","long"]`, list{`{"string":"x"}`, `"x"`}, list{`{"long":"x"}`}},
		{"AVRO", `["string",` + millis + `]`, list{`1000`, `{"long":"1970-01-01T00:00:01Z"}`}, list{`"1970-01-01T00:00:01Z"`}},
		{"AVRO", twins, list{`{"B":{"id":1}}`, `{"x.B":{"id":1}}`}, list{`{"A":{"id":1}}`, `{"B":{"id":2}}`}},
		{"AVRO", twins, list{`{"A":{"id":1}}`, `{"id":1}`}, list{`{"B":{"id":1}}`}},
		{"AVRO", events, list{`{"B":{"at":1000}}`, `{"at":"1970-01-01T00:00:00.001Z","b":0}`}, list{`{"A":{"at":1}}`, `{"at":1,"b":0}`}},
		{"AVRO", `["int",{"type":"map","values":{"type":"array","items":` + decimal + `}}]`,
			list{`{"map":{"a":["1"]}}`, `{"a":[1]}`}, list{`{"a":["2"]}`, `{"b":["1"]}`, `{"a":[]}`}},
		{"AVRO", avroRecord("D", "at", millis, "n", `"int","default":7`),
			list{`{"at":"1970-01-01T00:00:01Z"}`, `{"at":1000,"n":7}`}, list{`{"at":1000,"n":0}`, `{"at":1000,"m":7}`}},
		{"PROTOBUF", `int64`, list{`"12"`, `12`}, list{`"13"`}},
		{"PROTOBUF", `float`, list{`16777217`, `16777216`}, list{`16777218`}},
		{"PROTOBUF", `State`, list{`1`, `"PAID"`}, list{`0`, `"NEW"`}},
		{"PROTOBUF", `bytes`, list{`"-_8"`, `"+/8="`}, list{`"-_4"`}},
		{"PROTOBUF", `google.protobuf.Timestamp`, list{`"2026-03-01T12:00:00+02:00"`, `"2026-03-01T10:00:00.000Z"`}, list{`"2026-03-01T12:00:00Z"`}},
		{"PROTOBUF", `Line`, list{`{"unitPrice":"1"}`, `{"unit_price":1,"n":0}`}, list{`{"unitPrice":2}`, `{"unitPrice":1,"n":1}`}},
	} {
		schema := avroRecord("R", "f", c.typ)
		if c.kind == "PROTOBUF" {
			schema = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; message R { ` + c.typ + ` f = 1; }
				enum State { NEW = 0; PAID = 1; } message Line { int64 unit_price = 1; int32 n = 2; }`
		}
		for part, patterns := range map[string]func(document string) []fk.Record{
			"value": func(d string) []fk.Record { return []fk.Record{fk.JSON(d).WithKey("k"), fk.JSONSubset(d).WithKey("k")} },
			"key":   func(d string) []fk.Record { return []fk.Record{fk.KV(d, "{}"), fk.JSONSubset("{}").WithKey(d)} },
		} {
			all := func(values list) (records []fk.Record) {
				for _, v := range values {
					records = append(records, patterns(`{"f":`+v+`}`)...)
				}
				return records
			}
			t.Run(part, func(t *testing.T) {
				checkMatching(t, attach(t, part, c.kind, schema), all(c.same)[0], all(c.same), all(c.different))
			})
		}
	}
}

func TestOmittedFieldsMeanTheirDefaultsOnlyInJSON(t *testing.T) {
	t.Parallel()
	for kind, schema := range map[string]string{"AVRO": orderV2, "PROTOBUF": orderProto} {
		checkMatching(t, attach(t, "value", kind, schema), fk.KV("k", `{"id":"o1","cents":5}`),
			[]fk.Record{fk.JSONSubset(`{"id":"o1"}`).WithKey("k")}, []fk.Record{fk.JSON(`{"id":"o1"}`).WithKey("k")})
	}
}

func TestAProtobufSubsetAcceptsOtherSpellings(t *testing.T) {
	t.Parallel()
	topic := attach(t, "value", "PROTOBUF", `syntax = "proto3"; message R { int64 unit_price = 1; int32 n = 2; }`)
	checkMatching(t, topic, fk.KV("k", `{"unit_price":1,"n":5}`),
		[]fk.Record{fk.JSONSubset(`{"unitPrice":"1"}`).WithKey("k")}, []fk.Record{fk.JSONSubset(`{"unitPrice":"2"}`).WithKey("k")})
}

func TestNullInAProtobufSubsetDoesNotMatchASetField(t *testing.T) {
	t.Parallel()
	topic := attach(t, "value", "PROTOBUF", `syntax = "proto3"; message R { int32 id = 1; optional string note = 2; }`)
	unset := fk.JSONSubset(`{"id":1,"note":null}`)
	require.NoError(t, topic.Produce(fk.JSON(`{"id":1,"note":"a"}`)))
	require.Contains(t, failure(t, topic, fk.AnyOrder(unset)), "$.note")
	require.NoError(t, topic.Produce(fk.JSON(`{"id":1,"note":null}`)))
	require.Equal(t, int64(1), topic.AwaitMatches(t, fk.AnyOrder(unset))[0].Offset)
}

func TestNullInAProtobufSubsetMatchesAnUnsetField(t *testing.T) {
	t.Parallel()
	const schema = `syntax = "proto3"; import "google/protobuf/struct.proto";
		message R { int32 id = 1; optional string note = 2; repeated R parts = 3; R next = 4; google.protobuf.Value any = 5; google.protobuf.Struct map = 6; }`
	const written = `{"id":1,"parts":[{"id":2,"note":"a"}],"map":{}}`
	same := []string{`{"note":null}`, `{"id":1,"next":null}`, `{"parts":[{"next":null}]}`}
	// A Value or a Struct can hold null, so there it does not mean unset.
	different := []string{`{"id":2,"note":null}`, `{"parts":[{"note":null}]}`, `{"next":{"note":null}}`, `{"any":null}`, `{"map":{"a":null}}`}
	values := func(documents []string) (records []fk.Record) {
		for _, d := range documents {
			records = append(records, fk.JSONSubset(d).WithKey("k"))
		}
		return records
	}
	checkMatching(t, attach(t, "value", "PROTOBUF", schema), fk.KV("k", written), values(same), values(different))

	keys := attach(t, "key", "PROTOBUF", schema)
	require.NoError(t, keys.Produce(fk.KV(written, "{}"), fk.KV(written, "{}")))
	for _, key := range same {
		require.Contains(t, failure(t, keys, fk.AtMostOnce(fk.JSONSubset("{}").WithKey(key))), "1 duplicate", key)
	}
	for _, key := range different {
		require.Contains(t, failure(t, keys, fk.AnyOrder(fk.JSONSubset("{}").WithKey(key))), "wanted", key)
	}
}

// BigRatToDecimal of confluent-kafka-go writes the precision 0. Java writes the number of digits.
func TestANumberMatchesAProtobufDecimalWithoutPrecision(t *testing.T) {
	t.Parallel()
	const schema = `syntax = "proto3"; import "confluent/type/decimal.proto";
		message R { repeated confluent.type.Decimal prices = 1; optional string note = 2; int32 n = 3; }`
	const fromGo, fromJava = `{"value":"BOI=","scale":2}`, `{"value":"BOI=","precision":4,"scale":2}`
	document := func(price string) string { return `{"prices":[` + price + `],"note":null}` }
	for part, patterns := range map[string]func(price string) []fk.Record{
		"value": func(p string) []fk.Record {
			return []fk.Record{fk.JSON(document(p)).WithKey("k"), fk.JSONSubset(document(p)).WithKey("k")}
		},
		"key": func(p string) []fk.Record { return []fk.Record{fk.KV(document(p), "v")} },
	} {
		checkMatching(t, attach(t, part, "PROTOBUF", schema), patterns(fromGo)[0],
			slices.Concat(patterns("12.50"), patterns(fromGo)), slices.Concat(patterns("12.51"), patterns("1250"), patterns(fromJava)))
		checkMatching(t, attach(t, part, "PROTOBUF", schema), patterns(fromJava)[0], patterns("12.50"), patterns("12.51"))
		// For -128, BigRatToDecimal writes ff 80 where Java writes 80.
		checkMatching(t, attach(t, part, "PROTOBUF", schema), patterns(`{"value":"/4A=","scale":2}`)[0], patterns("-1.28"), patterns("1.28"))
		checkMatching(t, attach(t, part, "PROTOBUF", schema), patterns(`{"value":"gQ==","scale":2}`)[0], patterns("-1.27"), patterns("-1.28"))
	}
}

func TestASubsetMayLeaveTheBranchOpen(t *testing.T) {
	t.Parallel()
	union := `[` + avroRecord("A", "id", `"int"`, "at", millis, "a", `"int"`) + `,` + avroRecord("B", "id", `"int"`, "at", micros, "b", `"int"`) + `]`
	subsets := func(documents ...string) (records []fk.Record) {
		for _, d := range documents {
			records = append(records, fk.JSONSubset(d).WithKey("k"))
		}
		return records
	}
	checkMatching(t, attach(t, "value", "AVRO", union), fk.KV("k", `{"id":1,"at":1000000,"b":2}`),
		subsets(`{}`, `{"id":1}`, `{"at":1000000}`, `{"at":"1970-01-01T01:00:01+01:00"}`, `{"B":{"id":1}}`, `{"B":{}}`),
		subsets(`{"A":{"id":1}}`, `{"A":{}}`, `{"at":1000}`, `{"at":"1970-01-01T00:16:40Z"}`, `{"a":2}`))

	// Each number has two meanings.
	topic := attach(t, "value", "AVRO", `{"type":"array","items":`+union+`}`)
	many := func(item string) string { return "[" + strings.Repeat(item+",", 39) + item + "]" }
	require.NoError(t, topic.Produce(fk.JSON(many(`{"id":1,"at":1,"b":2}`))))
	for _, order := range []expect{fk.InOrder, fk.AtMostOnce} {
		require.Contains(t, failure(t, topic, order(fk.JSONSubset(many(`{"at":1}`)))), "in more than 100 ways; name the branches")
	}
	topic.RequireRecords(t, fk.AnyOrder(fk.JSONSubset(many(`{"B":{"at":1}}`))))
}

func TestSpellingsOfAScalarKeyMatch(t *testing.T) {
	t.Parallel()
	keys := func(texts ...string) (records []fk.Record) {
		for _, text := range texts {
			records = append(records, fk.KV(text, "v"))
		}
		return records
	}
	const at = "2026-03-01T10:00:00Z"
	checkMatching(t, attach(t, "key", "AVRO", millis), fk.KV(at, "v"),
		keys(at, `"`+at+`"`, "1772359200000", "2026-03-01T11:00:00+01:00"), keys("2026-03-01T11:00:00Z", "1772359200001", ""))
	checkMatching(t, attach(t, "key", "AVRO", decimal), fk.KV("12.3", "v"), keys("12.3", "12.30"), keys("12.31"))
	checkMatching(t, attach(t, "key", "AVRO", `["null","string"]`), fk.KV(`{"string":"a"}`, "v"), keys(`{"string":"a"}`, "a"), keys("b", "null"))

	topic := attach(t, "key", "AVRO", millis)
	require.NoError(t, topic.Produce(fk.KV(at, "1"), fk.KV(at, "2")))
	require.Contains(t, failure(t, topic, fk.PerKey(fk.KV("1772359200000", "2"), fk.KV(at, "1"))), "out of order")
	topic.RequireRecords(t, fk.PerKey(fk.KV("1772359200000", "1"), fk.KV(at, "2")))
}

func TestADocumentMatchesAStringWithItsText(t *testing.T) {
	t.Parallel()
	for kind, schema := range map[string]string{"AVRO": `"string"`, "JSON": `{"type":"string"}`} {
		written, same := fk.KV("k", `{"a":1}`), fk.JSON(`{"a":1}`).WithKey("k")
		checkMatching(t, attach(t, "value", kind, schema), written, []fk.Record{same}, []fk.Record{fk.JSON(`{"a":2}`).WithKey("k")})
	}
}

func TestEachRecordIsComparedUnderItsOwnSchema(t *testing.T) {
	t.Parallel()
	k, registry, _ := start(t)
	mustRegister(t, registry, "a", "AVRO", avroRecord("R", "at", millis))
	mustRegister(t, registry, "b", "AVRO", avroRecord("R", "at", micros))
	orders := k.Topic("orders")
	const document = `{"at":"1970-01-01T00:00:00.001Z"}`
	require.NoError(t, orders.Produce(fk.V(schema1+"\x02"), fk.V(schema2+"\xd0\x0f"), fk.V(document), fk.V(schema2+"\x02"), fk.V(`{"at":1}`)))
	p := fk.JSON(document)
	require.Contains(t, failure(t, orders, fk.AnyOrder(p, p, p, p)), "3 of 4 matched")
	orders.RequireRecords(t, fk.AtLeastOnce(p))
	require.Contains(t, faketb.Run(t, orders.RequireNoMore), "2 records")
}

func TestADiffListsOnlyDifferentValues(t *testing.T) {
	t.Parallel()
	topic := attach(t, "value", "AVRO", avroRecord("R", "at", millis, "price", decimal, "note", `["null","string"]`, "end", millis))
	require.NoError(t, topic.Produce(fk.JSON(`{"at":0,"price":1,"note":"a","end":1000}`)))
	const document = `{"at":"1970-01-01T01:00:00+01:00","price":"1","note":{"string":"a"},"end":"1970-01-01T00:00:02Z"`
	for _, order := range []expect{fk.InOrder, fk.AnyOrder} {
		for _, p := range []fk.Record{fk.JSON(document + `}`), fk.JSONSubset(document + `}`), fk.JSON(document + `,"typo":1}`)} {
			diff := failure(t, topic, order(p))
			require.Contains(t, diff, `$.end: want "1970-01-01T00:00:02Z", got "1970-01-01T00:00:01Z"`)
			require.Contains(t, diff, `decoded {"at":0,"end":1000,`)
			require.NotRegexp(t, `\$\.(at|price|note)`, diff)
		}
	}
}

// BenchmarkMatching matches records whose patterns have another spelling.
func BenchmarkMatching(b *testing.B) {
	for name, order := range map[string]expect{"AnyOrder": fk.AnyOrder, "PerKey": fk.PerKey} {
		for _, n := range []int{1000, 10_000} {
			b.Run(fmt.Sprint(name, "/", n), func(b *testing.B) {
				k, registry, _ := start(b)
				mustRegister(b, registry, "orders-key", "AVRO", millis)
				mustRegister(b, registry, "orders-value", "AVRO", avroRecord("R", "at", millis, "n", `"int","default":0`))
				topic := registry.Attach(k.Topic("orders"))
				var records, patterns []fk.Record
				for i := range n {
					at := time.Unix(int64(i), 0).In(time.FixedZone("", 3600)).Format(time.RFC3339)
					records = append(records, fk.KV(at, `{"at":"`+at+`"}`))
					patterns = append(patterns, fk.JSONSubset(`{"at":"`+at+`"}`).WithKey(at))
				}
				for b.Loop() {
					require.NoError(b, topic.Produce(records...))
					topic.RequireRecords(b, order(patterns...))
				}
			})
		}
	}
}
