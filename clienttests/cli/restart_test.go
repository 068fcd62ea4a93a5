//go:build long || e2e

package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestRunningClientsSurviveRestart(t *testing.T) {
	t.Parallel()
	p := start(t, "-topic", "orders,other")
	before := p.metadata()
	producer, consumer := p.client(), p.client(member("worker", "billing", "orders")...)
	require.NoError(t, produce(t, producer, "orders", "before"))
	consumeUntil(t, consumer, "before")
	p.kill()

	p = launch(t, command(t, nil, "-http", "off", "-listen", p.addr, "-topic", "new,other,orders"))
	after := p.metadata()
	require.Equal(t, before.Cluster, after.Cluster)
	require.Equal(t, before.Topics["orders"].ID, after.Topics["orders"].ID)

	// "b" and "c" have the same sequence number, so a reused producer ID would drop "c".
	newcomer := p.client()
	require.NoError(t, produce(t, newcomer, "orders", "a"))
	require.NoError(t, produce(t, newcomer, "orders", "b"))
	require.NoError(t, produce(t, producer, "orders", "c"))
	require.Equal(t, []string{"a", "b", "c"}, consumeUntil(t, p.client(kgo.ConsumeTopics("orders")), "c"))
	require.Contains(t, consumeUntil(t, consumer, "c"), "b")
}

func TestRecreatedTopicGetsNewID(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{nil, {"-data-dir", t.TempDir()}} {
		args = append(args, "-topic", "orders")
		p := start(t, args...)
		first := p.metadata().Topics["orders"].ID
		_, err := p.admin().DeleteTopic(t.Context(), "orders")
		require.NoError(t, err)
		if args[0] == "-data-dir" {
			p.kill()
			p = start(t, args[:2]...)
		}
		created, err := p.admin().CreateTopic(t.Context(), 1, 1, nil, "orders")
		require.NoError(t, err)
		require.NotEqual(t, first, created.ID)
	}
}

func TestSeedDecidesIDs(t *testing.T) {
	t.Parallel()
	ids := func(seed string) []string {
		m := start(t, "-seed", seed, "-topic", "orders").metadata()
		return []string{m.Cluster, m.Topics["orders"].ID.String()}
	}
	seven := ids("7")
	require.Equal(t, seven, ids("7"))
	for _, id := range ids("8") {
		require.NotContains(t, seven, id)
	}
	fails(t, 2, "use -load", "-seed", "orders.jsonl")
}
