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
		registry.Attach(k.Topic("parcels")).Produce(fk.JSON(`{"id":1}`), fk.JSON(`{"id":1}`))
		for _, c := range []struct {
			want    fk.Record
			misfits string // the languages that log a line
		}{
			{fk.JSON(`{"id":2}`), ""},
			{fk.JSONSubset(`{"id":2}`), ""},
			{fk.JSONSubset(`{"to":{"city":"Oslo"}}`), ""},
			{fk.JSON(`{"to":{"city":"Oslo","zip":"1"}}`), "AVRO PROTOBUF JSON"},
			{fk.JSONSubset(`{"parcel":1}`), "AVRO PROTOBUF"},
			{fk.JSONSubset(`{"id":true}`), "AVRO PROTOBUF"},
			{fk.JSONSubset(`{"to":{"town":"Oslo"}}`), "AVRO PROTOBUF"},
		} {
			tb := faketb.New(t)
			k.Topic("parcels").RequireRecords(tb, fk.AtMostOnce(c.want))
			if strings.Contains(c.misfits, language) {
				require.Len(t, tb.Logs(), 1, "%s, %s", language, c.want)
				require.Contains(t, tb.Logs()[0], "it fits the schema of no record")
			} else {
				require.Empty(t, tb.Logs(), "%s, %s", language, c.want)
			}
		}
	}
}

// atMostOnce returns the failure and the log of AtMostOnce for records that the test has encoded
// itself. Schema 1 is orderV1, and the registry has no schema 2.
func atMostOnce(t *testing.T, want fk.Record, records ...fk.Record) (errors, log string) {
	k, registry, _ := start(t)
	mustRegister(t, registry, "order", "AVRO", orderV1)
	require.NoError(t, k.Topic("orders").Produce(records...))
	tb := faketb.New(t)
	tb.Stops(func() { k.Topic("orders").RequireRecords(tb, fk.AtMostOnce(want)) })
	return tb.End(), strings.Join(tb.Logs(), "\n")
}

func TestAtMostOnceLogsEncodedDataThatCannotMatch(t *testing.T) {
	t.Parallel()
	const known, foreign = schema1 + "\x02a", schema2 + "\x02a"
	type list = []fk.Record
	for name, c := range map[string]struct {
		want    fk.Record
		records list
		line    string
	}{
		"key from another registry":   {fk.AnyRecord().WithKey(`{"id":"a"}`), list{fk.KV(foreign, "1"), fk.KV(foreign, "2")}, "Schema 2 not found"},
		"value from another registry": {fk.V("a"), list{fk.V(foreign), fk.V(foreign)}, "Schema 2 not found"},
		"text for a record key":       {fk.AnyRecord().WithKey("a"), list{fk.KV(known, "1"), fk.KV(known, "2")}, "its key fits the schema of no record"},
		"unknown field of a key":      {fk.JSONSubset("1").WithKey(`{"order":"a"}`), list{fk.KV(known, "2")}, `unknown field "order"`},
		"incomplete key":              {fk.AnyRecord().WithKey("{}"), list{fk.KV(known, "1")}, `missing field "id"`},

		"another key":             {fk.AnyRecord().WithKey(`{"id":"b"}`), list{fk.KV(known, "1"), fk.KV(known, "2")}, ""},
		"part of a key":           {fk.JSONSubset("2").WithKey("{}"), list{fk.KV(known, "1")}, ""},
		"plain keys too":          {fk.AnyRecord().WithKey("a"), list{fk.KV(known, "1"), fk.KV("b", "2")}, ""},
		"the bytes of a key":      {fk.AnyRecord().WithKey(schema2 + "\x02b"), list{fk.KV(foreign, "1")}, ""},
		"a match beside such one": {fk.AnyRecord().WithKey(`{"id":"a"}`), list{fk.KV(known, "1"), fk.KV(foreign, "2")}, ""},
	} {
		errors, log := atMostOnce(t, c.want, c.records...)
		require.Empty(t, errors, name)
		if c.line == "" {
			require.Empty(t, log, name)
		} else {
			require.Contains(t, log, "cannot check topic orders for duplicates", name)
			require.Contains(t, log, c.line, name)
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
		errors, _ := atMostOnce(t, c.want, c.records...)
		if c.mayBeDuplicate {
			require.Contains(t, errors, "may be a duplicate", name)
		} else {
			require.Empty(t, errors, name)
		}
	}

	// With a wrong key too, the expected record must not pass silently.
	_, log := atMostOnce(t, fk.KV("typo", `{"id":"a"}`), fk.KV("a", valid), fk.KV("a", valid))
	require.Contains(t, log, "JSON(...) compares its decoded form")
	_, log = atMostOnce(t, order.WithKey("typo"), fk.KV("a", corrupt), fk.KV("a", corrupt))
	require.Contains(t, log, "does not fit schema 1")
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
