//go:build long

package search

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/cause"
)

const unreadablePartition = "unreadable-partition:worker/Fetch/in#1"

// reaction is what a worker does about a poll with an error.
type reaction string

const (
	handlesRecords  reaction = "handles the records"
	discardsRecords reaction = "discards the records"
	returnsError    reaction = "returns the error"
	returnsNil      reaction = "returns nil"
	stopsPolling    reaction = "stops polling"
)

func pollLoop[R any](ctx context.Context, onError reaction, poll func() ([]R, error), handle func([]R) error) error {
	for {
		records, err := poll()
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil || onError == handlesRecords:
			if err := handle(records); err != nil {
				return err
			}
		case onError == returnsError:
			return err
		case onError == returnsNil:
			return nil
		case onError == stopsPolling:
			<-ctx.Done()
		}
	}
}

func pollOf(ctx context.Context, cl *kgo.Client) func() ([]*kgo.Record, error) {
	return func() ([]*kgo.Record, error) {
		fetches := cl.PollFetches(ctx)
		return fetches.Records(), fetches.Err()
	}
}

func franzPoller(onError reaction, handle handler, opts ...kgo.Opt) worker {
	return func(ctx context.Context, p *fakekafka.Process) error {
		own := append(kgotest.Opts(p, "worker"), wholeFirstFetch, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.DefaultProduceTopic("out"))
		cl, err := kgo.NewClient(append(own, opts...)...)
		if err != nil {
			return err
		}
		defer cl.Close()
		return pollLoop(ctx, onError, pollOf(ctx, cl), func(records []*kgo.Record) error {
			for _, r := range records {
				if err := handle(p, cl, r); err != nil {
					return err
				}
			}
			return cl.CommitRecords(ctx, records...)
		})
	}
}

func franzRelay(onError reaction) worker {
	return franzPoller(onError, forward, kgo.DisableAutoCommit())
}

// batchTime is how long the workers of sarama and kafka-go collect records and errors for one poll.
const batchTime = time.Second

func kafkaGoBatchRelay(onError reaction) worker {
	return func(ctx context.Context, p *fakekafka.Process) error {
		config := kafka.ReaderConfig{GroupID: "g", Topic: "in"}
		kafkagotest.ConfigureReader(p, "worker", &config)
		reader := kafka.NewReader(config)
		defer reader.Close()
		writer := &kafka.Writer{Topic: "out", RequiredAcks: kafka.RequireAll, BatchSize: 1}
		kafkagotest.ConfigureWriter(p, "worker", writer)
		defer writer.Close()
		return pollLoop(ctx, onError, func() (batch []kafka.Message, failed error) {
			ctx, cancel := context.WithTimeout(ctx, batchTime)
			defer cancel()
			for ctx.Err() == nil {
				if m, err := reader.FetchMessage(ctx); err == nil {
					batch = append(batch, m)
				} else if ctx.Err() == nil {
					failed = err
				}
			}
			return batch, failed
		}, func(batch []kafka.Message) error {
			for _, m := range batch {
				if err := writer.WriteMessages(ctx, kafka.Message{Value: m.Value}); err != nil {
					return err
				}
			}
			return reader.CommitMessages(ctx, batch...)
		})
	}
}

// claimed is a message with the session in which it can be marked.
type claimed struct {
	*sarama.ConsumerMessage
	session sarama.ConsumerGroupSession
}

// claimQueue merges the claims of all partitions.
type claimQueue chan claimed

func (claimQueue) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (claimQueue) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (q claimQueue) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		q <- claimed{m, session}
	}
	return nil
}

func saramaBatchRelay(onError reaction) worker {
	return func(ctx context.Context, p *fakekafka.Process) error {
		send, release, err := saramaSender(p)
		if err != nil {
			return err
		}
		defer release()
		config := sarama.NewConfig()
		config.Consumer.Offsets.Initial, config.Consumer.Return.Errors = sarama.OffsetOldest, true
		group, err := sarama.NewConsumerGroup(saramatest.Configure(p, "worker", config), "g", config)
		if err != nil {
			return err
		}
		defer group.Close()
		ctx, cancel := context.WithCancel(ctx)
		queue, done := make(claimQueue, 100), make(chan error)
		go func() { done <- group.Consume(ctx, []string{"in"}, queue) }()
		err = pollLoop(ctx, onError, func() (batch []claimed, failed error) {
			for timeout := time.After(batchTime); ; {
				select {
				case m := <-queue:
					batch = append(batch, m)
				case failed = <-group.Errors():
				case <-timeout:
					return batch, failed
				}
			}
		}, func(batch []claimed) error {
			for _, m := range batch {
				if send("out", string(m.Value)) != nil {
					return errors.New("a write failed")
				}
				m.session.MarkMessage(m.ConsumerMessage, "")
			}
			return nil
		})
		cancel()
		return errors.Join(err, <-done)
	}
}

// inWaves produces one record to each listed partition of a wave, with a pause between the waves.
func inWaves(w worker, waves ...[]int32) explore.Scenario {
	return explore.Scenario{
		Options: []fakekafka.Option{
			fakekafka.InMemoryNetwork(), fakekafka.Topic("in", 2), fakekafka.Topic("out", 1), fakekafka.WaitLimit(15 * time.Second),
		},
		Promises: []explore.Promise{{Topic: "out", Guarantee: explore.AtLeastOnce}},
		Faults:   []explore.Kind{explore.UnreadablePartition}, CoreOnly: true, MaxFailures: 1,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			for i, wave := range waves {
				for _, partition := range wave {
					k.Topic("in").Produce(fakekafka.V(string([]rune{'a' + rune(i), '0' + partition})).On(partition))
				}
				if i == 0 {
					k.Go("worker", w)
				}
				time.Sleep(batchTime * 5 / 2)
			}
		},
	}
}

