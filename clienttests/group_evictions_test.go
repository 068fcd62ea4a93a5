package clienttests

import (
	"context"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// A broker may evict a fetch session at any time. The client then gets FETCH_SESSION_ID_NOT_FOUND
// and opens a new session. The application must see no lost or duplicate records.

func TestEvictionsFranz(t *testing.T) {
	long.Only(t)
	t.Parallel()
	stats := evictions(t, franz{}, "kgo")
	require.Positive(t, stats.NotFound, "kgo uses fetch sessions, so it must have met an eviction")
	require.Positive(t, stats.Incremental)
}

// sarama uses no fetch sessions, so evictions do not affect it and all its fetches are full.
func TestEvictionsSarama(t *testing.T) {
	long.Only(t)
	t.Parallel()
	stats := evictions(t, shopify{}, "sarama")
	require.Positive(t, stats.Full)
}

// evictions consumes records while it repeatedly evicts all fetch sessions. It returns the client's
// fetch statistics.
func evictions(t *testing.T, c client, clientID string) fetchsession.ClientStats {
	if os.Getenv("FAKEKAFKA_BOOTSTRAP") != "" {
		t.Skip("a real broker can't be told to forget its fetch sessions")
	}
	const rounds, each = 40, 50
	k := fakekafka.Start(t, fakekafka.Topic("orders", partitions))
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	received := background(ctx, func(ctx context.Context) ([]delivery, error) {
		return c.consume(ctx, k.Bootstrap(), "orders", "workers", 1, rounds*each)
	})
	g := k.Group("workers")
	g.AwaitStable(t, 1)
	// Let one session be used first. On a busy machine, every later one can be evicted unused.
	g.AwaitFetching(t)
	fetches := k.Requests(fakekafka.Fetch)
	fetches.AwaitCount(t, fetches.Count()+3)

	sent := makeRecords(0, rounds*each)
	for i := range rounds {
		require.NoError(t, franz{}.produce(received.ctx, k.Bootstrap(), "orders", "", sent[i*each:(i+1)*each]))
		k.FetchSessions().EvictAll()
	}
	got, err := received.wait()
	require.NoError(t, err)
	requireSame(t, sent, got)
	stats := k.FetchSessions().Stats()
	t.Logf("%d sessions evicted; %s: %+v", stats.ForcedEvictions, clientID, stats.Clients[clientID])
	return stats.Clients[clientID]
}
