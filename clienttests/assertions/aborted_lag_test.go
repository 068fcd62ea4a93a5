//go:build long || e2e

package assertions

import (
	"testing"
	"time"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// abortOne writes one record to a partition in a transaction that it aborts.
func (f fixture) abortOne(partition int32) {
	cl := f.client("producer", kgo.TransactionalID("producer"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	require.NoError(f.t, cl.BeginTransaction())
	require.NoError(f.t, cl.ProduceSync(f.t.Context(), &kgo.Record{Topic: "in", Partition: partition}).FirstErr())
	require.NoError(f.t, cl.EndTransaction(f.t.Context(), kgo.TryAbort))
	f.k.Transaction("producer").AwaitState(f.t, "CompleteAbort")
}

// readAndLeave lets a member read and commit the one record of the topic.
func (f fixture) readAndLeave(opts ...kgo.Opt) {
	cl := f.consumer("first", opts...)
	poll(cl)
	f.commit(cl, 0, 1)
	cl.Close()
}

func TestLagBeforeTheFirstFetchOfANewOwner(t *testing.T) {
	for _, c := range []struct {
		name     string
		level    kgo.IsolationLevel
		lagAfter int64
	}{
		{"keeps the setting", kgo.ReadCommitted(), 0},
		{"has lost the setting", kgo.ReadUncommitted(), 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				f.fill(1)
				f.abortOne(0)
				f.readAndLeave(readCommitted)

				lookup := f.k.On(fakekafka.OffsetFetch).Hold()
				cl := f.consumer("next", kgo.FetchIsolationLevel(c.level))
				lookup.Await(t)
				f.g.RequireLag(t, 0)
				require.ErrorContains(t, f.g.LagAtMost(canceled(t), 0), "has yet to show its isolation level")
				require.ErrorContains(t, f.k.Idle(canceled(t)), "has yet to show its isolation level")

				lookup.Release()
				require.Len(t, poll(cl), int(c.lagAfter))
				f.g.RequireLag(t, c.lagAfter)
				f.g.AwaitLag(t, c.lagAfter)
			})
		})
	}
}

func TestLagOfAPartitionThatTheGroupHasNotRead(t *testing.T) {
	for name, c := range map[string]struct {
		levels []kgo.IsolationLevel
		lag    int64
	}{
		"read_committed":   {[]kgo.IsolationLevel{kgo.ReadCommitted()}, 0},
		"read_uncommitted": {[]kgo.IsolationLevel{kgo.ReadUncommitted()}, 1},
		"both":             {[]kgo.IsolationLevel{kgo.ReadUncommitted(), kgo.ReadCommitted()}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				f.fill(1)
				for _, level := range c.levels {
					f.readAndLeave(kgo.FetchIsolationLevel(level))
				}
				require.NoError(t, f.k.Topic("in").AddPartitions(1))
				f.abortOne(1)
				f.g.RequireLag(t, c.lag)
				require.Equal(t, c.lag == 0, f.g.LagAtMost(canceled(t), 0) == nil)
			})
		})
	}
}

func TestWaitBeforeTheAssignmentOfANewMember(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(1)
		f.abortOne(0)
		f.readAndLeave(readCommitted)
		require.NoError(t, f.g.LagAtMost(canceled(t), 0))

		require.NoError(t, f.k.Broker(1).Latency(100*time.Millisecond))
		f.consumer("next")
		for len(f.g.State().Members) == 0 {
			time.Sleep(time.Millisecond)
		}
		require.Empty(t, f.g.Assignment()["next"])
		require.Error(t, f.g.LagAtMost(canceled(t), 0))
	})
}

// On Kafka, each fetch times out, and the reader keeps its connection.
func TestKafkaGoWaitsForAnOpenTransaction(t *testing.T) {
	t.Parallel()
	f := start(t, 1)
	producer := f.client("producer", kgo.TransactionalID("producer"))
	require.NoError(t, producer.BeginTransaction())
	require.NoError(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: "in"}).FirstErr())
	fetches := f.k.On(fakekafka.Fetch).Observe(func(*fakekafka.Call) {})
	r := kafkago.NewReader(kafkago.ReaderConfig{Brokers: f.k.Addrs(), GroupID: "g", Topic: "in", IsolationLevel: kafkago.ReadCommitted})
	t.Cleanup(func() { _ = r.Close() })
	fetches.AwaitCount(t, 3)
	require.Zero(t, r.Stats().Errors)
	f.g.AwaitFetching(t)

	require.NoError(t, producer.EndTransaction(t.Context(), kgo.TryCommit))
	m, err := r.FetchMessage(t.Context())
	require.NoError(t, err)
	require.EqualValues(t, 2, m.HighWaterMark)
}
