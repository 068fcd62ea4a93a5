package web

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// config returns the value and the source of a config of the topic orders.
func (b *broker) config(name string) string {
	b.t.Helper()
	return b.get("topics/orders/configs", `configs.#(name=="`+name+`").[value,source]`)
}

func testSetConfig(t *testing.T) {
	t.Parallel()
	const route = "topics/orders/configs"
	b := start(t, "-topic", "orders:1", "-config", "message.max.bytes=2000")
	record := `{"records":[{"value":"` + strings.Repeat("x", 500) + `"}]}`

	changed := b.post(route, `{"name":"max.message.bytes","value":"100"}`)
	require.Equal(t, b.get(route, "configs"), changed.Get("configs").Raw)
	require.Equal(t, `["100","topic"]`, b.config("max.message.bytes"))
	b.send(400, "POST", "topics/orders/records", record)

	for range 2 { // Kafka also accepts the deletion of a config that is not set
		b.post(route, `{"name":"max.message.bytes","value":null}`)
		require.Equal(t, `["2000","broker"]`, b.config("max.message.bytes"))
	}
	b.post("topics/orders/records", record)

	b.post(route, `{"name":"leader.replication.throttled.replicas","value":""}`)
	require.Equal(t, `["","topic"]`, b.config("leader.replication.throttled.replicas"))
}

func TestRejectedConfigChangesNothing(t *testing.T) {
	t.Parallel()
	const route, valid = "topics/orders/configs", `{"name":"retention.ms","value":"1"}`
	b := startWithSchemas(t)
	b.post(route, `{"name":"retention.ms","value":"5000"}`)
	before := b.get(route, "configs")
	long := strings.Repeat("x", 1<<20)
	for _, c := range []struct{ body, message string }{
		{`{"name":"retention.ms","value":"soon"}`, "INVALID_CONFIG: Invalid value soon for configuration retention.ms: Not a number of type LONG"},
		{`{"name":"retention.ms","value":"-2"}`, "Value must be at least -1"},
		{`{"name":"retention.ms","value":""}`, "Not a number of type LONG"},
		{`{"name":"cleanup.policy","value":"keep"}`, "String must be one of: compact, delete"},
		{`{"name":"retention.ms","value":"` + long + `"}`, "INVALID_CONFIG"},
		{`{"name":"retention.m","value":"1"}`, "did you mean retention.ms?"},
		{`{"name":"` + long + `","value":"1"}`, "no topic config"},
		{`{"name":"retention.ms","value":1}`, "a string"},
		{`{"name":"retention.ms"}`, "required"},
		{`{"value":"1"}`, "required"},
		{`{"retention.ms":"1"}`, "unknown field"},
		{`null`, "required"},
	} {
		response := b.send(400, "POST", route, c.body)
		require.Less(t, len(response), 2000, c.message)
		require.Contains(t, response, c.message)
	}
	b.send(403, "POST", route, valid, "Origin: http://site.invalid")
	b.send(403, "POST", route, valid, "Host: site.invalid")
	b.send(415, "POST", route, valid, "Content-Type: text/plain")
	b.send(413, "POST", route, valid+strings.Repeat(" ", 8<<20))
	require.Equal(t, before, b.get(route, "configs"))

	b.send(404, "POST", "topics/missing/configs", valid)
	require.Contains(t, b.send(400, "POST", "topics/_schemas/configs", valid), "schema registry")
	b.consume("billing", "a")
	b.awaitStable("billing", 1)
	require.Contains(t, b.send(400, "POST", "topics/__consumer_offsets/configs", valid), "internal")
}
