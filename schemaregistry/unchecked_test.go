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
