package schemaregistry_test

import (
	"bytes"
	"crypto/md5"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// The bytes in this file follow the Avro and Protobuf specifications and Confluent's wire format.

const (
	schema1 = "\x00\x00\x00\x00\x01"
	schema2 = "\x00\x00\x00\x00\x02"
	keyType = `{"type":"record","name":"Key","fields":[{"name":"shop","type":"int"},{"name":"id","type":"string"}]}`
)

func mustRegister(t testing.TB, r *schemaregistry.Registry, subject, kind, schema string) {
	t.Helper()
	_, err := r.Register(subject, kind, schema)
	require.NoError(t, err)
}

func TestWritesAndReadsEveryFormat(t *testing.T) {
	t.Parallel()
	const document = `{"id":"o1","cents":12}`
	for kind, c := range map[string]struct{ schema, payload string }{
		"AVRO":     {orderV3, "\x04o1\x18"},
		"PROTOBUF": {orderProto, "\x00\x0a\x02o1\x10\x0c"},
		"JSON":     {orderJSON, document},
	} {
		t.Run(kind, func(t *testing.T) {
			k, registry, _ := start(t)
			mustRegister(t, registry, "orders-value", kind, c.schema)
			orders := k.Topic("orders")
			require.NoError(t, registry.Attach(orders).Produce(fk.JSON(document).WithKey("ada"), fk.Tombstone("bob")))
			orders.RequireRecords(t, fk.InOrder(fk.KV("ada", schema1+c.payload), fk.Tombstone("bob")))

			require.NoError(t, orders.Produce(fk.V(schema1+c.payload), fk.V(schema1+c.payload)))
			diff := faketb.Run(t, func(tb testing.TB) { orders.RequireRecords(tb, fk.InOrder(fk.JSONSubset(`{"cents":13}`))) })
			require.Contains(t, diff, `decoded {"cents":12,"id":"o1"}`)
			require.Contains(t, diff, "$.cents: want 13, got 12")
			require.Contains(t, faketb.Run(t, func(tb testing.TB) { orders.RequireRecords(tb, fk.AnyOrder(fk.JSON(`{"id":"o1"}`))) }), "$.cents")
			require.Contains(t, faketb.Run(t, func(tb testing.TB) { orders.RequireRecords(tb, fk.InOrder(fk.V(document))) }), "JSON(...)")
			require.Contains(t, faketb.Run(t, orders.RequireNoMore), `decoded {"cents":12,"id":"o1"}`)
			orders.RequireRecords(t, fk.AnyOrder(fk.JSONSubset(`{"id":"o1"}`), fk.JSON(document)))
			orders.RequireNoMore(t)

			text := faketb.Run(t, func(tb testing.TB) {
				_ = registry.Attach(fk.Start(tb, fk.Topic("orders", 1)).Topic("orders")).Produce(fk.JSON(document), fk.JSON(`{"id":"o2","cents":true}`))
			})
			require.Regexp(t, `record 2: .*"orders-value".*cents`, text)
		})
	}
}

func TestEncodedKeys(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		schema, written, encoded string
		accepted, rejected       []string
	}{
		{`"string"`, "ada", "\x06ada", []string{"ada"}, []string{"bob", `"ada"`}},
		{`"string"`, "12", "\x0412", []string{"12"}, []string{"12.0"}},
		{`"long"`, "12", "\x18", []string{"12"}, []string{"13"}},
		{keyType, `{"shop": 1, "id": "a"}`, "\x02\x02a", []string{`{"id":"a", "shop":1.0}`}, []string{`{"id":"a"}`, `{"id":"b","shop":1}`}},
	} {
		for _, order := range []expect{fk.InOrder, fk.PerKey, fk.AnyOrder, fk.AtLeastOnce} {
			k, registry, _ := start(t)
			mustRegister(t, registry, "orders-key", "AVRO", c.schema)
			orders := registry.Attach(k.Topic("orders"))
			for _, key := range append(c.accepted, schema1+c.encoded) {
				require.NoError(t, orders.Produce(fk.KV(c.written, `{"n":1}`)))
				for _, other := range c.rejected {
					diff := faketb.Run(t, func(tb testing.TB) { orders.RequireRecords(tb, order(fk.JSON(`{"n":1}`).WithKey(other))) })
					require.Contains(t, diff, "wanted", other)
					require.NotContains(t, diff, `\x00`)
				}
				orders.RequireRecords(t, order(fk.JSON(`{"n":1}`).WithKey(key)))
			}
			orders.RequireNoMore(t)
		}
	}
}

