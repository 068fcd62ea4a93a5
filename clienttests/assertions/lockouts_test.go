//go:build long || e2e

package assertions

import (
	"context"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func loginAs(user, password string) kgo.Opt {
	return kgo.SASL(plain.Auth{User: user, Pass: password}.AsMechanism())
}

// defaultClient has franz-go's own client ID and backoffs.
func (f fixture) defaultClient(addr string, opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(addr), kgo.Dialer(f.k.DialContext), kgo.ConsumeTopics("in"))...)
	require.NoError(f.t, err)
	f.t.Cleanup(cl.Close)
	return cl
}

// requireNeverIdle begins its waits at different points of the client's backoff.
func (f fixture) requireNeverIdle(cause string) {
	f.t.Helper()
	for range 4 {
		time.Sleep(1700 * time.Millisecond)
		require.Contains(f.t, faketb.FatalMessage(f.t, f.k.AwaitIdle), cause)
	}
}

var lockoutUsers = []fk.Option{
	fk.User("reader", "pw"), fk.User("no-group", "pw"), fk.User("no-topic", "pw"), fk.User("describer", "pw"),
	fk.ACLs(
		fk.Allow("reader", fk.OpRead, fk.OnTopic("in")), fk.Allow("reader", fk.OpRead, fk.OnGroup("g")),
		fk.Allow("no-group", fk.OpRead, fk.OnTopic("in")), fk.Allow("no-topic", fk.OpRead, fk.OnGroup("g")),
		fk.Allow("describer", fk.OpDescribe, fk.OnTopic("in")), fk.Allow("describer", fk.OpDescribe, fk.OnGroup("g")),
	),
}

func TestAwaitIdleFailsForARejectedConsumer(t *testing.T) {
	t.Parallel()
	classic := kgo.ConsumerGroup("g")
	for name, c := range map[string]struct {
		opts  []kgo.Opt
		cause string
	}{
		"password":           {[]kgo.Opt{loginAs("reader", "wrong"), classic}, "SASL_AUTHENTICATION_FAILED"},
		"session timeout":    {[]kgo.Opt{loginAs("reader", "pw"), classic, kgo.SessionTimeout(5 * time.Second)}, "INVALID_SESSION_TIMEOUT"},
		"hidden group":       {[]kgo.Opt{loginAs("no-group", "pw"), classic}, "GROUP_AUTHORIZATION_FAILED"},
		"hidden topic":       {[]kgo.Opt{loginAs("no-topic", "pw"), classic}, "TOPIC_AUTHORIZATION_FAILED"},
		"classic join":       {[]kgo.Opt{loginAs("describer", "pw"), classic}, "GROUP_AUTHORIZATION_FAILED"},
		"consumer join":      {[]kgo.Opt{loginAs("describer", "pw"), classic, kgo.ServerSideBalancer()}, "GROUP_AUTHORIZATION_FAILED"},
		"share join":         {[]kgo.Opt{loginAs("describer", "pw"), kgo.ShareGroup("g")}, "GROUP_AUTHORIZATION_FAILED"},
		"fetch of its topic": {[]kgo.Opt{loginAs("describer", "pw")}, "TOPIC_AUTHORIZATION_FAILED"},
	} {
		t.Run(name+"/instance", func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				f.fill(1)
				app := f.k.Go("w", func(ctx context.Context, p *fk.Process) error {
					cl := f.defaultClient(p.Bootstrap(), c.opts...)
					defer cl.Close()
					for ctx.Err() == nil {
						cl.PollFetches(ctx)
					}
					return nil
				})
				f.requireNeverIdle(c.cause)
				app.Stop()
				f.k.AwaitIdle(t)
			}, lockoutUsers...)
		})
		t.Run(name+"/outside", func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				cl := f.defaultClient(f.k.Bootstrap(), c.opts...)
				go work(t.Context(), cl)
				time.Sleep(time.Second)
				f.k.AwaitIdle(t) // there is no input yet
				f.fill(1)
				f.requireNeverIdle(c.cause)

				go work(t.Context(), f.defaultClient(f.k.Bootstrap(), loginAs("reader", "pw")))
				f.k.AwaitIdle(t) // one client is denied, and another works
			}, lockoutUsers...)
		})
	}
}

// kafka-go closes its connections during a backoff of 5 s.
func TestAwaitIdleFailsForARejectedKafkaGoReader(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(1)
		r := kafka.NewReader(kafka.ReaderConfig{
			Brokers: f.k.Addrs(), Dialer: &kafka.Dialer{DialFunc: f.k.DialContext}, GroupID: "g", Topic: "in", SessionTimeout: 5 * time.Second,
		})
		defer r.Close()
		f.requireNeverIdle("INVALID_SESSION_TIMEOUT")
		require.NoError(t, r.Close())
		f.k.AwaitIdle(t)
	})
}

func TestAwaitIdlePassesOnceARejectedLoginSucceeds(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(1)
		f.k.Topic("fixtures").Produce(fk.V("never read"))
		go work(t.Context(), f.defaultClient(f.k.Bootstrap(), loginAs("reader", "new"), kgo.ConsumerGroup("g"), kgo.DisableAutoCommit()))
		f.requireNeverIdle("SASL_AUTHENTICATION_FAILED")
		f.k.User("reader").SetPassword("new")
		f.k.AwaitIdle(t)
		f.g.RequireCommitted(t, "in", 0, 1)
	}, append([]fk.Option{fk.Topic("fixtures", 1)}, lockoutUsers...)...)
}

func TestAwaitIdleFailsForARejectedConsumerWithAShortLimit(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(1)
		go work(t.Context(), f.defaultClient(f.k.Bootstrap(), loginAs("reader", "wrong"), kgo.ConsumerGroup("g")))
		time.Sleep(time.Minute) // its backoff grows to 5 s
		f.requireNeverIdle("close the client first and allow 6s")
	}, append([]fk.Option{fk.WaitLimit(2 * time.Second)}, lockoutUsers...)...)
}

func TestAwaitIdlePassesForAProducerThatWasDeniedOnce(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(1)
		denial := make(chan error)
		f.k.Go("w", func(ctx context.Context, p *fk.Process) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(p.Bootstrap()), kgo.Dialer(p.DialContext), loginAs("no-topic", "pw"))
			if err != nil {
				return err
			}
			defer cl.Close()
			denial <- cl.ProduceSync(ctx, &kgo.Record{Topic: "in"}).FirstErr()
			<-ctx.Done()
			return nil
		})
		require.ErrorContains(t, <-denial, "TOPIC_AUTHORIZATION_FAILED")
		f.k.AwaitIdle(t)
	}, lockoutUsers...)
}
