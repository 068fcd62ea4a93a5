package schemaregistry_test

import (
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// The tests in this file count the bytes that the whole process allocates, so none is parallel.

const (
	samplesAvro = `{"type":"record","name":"R","fields":[{"name":"v","type":{"type":"array","items":["null","int",
		{"type":"record","name":"A","fields":[{"name":"n","type":"int"}]},
		{"type":"record","name":"B","fields":[{"name":"n","type":"string"}]}]}}]}`
	samplesProto = `syntax = "proto3"; message R { repeated int32 v = 1 [packed = false]; }`
	samplesJSON  = `{"properties":{"v":{"items":{"type":"integer"}}}}`
)

// samples returns a document of about 256 KiB whose array repeats an item.
func samples(item string) string {
	return `{"v":[` + strings.Repeat(item+",", 256<<10/(len(item)+1)) + item + `]}`
}

func allocatedBy(f func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc - before.TotalAlloc)
}

// encodedTopic returns an attached topic whose errors do not fail the test.
func encodedTopic(t *testing.T, subject, kind, schema, maxMessageBytes string) (*fk.Cluster, *fk.TopicHandle) {
	k, err := fk.New(fk.Topic("samples", 1, fk.With("max.message.bytes", maxMessageBytes)))
	require.NoError(t, err)
	t.Cleanup(k.Close)
	registry := schemaregistry.Start(t, k)
	mustRegister(t, registry, subject, kind, schema)
	return k, registry.Attach(k.Topic("samples"))
}

func TestOversizedRecordsAreRejectedCheaply(t *testing.T) {
	for _, c := range []struct{ kind, schema, item string }{
		{"AVRO", samplesAvro, "1"},
		{"AVRO", samplesAvro, `{"A":{"n":1}}`},
		{"PROTOBUF", samplesProto, "1"},
		{"JSON", samplesJSON, "1"},
		{"JSON", samplesJSON, `{"n":1}`},
		// Defaults make this record 40 times as large as its text.
		{"AVRO", `{"type":"record","name":"R","fields":[{"name":"v","type":{"type":"array","items":{"type":"record","name":"A",
			"fields":[{"name":"s","type":"string","default":"` + strings.Repeat("x", 120) + `"}]}}}]}`, "{}"},
	} {
		document := samples(c.item)
		for part, record := range map[string]fk.Record{"key": fk.KV(document, "v"), "value": fk.V(document)} {
			_, topic := encodedTopic(t, "samples-"+part, c.kind, c.schema, "1000")
			line := `{"` + part + `":` + document + `}`
			if part == "key" {
				line = `{"value":null,` + line[1:]
			}
			for way, write := range map[string]func() error{
				"Produce": func() error { return topic.Produce(record) },
				"Load":    func() error { return topic.Load(strings.NewReader(line)) },
			} {
				var err error
				ratio := allocatedBy(func() { err = write() }) / len(document)
				require.Less(t, ratio, 12, "%s of a %s %s with %s", way, c.kind, part, c.item)
				require.ErrorContains(t, err, "max.message.bytes is 1000")
			}
		}
	}
}

func TestLargeRecordsTakeProportionateMemory(t *testing.T) {
	for _, c := range []struct{ kind, schema, item string }{
		{"AVRO", samplesAvro, "1"},
		{"AVRO", samplesAvro, `{"n":1}`},
		{"PROTOBUF", samplesProto, "1"},
	} {
		k, topic := encodedTopic(t, "samples-value", c.kind, c.schema, "10000000")
		document := samples(c.item)
		record := fk.V(document)
		ratio := allocatedBy(func() { require.NoError(t, topic.Produce(record)) }) / len(document)
		require.Less(t, ratio, 20, "encoding %s with %s", c.kind, c.item)

		var decoded *schemas.Decoded
		stored := topic.Records()[0].Value
		ratio = allocatedBy(func() { decoded = core.Of(k).Registry().Decode(schemas.Value, stored, nil) }) / len(document)
		require.Less(t, ratio, 30, "decoding %s with %s", c.kind, c.item)
		require.True(t, document == string(decoded.JSON), "the document has changed")
	}
}

func TestOnlyTheEncodedSizeCounts(t *testing.T) {
	t.Parallel()
	const arrayOfNulls = `{"type":"record","name":"R","fields":[{"name":"v","type":{"type":"array","items":"null"}}]}`
	replaced := strings.TrimSuffix(samples("1"), "}") + `,"v":[2]}`
	spaced := `{"v":[2` + strings.Repeat(" ", 10_000) + `]}`
	for _, c := range []struct{ kind, schema, document, want string }{
		{"AVRO", samplesAvro, replaced, `{"v":[2]}`},
		{"PROTOBUF", samplesProto, replaced, `{"v":[2]}`},
		{"JSON", samplesJSON, replaced, `{"v":[2]}`},
		{"AVRO", samplesAvro, spaced, `{"v":[2]}`},
		{"PROTOBUF", samplesProto, spaced, `{"v":[2]}`},
		{"JSON", samplesJSON, spaced, `{"v":[2]}`},
		{"AVRO", arrayOfNulls, `{"v":[` + strings.Repeat("null,", 4095) + `null]}`, ""},
		// With the prefix, the message index or quotes, and the batch, these have exactly 1000 bytes.
		{"AVRO", `"string"`, `"` + strings.Repeat("x", 923) + `"`, ""},
		{"JSON", `{}`, `"` + strings.Repeat(`\u0078`, 923) + `"`, `"` + strings.Repeat("x", 923) + `"`},
		{"PROTOBUF", `syntax = "proto3"; message R { string s = 1; }`, `{"s":"` + strings.Repeat("x", 921) + `"}`, ""},
	} {
		_, topic := encodedTopic(t, "samples-value", c.kind, c.schema, "1000")
		require.NoError(t, topic.Produce(fk.V(c.document)), "%s %.20s", c.kind, c.document)
		if c.want == "" {
			c.want = c.document
		}
		topic.RequireRecords(t, fk.InOrder(fk.JSON(c.want)))
	}
}

func TestOversizedTextIsReportedAsOversized(t *testing.T) {
	t.Parallel()
	_, topic := encodedTopic(t, "samples-value", "AVRO", `"string"`, "1000")
	require.ErrorContains(t, topic.Produce(fk.V(strings.Repeat("no quotes ", 200))), "max.message.bytes is 1000")
}

func TestTooManyHeadersAreRejectedBeforeEncoding(t *testing.T) {
	t.Parallel()
	_, topic := encodedTopic(t, "samples-value", "AVRO", `"int"`, "1000")
	load := func(headers int) error {
		return topic.Load(strings.NewReader(`{"value":1,"headers":[` + strings.Repeat(`"","",`, headers-1) + `"",""]}`))
	}
	require.NoError(t, load(450))
	require.ErrorContains(t, load(501), "line 1: the topic rejects the record: its 501 headers are too large")
}

func TestOversizedFieldMaskIsRejectedCheaply(t *testing.T) {
	_, topic := encodedTopic(t, "samples-value", "PROTOBUF",
		`syntax = "proto3"; import "google/protobuf/field_mask.proto"; message R { google.protobuf.FieldMask m = 1; }`, "1000")
	require.NoError(t, topic.Produce(fk.V(`{"m":"a`+strings.Repeat(" ", 2000)+`"}`)))

	record := fk.V(`{"m":"` + strings.Repeat("a,", 128<<10) + `a"}`)
	var err error
	require.Less(t, allocatedBy(func() { err = topic.Produce(record) })/len(record.Value), 12)
	require.ErrorContains(t, err, "max.message.bytes is 1000")
}