func TestJSONSubsetMatchesPartOfAKey(t *testing.T) {
	t.Parallel()
	k, registry, _ := start(t)
	mustRegister(t, registry, "orders-key", "AVRO", keyType)
	orders := registry.Attach(k.Topic("orders"))
	require.NoError(t, orders.Produce(fk.KV(`{"shop":1,"id":"a"}`, `{}`), fk.KV(`{"shop":1,"id":"b"}`, `{}`)))
	withKey := fk.JSONSubset(`{}`).WithKey
	require.Contains(t, faketb.Run(t, func(tb testing.TB) { orders.RequireRecords(tb, fk.InOrder(withKey(`{"id":"c"}`))) }), `key $.id: want "c", got "a"`)
	require.Contains(t, faketb.Run(t, func(tb testing.TB) { orders.RequireRecords(tb, fk.AtMostOnce(withKey(`{"shop":1}`))) }), "1 duplicate")
	orders.RequireRecords(t, fk.AnyOrder(withKey(`{"shop":1}`), withKey(`{"id":"a"}`)))
}

func TestSchemaInAHeader(t *testing.T) {
	t.Parallel()
	k, registry, a := start(t)
	mustRegister(t, registry, "orders-value", "PROTOBUF", orderProto)
	guid := md5.Sum([]byte(a.ok("GET /schemas/ids/1/schema", "", "")))
	orders := k.Topic("orders")
	require.NoError(t, orders.Produce(fk.V("\x0a\x02o1").With("__value_schema_id", "\x01"+string(guid[:])+"\x02\x02")))
	orders.RequireRecords(t, fk.InOrder(fk.JSON(`{"order_id":"o1"}`)))
}

func TestUndecodableRecordsMatchNothing(t *testing.T) {
	t.Parallel()
	for want, r := range map[string]fk.Record{
		"Schema 2 not found":    fk.V(schema2 + "\x04o1"),
		"does not fit schema 1": fk.V(schema1 + "\x04o1-and-more"),
		"header is malformed":   fk.V("\x04o1").With("__value_schema_id", "\x01"),
	} {
		k, registry, _ := start(t)
		mustRegister(t, registry, "orders-value", "AVRO", orderV1)
		require.NoError(t, k.Topic("orders").Produce(r))
		require.Contains(t, faketb.Run(t, func(tb testing.TB) { k.Topic("orders").RequireRecords(tb, fk.InOrder(fk.JSONSubset(`{}`))) }), want)
	}
}

func TestEncodeChoosesVersionAndMessage(t *testing.T) {
	t.Parallel()
	k, err := fk.New(fk.Topic("orders", 1))
	require.NoError(t, err)
	defer k.Close()
	registry, err := schemaregistry.New(k)
	require.NoError(t, err)
	require.ErrorContains(t, registry.Attach(k.Topic("orders")).Produce(fk.JSON(`{}`)), `no subject "orders-value"`)
	mustRegister(t, registry, "a", "avro", orderV1)
	mustRegister(t, registry, "a", "avro", orderV2)
	mustRegister(t, registry, "p", "protobuf", orderProto)
	for selector, c := range map[string]struct{ document, want string }{
		"a":        {`{"id":"o1"}`, schema2 + "\x04o1\x00"},
		"a@1":      {`{"id":"o1"}`, schema1 + "\x04o1"},
		"p#Refund": {`{"orderId":"o1"}`, "\x00\x00\x00\x00\x03\x02\x02\x0a\x02o1"},
	} {
		data, err := registry.Encode(selector, c.document)
		require.NoError(t, err)
		require.Equal(t, c.want, string(data), selector)
	}
	for selector, want := range map[string]string{"b": "not found", "a@3": "not found", "a#Order": "no message", "p#None": "None"} {
		_, err := registry.Encode(selector, `{"id":"o1"}`)
		require.ErrorContains(t, err, want)
	}
}

func TestLoadEncodesAndDumpKeepsTheBytes(t *testing.T) {
	t.Parallel()
	k, err := fk.New(fk.Topic("orders", 1))
	require.NoError(t, err)
	defer k.Close()
	registry, err := schemaregistry.New(k)
	require.NoError(t, err)
	mustRegister(t, registry, "orders-value", "AVRO", orderV1)
	mustRegister(t, registry, "orders-value", "AVRO", orderV2)
	orders := registry.Attach(k.Topic("orders"))
	const lines = `{"key": "ada", "value": {"id": "o1", "cents": 1}}
		{"value": {"id": "o2"}, "value_schema": "orders-value@1"}
		{"value_base64": "YmFk"}
		{"key": "bob", "value": null}
	`
	require.ErrorContains(t, orders.Load(strings.NewReader(lines+`{"value": {"name": "x"}}`)), "line 5")
	require.ErrorContains(t, k.Topic("orders").Load(strings.NewReader(lines)), "line 2: the record names a schema")
	require.Empty(t, orders.Records())

	require.NoError(t, orders.Load(strings.NewReader(lines)))
	want := fk.InOrder(fk.KV("ada", schema2+"\x04o1\x02"), fk.V(schema1+"\x04o2"), fk.V("bad"), fk.Tombstone("bob"))
	orders.RequireRecords(t, want)
	var dump bytes.Buffer
	require.NoError(t, orders.Dump(&dump))
	require.NoError(t, orders.Load(&dump))
	orders.RequireRecords(t, want)
}

