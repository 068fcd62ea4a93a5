package schemaregistry_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

func writeFiles(t *testing.T, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	}
	return dir
}

func TestLoadFilesConnectsReferences(t *testing.T) {
	t.Parallel()
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(keyType)
	require.NoError(t, err)
	dir := writeFiles(t, map[string]string{
		"avro/invoices.avsc":     "\ufeff" + invoice,
		"avro/money.avsc":        money,
		"avro/invoices-key.json": utf16,
		"avro/README.md":         "not a schema",
		"avro/.hidden/a.avsc":    "{",
		"proto/shop/order.proto": "syntax = \"proto3\";\r\nimport \"common/money.proto\";\r\nimport \"google/protobuf/timestamp.proto\";\r\n" +
			"message Order { Money total = 1; google.protobuf.Timestamp at = 2; }",
		"proto/common/money.proto": `syntax = "proto3"; message Money { int64 cents = 1; }`,
		"json/receipts.json":       `{"type":"object","properties":{"total":{"$ref":"money.json"}}}`,
		"json/money.json":          `{"type":"integer"}`,
	})
	_, registry, a := start(t)
	order := filepath.Join(dir, "proto/shop/order.proto")
	for range 2 { // as at each start with a data directory
		require.NoError(t, registry.LoadFiles(filepath.Join(dir, "avro"), "orders-value="+order, "returns-value="+order, filepath.Join(dir, "json/receipts.json")))
	}
	a.ok("GET /subjects", "", `["common/money.proto","invoices-key","invoices-value","money.json","orders-value","receipts-value","returns-value","shop.Money"]`)
	a.ok("GET /subjects/invoices-key/versions/latest", "", `{"schemaType":"AVRO","version":1}`)
	a.ok("GET /subjects/invoices-value/versions/1", "", `{"references":[{"name":"shop.Money","subject":"shop.Money","version":1}]}`)
	for subject, document := range map[string]string{"invoices-value": `{"total":{"cents":1}}`, "returns-value": `{"total":{"cents":1}}`, "receipts-value": `{"total":1}`} {
		_, err := registry.Encode(subject, document)
		require.NoError(t, err)
	}
}

func TestAvroExtensionHoldsSchemasOrData(t *testing.T) {
	t.Parallel()
	dir := writeFiles(t, map[string]string{
		"visits.avro": "\ufeff\r\n// generated\r\n" + orderV1, "names-key.AVRO": `"string"`,
		"container.avro": "Obj\x01\x04\x16avro.schema" + orderV1, "record.avro": "\x06o-1", "empty.avro": "",
		"json.avro": `{"id":"o-1"}`, "quote.avro": "\"seventeen letters",
	})
	k, err := fk.New()
	require.NoError(t, err)
	t.Cleanup(k.Close)
	registry, err := schemaregistry.New(k)
	require.NoError(t, err)
	require.NoError(t, registry.LoadFiles(dir))
	require.NoError(t, registry.LoadFiles("named="+filepath.Join(dir, "visits.avro")))
	newAPI(t, registry.URL()).ok("GET /subjects", "", `["named","names-key","visits-value"]`)
	require.ErrorContains(t, registry.LoadFiles(filepath.Join(dir, "container.avro")), "container.avro: it has Avro data, not a schema")
}

func TestLoadFilesKeepsTheOrderOfVersions(t *testing.T) {
	t.Parallel()
	dir := writeFiles(t, map[string]string{"z.avsc": orderV1, "a.avsc": orderV2})
	_, registry, a := start(t)
	require.NoError(t, registry.LoadFiles("s="+filepath.Join(dir, "z.avsc"), "s="+filepath.Join(dir, "a.avsc")))
	a.ok("GET /subjects/s/versions/2", "", body(orderV2))
}

func TestLoadFilesErrors(t *testing.T) {
	t.Parallel()
	for want, files := range map[string]map[string]string{
		`b\.avsc: .*line 2`:                 {"a.avsc": orderV1, "b.avsc": "{\n,"},
		`a\.avsc: .*"shop.Money": no file`:  {"a.avsc": invoice},
		`both .*b\.avsc and .*c\.avsc`:      {"a.avsc": invoice, "b.avsc": money, "c.avsc": money},
		`a\.json: .*money\.json.*no file`:   {"a.json": `{"$ref":"https://schemas.invalid/money.json"}`},
		`refers to itself`:                  {"a.json": `{"items":{"$ref":"b.json"}}`, "b.json": `{"items":{"$ref":"a.json"}}`},
		`has no schema in a \.avsc, \.avro`: {"a.txt": ""},
		`a\.avsc: .*line 1.*'\\t'`:          {"a.avsc": "{\"doc\": \"a\tb\"}"},
		`b\.json: .*line 1.*'\\t'`:          {"b.json": "{\"title\": \"a\tb\"}"},
		`a\.avsc: the text is not UTF-8`:    {"a.avsc": "\"\xe9\""},
		`a\.avsc: the schema has more than`: {"a.avsc": strings.Repeat(" ", 2<<20)},
	} {
		k, err := fk.New()
		require.NoError(t, err)
		t.Cleanup(k.Close)
		registry, err := schemaregistry.New(k)
		require.NoError(t, err)
		err = registry.LoadFiles(writeFiles(t, files))
		require.Error(t, err, want)
		require.Regexp(t, want, err.Error())
		newAPI(t, registry.URL()).ok("GET /subjects", "", `[]`)
	}
	text := faketb.Run(t, func(tb testing.TB) { _ = schemaregistry.Start(tb, fk.Start(t)).LoadFiles("missing.avsc") })
	require.Contains(t, text, "missing.avsc")
}

func TestReferenceToItsOwnFileGetsAdviceThatWorks(t *testing.T) {
	t.Parallel()
	load := func(file string) (*schemaregistry.Registry, error) {
		k, err := fk.New()
		require.NoError(t, err)
		t.Cleanup(k.Close)
		registry, err := schemaregistry.New(k)
		require.NoError(t, err)
		text := `{"properties":{"size":{"$ref":"` + file + `#/definitions/Count"}},"definitions":{"Count":{"type":"integer"}}}`
		return registry, registry.LoadFiles(writeFiles(t, map[string]string{"schemas/spans.json": text}))
	}
	for _, file := range []string{
		"spans.json", "./spans.json", "../schemas/spans.json", "schemas/spans.json",
		"file://spans.json", "file:spans.json", "https://schemas.invalid/spans.json",
	} {
		_, err := load(file)
		require.ErrorContains(t, err, `start the $ref with "#"`, file)
	}
	registry, err := load("")
	require.NoError(t, err)
	_, err = registry.Encode("spans-value", `{"size":3}`)
	require.NoError(t, err)
	_, err = registry.Encode("spans-value", `{"size":"large"}`)
	require.Error(t, err)
}

func TestLoadFilesFindsAReferenceByItsID(t *testing.T) {
	t.Parallel()
	_, registry, a := start(t)
	require.NoError(t, registry.LoadFiles(writeFiles(t, map[string]string{
		"receipts.json": `{"properties":{"total":{"$ref":"urn:shop:money"}}}`,
		"money.json":    `{"$id":"urn:shop:money","type":"integer"}`,
	})))
	a.ok("GET /subjects/receipts-value/versions/1", "", `{"references":[{"name":"urn:shop:money","subject":"urn:shop:money","version":1}]}`)
}
