package web

import (
	"bytes"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

// fetch returns the first n records of a topic, as a Kafka client receives them.
func (b *broker) fetch(topic string, n int) (records []*kgo.Record) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.t.Context(), time.Minute)
	defer cancel()
	client := b.client(kgo.ConsumeTopics(topic))
	for len(records) < n {
		fetches := client.PollRecords(ctx, n-len(records))
		require.NoError(b.t, fetches.Err())
		records = append(records, fetches.Records()...)
	}
	return records
}

func TestPageResendsExactBytes(t *testing.T) {
	b := startWithSchemas(t)
	long := []byte(strings.Repeat("é😀 ", 40_000))
	records := []*kgo.Record{
		{},
		{Key: []byte{}, Value: []byte{}},
		{Key: []byte{0xff, 0}, Value: []byte{1, 2}, Headers: []kgo.RecordHeader{
			{Key: "h", Value: []byte{0xfe}}, {Key: "", Value: []byte{}}, {Key: "h"},
			{Key: "\xff\x00", Value: []byte(" a\r\n")}, {Key: "\x00\ufffd", Value: []byte("null")},
		}},
		{Key: []byte(markup), Value: []byte("{ \"id\" :9007199254740993,\t\"note\": \"R\\u0026D\", \"n\": 1.0e2 }\r\n")},
		{Key: []byte("\ufeffa"), Value: []byte("\ufffd\u2028")},
		{Value: []byte("\x00\x00\x00\x00\x01\x2a\x02a")}, // Avro, under the subject of orders
		{Value: []byte("\x00\x00\x00\x00\x63\xff")},      // an unknown schema ID
		{Key: long, Value: bytes.Repeat([]byte{0xff, 0, 1}, 100_000), Headers: []kgo.RecordHeader{{Key: "long", Value: long}}},
	}
	for _, r := range records {
		r.Topic, r.Timestamp = "orders", time.Now().Add(-time.Hour)
	}
	require.NoError(t, b.client().ProduceSync(t.Context(), records...).FirstErr())

	p := open(t, b.pageURL+"/#/topics?name=orders")
	for topic, existing := range map[string]int{"orders": len(records), "events": 0, "plain": 0} {
		for i := range records {
			p.click(fmt.Sprintf("Resend record 0/%d…", i))
			p.set("topic", topic)
			p.requireOnlyText()
			p.submit()
		}
		for i, got := range b.fetch(topic, existing+len(records))[existing:] {
			want, name := records[i], fmt.Sprintf("record %d in %s", i, topic)
			require.Equal(t, want.Key, got.Key, name)
			require.Equal(t, want.Value, got.Value, name)
			require.Equal(t, want.Headers, append([]kgo.RecordHeader(nil), got.Headers...), name)
			require.True(t, got.Timestamp.After(want.Timestamp), name)
		}
	}
}

func TestPageResendsADeadLetter(t *testing.T) {
	b := start(t, "-topic", "orders:1", "-topic", "orders.dlq:6")
	b.post("topics", `{"name":"small","configs":{"max.message.bytes":"70"}}`)
	b.post("topics/orders.dlq/records", `{"records":[{"partition":4,"key":"ada","value":{"id":7,"total":12}}]}`)
	p := open(t, b.pageURL+"/#/topics?name=orders.dlq")
	p.click("Resend record 4/0")
	p.submit()
	p.awaitKeys("ada", "ada")
	require.Equal(t, "[4,4]", b.get("topics/orders.dlq/records", "records.#.partition"))
	p.screenshot("resent")

	p.click("View record 4/0")
	p.click("Resend this record")
	p.set("topic", "small")
	p.submitFails("max.message.bytes")
	p.screenshot("resend")
	p.set("topic", "orders")
	require.Empty(t, p.value("partition"))
	p.set("partition", "3")
	p.submitFails("partition")
	require.Equal(t, "0", b.get("topics/small", "records"))
	require.Equal(t, "0", b.get("topics/orders", "records"))

	// The dialog keeps its record and its fields while the table changes.
	p.set("partition", "")
	b.send(204, "DELETE", "topics/orders.dlq/records", "")
	p.awaitKeys()
	p.submit()
	require.Contains(t, eval[string](p, `document.querySelector("#toast").textContent`), "Produced to orders, partition ")
	require.Equal(t, `["ada"]`, b.get("topics/orders/records", "records.#.key"))
}
