//go:build long

package search

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

const rejectedPartition = "rejected-partition:worker/Produce/out#1"

// sender writes one record with each value to a topic, the ith to partition i, and returns the values
// that failed.
type sender func(topic string, values ...string) (failed []string)

type connector func(*fakekafka.Process) (_ sender, release func(), _ error)

func franzSender(opts ...kgo.Opt) connector {
	return func(p *fakekafka.Process) (sender, func(), error) {
		cl, err := kgo.NewClient(slices.Concat(kgotest.Opts(p, "worker"), opts,
			[]kgo.Opt{kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(50 * time.Millisecond)})...)
		if err != nil {
			return nil, nil, err
		}
		release := cl.Close
		if cl.BeginTransaction() == nil { // it has a transactional ID
			release = func() {
				_ = cl.EndTransaction(p.Context(), kgo.TryCommit) // otherwise its records are missing
				cl.Close()
			}
		}
		return func(topic string, values ...string) (failed []string) {
			results := make(chan kgo.ProduceResult, len(values))
			for i, v := range values {
				cl.Produce(p.Context(), &kgo.Record{Topic: topic, Partition: int32(i), Value: []byte(v)}, func(r *kgo.Record, err error) {
					results <- kgo.ProduceResult{Record: r, Err: err}
				})
			}
			for range values {
				if r := <-results; r.Err != nil {
					failed = append(failed, string(r.Record.Value))
				}
			}
			return failed
		}, release, nil
	}
}

func saramaSender(p *fakekafka.Process) (sender, func(), error) {
	config := sarama.NewConfig()
	addrs := saramatest.Configure(p, "worker", config)
	config.Producer.Return.Successes, config.Producer.Partitioner = true, sarama.NewManualPartitioner
	config.Producer.Flush.Frequency = 50 * time.Millisecond
	producer, err := sarama.NewSyncProducer(addrs, config)
	if err != nil {
		return nil, nil, err
	}
	return func(topic string, values ...string) (failed []string) {
		var messages []*sarama.ProducerMessage
		for i, v := range values {
			messages = append(messages, &sarama.ProducerMessage{Topic: topic, Partition: int32(i), Value: sarama.StringEncoder(v)})
		}
		var errs sarama.ProducerErrors
		errors.As(producer.SendMessages(messages), &errs)
		for _, e := range errs {
			failed = append(failed, string(e.Msg.Value.(sarama.StringEncoder)))
		}
		return failed
	}, func() { producer.Close() }, nil
}

// parking writes one batch and parks the records that fail. With wholeBatch it parks the others too.
func parking(connect connector, wholeBatch bool, opts ...fakekafka.Option) explore.Scenario {
	return explore.Scenario{
		Options:  append(opts, fakekafka.InMemoryNetwork(), fakekafka.Topic("out", 2), fakekafka.Topic("dlq", 2)),
		Promises: []explore.Promise{{Topic: "out", Guarantee: explore.ExactlyOnce, DeadLetter: "dlq"}},
		// The job keeps no position, so it cannot recover from a crash.
		Filter: func(f explore.Fault) bool {
			return slices.Contains([]explore.Kind{explore.PermanentError, explore.RejectedWrite, explore.RejectedPartition}, f.Kind)
		},
		CoreOnly: true, MaxFailures: 1,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Go("worker", func(_ context.Context, p *fakekafka.Process) error {
				if p.Incarnation() > 1 { // the search restarts a job that has committed a transaction
					return nil
				}
				send, release, err := connect(p)
				if err != nil {
					return err
				}
				defer release()
				batch := []string{"a", "b"}
				failed := send("out", batch...)
				if wholeBatch && len(failed) > 0 {
					failed = batch
				}
				send("dlq", failed...)
				return nil
			}).AwaitExit(t)
		},
	}
}

// The subtests are not parallel, because sarama shares channels between bubbles.
func TestCoreFindsAWholeBatchThatIsParked(t *testing.T) {
	for name, connect := range map[string]connector{
		"idempotent":    franzSender(),
		"transactional": franzSender(kgo.TransactionalID("worker")),
		"sarama":        saramaSender,
	} {
		t.Run(name, func(t *testing.T) {
			requireFinding(t, parking(connect, true), rejectedPartition)
			require.Equal(t, 4, requireCore(t, parking(connect, false)))
		})
	}
}

func TestCoreFindsAWorkerThatChecksOnlyItsFirstRecord(t *testing.T) {
	t.Parallel()
	s := parking(func(p *fakekafka.Process) (sender, func(), error) {
		send, release, err := franzSender()(p)
		return func(topic string, values ...string) []string {
			if failed := send(topic, values...); slices.Contains(failed, "a") {
				return failed
			}
			return nil
		}, release, err
	}, false)
	requireFinding(t, s, "rejected-last-partition:worker/Produce/out#1")

	rejects := s.Filter
	s.Filter = func(f explore.Fault) bool { return rejects(f) && f.Kind != explore.RejectedPartition }
	require.Equal(t, 2, requireCore(t, s))

	s.CoreOnly, s.MaxFaults = false, 1
	s.Filter = func(f explore.Fault) bool {
		return strings.Contains(string(f.Kind), "last") || (rejects(f) && f.Kind != explore.RejectedPartition)
	}
	explore.Run(t, s)
}

func TestRejectedPartitionWithSeveralBrokersAndADataDirectory(t *testing.T) {
	t.Parallel()
	s := parking(franzSender(), true, fakekafka.Brokers(2), fakekafka.DataDir(t.TempDir()))
	test := s.Test
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		out := k.Topic("out")
		out.MoveLeader(1, out.Leader(0))
		test(t, k)
	}
	requireFinding(t, s, rejectedPartition)
}

// No application can keep its later sends from overtaking the rejected one.
func TestRejectedPartitionDoesNotCheckTheOrder(t *testing.T) {
	t.Parallel()
	s := parking(nil, false)
	s.Promises = []explore.Promise{{Topic: "out", Guarantee: explore.AtLeastOnce}, {Topic: "out", Guarantee: explore.OrderPerKey}}
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
			cl, err := kgo.NewClient(append(kgotest.Opts(p, "worker"), kgo.DefaultProduceTopic("out"),
				kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(50*time.Millisecond))...)
			if err != nil {
				return err
			}
			defer cl.Close()
			failed := make(chan *kgo.Record, 4)
			for _, value := range []string{"1", "2"} {
				for i, key := range []string{"a", "b"} {
					cl.Produce(ctx, &kgo.Record{Partition: int32(i), Key: []byte(key), Value: []byte(value)}, func(r *kgo.Record, err error) {
						if err != nil {
							failed <- &kgo.Record{Partition: r.Partition, Key: r.Key, Value: r.Value}
						}
					})
				}
				time.Sleep(time.Second)
			}
			for len(failed) > 0 && err == nil {
				err = cl.ProduceSync(ctx, <-failed).FirstErr()
			}
			return err
		}).AwaitExit(t)
	}
	explore.Replay(t, s, rejectedPartition)
}
