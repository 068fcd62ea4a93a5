//go:build long || e2e

package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestLoadChoosesTopics(t *testing.T) {
	t.Parallel()
	plain := writeFile(t, "orders.jsonl", "\ufeff {\"value\": {\"id\": 1}} \r\n\r\n")
	mixed := writeFile(t, "all.jsonl", `{"topic":"users","partition":2,"value":"ada"}`+"\n"+`{"topic":"orders","value":"last"}`)
	p := start(t, "-load", plain, "-load", mixed, "-load", "copy="+plain, "-load", writeFile(t, "empty.jsonl", ""))
	topics := p.metadata().Topics
	require.Equal(t, []string{"copy", "empty", "orders", "users"}, topics.Names())
	require.Len(t, topics["users"].Partitions, 3)
	for topic, want := range map[string][]string{"orders": {`{"id":1}`, "last"}, "users": {"ada"}, "copy": {`{"id":1}`}} {
		require.Equal(t, want, consumeUntil(t, p.client(kgo.ConsumeTopics(topic)), want[len(want)-1]))
	}
}

func TestLoadWithDataDirHappensOnce(t *testing.T) {
	t.Parallel()
	args := []string{"-data-dir", t.TempDir(), "-topic", "orders", "-load", writeFile(t, "orders.jsonl", `{"value":"a"}`), "-load"}
	bad := writeFile(t, "orders.jsonl", "\n\n"+`{"value":"b","partition":5}`)
	fails(t, 1, bad+": line 3", append(args, bad)...)

	args = append(args, writeFile(t, "orders.jsonl", `{"value":"b"}`))
	start(t, args...).kill()
	p := start(t, args...)
	p.await("-load skipped", "orders")
	require.NoError(t, produce(t, p.client(), "orders", "end"))
	require.Equal(t, []string{"a", "b", "end"}, consumeUntil(t, p.client(kgo.ConsumeTopics("orders")), "end"))
}

func TestLoadErrors(t *testing.T) {
	t.Parallel()
	fails(t, 2, "-load absent.jsonl", "-load", "absent.jsonl")
	fails(t, 2, "a.jsonl: line 2", "-load", writeFile(t, "a.jsonl", "{\"value\":1}\n{"))
	fails(t, 2, "only some lines", "-load", writeFile(t, "a.jsonl", "{\"value\":1}\n"+`{"value":1,"topic":"b"}`))
	fails(t, 1, "b.json: line 1, element 2", "-topic", "b", "-load", writeFile(t, "a.jsonl", "\n{\"value\":1}"),
		"-load", writeFile(t, "b.json", `[{"value":"a"},{"value":"b","partition":1}]`))
	fails(t, 2, "TOPIC=FILE", "-load", writeFile(t, "my orders.jsonl", `{"value":1}`))
}

func TestLoadFormatAndPartitioner(t *testing.T) {
	t.Parallel()
	orders := writeFile(t, "orders.json", "[\n  {\n    \"user\": \"customer-1042\"\n  }\n]\n")
	readings := writeFile(t, "readings.jsonl", `{"ts":1760000000,"value":"on"}`)
	rpk := writeFile(t, "dump.json", "{\n  \"topic\": \"users\",\n  \"key\": \"ada\",\n  \"timestamp\": 1760000000000,\n  \"partition\": 0,\n  \"offset\": 4\n}\n")
	p := start(t, "-topic", "orders:12", "-partitioner", "librdkafka", "-load-format", "orders.json=key:user", "-load-format", "readings=seconds",
		"-load", orders, "-load", readings, "-load", "plain="+writeFile(t, "events.jsonl", `{"id":1}`), "-load", rpk)
	first := func(topic string) *kgo.Record {
		fetches := p.client(kgo.ConsumeTopics(topic)).PollFetches(limited(t))
		require.NoError(t, fetches.Err())
		return fetches.Records()[0]
	}
	order := first("orders")
	require.Equal(t, `{"user":"customer-1042"}`, string(order.Value))
	require.EqualValues(t, 3, order.Partition, "the partition that librdkafka 2.16.0 chooses")
	require.EqualValues(t, 1760000000, first("readings").Timestamp.Unix())
	require.Nil(t, first("users").Value)
	require.Equal(t, `{"id":1}`, string(first("plain").Value))
	p.await("events.jsonl: line 1", "-load-format events")
	p.await("records loaded", "users")
	require.Equal(t, 1, strings.Count(p.log(), "WARN"))
	require.NotContains(t, p.log(), "done=", "small files show no progress")

	fails(t, 2, "matches no -load", "-load", orders, "-load-format", "ordres=events")
	fails(t, 2, `unknown format "csv"`, "-load", orders, "-load-format", "csv")
	fails(t, 2, "use java or librdkafka", "-partitioner", "crc")
}

func TestLargeLoadShowsProgress(t *testing.T) {
	t.Parallel()
	line := `{"value":"` + strings.Repeat("x", 100_000) + "\"}\n"
	p := start(t, "-load", writeFile(t, "orders.jsonl", strings.Repeat(line, 100)))
	p.await("reading records", "orders.jsonl", "%")
	p.await("loading records", "orders", "%")
	p.await("records loaded", "records=100")
}

func TestExploreLoadsEvents(t *testing.T) {
	long.Only(t)
	t.Parallel()
	events := writeFile(t, "events.json", `[{"id": 9, "value": "last"}]`)
	flags := []string{"-topic", "in:1", "-load", "in=" + events, "-load-format", "events.json=key:id", "-out", "out", "-promise", "exactly-once", "-replay", "crash-after:worker/Produce/out#3"}
	// The job produces one record at a time, so the third is the event.
	ends(t, exploreCommand(t, flags, relayCommand("-job")), 1, "too many records", `{"id":9,"value":"last"}`)
}
