//go:build long

package search

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// unattended returns a relay in a bubble whose test does not wait, so the search ends each run.
// newWorker is called once for each run.
func unattended(g explore.Guarantee, newWorker func() worker) explore.Scenario {
	s := relay(nil, fakekafka.InMemoryNetwork(), fakekafka.Topic("changelog", 1))
	s.Promises[0].Guarantee, s.Faults, s.MaxFaults = g, []explore.Kind{explore.CrashAfter}, 1
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(fakekafka.V("1"), fakekafka.V("2"), fakekafka.V("3"))
		k.Go("worker", newWorker())
	}
	return s
}

func at(s explore.Scenario, api fakekafka.API) explore.Scenario {
	s.Filter = func(f explore.Fault) bool { return f.Step.API == api }
	return s
}

func forwardAll(_ context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
	for _, r := range records {
		if err := forward(p, cl, r); err != nil {
			return err
		}
	}
	return nil
}

func TestRunWaitsForASlowCommitTimer(t *testing.T) {
	t.Parallel()
	s := unattended(explore.AtLeastOnce, func() worker {
		return batches(forwardAll, kgo.GreedyAutoCommit(), kgo.AutoCommitInterval(150*time.Second))
	})
	explore.Replay(t, s, "crash-after:worker/OffsetCommit/g#1")
	explore.Replay(t, s, "crash-after:worker/Produce/out#3,crash-after:worker/OffsetCommit/g#1")
}

// withOwnOffsets keeps its offset outside Kafka, and stores it before or after the output. After a
// crash, it takes long to start.
func withOwnOffsets(storeFirst bool) func() worker {
	return func() worker {
		var stored atomic.Int64
		seek := kgo.AdjustFetchOffsetsFn(func(context.Context, map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
			return map[string]map[int32]kgo.Offset{"in": {0: kgo.NewOffset().At(stored.Load())}}, nil
		})
		run := batches(func(_ context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
			for _, r := range records {
				if storeFirst {
					stored.Store(r.Offset + 1)
				}
				if err := forward(p, cl, r); err != nil {
					return err
				}
				stored.Store(r.Offset + 1)
			}
			return nil
		}, kgo.DisableAutoCommit(), seek)
		return func(ctx context.Context, p *fakekafka.Process) error {
			time.Sleep(time.Duration(p.Incarnation()-1) * 200 * time.Second)
			return run(ctx, p)
		}
	}
}

func TestRunEndsByItsResultWithoutCommits(t *testing.T) {
	t.Parallel()
	r := explore.Search(t, at(unattended(explore.AtLeastOnce, withOwnOffsets(false)), fakekafka.Produce))
	require.Empty(t, r.Failures)
	require.Contains(t, r.String(), "runs ended by their result")

	// The result is complete before the restart, and the duplicate comes after it.
	s := unattended(explore.ExactlyOnce, withOwnOffsets(false))
	s.CoreOnly, s.Filter = false, func(f explore.Fault) bool { return f.Step.String() == "worker/Produce/out#3" }
	require.Contains(t, explore.Search(t, s).String(), `"3" (2 times instead of 1)`)

	s = at(unattended(explore.AtLeastOnce, withOwnOffsets(true)), fakekafka.Produce)
	s.Faults = []explore.Kind{explore.CrashBefore}
	require.Contains(t, explore.Search(t, s).String(), "records are missing")
}

// Quix Streams subscribes to its changelogs and pauses them.
func TestRunEndsWithoutACommitOfTheChangelog(t *testing.T) {
	t.Parallel()
	s := unattended(explore.AtLeastOnce, func() worker {
		return batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
			if err := forwardAll(ctx, p, cl, records); err != nil || len(records) == 0 {
				return err
			}
			if err := cl.ProduceSync(ctx, &kgo.Record{Topic: "changelog"}).FirstErr(); err != nil {
				return err
			}
			return cl.CommitRecords(ctx, records...)
		}, kgo.DisableAutoCommit(), kgo.ConsumeTopics("in", "changelog"),
			kgo.OnPartitionsAssigned(func(_ context.Context, cl *kgo.Client, _ map[string][]int32) { cl.PauseFetchTopics("changelog") }))
	})
	r := explore.Search(t, s)
	require.Empty(t, r.Failures)
	require.Empty(t, r.NotFired)
	require.Contains(t, r.String(), "the application never commits changelog")
}

// The run of a correct application must end when it has caught up, and not at the limit.
func requireEndByLag(t *testing.T, s explore.Scenario) {
	r := explore.Search(t, at(s, fakekafka.Produce))
	require.Empty(t, r.Failures)
	require.Positive(t, r.Passed)
	require.NotContains(t, r.String(), "ended by")
}

func TestRunEndsAfterANameIsUsedAgain(t *testing.T) {
	t.Parallel()
	s := unattended(explore.AtLeastOnce, nil)
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(fakekafka.V("1"))
		old := k.Go("worker", correct)
		k.Group("g").AwaitLag(t, 0)
		old.Stop()
		k.Topic("in").Produce(fakekafka.V("2"))
		k.Go("worker", correct)
	}
	requireEndByLag(t, s)
}

// After a failed join, kafka-go leaves its group and waits 5 s before it tries again. A group
// that has never had an assignment has no lag, so the worker seems to have caught up.
func TestRunWaitsForAConsumerThatRejoinsAfterABackoff(t *testing.T) {
	t.Parallel()
	s := relay(nil)
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(fakekafka.V("1"))
		k.Go("worker", kafkaGoRelay)
	}
	explore.Replay(t, s, "drop-connection:worker/SyncGroup/g#1,drop-connection:worker/SyncGroup/g#2")
}

// kafkaGoRelay is a correct worker with the default timers of a Reader.
func kafkaGoRelay(ctx context.Context, p *fakekafka.Process) error {
	brokers := strings.Split(p.Bootstrap(), ",")
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: "g", Topic: "in"})
	defer reader.Close()
	transport := &kafka.Transport{}
	defer transport.CloseIdleConnections()
	writer := &kafka.Writer{
		Addr: kafka.TCP(brokers...), Topic: "out", Transport: transport, RequiredAcks: kafka.RequireAll, BatchSize: 1,
	}
	defer writer.Close()
	for {
		m, err := reader.FetchMessage(ctx)
		if err == nil {
			err = writer.WriteMessages(ctx, kafka.Message{Value: m.Value})
		}
		if err == nil {
			err = reader.CommitMessages(ctx, m)
		}
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
