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
	waits := func(k *fk.Cluster) map[string]func(testing.TB) {
		g := k.Group("billing")
		app := k.Go("app", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil })
		return map[string]func(testing.TB){
			"stable":   func(tb testing.TB) { g.AwaitStable(tb, 1) },
			"lag":      func(tb testing.TB) { g.AwaitLag(tb, 0) },
			"records":  func(tb testing.TB) { k.Topic("orders").AwaitRecords(tb, fk.InOrder(fk.V("x"))) },
			"requests": func(tb testing.TB) { k.Requests(fk.Fetch).AwaitCount(tb, 1) },
			"hold":     g.Hold(fk.Commit).Await,
			"exit":     app.AwaitExit,
		}
	}
	for name, wait := range waits(fk.Start(t, fk.Topic("orders", 1), fk.WaitLimit(time.Millisecond))) {
		require.NotContains(t, failure(t, wait), hint, name)
	}
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		for name, wait := range waits(k) {
			text := failure(t, wait)
			require.Equal(t, 1, strings.Count(text, hint), "%s: %s", name, text)
			require.Contains(t, text, "raise WaitLimit", name)
		}
		require.NotContains(t, canceled(t, stableWith(k.Group("billing"), 1)), hint)
	}, fk.Topic("orders", 1))
}
