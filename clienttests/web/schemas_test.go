package web

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
)

const markupSubject = "a/<img>&b"

// startWithSchemas starts a broker whose topics orders, events and notes have the three formats.
func startWithSchemas(t *testing.T) *broker {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"orders-key.avsc": `"string"`,
		"orders.avsc":     `{"type":"record","name":"Order","fields":[{"name":"id","type":"long"},{"name":"note","type":"string"}]}`,
		"events.proto":    `syntax = "proto3"; import "money.proto"; message Event { Money total = 1; }`,
		"money.proto":     `syntax = "proto3"; message Money { int64 cents = 1; }`,
		"notes.json":      `{"type":"object","description":"<img src=x>"}`,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	// orders.avsc is first, so that it has the ID 1.
	return start(t, "-topic", "orders,events,notes,plain", "-schema-registry", "0", "-schema", filepath.Join(dir, "orders.avsc"),
		"-schema", dir, "-schema", "notes-value="+filepath.Join(dir, "notes.json"), "-schema", markupSubject+"="+filepath.Join(dir, "notes.json"))
}

func testSchemas(t *testing.T) {
	t.Parallel()
	b := startWithSchemas(t)
	require.JSONEq(t, `{"name":"orders-value","type":"AVRO","compatibility":"BACKWARD","versions":[1]}`, b.get("subjects", `subjects.#(name=="orders-value")`))
	require.Equal(t, "JSON", b.get("schema?subject="+url.QueryEscape(markupSubject), "type"))
	require.JSONEq(t, `[{"name":"money.proto","subject":"money.proto","version":1}]`, b.get("schema?subject=events-value&version=1", "references"))
	b.send(404, "GET", "schema?subject=events-value&version=2", "")
	b.send(400, "GET", "schema", "")
	require.JSONEq(t, `{"key":"orders-key","value":"orders-value"}`, b.get("topics/orders", "subjects"))

	b.post("topics/orders/records", `{"records":[{"key":"ada","value":{"id":21,"note":"a"}},{"value":{"id":9007199254740993,"note":"b"}},{"value_base64":"AAAAAGM="}]}`)
	require.Contains(t, b.send(400, "POST", "topics/orders/records", `{"records":[{"value":{"id":1}}]}`), "note")
	records := gjson.Parse(b.get("topics/orders/records", "records")).Array()
	const encoded = "\x00\x00\x00\x00\x01*\x02a" // it is valid UTF-8
	require.Equal(t, encoded, records[0].Get("value").Str)
	require.Equal(t, base64.StdEncoding.EncodeToString([]byte(encoded)), records[0].Get("value_base64").Str)
	require.JSONEq(t, `["ada",{"id":21,"note":"a"},1]`, records[0].Get("[key_decoded,value_decoded,value_schema_id]").Raw)
	require.Equal(t, "9007199254740993", records[1].Get("value_decoded.id").Raw)
	require.Contains(t, records[2].Get("value_decode_error").Str, "99")
	require.Equal(t, `{"id":21`, b.get("topics/orders/records?decoded=text&truncate=8", "records.0.value_decoded"))
	require.Equal(t, "[1]", b.get("topics/orders/records?search=40993", "records.#.offset"))

	b.post("topics/orders/records", fmt.Sprintf(`{"records":[%s]}`, records[0].Raw)) // what was read can be sent again
	require.Equal(t, encoded, b.get("topics/orders/records?offset=3", "records.0.value"))
	b.post("topics/plain/records", `{"records":[{"value":{"total":{"cents":5}},"value_schema":"events-value"},{"value":"a\tb\n","headers":{"h":"\u0001"}}]}`)
	require.JSONEq(t, `{"total":{"cents":5}}`, b.get("topics/plain/records", "records.0.value_decoded"))
	require.JSONEq(t, `["a\tb\n",{"key":"h","value":"\u0001","value_base64":"AQ=="}]`, b.get("topics/plain/records", "records.1.[value,value_base64,headers.0]"))
	b.post("topics/plain/records", fmt.Sprintf(`{"records":[%s]}`, b.get("topics/plain/records", "records.1")))
}

