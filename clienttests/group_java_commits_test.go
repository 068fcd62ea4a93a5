package clienttests

import (
	"context"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// Under KIP-848, a background thread reads the positions for an automatic commit while poll advances them.
func TestJavaCommitsBeforeItsHandlerUnderKIP848(t *testing.T) {
	if os.Getenv("FAKEKAFKA_BOOTSTRAP") != "" {
		t.Skip("a real broker can't be steered")
	}
	t.Parallel()
	j := startJVM(t)
	const records = 1000
	start := func(t *testing.T, name string, opts ...fakekafka.ClientOption) (*fakekafka.Group, *javaMember) {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.WaitLimit(limit/2))
		for i := range records {
			k.Topic("orders").Produce(fakekafka.V(strconv.Itoa(i)))
		}
		app := map[string]string{
			"group.id": "billing", "group.protocol": "consumer", "max.poll.records": "1",
			"auto.commit.interval.ms": "3600000", "test.await.handled": "true",
		}
		var settings []string
		for key, value := range k.ClientConfig(name, opts...).Java(app) {
			settings = append(settings, key+"="+value)
		}
		m, err := j.start(name, k.Bootstrap(), "billing", "orders", settings...)
		require.NoError(t, err)
		return k.Group("billing"), m
	}
	// handle finishes a record after the adapter's interval, and reports whether it was committed by then.
	handle := func(t *testing.T, g *fakekafka.Group, m *javaMember, offset int64) (early bool) {
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		require.NoError(t, m.until(ctx, "a record", func() bool { return m.seen[strconv.FormatInt(offset, 10)] > 0 }))
		time.Sleep(105 * time.Millisecond)
		committed, _ := g.Committed("orders", 0)
		g.MarkHandled("orders", 0, offset)
		return committed > offset
	}
	// stop closes the consumer, whose handler waits. The command is queued before the handler returns.
	stop := func(t *testing.T, m *javaMember) {
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		require.NoError(t, j.say("close", m.name))
		require.NoError(t, j.say("handled", m.name))
		require.NoError(t, m.until(ctx, "close", func() bool { return m.done["close"] > 0 }))
	}

	t.Run("adapter", func(t *testing.T) {
		g, m := start(t, "adapter")
		var offset int64
		for ; !handle(t, g, m, offset); offset++ {
			require.Less(t, offset, int64(records-1), "no commit has overtaken the handler")
			require.NoError(t, j.say("handled", m.name))
		}
		t.Logf("offset %d was committed before it was handled", offset)
		stop(t, m)
		require.Contains(t, faketb.Run(t, g.RequireHandled), "pass fakekafka.KeepTimers()")
	})
	t.Run("KeepTimers", func(t *testing.T) {
		g, m := start(t, "own", fakekafka.KeepTimers())
		for offset := range int64(5) {
			require.False(t, handle(t, g, m, offset))
			require.NoError(t, j.say("handled", m.name))
		}
		handle(t, g, m, 5)
		stop(t, m)
		g.RequireCommitted(t, "orders", 0, 6)
		g.RequireHandled(t)
	})
}
