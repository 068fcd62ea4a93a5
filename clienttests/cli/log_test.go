//go:build long || e2e

package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

func member(id, group, topic string, more ...kgo.Opt) []kgo.Opt {
	return append(more, kgo.ClientID(id), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic))
}

func TestLogFollowsHealthyGroupWithoutWarnings(t *testing.T) {
	t.Parallel()
	p := startChild(t, nil, "-log-level", "info")
	_, err := p.admin().CreateTopic(t.Context(), 3, 1, nil, "orders")
	require.NoError(t, err)
	require.NoError(t, produce(t, p.client(), "orders", "one"))
	cl := p.client(member("worker\x1b[2J\nx", "billing", "orders")...)
	consumeUntil(t, cl, "one")
	cl.Close()
	p.await("topic created", "topic=orders", "partitions=3")
	for _, event := range []string{") joined", ") assigned orders 0-2", ") left"} {
		p.await(`group billing: worker\x1b[2J\nx`, event)
	}
	require.Zero(t, p.exitChild(0))
	require.NotContains(t, p.log(), "\x1b")
	require.NotContains(t, p.log(), "WARN")
}

func TestCommonMistakesAreExplainedOnce(t *testing.T) {
	t.Parallel()
	p := start(t, "-topic", "orders,small:max.message.bytes=100,users:compact")
	producer := p.client(kgo.AllowAutoTopicCreation(), kgo.ProducerBatchCompression(kgo.NoCompression()))
	require.NoError(t, produce(t, producer, "orders", "one"))
	require.NoError(t, produce(t, producer, "ordres", "one"))
	p.await("WARN", `topic "ordres" was created`, `did you mean "orders"?`)

	require.ErrorIs(t, produce(t, producer, "small", strings.Repeat("x", 200)), kerr.MessageTooLarge)
	require.ErrorIs(t, produce(t, producer, "users", "no key"), kerr.InvalidRecord)
	p.client(member("lost", "a", "payments")...)
	p.client(member("late", "b", "orders", kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))...)
	p.client(member("first", "c", "orders")...)
	p.client(member("second", "c", "orders")...)
	p.client(member("hasty", "d", "orders", kgo.SessionTimeout(4*time.Second))...)
	_, err := p.admin().CreateTopic(t.Context(), 1, 3, nil, "replicated")
	require.Error(t, err)

	p.await("WARN", `"small"`, "100 bytes", "max.message.bytes")
	p.await("WARN", `"users"`, "INVALID_RECORD")
	p.await("WARN", "lost", `"payments", which does not exist`)
	p.await("WARN", `group "b"`, "auto.offset.reset=earliest")
	p.await("WARN", `group "c" has no partitions`, "2 members", "1 partition")
	p.await("WARN", "hasty", "session.timeout.ms must be from 6000")
	p.await("request rejected", "replicated", "INVALID_REPLICATION_FACTOR")
	require.Equal(t, 1, strings.Count(p.log(), "did you mean"))
}

func TestJSONLog(t *testing.T) {
	t.Parallel()
	p := startChild(t, nil, "-log-format", "json", "-log-level", "debug", "-topic", "orders", "-config", "log.dirs=/data")
	p.client(member("a\nb", "billing", "orders")...)
	p.client(member("lost", "audit", "payments")...)
	p.await(`"event":"joined"`, `"group":"billing"`, `"client":"a\nb"`)
	p.await(`"diagnosis":"missing-topic"`, `"topic":"payments"`)
	p.exitChild(3)
	p.await(`"exit_code":3`, `"timeline":[`)
	for line := range strings.Lines(p.log()) {
		require.True(t, json.Valid([]byte(line)), line)
	}
	fails(t, 2, `"level":"ERROR"`, "-log-format", "json", "-topic", ":")
}

func createTopics(p *process, n int) {
	var names []string
	for i := range n {
		names = append(names, fmt.Sprint("topic-", i))
	}
	created, err := p.admin().CreateTopics(limited(p.t), 1, 1, nil, names...)
	require.NoError(p.t, err)
	require.NoError(p.t, created.Error())
}

func TestLogIsRateLimited(t *testing.T) {
	t.Parallel()
	p := start(t)
	createTopics(p, 3000)
	p.await("log lines omitted")
	require.Less(t, strings.Count(p.log(), "\n"), 1500)
}

func TestUnreadOrClosedLogDoesNotStopBroker(t *testing.T) {
	t.Parallel()
	r, w, err := os.Pipe()
	require.NoError(t, err)
	defer w.Close()
	cmd := command(t, nil, "-port", "0", "-http", "off", "-log-level", "debug")
	cmd.Stderr = w
	p := launch(t, cmd)
	createTopics(p, 3000) // more lines than a pipe holds
	require.NoError(t, r.Close())
	require.Len(t, p.metadata().Topics, 3000)
}
