package clienttests

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// FastForward aborts no transaction of a producer that commits continuously, in either version of
// the transaction protocol. A stuck transaction keeps each FastForward waiting, so several
// transactions begin during the call.
func TestFastForwardSparesContinuousTransactions(t *testing.T) {
	for name, versions := range map[string]*kversion.Versions{"explicit adds": kversion.V3_7_0(), "KIP-890": kversion.Stable()} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, k *fakekafka.Cluster) {
				begin := func(cl *kgo.Client) error {
					if err := cl.BeginTransaction(); err != nil {
						return err
					}
					return cl.ProduceSync(t.Context(), &kgo.Record{Topic: "in"}).FirstErr()
				}
				producer := func(id string) *kgo.Client {
					cl, err := kgo.NewClient(kgo.SeedBrokers(k.Addrs()...), kgo.Dialer(k.DialContext), kgo.MaxVersions(versions), kgo.TransactionalID(id))
					require.NoError(t, err)
					t.Cleanup(cl.Close)
					return cl
				}
				healthy, failed := producer("healthy"), make(chan error, 1)
				running, stop := context.WithCancel(t.Context())
				defer stop()
				go func() {
					var err error
					for err == nil && running.Err() == nil {
						if err = begin(healthy); err == nil {
							time.Sleep(170 * time.Millisecond)
							err = healthy.EndTransaction(t.Context(), kgo.TryCommit)
						}
					}
					failed <- err
				}()
				for _, skip := range []time.Duration{time.Minute, time.Hour, 2 * time.Minute} {
					k.Transaction("healthy").AwaitState(t, "Ongoing")
					require.NoError(t, begin(producer("stuck")))
					k.FastForward(skip)
					require.Equal(t, "CompleteAbort", k.Transaction("stuck").State().State)
				}
				stop()
				require.NoError(t, <-failed)
			}, fakekafka.Brokers(3))
		})
	}
}