func twoWaves(w worker) explore.Scenario { return inWaves(w, []int32{0, 1}, []int32{0, 1}) }

func requireDiscardedPoll(t *testing.T, s explore.Scenario) explore.Failure {
	t.Helper()
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1, r)
	require.True(t, r.Failures[0].Confirmed, r)
	require.Regexp(t, "cause: worker committed .* when a Fetch failed for in-[01]; "+string(cause.HandleFetched), r.String())
	return r.Failures[0]
}

// The subtests are not parallel, because sarama shares channels between bubbles.
func TestUnreadablePartitionFailsOnlyAWorkerThatDiscardsRecords(t *testing.T) {
	for client, relay := range map[string]func(reaction) worker{"franz-go": franzRelay, "sarama": saramaBatchRelay, "kafka-go": kafkaGoBatchRelay} {
		t.Run(client+" "+string(discardsRecords), func(t *testing.T) { requireDiscardedPoll(t, twoWaves(relay(discardsRecords))) })
		for _, correct := range []reaction{handlesRecords, returnsError, returnsNil, stopsPolling} {
			t.Run(client+" "+string(correct), func(t *testing.T) { require.Equal(t, 2, requireCore(t, twoWaves(relay(correct)))) })
		}
	}
}

func TestUnreadablePartitionDeliversRecordsWithItsError(t *testing.T) {
	t.Parallel()
	onePartitionFirst := kgo.OnPartitionsAssigned(func(_ context.Context, cl *kgo.Client, _ map[string][]int32) {
		paused := cl.PauseFetchPartitions(map[string][]int32{"in": {1}})
		time.AfterFunc(time.Second, func() { cl.ResumeFetchPartitions(paused) })
	})
	discards, first := franzRelay(discardsRecords), []int32{0}
	for name, s := range map[string]explore.Scenario{
		"the other partition is empty":     inWaves(discards, first, first),
		"an incremental response omits it": inWaves(discards, nil, first, first),
		"the first fetch lacks it":         inWaves(franzPoller(discardsRecords, forward, kgo.DisableAutoCommit(), onePartitionFirst), first, first, first),
		"a timer commits the poll":         inWaves(franzPoller(discardsRecords, forward), first),
	} {
		t.Run(name, func(t *testing.T) {
			failure := requireDiscardedPoll(t, s)
			require.Equal(t, unreadablePartition, failure.Schedule.String())
			require.Contains(t, failure.Timeline, "received UNKNOWN_SERVER_ERROR for in-1")
		})
	}
}

func TestCauseOfADiscardedPollWithExternalSteps(t *testing.T) {
	t.Parallel()
	var m mailer
	s := m.scenario(franzPoller(discardsRecords, m.handle), recipients)
	s.Faults = []explore.Kind{explore.UnreadablePartition}
	requireDiscardedPoll(t, s)
}

// This worker keeps the records of the poll, and loses them in its producer's buffer when it exits.
func TestEarlyCommitIsNotCalledADiscardedPoll(t *testing.T) {
	send := func(p *fakekafka.Process, cl *kgo.Client, r *kgo.Record) error {
		cl.Produce(p.Context(), &kgo.Record{Value: r.Value}, nil)
		return nil
	}
	w := franzPoller(handlesRecords, send, kgo.DisableAutoCommit(), kgo.ProducerLinger(20*time.Second))
	require.Contains(t, causeOf(t, inWaves(w, []int32{0}), unreadablePartition), cause.AwaitSend)
}

func TestUnreadablePartitionCombinesWithOtherFaults(t *testing.T) {
	t.Parallel()
	explore.Replay(t, twoWaves(franzRelay(handlesRecords)),
		unreadablePartition+",retriable-error:worker/Fetch/in#2,unreadable-partition:worker/Fetch/in#3")
}

func TestSearchSaysIfItCannotShowADiscardedPoll(t *testing.T) {
	t.Parallel()
	const gap = "not covered: a commit past a discarded poll"
	require.Contains(t, explore.Search(t, inWaves(franzRelay(discardsRecords), []int32{0, 1})).String(), gap)
	for _, r := range []reaction{handlesRecords, returnsError, discardsRecords} {
		require.NotContains(t, explore.Search(t, twoWaves(franzRelay(r))).String(), gap, r)
	}
}

func TestCauseOfADiscardedPollInAScope(t *testing.T) {
	t.Parallel()
	s := twoWaves(nil)
	s.Promises = nil
	s.Test = func(tb testing.TB, shared *fakekafka.Cluster) {
		tb.Cleanup(func() {
			for _, topic := range shared.Topics() {
				assert.NotContains(t, topic.Name, "scope", "the topic has outlived its scope")
			}
		})
		k := shared.Scope(tb, fakekafka.Topic("in", 2), fakekafka.Topic("out", 1))
		shared.Scope(tb, fakekafka.Topic("other", 1)) // ends first
		inWaves(franzPoller(discardsRecords, forward, kgo.DisableAutoCommit(), kgo.ConsumerGroup(k.Name("g")),
			kgo.ConsumeTopics(k.Name("in")), kgo.DefaultProduceTopic(k.Name("out"))), []int32{0}, []int32{0}).Test(tb, k)
		k.Topic("out").AwaitRecords(tb, fakekafka.AtLeastOnce(fakekafka.V("a0"), fakekafka.V("b0")))
	}
	require.Contains(t, explore.Search(t, s).String(), cause.HandleFetched)
}
