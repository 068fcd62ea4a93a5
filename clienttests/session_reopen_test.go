package clienttests

import (
	"context"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// embeddedOnly skips a test that controls the broker when the tests run on Apache Kafka.
func embeddedOnly(t *testing.T) {
	if os.Getenv("FAKEKAFKA_BOOTSTRAP") != "" {
		t.Skip("a real broker cannot be controlled")
	}
}

// runWorker starts a member of the group "g" that reads "orders", and closes it with the test.
func runWorker(t *testing.T, k *fakekafka.Cluster, start func(addr, group, topic string) (*worker, error)) *worker {
	w, err := start(k.Bootstrap(), "g", "orders")
	require.NoError(t, err)
	t.Cleanup(func() { _ = w.close() })
	return w
}

func TestReopenedSessionFranz(t *testing.T) { reopensSession(t, franzWorker()) }

func TestReopenedSessionJava(t *testing.T) {
	reopensSession(t, func(addr, group, topic string) (*worker, error) {
		m, err := startJVM(t).start("java", addr, group, topic)
		return m.worker, err
	})
}

func reopensSession(t *testing.T, start func(addr, group, topic string) (*worker, error)) {
	embeddedOnly(t)
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.WaitLimit(limit))
	w, sessions := runWorker(t, k, start), k.FetchSessions()
	roundTrip := func(value string) {
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		k.Topic("orders").Produce(fakekafka.V(value))
		require.NoError(t, await(ctx, value, func() bool { return w.received(value) == 1 }, w))
	}
	roundTrip("before")
	old := sessions.List()
	require.Len(t, old, 1)

	hold := k.On(fakekafka.Fetch).Hold()
	hold.Await(t)
	require.Equal(t, 1, sessions.EvictAll())
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorContains(t, sessions.Reopened(ended), "has not replaced session")
	hold.Release()
	sessions.AwaitReopened(t)
	require.NotEqual(t, old[0].ID, sessions.List()[0].ID)
	require.EqualValues(t, 1, sessions.Stats().Clients[old[0].ClientID].NotFound)
	roundTrip("after")
}
