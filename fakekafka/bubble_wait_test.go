package fakekafka_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestTimeoutInABubbleSaysThatTimeWasVirtual(t *testing.T) {
	t.Parallel()
	const hint = "its time was virtual"
	idle := func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil }
	waits := func(k *fk.Cluster) map[string]func(testing.TB) {
		g := k.Group("billing")
		return map[string]func(testing.TB){
			"stable":   func(tb testing.TB) { g.AwaitStable(tb, 1) },
			"lag":      func(tb testing.TB) { g.AwaitLag(tb, 0) },
			"records":  func(tb testing.TB) { k.Topic("orders").AwaitRecords(tb, fk.InOrder(fk.V("x"))) },
			"requests": func(tb testing.TB) { k.Requests(fk.Fetch).AwaitCount(tb, 1) },
			"hold":     g.Hold(fk.Commit).Await,
		}
	}
	for name, wait := range waits(fk.Start(t, fk.Topic("orders", 1), fk.WaitLimit(time.Millisecond))) {
		require.NotContains(t, failure(t, wait), hint, name)
	}
	// A process needs its own cluster, because WaitLimit also bounds its stop.
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	require.NotContains(t, fk.Start(t).Go("app", idle).Exited(expired).Error(), hint)

	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		all := waits(k)
		all["exit"] = k.Go("app", idle).AwaitExit
		for name, wait := range all {
			text := failure(t, wait)
			require.Equal(t, 1, strings.Count(text, hint), "%s: %s", name, text)
			require.Contains(t, text, "raise WaitLimit", name)
		}
		require.NotContains(t, canceledMessage(t, stableWith(k.Group("billing"), 1)), hint)
	}, fk.Topic("orders", 1))
}
