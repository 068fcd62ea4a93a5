package explore_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestAdviceOnScenarios(t *testing.T) {
	ordered := func(values ...string) explore.Scenario {
		s := publisher(explore.Promise{Guarantee: explore.OrderPerKey}, func(_ *fakekafka.Process, publish func(string) error) (err error) {
			for _, value := range values {
				err = errors.Join(err, publish(value))
			}
			return err
		})
		s.Options, s.Faults = s.Options[1:], []explore.Kind{explore.CrashAfter}
		return s
	}
	unsupervised := ordered("1", "2")
	unsupervised.Test = func(_ testing.TB, k *fakekafka.Cluster) {
		k.Topic("out").Produce(fakekafka.KV("k", "1"), fakekafka.KV("k", "2"))
	}
	unconnected := unsupervised
	unconnected.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Go("job", func(context.Context, *fakekafka.Process) error { return nil })
		unsupervised.Test(t, k)
	}
	for advice, broken := range map[string]explore.Scenario{
		"sent a request; connect it":      unconnected,
		"add input for the same key":      ordered("1"),
		"start the application with k.Go": unsupervised,
	} {
		require.Contains(t, faketb.Run(t, func(t testing.TB) { explore.Run(t, broken) }), advice)
	}
	explore.Run(t, ordered("1", "2"))
}

func TestAdviceToWaitWithAwait(t *testing.T) {
	report := func(wait func(testing.TB, *fakekafka.App, <-chan struct{})) string {
		r := explore.Search(t, explore.Scenario{
			Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.WaitLimit(4 * time.Second)},
			Faults:  []explore.Kind{explore.Delay}, Delay: time.Minute, MaxFaults: 1,
			Test: func(t testing.TB, k *fakekafka.Cluster) {
				done := make(chan struct{})
				wait(t, k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
					return p.Step("a", func() error { close(done); return nil })
				}), done)
			},
		})
		require.Empty(t, r.Failures)
		require.Equal(t, 1, r.Passed)
		return r.String()
	}
	require.Contains(t, report(func(t testing.TB, _ *fakekafka.App, done <-chan struct{}) {
		select {
		case <-done:
		case <-time.After(4 * time.Second): // virtual
			t.Fatal("timeout")
		}
	}), "wait with fakekafka's Await methods")
	require.NotContains(t, report(func(t testing.TB, job *fakekafka.App, _ <-chan struct{}) { job.AwaitExit(t) }), "faults longer than")
}
