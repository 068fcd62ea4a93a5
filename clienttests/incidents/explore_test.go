//go:build long || e2e

package incidents

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// copying is an at-least-once worker between two replicated topics.
func copying(inspect func(*fakekafka.Cluster), opts ...kgo.Opt) explore.Scenario {
	return explore.Scenario{
		Options: []fakekafka.Option{
			fakekafka.Brokers(3), fakekafka.InMemoryNetwork(),
			fakekafka.Topic("in", 1, fakekafka.Replicas(3)), fakekafka.Topic("out", 1, fakekafka.Replicas(3)),
		},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			records := []fakekafka.Record{fakekafka.V("a"), fakekafka.V("b")}
			k.Topic("in").Produce(records...)
			app := k.Go("w", func(ctx context.Context, p *fakekafka.Process) error {
				cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(p.Bootstrap()), kgo.Dialer(p.DialContext), kgo.WithContext(p.Context()),
					kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.DisableAutoCommit())...)
				if err != nil {
					return err
				}
				defer cl.Close()
				for err == nil {
					fetches := cl.PollRecords(ctx, 1)
					err = fetches.Err()
					for _, r := range fetches.Records() {
						if err = cl.ProduceSync(ctx, &kgo.Record{Topic: "out", Value: r.Value}).FirstErr(); err == nil {
							err = cl.CommitRecords(ctx, r)
						}
					}
				}
				return err
			})
			k.Group("g").AwaitLag(t, 0)
			app.Stop()
			k.Topic("out").ReadCommitted().RequireRecords(t, fakekafka.AtLeastOnce(records...))
			if inspect != nil {
				inspect(k)
			}
		},
	}
}

func TestEachIncidentReachesTheCluster(t *testing.T) {
	for schedule, want := range map[string]string{
		"lag-follower:w/Produce/out#1":   "left the ISR",
		"change-address:w/Produce/out#1": "broker started",
		"add-broker:w/Produce/out#1":     "out-0 is led by broker 4",
		"remove-broker:w/Produce/out#1":  "broker removed",
		"corrupt-batch:w/Fetch/in#1":     "was repaired",
	} {
		var runs []string
		explore.Replay(t, copying(func(k *fakekafka.Cluster) { runs = append(runs, k.Timeline()) }), schedule)
		require.NotContains(t, runs[0], want)
		require.Contains(t, runs[len(runs)-1], want)
	}
}

func TestDefaultIncidentsDestroyNoData(t *testing.T) {
	long.Only(t)
	for _, opts := range [][]kgo.Opt{nil, {kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite()}} {
		s := copying(nil, opts...)
		s.Faults = []explore.Kind{explore.LagFollower, explore.ChangeAddress, explore.AddBroker, explore.RemoveBroker, explore.RestartBroker, explore.MoveLeader}
		require.Subset(t, explore.DefaultFaults(), s.Faults)
		explore.Run(t, s)
	}
}

func TestDestructiveIncidentsAreOptIn(t *testing.T) {
	for kind, opts := range map[explore.Kind][]kgo.Opt{explore.UncleanElection: nil, explore.CorruptBatch: {kgo.DisableFetchCRCValidation()}} {
		require.NotContains(t, explore.DefaultFaults(), kind)
		s := copying(nil, opts...)
		s.Faults = []explore.Kind{kind}
		report := explore.Search(t, s)
		require.NotEmpty(t, report.Failures, kind)
		require.True(t, report.Failures[0].Confirmed)
	}
}
