package explore_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

func TestPromiseNeedsAnInstanceThatWritesItsTopic(t *testing.T) {
	w := &writer{acks: -1, requests: always("out-0")}
	// Its write is no step, because it follows the final stop.
	writesAtItsStop := func(ctx context.Context, p *fakekafka.Process, connected chan<- struct{}) error {
		conn, err := p.DialContext(ctx, "tcp", p.Bootstrap())
		if err == nil {
			defer conn.Close()
			_, err = rawclient.RoundTrip(conn, "job", kmsg.NewPtrMetadataRequest())
		}
		if close(connected); err != nil {
			return err
		}
		<-ctx.Done()
		return w.run(p.Context(), p)
	}
	promising := func(topic string, guarantee explore.Guarantee) explore.Scenario {
		s := w.scenario()
		s.Options, s.MaxRuns = s.Options[1:], 1
		s.Promises = []explore.Promise{{Topic: topic, Guarantee: guarantee}}
		s.Test = func(t testing.TB, k *fakekafka.Cluster) {
			k.Topic(topic).Produce(fakekafka.V("loaded"))
			connected := make(chan struct{})
			app := k.Go("job", func(ctx context.Context, p *fakekafka.Process) error { return writesAtItsStop(ctx, p, connected) })
			<-connected
			app.Stop()
		}
		return s
	}
	explore.Search(t, promising("out", explore.AtLeastOnce))
	for _, guarantee := range []explore.Guarantee{explore.AtLeastOnce, explore.ExactlyOnce} {
		got := faketb.Run(t, func(t testing.TB) { explore.Search(t, promising("audit", guarantee)) })
		require.Contains(t, got, `topic "audit" cannot be checked for `+string(guarantee)+": no instance wrote to it")
	}
}
