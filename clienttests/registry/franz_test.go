//go:build long

package registry

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/hamba/avro/v2"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/proto"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// franz uses package sr, which leaves the encodings to the application and has no IDs in headers.
type franz struct{}

var (
	// imports holds the name and the file of the schema that each format's order refers to.
	imports = map[string][2]string{
		"AVRO":     {"shop.Customer", "testdata/avro/customer.avsc"},
		"JSON":     {"customer.json", "testdata/json/customer.json"},
		"PROTOBUF": {"shop/customer.proto", "testdata/protobuf/shop/customer.proto"},
	}
	indexes = map[string][]int{"Order": {0}, "Order.Line": {0, 0}, "Refund": {1}}
)

func (franz) registry(j job) *sr.Client {
	opts := []sr.ClientOpt{sr.URLs(j.URL)}
	if j.Login != "" {
		opts = append(opts, sr.BasicAuth(j.login()))
	}
	return must(sr.NewClient(opts...))
}

// parseAvro parses the last text, which may use the names of the others.
func parseAvro(texts ...string) (schema avro.Schema) {
	names := new(avro.SchemaCache)
	for _, text := range texts {
		schema = must(avro.ParseWithCache(text, "", names))
	}
	return schema
}

// serde returns a Serde for a registered schema and a Go type.
func (franz) serde(ctx context.Context, registry *sr.Client, id int, value any, message string) *sr.Serde {
	schema := must(registry.SchemaByID(ctx, id))
	opts := []sr.EncodingOpt{sr.EncodeFn(json.Marshal), sr.DecodeFn(json.Unmarshal)}
	switch schema.Type {
	case sr.TypeAvro:
		var texts []string
		for _, r := range schema.References {
			texts = append(texts, must(registry.SchemaTextByVersion(ctx, r.Subject, r.Version)))
		}
		parsed := parseAvro(append(texts, schema.Schema)...)
		opts = []sr.EncodingOpt{
			sr.EncodeFn(func(v any) ([]byte, error) { return avro.Marshal(parsed, v) }),
			sr.DecodeFn(func(b []byte, v any) error { return avro.Unmarshal(parsed, b, v) }),
		}
	case sr.TypeProtobuf:
		opts = []sr.EncodingOpt{
			sr.Index(indexes[message]...),
			sr.EncodeFn(func(v any) ([]byte, error) { return proto.Marshal(v.(proto.Message)) }),
			sr.DecodeFn(func(b []byte, v any) error { return proto.Unmarshal(b, v.(proto.Message)) }),
		}
	}
	serde := sr.NewSerde()
	serde.Register(id, value, opts...)
	return serde
}

func (f franz) write(t *testing.T, j job) error {
	ctx, registry := limited(t), f.registry(j)
	find := registry.CreateSchema
	if j.Lookup {
		find = registry.LookupSchema
	} else if j.Latest {
		find = func(ctx context.Context, subject string, _ sr.Schema) (sr.SubjectSchema, error) {
			return registry.SchemaByVersion(ctx, subject, -1)
		}
	}
	var format sr.SchemaType
	require.NoError(t, format.UnmarshalText([]byte(j.Format)))
	name, file := imports[j.Format][0], imports[j.Format][1]
	imported, err := find(ctx, name, sr.Schema{Type: format, Schema: readFile(file)})
	if err != nil {
		return err
	}
	key, err := find(ctx, j.Topic+"-key", sr.Schema{Schema: `"string"`})
	if err != nil {
		return err
	}
	value, err := find(ctx, j.Topic+"-value", sr.Schema{Type: format, Schema: readFile(j.file),
		References: []sr.SchemaReference{{Name: name, Subject: name, Version: imported.Version}}})
	if err != nil {
		return err
	}
	order, _ := j.values()
	produce(t, j, kgo.KeySliceRecord(
		must(f.serde(ctx, registry, key.ID, "", "").Encode("customer-1")),
		must(f.serde(ctx, registry, value.ID, order, j.Message).Encode(order))))
	return nil
}

func (f franz) read(t *testing.T, j job) {
	ctx, registry := limited(t), f.registry(j)
	decode := func(data []byte, into any) {
		id, _, err := new(sr.ConfluentHeader).DecodeID(data)
		require.NoError(t, err)
		require.NoError(t, f.serde(ctx, registry, id, into, j.Message).Decode(data, into), j.Topic)
	}
	for _, r := range consume(t, j) {
		var key string
		_, value := j.values()
		decode(r.Key, &key)
		decode(r.Value, value)
		require.Equal(t, "customer-1", key)
		requireSample(t, j, value)
	}
}