func TestPageShowsDatesAndTheAPIKeepsNumbers(t *testing.T) {
	schema := filepath.Join(t.TempDir(), "days.avsc")
	require.NoError(t, os.WriteFile(schema, []byte(`{"type":"record","name":"R","fields":[{"name":"day","type":{"type":"int","logicalType":"date"}}]}`), 0o600))
	b := start(t, "-topic", "days", "-schema-registry", "0", "-schema", schema)
	b.post("topics/days/records", `{"records":[{"value":{"day":1}}]}`)
	for _, query := range []string{"", "?decoded=text"} {
		require.Equal(t, `{"day":1}`, b.get("topics/days/records"+query, "records.0.value_decoded"))
	}
	b.send(409, "POST", "topics/days/wait/matches?timeout=0s", `{"records":[{"json":{"day":"1970-01-03"}}]}`)
	matched := b.send(200, "POST", "topics/days/wait/matches?decoded=readable", `{"records":[{"json":{"day":"1970-01-02"}}]}`)
	require.Equal(t, `{"day":"1970-01-02"}`, gjson.Get(matched, "records.0.value_decoded").Str)

	p := open(t, b.pageURL)
	p.visit("topics?name=days", `{"day":"1970-01-02"}`)
	p.click("View record 0/0")
	p.awaitText(`"day": "1970-01-02"`)
}

func TestPageShowsSchemasAndDecodedRecords(t *testing.T) {
	b := startWithSchemas(t)
	b.post("topics/orders/records", `{"records":[{"value_base64":"AAAAAGM="},{"value_base64":"AQID"},{"key":"ada","value":{"id":9007199254740993,"note":"<img src=x>"}}]}`)
	p := open(t, b.pageURL)
	p.visit("schemas", "orders-value", "PROTOBUF", markupSubject)
	p.screenshot("schemas")
	p.visit("schemas?name=events-value", "Money total = 1;", "References", "money.proto")
	p.screenshot("subject")
	p.visit("schemas?name="+url.QueryEscape(markupSubject)+"&version=1", `"<img src=x>"`)

	p.visit("topics?name=orders", `{"id":9007199254740993,"note":"<img src=x>"}`, "01 02 03", "00 00 00 00 63")
	p.screenshot("decoded-records")
	p.click("View record 0/0")
	p.awaitText("Schema 99 not found")
	p.click("Close")
	p.click("View record 0/2")
	p.awaitText(`"id": 9007199254740993`, "schema 1")
	p.screenshot("decoded-record")
	require.Zero(t, eval[int](p, `document.querySelectorAll("main img").length`))
	p.click("Close")

	p.click("Produce")
	p.awaitText("encoded under orders-key and orders-value")
	p.fill("value", `{"id": 4711, "note": "typed"}`)
	p.screenshot("produce-encoded")
	p.click("Send")
	p.awaitText(`{"id":4711,"note":"typed"}`)
	p.fill("search", "4711")
	p.await(`!document.body.innerText.includes("9007199254740993") && document.body.innerText.includes("typed")`)
}

func TestPageGivesTheReadingAfterALengthPrefix(t *testing.T) {
	schema := filepath.Join(t.TempDir(), "prices.avsc")
	require.NoError(t, os.WriteFile(schema, []byte(`{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}`), 0o600))
	b := start(t, "-topic", "prices", "-schema-registry", "0", "-schema", schema)
	b.post("topics/prices/records", `{"records":[{"value_base64":"AAAAAAEEBM4="}]}`) // 12.30, as 1c0acf7a wrote it
	b.post("topics/prices/records", fmt.Sprintf(`{"records":[%s]}`, b.get("topics/prices/records", "records.0")))

	p := open(t, b.pageURL)
	p.visit("topics?name=prices", "2633.74", "length prefix?")
	p.click("View record 0/1")
	p.awaitText("may start with a length prefix", "would then be 12.30")
}
