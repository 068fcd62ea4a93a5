package clienttests

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func connect(p *fakekafka.Process, opts ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append([]kgo.Opt{kgo.SeedBrokers(p.Addrs()...), kgo.Dialer(p.DialContext), kgo.WithContext(p.Context())}, opts...)...)
}

// member stays in group g until it is stopped.
func member(opts ...kgo.Opt) func(context.Context, *fakekafka.Process) error {
	return func(ctx context.Context, p *fakekafka.Process) error {
		cl, err := connect(p, append(opts, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"))...)
		if err != nil {
			return err
		}
		defer cl.Close()
		<-ctx.Done()
		return nil
	}
}

func inBubble(t *testing.T, test func(*testing.T, *fakekafka.Cluster), opts ...fakekafka.Option) {
	synctest.Test(t, func(t *testing.T) {
		test(t, fakekafka.Start(t, append(opts, fakekafka.Topic("in", 2), fakekafka.InMemoryNetwork())...))
	})
}

func TestMembersAreFoundByProcessName(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g := k.Group("g")
		k.Go("a", member())
		k.Go("b", member())
		g.AwaitStable(t, 2)

		cl, err := kgo.NewClient(kgo.SeedBrokers(k.Addrs()...), kgo.Dialer(k.DialContext))
		require.NoError(t, err)
		defer cl.Close()
		described, err := kadm.NewClient(cl).DescribeGroups(t.Context(), "g")
		require.NoError(t, err)
		require.Equal(t, "kgo", described["g"].Members[0].ClientID, "clients see the real client.id")

		g.Member("a").Pause()
		k.FastForward(46 * time.Second)
		g.AwaitOwner(t, "in", 0, "b")
		g.AwaitOwner(t, "in", 1, "b")
	}, fakekafka.Brokers(3))
}

func TestCrashLeavesTheMemberUntilRestart(t *testing.T) {
	for name, opts := range map[string][]kgo.Opt{"classic": nil, "consumer": {kgo.ServerSideBalancer()}} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
				g, app := k.Group("g"), k.Go("worker", member(opts...))
				g.AwaitStable(t, 1)
				old := g.State().Members[0].ID
				g.Member("worker").Pause() // the pause must not outlive the incarnation
				app.Crash()
				time.Sleep(5 * time.Second)
				require.Equal(t, old, g.State().Members[0].ID)

				g.ReloadCoordinator()
				app.Restart()
				g.AwaitStable(t, 1)
				now, err := g.Member("worker").State()
				require.NoError(t, err)
				require.NotEqual(t, old, now.ID)

				app.Stop()
				require.Empty(t, g.State().Members)
			})
		})
	}
}

func TestStaticMemberKeepsItsPlaceAcrossRestart(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g, app := k.Group("g"), k.Go("worker", member(kgo.InstanceID("one")))
		g.AwaitStable(t, 1)
		before := g.State()
		app.Crash()
		app.Restart()
		time.Sleep(time.Second)
		require.Equal(t, before.Epoch, g.State().Epoch)
		require.NotEqual(t, before.Members[0].ID, g.State().Members[0].ID)
	})
}

func TestKafkaTimingsKeepTheCrashedMember(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		g, app := k.Group("g"), k.Go("worker", member())
		g.AwaitStable(t, 1)
		crashed := app.Process()
		app.Crash()
		app.Restart()
		time.Sleep(5 * time.Second)
		require.Len(t, g.State().Members, 2)
		require.Zero(t, crashed.Evict("other"))
		require.Equal(t, 1, crashed.Evict())
		g.AwaitStable(t, 1)
	}, fakekafka.KafkaTimings())
}

func TestCrashedClientCannotWriteOverTCP(t *testing.T) {
	long.Only(t)
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("out", 3), fakekafka.Brokers(3))
	late := make(chan error, 1)
	app := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
		// This client has neither the dialer nor the context of the process.
		cl, err := kgo.NewClient(kgo.SeedBrokers(p.Bootstrap()), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableIdempotentWrite())
		if err != nil {
			return err
		}
		defer cl.Close()
		cl.ProduceSync(ctx, &kgo.Record{Topic: "out", Partition: 2, Value: []byte("before")})
		<-ctx.Done()
		flush, cancel := context.WithTimeout(context.Background(), 300*time.Millisecond)
		defer cancel()
		late <- cl.ProduceSync(flush, &kgo.Record{Topic: "out", Partition: 2, Value: []byte("after")}).FirstErr()
		return nil
	})
	k.Topic("out").AwaitRecords(t, fakekafka.InOrder(fakekafka.V("before")))
	app.Crash()
	require.Error(t, <-late)
	k.Topic("out").RequireNoMore(t)
}

func TestRestartAbortsTheOpenTransaction(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
			id := fmt.Sprint("txn-", p.Incarnation())
			cl, err := connect(p, kgo.TransactionalID(id))
			if err != nil {
				return err
			}
			defer cl.Close()
			err = errors.Join(cl.BeginTransaction(), cl.ProduceSync(ctx, &kgo.Record{Topic: "in", Key: []byte("k"), Value: []byte(id)}).FirstErr())
			if p.Incarnation() == 1 {
				p.Crash()
			}
			return errors.Join(err, cl.EndTransaction(ctx, kgo.TryCommit))
		}).AwaitExit(t)
		require.Len(t, k.Topic("in").ReadUncommitted().Records(), 2)
		k.Topic("in").RequireRecords(t, fakekafka.InOrder(fakekafka.KV("k", "txn-2")))
	})
}

func TestUnacknowledgedWritesSurviveANormalExit(t *testing.T) {
	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		k.On(fakekafka.Produce).From("job").Delay(50 * time.Millisecond)
		k.Go("job", produceOne(kgo.RequiredAcks(kgo.NoAck()), kgo.DisableIdempotentWrite())).AwaitExit(t)
		require.Len(t, k.Topic("in").Records(), 1)
	})
}

func produceOne(opts ...kgo.Opt) func(context.Context, *fakekafka.Process) error {
	return func(ctx context.Context, p *fakekafka.Process) error {
		cl, err := connect(p, opts...)
		if err != nil {
			return err
		}
		defer cl.Close()
		return cl.ProduceSync(ctx, &kgo.Record{Topic: "in", Value: []byte("v")}).FirstErr()
	}
}

func TestProcessesNeedTheClustersTLSAndSASL(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("in", 1), fakekafka.Brokers(2), fakekafka.TLS(nil), fakekafka.User("alice", "secret"))
	var wrong, right error
	k.Go("job", func(ctx context.Context, p *fakekafka.Process) error {
		ping := func(password string) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(p.Addrs()...), kgo.DialTLSConfig(k.ClientTLS()), kgo.SASL(plain.Auth{User: "alice", Pass: password}.AsMechanism()))
			if err != nil {
				return err
			}
			defer cl.Close()
			return cl.Ping(ctx)
		}
		wrong, right = ping("wrong"), ping("secret")
		return nil
	}).AwaitExit(t)
	require.ErrorIs(t, wrong, kerr.SaslAuthenticationFailed)
	require.NoError(t, right)

	inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		app := k.Go("worker", member(kgo.Dialer(k.TLSDialer(k.ClientTLS()))))
		k.Group("g").AwaitOwner(t, "in", 0, "worker")
		app.Crash()
		require.Len(t, k.Group("g").State().Members, 1)
	}, fakekafka.TLS(nil))
}
