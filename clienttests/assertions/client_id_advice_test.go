//go:build long || e2e

package assertions

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// Each control must fail with the advice in its key, and succeed when the client follows that advice.
func TestAdviceOnClientIDs(t *testing.T) {
	for advice, control := range map[string]func(f fixture, follows bool) error{
		"give each client a client.id of its own": func(f fixture, follows bool) error {
			f.consumer("a")
			f.consumer(either(follows, "b", "a"))
			f.g.AwaitStable(f.t, 2)
			return f.g.Member("a").Evict()
		},
		"has no client.id, which a pause requires": func(f fixture, follows bool) error {
			f.consumer(either(follows, "a", ""), kgo.InstanceID("static"))
			f.g.AwaitStable(f.t, 1)
			if err := f.g.Member("static").Pause(); err != nil {
				return err
			}
			return f.g.Member("static").Resume()
		},
	} {
		t.Run(advice, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) { require.NoError(t, control(f, true)) })
			synctest.Test(t, func(t *testing.T) {
				tb := faketb.New(t) // a control that fails also fails the cluster's test
				t.Cleanup(func() { tb.End() })
				k := fakekafka.Start(tb, fakekafka.Topic("in", 1), fakekafka.InMemoryNetwork())
				tb.Stops(func() { _ = control(fixture{t, k, k.Group("g")}, false) })
				require.Contains(t, tb.Errors(), advice)
			})
		})
	}
}

// One client is the member, and another fetches for it, as with kafka-go's ConsumerGroup.
func TestAdviceToJoinAndFetchWithOneClientID(t *testing.T) {
	read := func(f fixture, fetcher string) {
		f.fill(1)
		f.consumer("app").PauseFetchTopics("in")
		f.g.AwaitStable(f.t, 1)
		require.Len(f.t, poll(f.client(fetcher, kgo.ConsumeTopics("in"))), 1)
	}
	inBubble(t, func(t *testing.T, f fixture) {
		read(f, "fetcher")
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireNothingSkipped), "use the same client.id to join and to fetch")
	})
	inBubble(t, func(t *testing.T, f fixture) {
		read(f, "app")
		f.g.RequireNothingSkipped(t)
	})
}
