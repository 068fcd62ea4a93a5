package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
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
	fails(t, 1, "TOPIC=FILE", "-load", writeFile(t, "my orders.jsonl", `{"value":1}`))
}