func TestScopes(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	shared := schemaregistry.Start(t, k)
	// These schemas would be incompatible in one registry.
	for schema, document := range map[string]string{orderV1: `{"id":"o1"}`, money: `{"cents":1}`} {
		t.Run("own", func(t *testing.T) {
			s := k.Scope(t, fk.Topic("orders", 1))
			own := schemaregistry.Start(t, s)
			mustRegister(t, own, "orders-value", "AVRO", schema)
			newAPI(t, own.URL()).ok("GET /subjects/"+s.Name("orders")+"-value/versions/1", "", `{"id":1}`)
			_, err := own.Encode("orders-value@1", document)
			require.NoError(t, err)
		})
	}
	newAPI(t, shared.URL()).ok("GET /subjects", "", `[]`)
	require.Len(t, k.Topics(), 1)

	s := k.Scope(t, fk.Topic("orders", 1))
	mustRegister(t, shared, s.Name("orders-value"), "AVRO", orderV1)
	require.NoError(t, shared.Attach(s.Topic("orders")).Produce(fk.JSON(`{"id":"o1"}`)))
	s.Topic("orders").RequireRecords(t, fk.InOrder(fk.JSON(`{"id":"o1"}`)))
}

func TestAKeyWithItsSchemaInAHeaderIsNotComparedAsText(t *testing.T) {
	t.Parallel()
	k, registry, _ := start(t)
	mustRegister(t, registry, "orders-key", "AVRO", `"long"`)
	withKey := func(key string) fk.Record { return fk.KV(key, "v").With("__key_schema_id", schema1) }
	orders := k.Topic("orders")
	require.NoError(t, orders.Produce(withKey("2"), withKey("\x04"))) // 25 and 2 in Avro
	require.NotEmpty(t, faketb.Run(t, func(tb testing.TB) { orders.RequireRecords(tb, fk.InOrder(fk.KV("2", "v"))) }))
	orders.RequireRecords(t, fk.PerKey(fk.KV("2", "v")))
	orders.RequireRecords(t, fk.AnyOrder(withKey("2")))
}

func TestPlainKeysAreComparedAsWithoutARegistry(t *testing.T) {
	t.Parallel()
	k, _, _ := start(t)
	tight, spaced := fk.KV(`{"a":1}`, "v"), fk.KV(`{"a": 1}`, "v")
	orders := k.Topic("orders")
	require.NoError(t, orders.Produce(tight, spaced))
	require.NotEmpty(t, faketb.Run(t, func(tb testing.TB) { orders.RequireRecords(tb, fk.AnyOrder(tight, tight)) }))
	orders.RequireRecords(t, fk.PerKey(spaced, tight))
}

func TestAtMostOnceFailsForValuesThatItCannotCompare(t *testing.T) {
	t.Parallel()
	k, registry, _ := start(t)
	mustRegister(t, registry, "orders-value", "AVRO", `"string"`)
	orders := registry.Attach(k.Topic("orders"))
	atMostOnce := func(r fk.Record) string {
		return faketb.Run(t, func(tb testing.TB) { orders.RequireRecords(tb, fk.AtMostOnce(r)) })
	}
	require.NoError(t, orders.Produce(fk.V("a"), fk.V("a")))
	require.Contains(t, atMostOnce(fk.V("a")), "JSON(...)")
	require.Contains(t, atMostOnce(fk.JSON(`"a"`)), "1 duplicate")
	require.Contains(t, atMostOnce(fk.JSON(`"b"`)), "offset 1 repeats the one at")
	orders.AwaitCount(t, 2)
	require.Empty(t, atMostOnce(fk.JSON(`"b"`)))
	require.NoError(t, orders.Produce(fk.V(schema2+"\x02b")))
	require.Contains(t, atMostOnce(fk.JSON(`"b"`)), "Schema 2 not found")
}

