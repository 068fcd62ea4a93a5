package schemaregistry_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

func TestAtMostOnceWithJSONThatCannotFitTheSchema(t *testing.T) {
	t.Parallel()
	schemas := map[string]string{
		"AVRO": `{"type":"record","name":"Parcel","fields":[{"name":"id","type":"int"},{"name":"to","default":null,"type":["null",
			{"type":"record","name":"Address","fields":[{"name":"city","type":"string"},{"name":"zip","type":"string"}]}]}]}`,
		"PROTOBUF": `syntax = "proto2"; message Parcel { required int32 id = 1; optional Address to = 2; }
			message Address { required string city = 1; required string zip = 2; }`,
		"JSON": `{"type":"object","required":["id"],"properties":{"id":{"type":"integer"}}}`,
	}
	for language, schema := range schemas {
		k := fk.Start(t, fk.Topic("parcels", 1))
		registry := schemaregistry.Start(t, k)
		registry.Register("parcels-value", language, schema)
		registry.Attach(k.Topic("parcels")).Produce(fk.JSON(`{"id":1}`), fk.JSON(`{"id":3}`))
		for _, c := range []struct {
			want    fk.Record
			misfits string // the languages in which it cannot check
		}{
			{fk.JSON(`{"id":2}`), ""},
			{fk.JSONSubset(`{"id":2}`), ""},
			{fk.JSONSubset(`{"to":{"city":"Oslo"}}`), ""},
			{fk.JSON(`{"to":{"city":"Oslo","zip":"1"}}`), "AVRO PROTOBUF JSON"},
			{fk.JSONSubset(`{"parcel":1}`), "AVRO PROTOBUF"},
			{fk.JSONSubset(`{"id":true}`), "AVRO PROTOBUF"},
			{fk.JSONSubset(`{"to":{"town":"Oslo"}}`), "AVRO PROTOBUF"},
		} {
			text := faketb.Run(t, func(tb testing.TB) { k.Topic("parcels").RequireRecords(tb, fk.AtMostOnce(c.want)) })
			if strings.Contains(c.misfits, language) {
				require.Contains(t, text, "it fits the schema of no record", "%s, %s", language, c.want)
			} else {
				require.Empty(t, text, "%s, %s", language, c.want)
			}
		}
	}
}

// atMostOnce returns the failure of AtMostOnce for records that the test has encoded
// itself. Schema 1 is orderV1, and the registry has no schema 2.
func atMostOnce(t *testing.T, want fk.Record, records ...fk.Record) string {
	k, registry, _ := start(t)
	mustRegister(t, registry, "order", "AVRO", orderV1)
	require.NoError(t, k.Topic("orders").Produce(records...))
	tb := faketb.New(t)
	tb.Stops(func() { k.Topic("orders").RequireRecords(tb, fk.AtMostOnce(want)) })
	return tb.End()
}

func TestAtMostOnceRejectsEncodedDataThatCannotMatch(t *testing.T) {
	t.Parallel()
	const known, foreign = schema1 + "\x02a", schema2 + "\x02a"
	type list = []fk.Record
	for name, c := range map[string]struct {
		want    fk.Record
		records list
		cause   string
	}{
		"key from another registry":   {fk.AnyRecord().WithKey(`{"id":"a"}`), list{fk.KV(foreign, "1"), fk.KV(foreign, "2")}, "Schema 2 not found"},
		"value from another registry": {fk.V("a"), list{fk.V(foreign), fk.V(foreign)}, "Schema 2 not found"},
		"text for a record key":       {fk.AnyRecord().WithKey("a"), list{fk.KV(known, "1"), fk.KV(known, "2")}, "its key fits the schema of no record"},
		"unknown field of a key":      {fk.JSONSubset("1").WithKey(`{"order":"a"}`), list{fk.KV(known, "2"), fk.KV(known, "2")}, `unknown field "order"`},
		"incomplete key":              {fk.AnyRecord().WithKey("{}"), list{fk.KV(known, "1"), fk.KV(known, "2")}, `missing field "id"`},

		"another key":             {fk.AnyRecord().WithKey(`{"id":"b"}`), list{fk.KV(known, "1"), fk.KV(known, "2")}, ""},
		"part of a key":           {fk.JSONSubset("2").WithKey("{}"), list{fk.KV(known, "1")}, ""},
		"plain keys too":          {fk.AnyRecord().WithKey("a"), list{fk.KV(known, "1"), fk.KV("b", "2")}, ""},
		"the bytes of a key":      {fk.AnyRecord().WithKey(schema2 + "\x02b"), list{fk.KV(foreign, "1")}, ""},
		"a match beside such one": {fk.AnyRecord().WithKey(`{"id":"a"}`), list{fk.KV(known, "1"), fk.KV(foreign, "2")}, ""},
	} {
		text := atMostOnce(t, c.want, c.records...)
		if c.cause == "" {
			require.Empty(t, text, name)
		} else {
			require.Contains(t, text, "cannot check", name)
			require.Contains(t, text, c.cause, name)
		}
	}
}

