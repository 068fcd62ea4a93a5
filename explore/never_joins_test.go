package explore_test

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestOnlyTheCleanRunWaitsForAProcessThatNeverJoins(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		then func(testing.TB, *fakekafka.Group, *fakekafka.App)
		want []int // the waits that reach their limit, in the clean run and in the next
	}{
		"never joins": {func(testing.TB, *fakekafka.Group, *fakekafka.App) {}, []int{1, 0}},
		"is restarted": {func(t testing.TB, g *fakekafka.Group, app *fakekafka.App) {
			require.NoError(t, app.Restart())
			g.AwaitLag(t, 0)
		}, []int{2, 1}},
		"joins late": {func(t testing.TB, _ *fakekafka.Group, app *fakekafka.App) {
			req := kmsg.NewPtrJoinGroupRequest()
			req.Group, req.ProtocolType, req.SessionTimeoutMillis = "g", "consumer", 30_000
			subscription := kmsg.ConsumerMemberMetadata{Topics: []string{"in"}}
			req.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}}
			require.NoError(t, send(t.Context(), app.Process(), req))
		}, []int{1, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var waits []int
			explore.Replay(t, explore.Scenario{
				Options: []fakekafka.Option{fakekafka.Topic("in", 1)},
				Test: func(t testing.TB, k *fakekafka.Cluster) {
					k.Join("g", fakekafka.Member{Topics: []string{"in"}})
					app := k.Go("api", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil })
					_ = app.Process().Step("a", func() error { return nil })
					g := k.Group("g")
					g.AwaitLag(t, 0)
					c.then(t, g, app)
					waits = append(waits, strings.Count(g.Timeline(), `"api" has not joined`))
				},
			}, "lose-response:api/External/a#1")
			require.Equal(t, c.want, waits)
		})
	}
}