func TestAFaultyDocumentIsNotWrittenAsAString(t *testing.T) {
	t.Parallel()
	k, err := fk.New()
	require.NoError(t, err)
	defer k.Close()
	registry, err := schemaregistry.New(k)
	require.NoError(t, err)
	mustRegister(t, registry, "untyped", "JSON", `{"required":["id"]}`)
	mustRegister(t, registry, "union", "AVRO", `["string",`+orderV1+`]`)
	mustRegister(t, registry, "string", "AVRO", `"string"`)
	for _, document := range []string{`{"idd":1}`, `{"id":`} {
		for subject, accepted := range map[string]bool{"untyped": false, "union": false, "string": true} {
			_, err := registry.Encode(subject, document)
			require.Equal(t, accepted, err == nil, "%s %s: %v", subject, document, err)
		}
	}
}

func TestJSONThatDoesNotFitIsNoString(t *testing.T) {
	t.Parallel()
	const optional = `{"oneOf":[{"type":"null"},{"$ref":"#/definitions/s"}],"definitions":{"s":{"type":"string","minLength":1}}}`
	for _, c := range []struct {
		kind, schema, json string
		isText             bool // the schema has only strings, so text that looks like JSON is one
	}{
		{"JSON", `{"maximum":3}`, `3.5`, false},
		{"JSON", `{"type":["integer","string"]}`, `1.5`, false},
		{"JSON", `{"enum":["true",1]}`, `true`, false},
		{"JSON", `{"type":"string"}`, `{"a":1}`, true},
		{"JSON", `{"enum":["1","2"]}`, `1`, true},
		{"JSON", optional, `12`, true},
		{"AVRO", `["int","string"]`, `1.5`, false},
		{"AVRO", `"string"`, `[1]`, true},
		{"AVRO", `["null","string"]`, `12`, true},
	} {
		k, err := fk.New(fk.Topic("t", 1))
		require.NoError(t, err)
		t.Cleanup(k.Close)
		registry, err := schemaregistry.New(k)
		require.NoError(t, err)
		mustRegister(t, registry, "t-key", c.kind, c.schema)
		mustRegister(t, registry, "t-value", c.kind, c.schema)
		topic := registry.Attach(k.Topic("t"))
		for _, err := range []error{
			topic.Produce(fk.JSON(c.json)),
			topic.Load(strings.NewReader(`{"value":` + c.json + `}`)),
			topic.Load(strings.NewReader(`{"value":null,"key":` + c.json + `}`)),
			topic.LoadFormat("events").Load(strings.NewReader(`[` + c.json + `]`)),
		} {
			require.Regexp(t, "does not fit .*; to write it as a string, put it in quotes", err, c.schema)
		}
		require.Empty(t, topic.Records())

		quoted := strconv.Quote(c.json)
		require.Equal(t, c.isText, topic.Produce(fk.KV(c.json, c.json)) == nil, c.schema)
		require.Equal(t, c.isText, topic.Load(strings.NewReader(`{"value":`+quoted+`}`)) == nil, c.schema)
		require.NoError(t, topic.Produce(fk.JSON(quoted)), c.schema)
		require.NoError(t, topic.Load(strings.NewReader(`{"value":`+strconv.Quote(quoted)+`}`)), c.schema)
		for range topic.Records() {
			topic.RequireRecords(t, fk.InOrder(fk.JSON(quoted)))
		}
	}
}

func TestAReferenceFollowsAReplacedVersion(t *testing.T) {
	t.Parallel()
	k, registry, a := start(t)
	for _, field := range []string{"cents", "pence"} {
		a.ok("POST /subjects/money/versions", body(strings.Replace(money, "cents", field, 1)), `{"version":1}`)
		a.register("invoice", invoice, 2, `"references":[{"name":"shop.Money","subject":"money","version":1}]`)
		_, err := registry.Encode("invoice", `{"total":{"`+field+`":1}}`)
		require.NoError(t, err)
		for _, path := range []string{"invoice", "money"} {
			a.ok("DELETE /subjects/"+path, "", "")
		}
		// Older registries delete a version permanently although a soft-deleted one refers to it.
		require.NoError(t, k.Topic("_schemas").Produce(fk.Tombstone(`{"keytype":"SCHEMA","subject":"money","version":1,"magic":1}`)))
	}
}

func TestEachLoadUsesTheLatestSchema(t *testing.T) {
	t.Parallel()
	k, registry, _ := start(t)
	orders := registry.Attach(k.Topic("orders"))
	mustRegister(t, registry, "orders-value", "AVRO", `"int"`)
	require.NoError(t, orders.Load(strings.NewReader(`{"key":"k","payload":1,"value_schema_id":7}`)))
	mustRegister(t, registry, "orders-value", "AVRO", `"long"`)
	require.NoError(t, orders.Load(strings.NewReader(`[{"value":2,"value_schema":"orders-value@1"},{"value":3}]`)))
	k.Topic("orders").RequireRecords(t, fk.InOrder(fk.KV("k", schema1+"\x02"), fk.V(schema1+"\x04"), fk.V(schema2+"\x06")))
}
