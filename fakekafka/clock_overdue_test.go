package fakekafka_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// A raw transaction has a timeout of one minute. Kafka checks for timeouts every 10 s by default.
const overdueNote = "is still Ongoing after its timeout of 1m0s"

func TestFastForwardNotesOverdueTransactionOnce(t *testing.T) {
	onEachClock(t, func(t *testing.T, k *fk.Cluster) {
		txn := beginRaw(t, k, "worker", "x")
		k.FastForward(59 * time.Second)
		require.Zero(t, eventsWith(k, overdueNote))
		for range 2 {
			k.FastForward(2 * time.Second)
			require.Equal(t, "Ongoing", k.Transaction("x").State().State)
			require.Equal(t, 1, strings.Count(k.Timeline(), "x "+overdueNote+": the coordinator checks for timeouts every 10s"))
		}

		txn.end(true)
		txn.add("orders", 0)
		k.FastForward(61 * time.Second)
		require.Equal(t, 2, eventsWith(k, overdueNote), "the next transaction has its own note")
		k.FastForward(10 * time.Second)
		require.Equal(t, 1, eventsWith(k, abortedBySkip))

		beginRaw(t, k, "worker", "y")
		k.FastForward(71 * time.Second)
		require.Equal(t, 2, eventsWith(k, overdueNote), "this skip has aborted its transaction")
	})
}

func TestFailureSaysThatATransactionIsOverdue(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		beginRaw(t, k, "worker", "x")
		wait := func(tb testing.TB) { k.Transaction("x").AwaitState(tb, "CompleteAbort") }
		k.FastForward(59 * time.Second)
		require.NotContains(t, failure(t, wait), "has passed")
		k.FastForward(2 * time.Second)
		require.Contains(t, failure(t, wait), "its timeout of 1m0s has passed, but the coordinator checks for timeouts every 10s")
	}, fk.Topic("orders", 1), fk.ManualClock(startTime))
}

func TestOverdueTransactionIsNotedOnlyInItsScope(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		mine, other := k.Scope(t), k.Scope(t)
		mine.Topic("orders").Create(1)
		dialRaw(t, k, "worker").transaction(mine.Name("x")).add(mine.Name("orders"), 0)
		k.FastForward(61 * time.Second)
		require.Contains(t, mine.Timeline(), overdueNote)
		require.NotContains(t, other.Timeline(), overdueNote)
	})
}
