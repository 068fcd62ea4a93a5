package schemaregistry_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/promise"
)

func TestExploreTellsTypesWithTheSameFieldsApart(t *testing.T) {
	t.Parallel()
	k, registry, _ := start(t)
	mustRegister(t, registry, "p", "PROTOBUF", `syntax = "proto3"; message Placed { string id = 1; } message Canceled { string id = 1; }`)
	mustRegister(t, registry, "placed", "AVRO", `{"type":"record","name":"Placed","fields":[{"name":"id","type":"string"}]}`)
	mustRegister(t, registry, "canceled", "AVRO", `{"type":"record","name":"Canceled","fields":[{"name":"id","type":"string"}]}`)
	output := func(selectors ...string) (records []fk.Record) {
		for _, selector := range selectors {
			value, _ := registry.Encode(selector, `{"id":"o1"}`)
			records = append(records, fk.Record{Value: value})
		}
		return promise.Decoded(core.Of(k).Registry(), records)
	}
	byContent, err := promise.ParseIdentity("content")
	require.NoError(t, err)
	for placed, canceled := range map[string]string{"p#Placed": "p#Canceled", "placed": "canceled"} {
		reference, err := promise.NewReference(output(placed, canceled), byContent)
		require.NoError(t, err)
		require.Empty(t, reference.Missing(output(canceled, placed)))
		require.Contains(t, reference.Missing(output(placed, placed)), `Canceled {"id":"o1"}`)
	}
}
