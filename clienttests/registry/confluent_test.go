//go:build long && cgo

// Confluent's serde packages import its Kafka client, which needs cgo.

package registry

import (
	"testing"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	csr "github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	avrov1 "github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/avro"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/avrov2"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/jsonschema"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/protobuf"
	"github.com/hamba/avro/v2"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

func init() { goClients["confluent-go"] = func(*testing.T) client { return confluent{} } }

// confluent uses Confluent's serializers. franz-go carries their bytes.
type confluent struct{}

// Schema is the method that avrogen generates.
func (*avroOrder) Schema() avro.Schema {
	return parseAvro(readFile("testdata/avro/customer.avsc"), readFile("testdata/avro/order.avsc"))
}

func (confluent) registry(j job) csr.Client {
	if j.Login == "" {
		return must(csr.NewClient(csr.NewConfig(j.URL)))
	}
	user, password := j.login()
	return must(csr.NewClient(csr.NewConfigWithBasicAuthentication(j.URL, user, password)))
}

func (c confluent) serialize(j job, format string, part serde.Type, value any) ([]kafka.Header, []byte, error) {
	config := *serde.NewSerializerConfig()
	config.AutoRegisterSchemas, config.UseLatestVersion = !j.Lookup && !j.Latest, j.Latest
	var serializer serde.Serializer
	var base *serde.BaseSerializer
	switch format {
	case "AVRO":
		s := must(avrov2.NewSerializer(c.registry(j), part, &avrov2.SerializerConfig{SerializerConfig: config}))
		serializer, base = s, &s.BaseSerializer
	case "JSON":
		s := must(jsonschema.NewSerializer(c.registry(j), part, &jsonschema.SerializerConfig{SerializerConfig: config}))
		serializer, base = s, &s.BaseSerializer
	case "PROTOBUF":
		s := must(protobuf.NewSerializer(c.registry(j), part, &protobuf.SerializerConfig{SerializerConfig: config}))
		serializer, base = s, &s.BaseSerializer
	}
	if j.Header {
		base.SchemaIDSerializer = serde.HeaderSchemaIDSerializer
	}
	return serializer.SerializeWithHeaders(j.Topic, value)
}

func (c confluent) write(t *testing.T, j job) error {
	keyHeaders, key, err := c.serialize(j, "AVRO", serde.KeySerde, new("customer-1"))
	if err != nil {
		return err
	}
	order, _ := j.values()
	headers, value, err := c.serialize(j, j.Format, serde.ValueSerde, order)
	if err != nil {
		return err
	}
	r := kgo.KeySliceRecord(key, value)
	for _, h := range append(keyHeaders, headers...) {
		r.Headers = append(r.Headers, kgo.RecordHeader(h))
	}
	produce(t, j, r)
	return nil
}

func (c confluent) read(t *testing.T, j job) {
	keys := must(avrov2.NewDeserializer(c.registry(j), serde.KeySerde, avrov2.NewDeserializerConfig()))
	var values serde.Deserializer
	switch j.Format {
	case "AVRO":
		values = must(avrov2.NewDeserializer(c.registry(j), serde.ValueSerde, avrov2.NewDeserializerConfig()))
	case "JSON":
		values = must(jsonschema.NewDeserializer(c.registry(j), serde.ValueSerde, jsonschema.NewDeserializerConfig()))
	case "PROTOBUF":
		values = must(protobuf.NewDeserializer(c.registry(j), serde.ValueSerde, protobuf.NewDeserializerConfig()))
	}
	for _, r := range consume(t, j) {
		var headers []kafka.Header
		for _, h := range r.Headers {
			headers = append(headers, kafka.Header(h))
		}
		var key string
		_, value := j.values()
		require.NoError(t, keys.DeserializeWithHeadersInto(j.Topic, headers, r.Key, &key), j.Topic)
		require.NoError(t, values.DeserializeWithHeadersInto(j.Topic, headers, r.Value, value), j.Topic)
		require.Equal(t, "customer-1", key)
		requireSample(t, j, value)
	}
}

// The older Avro serializer derives its schema from a struct, with a default for each field.
func TestConfluentGenericAvro(t *testing.T) {
	t.Parallel()
	defer failOnPanic(t)
	type Buyer struct{ Name string }
	type Payment struct {
		ID     int64
		Buyer  Buyer
		Note   *string
		Counts map[string]int
		Token  []byte
	}
	want := Payment{1<<53 + 1, Buyer{"Zoë"}, new("ring"), map[string]int{"tea": 2}, []byte{0xff}}
	document := fakekafka.JSON(`{"ID": 9007199254740993, "Buyer": {"Name": "Zoë"}, "Note": "ring",
		"Counts": {"tea": 2}, "Token": "\u00ff"}`)
	k := fakekafka.Start(t, fakekafka.Topic("payments", 1))
	registry := schemaregistry.Start(t, k)
	j := job{URL: registry.URL(), Bootstrap: k.Bootstrap(), Topic: "payments", Count: 2}

	serializer := must(avrov1.NewGenericSerializer(confluent{}.registry(j), serde.ValueSerde, avrov1.NewSerializerConfig()))
	produce(t, j, kgo.SliceRecord(must(serializer.Serialize(j.Topic, &want))))
	k.Topic(j.Topic).RequireRecords(t, fakekafka.InOrder(document))
	registry.Attach(k.Topic(j.Topic)).Produce(document)

	deserializer := must(avrov1.NewGenericDeserializer(confluent{}.registry(j), serde.ValueSerde, avrov1.NewDeserializerConfig()))
	for _, r := range consume(t, j) {
		var got Payment
		require.NoError(t, deserializer.DeserializeInto(j.Topic, r.Value, &got))
		require.Equal(t, want, got)
	}
}

func TestConfluentAdministration(t *testing.T) {
	t.Parallel()
	defer failOnPanic(t)
	const subject = "a/b-value"
	j := job{URL: schemaregistry.Start(t, fakekafka.Start(t)).URL()}
	cl := func() csr.Client { return confluent{}.registry(j) } // a new client has no cached response
	major := map[string]string{"major": "2"}
	first, other := csr.SchemaInfo{Schema: `"int"`}, csr.SchemaInfo{Schema: `"string"`}
	second := csr.SchemaInfo{Schema: `"long"`, Metadata: &csr.Metadata{Properties: major}}

	require.Equal(t, 1, must(cl().Register(subject, first, false)))
	registered := must(cl().RegisterFullResponse(subject, second, true))
	require.Equal(t, []int{2, 2}, []int{registered.ID, registered.Version})
	require.Equal(t, []string{"."}, must(cl().GetAllContexts()))
	require.Equal(t, []string{subject}, must(cl().GetAllSubjects()))
	require.Equal(t, []int{1, 2}, must(cl().GetAllVersions(subject)))
	require.Equal(t, `"int"`, must(cl().GetBySubjectAndID(subject, 1)).Schema)
	require.Equal(t, major, must(cl().GetByGUID(registered.GUID)).Metadata.Properties)
	require.Equal(t, []csr.SubjectAndVersion{{Subject: subject, Version: 2}}, must(cl().GetSubjectsAndVersionsByID(2)))
	require.Equal(t, 1, must(cl().GetID(subject, first, false)))
	require.Equal(t, 2, must(cl().GetVersion(subject, second, false)))
	require.Equal(t, 1, must(cl().GetSchemaMetadata(subject, 1)).ID)
	require.Equal(t, 2, must(cl().GetLatestSchemaMetadata(subject)).ID)
	require.Equal(t, 2, must(cl().GetLatestWithMetadata(subject, major, false)).ID)

	require.True(t, must(cl().TestCompatibility(subject, 1, first)))
	require.False(t, must(cl().TestSubjectCompatibility(subject, other)))
	require.EqualValues(t, csr.Backward, must(cl().GetDefaultCompatibility()))
	require.EqualValues(t, csr.None, must(cl().UpdateCompatibility(subject, csr.None)))
	require.EqualValues(t, csr.None, must(cl().GetCompatibility(subject)))
	require.True(t, must(cl().TestSubjectCompatibility(subject, other)))
	require.EqualValues(t, csr.Full, must(cl().UpdateDefaultCompatibility(csr.Full)))
	require.EqualValues(t, csr.Full, must(cl().GetConfig("unknown", true)).CompatibilityLevel)
	must(cl().UpdateDefaultConfig(csr.ServerConfig{Normalize: true}))
	require.Equal(t, csr.ServerConfig{Normalize: true, CompatibilityLevel: csr.Full}, must(cl().GetDefaultConfig()))
	must(cl().UpdateConfig(subject, csr.ServerConfig{CompatibilityUpdate: csr.Forward}))
	require.EqualValues(t, csr.Forward, must(cl().GetConfig(subject, false)).CompatibilityLevel)

	require.Equal(t, 1, must(cl().DeleteSubjectVersion(subject, 1, false)))
	require.Equal(t, 1, must(cl().GetSchemaMetadataIncludeDeleted(subject, 1, true)).ID)
	require.Equal(t, 1, must(cl().GetVersionIncludeDeleted(subject, first, false, true)))
	require.Equal(t, 1, must(cl().DeleteSubjectVersion(subject, 1, true)))
	require.Equal(t, []int{2}, must(cl().DeleteSubject(subject, false)))
	require.Equal(t, []int{2}, must(cl().DeleteSubject(subject, true)))
	_, err := cl().GetBySubjectAndID("", 2)
	require.ErrorContains(t, err, "40403")
}
