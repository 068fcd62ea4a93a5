//go:build long

package search

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

const permanentError = "permanent-error:worker/Produce/out#1"

// trying returns a worker that tries each record a given number of times, and then calls giveUp.
func trying(times int, giveUp func(context.Context, *kgo.Client, *kgo.Record, error) error) worker {
	return batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		for _, r := range records {
			err := forward(p, cl, r)
			for i := 1; i < times && err != nil && p.Context().Err() == nil; i++ {
				time.Sleep(100 * time.Millisecond)
				err = forward(p, cl, r)
			}
			if err != nil {
				if err := giveUp(ctx, cl, r, err); err != nil {
					return err
				}
			}
		}
		return cl.CommitRecords(ctx, records...)
	}, kgo.DisableAutoCommit())
}

// The client retries an outage forever, so only a permanent error reaches this code.
func TestPermanentErrorFindsADroppedRecord(t *testing.T) {
	t.Parallel()
	for _, times := range []int{1, 10, 200} { // 200 attempts take longer than StallLimit
		s := relay(trying(times, func(context.Context, *kgo.Client, *kgo.Record, error) error { return nil }), fakekafka.InMemoryNetwork())
		s.Faults = []explore.Kind{explore.PermanentError}
		requireFinding(t, s, permanentError)
	}
}

// The job reads its input from the start and commits nothing, so only its result tells a scheduler
// to run it again.
func TestJobWithoutOffsetsMustReportAPermanentError(t *testing.T) {
	t.Parallel()
	job := func(result func(error) error) explore.Scenario {
		s := relay(nil, fakekafka.InMemoryNetwork())
		s.Faults = []explore.Kind{explore.PermanentError}
		s.Test = func(t testing.TB, k *fakekafka.Cluster) {
			k.Topic("in").Produce(fakekafka.V("1"))
			k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
				cl, err := kgo.NewClient(append(kgotest.Opts(p, "worker"), kgo.ConsumeTopics("in"))...)
				if err != nil {
					return err
				}
				defer cl.Close()
				input := cl.PollFetches(ctx).Records()
				return result(cl.ProduceSync(ctx, &kgo.Record{Topic: "out", Value: input[0].Value}).FirstErr())
			}).AwaitExit(t)
		}
		return s
	}
	requireFinding(t, job(func(error) error { return nil }), permanentError)
	explore.Replay(t, job(func(err error) error { return err }), permanentError)
}

// With adapters, the first run of a fault is shorter than this worker's backoff.
func TestPermanentErrorOutlastsABackoff(t *testing.T) {
	t.Parallel()
	s := relay(trying(1, func(ctx context.Context, cl *kgo.Client, r *kgo.Record, _ error) error {
		if string(r.Value) == "1" {
			time.Sleep(time.Second)
		}
		_ = cl.ProduceSync(context.WithoutCancel(ctx), &kgo.Record{Value: r.Value})
		return nil
	}))
	s.Faults = []explore.Kind{explore.PermanentError}
	start := s.Test
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		start(t, k)
		require.GreaterOrEqual(t, len(k.Topic("out").Records()), 3)
	}
	requireFinding(t, s, permanentError)
}

func TestWorkerMayStopAtAPermanentError(t *testing.T) {
	t.Parallel()
	for name, w := range map[string]worker{
		"exits with the error": correct,
		"exits without one": func(ctx context.Context, p *fakekafka.Process) error {
			_ = correct(ctx, p)
			return nil
		},
		"leaves its group": func(ctx context.Context, p *fakekafka.Process) error {
			_ = correct(ctx, p)
			<-ctx.Done()
			return nil
		},
		"stays in its group": trying(1, func(ctx context.Context, _ *kgo.Client, _ *kgo.Record, err error) error {
			<-ctx.Done()
			return err
		}),
		"keeps trying": trying(1_000_000, nil),
	} {
		t.Run(name, func(t *testing.T) { explore.Replay(t, relay(w, fakekafka.InMemoryNetwork()), permanentError) })
	}
}

func TestPermanentErrorSparesOtherTopics(t *testing.T) {
	t.Parallel()
	var results kgo.ProduceResults
	explore.Replay(t, explore.Scenario{
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("out", 1), fakekafka.Topic("parked", 1)},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			results = nil
			app := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
				cl, err := kgo.NewClient(append(kgotest.Opts(p, "worker"), kgo.ProducerLinger(time.Second))...)
				if err != nil {
					return err
				}
				defer cl.Close()
				for range 2 {
					results = append(results, cl.ProduceSync(ctx, &kgo.Record{Topic: "out"}, &kgo.Record{Topic: "parked"})...)
				}
				return nil
			})
			app.AwaitExit(t)
			require.Equal(t, 1, app.Process().Incarnation(), "a job without input is not repeated")
		},
	}, permanentError)
	require.Len(t, results, 4)
	for _, r := range results {
		require.ErrorIs(t, r.Err, map[string]error{"out": kerr.InvalidRecord}[r.Record.Topic])
	}
}

// pipelining sends each record without waiting for the one before.
var pipelining = batches(func(ctx context.Context, _ *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
	sent := kgo.AbortingFirstErrPromise(cl)
	for _, r := range records {
		cl.Produce(ctx, &kgo.Record{Key: []byte("k"), Value: r.Value}, sent.Promise())
		time.Sleep(time.Second)
	}
	if err := sent.Err(); err != nil {
		return err
	}
	return cl.CommitRecords(ctx, records...)
}, kgo.DisableAutoCommit())

func TestPipeliningWorkerKeepsItsOrderUnderAPermanentError(t *testing.T) {
	t.Parallel()
	s := relay(pipelining, fakekafka.InMemoryNetwork())
	s.Promises = append(s.Promises, explore.Promise{Topic: "out", Guarantee: explore.OrderPerKey})
	explore.Replay(t, s, permanentError)
}