func TestFranzAdministration(t *testing.T) {
	t.Parallel()
	defer failOnPanic(t)
	const subject = "a/b-value"
	ctx, cl := limited(t), franz{}.registry(job{URL: schemaregistry.Start(t, fakekafka.Start(t)).URL()})
	requireCode := func(code int, err error) {
		t.Helper()
		var response *sr.ResponseError
		require.ErrorAs(t, err, &response)
		require.Equal(t, code, response.ErrorCode)
	}
	base := must(cl.CreateSchema(ctx, subject, sr.Schema{Schema: readFile(imports["AVRO"][1])}))
	user := must(cl.CreateSchema(ctx, "user", sr.Schema{Schema: `["null","shop.Customer"]`,
		References: []sr.SchemaReference{{Name: "shop.Customer", Subject: subject, Version: 1}}}))
	require.Equal(t, []int{1, 1, 2, 1}, []int{base.ID, base.Version, user.ID, user.Version})
	require.Len(t, must(cl.SupportedTypes(ctx)), 3)
	require.Equal(t, []string{"."}, must(cl.Contexts(ctx)))
	require.Equal(t, []string{subject, "user"}, must(cl.Subjects(ctx)))
	require.Equal(t, []string{subject}, must(cl.SubjectsByID(ctx, 1)))
	require.Equal(t, []int{1}, must(cl.SubjectVersions(ctx, subject)))
	require.Equal(t, base.Schema.Schema, must(cl.SchemaTextByID(ctx, 1)))
	require.Equal(t, base.Schema.Schema, must(cl.SchemaByGUID(ctx, base.GUID)).Schema.Schema)
	require.Equal(t, []sr.ContextID{{Context: ".", ID: 1}}, must(cl.SchemaIDsByGUID(ctx, base.GUID)))
	require.Equal(t, []sr.SubjectSchema{base, user}, must(cl.AllSchemas(ctx)))
	require.Equal(t, []sr.SubjectSchema{base}, must(cl.Schemas(ctx, subject)))
	require.Equal(t, []sr.SubjectSchema{base}, must(cl.SchemaUsagesByID(ctx, 1)))
	require.Equal(t, []sr.SubjectSchema{user}, must(cl.SchemaReferences(ctx, subject, 1)))

	changed := sr.Schema{Schema: strings.Replace(base.Schema.Schema, `"string"`, `"int"`, 1)}
	for _, version := range []int{1, -1, -2} {
		verdict := must(cl.CheckCompatibility(sr.WithParams(ctx, sr.Verbose), subject, version, changed))
		require.False(t, verdict.Is)
		require.Contains(t, strings.Join(verdict.Messages, " "), "name")
	}
	require.Equal(t, sr.CompatBackward, cl.Compatibility(ctx)[0].Level)
	require.NoError(t, cl.SetCompatibility(ctx, sr.SetCompatibility{Level: sr.CompatNone}, subject)[0].Err)
	require.Equal(t, sr.CompatNone, cl.Compatibility(ctx, subject)[0].Level)
	require.True(t, must(cl.CheckCompatibility(ctx, subject, -1, changed)).Is)
	require.NoError(t, cl.ResetCompatibility(ctx, subject)[0].Err)
	require.Equal(t, sr.CompatBackward, cl.Compatibility(sr.WithParams(ctx, sr.DefaultToGlobal), subject)[0].Level)

	require.Equal(t, sr.ModeReadWrite, cl.Mode(ctx)[0].Mode)
	require.NoError(t, cl.SetMode(ctx, sr.ModeImport, "copy")[0].Err)
	imported := must(cl.CreateSchemaWithIDAndVersion(ctx, "copy", changed, 70, 7))
	require.Equal(t, []int{70, 7}, []int{imported.ID, imported.Version})
	require.NoError(t, cl.ResetMode(ctx, "copy")[0].Err)
	requireCode(40409, cl.Mode(ctx, "copy")[0].Err)

	requireCode(42206, cl.DeleteSchema(ctx, subject, 1, sr.SoftDelete))
	require.NoError(t, cl.DeleteSchema(ctx, "user", 1, sr.SoftDelete))
	require.NoError(t, cl.DeleteSchema(ctx, "user", 1, sr.HardDelete))
	require.Equal(t, []int{1}, must(cl.DeleteSubject(ctx, subject, sr.SoftDelete)))
	require.Equal(t, []string{subject, "copy"}, must(cl.Subjects(sr.WithParams(ctx, sr.ShowDeleted))))
	require.Equal(t, []int{1}, must(cl.DeleteSubject(ctx, subject, sr.HardDelete)))
	_, err := cl.SchemaByID(ctx, 1)
	requireCode(40403, err)
}