// A topic of dead letters holds corrupt records beside valid ones.
func TestAtMostOnceIgnoresAValueThatCannotBeADuplicate(t *testing.T) {
	t.Parallel()
	const valid, corrupt = schema1 + "\x02a", schema1 + "\xff"
	order := fk.JSON(`{"id":"a"}`)
	type list = []fk.Record
	for name, c := range map[string]struct {
		want           fk.Record
		records        list
		mayBeDuplicate bool
	}{
		"another key":                        {order.WithKey("a"), list{fk.KV("a", valid), fk.KV("b", corrupt)}, false},
		"another header":                     {order.HasHeader("cause", "late"), list{fk.V(valid).With("cause", "late"), fk.V(corrupt).With("cause", "corrupt")}, false},
		"another partition":                  {order.On(1), list{fk.V(corrupt)}, false},
		"undecodable key, another header":    {order.WithKey("a").HasHeader("cause", "late"), list{fk.KV(corrupt, corrupt).With("cause", "corrupt")}, false},
		"undecodable key, another partition": {order.WithKey("a").On(1), list{fk.KV(corrupt, corrupt)}, false},
		"text":                               {fk.KV("b", "garbage"), list{fk.KV("a", valid), fk.KV("b", "garbage")}, false},

		"same key":        {order.WithKey("a"), list{fk.KV("a", valid), fk.KV("a", corrupt)}, true},
		"any key":         {order, list{fk.KV("a", valid), fk.KV("b", corrupt)}, true},
		"undecodable key": {order.WithKey("a"), list{fk.KV(corrupt, corrupt)}, true},
		"part of the key": {fk.JSONSubset("{}").WithKey("{}"), list{fk.KV(valid, corrupt)}, true},
		"text, same key":  {fk.KV("a", "garbage"), list{fk.KV("a", valid)}, true},
		"text, no key":    {fk.V("garbage"), list{fk.KV("a", valid)}, true},
	} {
		errors := atMostOnce(t, c.want, c.records...)
		if c.mayBeDuplicate {
			require.Contains(t, errors, "may be a duplicate", name)
		} else {
			require.Empty(t, errors, name)
		}
	}

	// With a wrong key too, the expected record must not pass silently.
	text := atMostOnce(t, fk.KV("typo", `{"id":"a"}`), fk.KV("a", valid), fk.KV("a", valid))
	require.Contains(t, text, "JSON(...) compares its decoded form")
	text = atMostOnce(t, order.WithKey("typo"), fk.KV("a", corrupt), fk.KV("a", corrupt))
	require.Contains(t, text, "does not fit schema 1")
}

func TestAtMostOnceKeepsAPartialKeyBesideTheSameExactKey(t *testing.T) {
	t.Parallel()
	k, registry, _ := start(t)
	mustRegister(t, registry, "order", "AVRO", orderV1)
	require.NoError(t, k.Topic("orders").Produce(fk.KV(schema1+"\x02a", schema1+"\xff")))
	exact, partial := fk.JSON(`{"id":"b"}`).WithKey("{}"), fk.JSONSubset("{}").WithKey("{}")
	k.Topic("orders").RequireRecords(t, fk.AtMostOnce(exact))
	tb := faketb.New(t)
	tb.Stops(func() { k.Topic("orders").RequireRecords(tb, fk.AtMostOnce(exact, partial)) })
	require.Contains(t, tb.End(), "may be a duplicate")
}

func TestJSONMatchesOnlyEncodedValuesOfATopicWithASubject(t *testing.T) {
	t.Parallel()
	k, registry, _ := start(t)
	orders, order := k.Topic("orders"), fk.JSON(`{"id":"a"}`)
	orders.Produce(order, order)
	orders.RequireRecords(t, fk.InOrder(order))

	mustRegister(t, registry, "orders-value", "AVRO", orderV1)
	for _, e := range []fk.Expectation{fk.InOrder(order), fk.AnyOrder(fk.JSONSubset("{}")), fk.AtMostOnce(order, order)} {
		require.Contains(t, faketb.Run(t, func(tb testing.TB) { orders.RequireRecords(tb, e) }), "write it with a serializer, or expect plain text with KV or V")
	}
	orders.RequireRecords(t, fk.InOrder(fk.V(`{"id":"a"}`)))

	other := fk.JSON(`{"id":"b"}`)
	registry.Attach(orders).Produce(other)
	orders.RequireRecords(t, fk.InOrder(other))
	orders.RequireRecords(t, fk.AtMostOnce(other))
}

func TestNoMoreCannotCheckAnUndecodableRecordWithAnotherHeader(t *testing.T) {
	t.Parallel()
	k, _, _ := start(t)
	orders := k.Topic("orders")
	orders.Produce(fk.KV("k", `{"id":1}`).With("attempt", "1"))
	orders.RequireRecords(t, fk.AtMostOnce(fk.JSON(`{"id":1}`).WithKey("k").With("attempt", "1")))
	orders.RequireNoMore(t)
	orders.Produce(fk.KV("k", "\x00\x00\x00\x00\x63\x02").With("attempt", "2")) // the registry has no schema 99
	orders.AwaitCount(t, 1)
	require.Contains(t, faketb.FatalMessage(t, orders.RequireNoMore), "cannot check")
}
