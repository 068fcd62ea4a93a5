//go:build long || e2e

package assertions

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// A consumeFunc reads the topic "in" in the group "g", and commits a record after handle returns.
type consumeFunc func(ctx context.Context, p *fakekafka.Process, handle func(offset int64)) error

var consumeFuncs = map[string]consumeFunc{"franz-go": consumeWithFranzGo, "sarama": consumeWithSarama, "kafka-go": consumeWithKafkaGo}

func consumeWithFranzGo(ctx context.Context, p *fakekafka.Process, handle func(int64)) error {
	cl, err := kgo.NewClient(append(kgotest.Opts(p, "w"), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) { handle(r.Offset) })
	}
	return nil
}

type saramaHandler func(offset int64)

func (saramaHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (saramaHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handle saramaHandler) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		handle(m.Offset)
		s.MarkMessage(m, "")
	}
	return nil
}

func consumeWithSarama(ctx context.Context, p *fakekafka.Process, handle func(int64)) error {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	group, err := sarama.NewConsumerGroup(saramatest.Configure(p, "w", config), "g", config)
	if err != nil {
		return err
	}
	defer group.Close()
	for err == nil && ctx.Err() == nil {
		err = group.Consume(ctx, []string{"in"}, saramaHandler(handle))
	}
	return err
}

func kafkaGoReader(p *fakekafka.Process) *kafka.Reader {
	config := kafka.ReaderConfig{GroupID: "g", Topic: "in"}
	kafkagotest.ConfigureReader(p, "w", &config)
	return kafka.NewReader(config)
}

func consumeWithKafkaGo(ctx context.Context, p *fakekafka.Process, handle func(int64)) error {
	r := kafkaGoReader(p)
	defer r.Close()
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		handle(m.Offset)
		if err := r.CommitMessages(ctx, m); err != nil {
			return err
		}
	}
}

func TestRequireHandledWithEachClient(t *testing.T) {
	t.Parallel()
	for name, consume := range consumeFuncs {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := start(t, 1)
			f.fill(3)
			f.k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
				return consume(ctx, p, func(offset int64) {
					if offset != 4 {
						f.g.MarkHandled("in", 0, offset)
					}
				})
			})
			f.g.AwaitLag(t, 0)
			f.g.RequireHandled(t)
			f.fill(3)
			f.g.AwaitLag(t, 0)
			require.Regexp(t, `\+\d+\.\d+s worker: committed in-0 at offset [56]: offset 4 never handled\n`, faketb.FatalMessage(t, f.g.RequireHandled))
			f.g.RequireSafeCommits(t)
		})
	}
}

// ReadMessage commits before it returns the record.
func TestReportAfterACrashDoesNotHideTheCommit(t *testing.T) {
	t.Parallel()
	f := start(t, 1)
	f.fill(1)
	reported := make(chan struct{})
	app := f.k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
		r := kafkaGoReader(p)
		defer r.Close()
		defer close(reported)
		_, err := r.ReadMessage(ctx)
		<-p.Context().Done()
		f.g.MarkHandled("in", 0, 0)
		return err
	})
	f.g.AwaitLag(t, 0)
	app.Crash()
	<-reported
	require.Contains(t, faketb.FatalMessage(t, f.g.RequireHandled), "offset 0 handled only after the commit")
}

func (f fixture) handle(records []*kgo.Record) {
	var wg sync.WaitGroup
	for _, r := range records {
		wg.Go(func() { f.g.MarkHandled(r.Topic, r.Partition, r.Offset) })
	}
	wg.Wait()
}

func TestRecordsThatNeedNoReport(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(4)
		require.NoError(t, f.g.SetCommitted("in", map[int32]int64{0: 2}))
		require.NoError(t, f.k.Topic("in").DeleteRecords(0, 3))
		producer := f.client("p", kgo.TransactionalID("p"))
		for _, commit := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
			require.NoError(t, producer.BeginTransaction())
			require.NoError(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: "in"}).FirstErr())
			require.NoError(t, producer.EndTransaction(t.Context(), commit))
		}
		cl := f.consumer("w", kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		records := poll(cl)
		require.Len(t, records, 2)
		f.handle(records)
		f.commit(cl, 0, 8)
		f.g.RequireHandled(t)

		f.fill(1)
		f.commit(cl, 0, 9)
		require.NoError(t, f.k.Topic("in").DeleteRecords(0, 9))
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireHandled), ": offset 8 never handled", "a deletion after the commit hides nothing")
	})
}

func TestRecordsBeforeALatestStartNeedNoReport(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(5)
		cl := f.consumer("w", latest)
		f.g.AwaitFetching(t)
		f.fill(2)
		f.handle(poll(cl)[1:])
		f.commit(cl, 0, 7)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireHandled), ": offset 5 never handled")
	})
}

func TestRequireHandledInTransactions(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		s, err := kgo.NewGroupTransactSession(append(kgotest.Opts(f.k, "relay"),
			kgo.TransactionalID("relay"), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"))...)
		require.NoError(t, err)
		defer s.Close()
		transact := func(handle func([]*kgo.Record)) {
			f.fill(1)
			handle(s.PollFetches(t.Context()).Records())
			require.NoError(t, s.Begin())
			_, err := s.End(t.Context(), kgo.TryCommit)
			require.NoError(t, err)
			f.g.AwaitLag(t, 0)
		}
		transact(f.handle)
		f.g.RequireHandled(t)
		transact(func([]*kgo.Record) {})
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireHandled), "relay: committed in-0 at offset 2: offset 1 never handled")
	})
}

func TestRequireHandledInAShareGroup(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		cl := f.shareConsumer("w")
		f.g.AwaitFetching(t)
		require.NoError(t, f.k.Topic("in").Produce(fakekafka.V("0"), fakekafka.V("1"), fakekafka.V("2"), fakekafka.V("3")))
		records := cl.PollFetches(t.Context()).Records()
		f.handle(records[:1])
		records[0].Ack(kgo.AckAccept)
		records[1].Ack(kgo.AckReject)
		f.g.AwaitLag(t, 2)
		f.g.RequireHandled(t)

		records[3].Ack(kgo.AckAccept)
		f.g.AwaitLag(t, 1)
		records[2].Ack(kgo.AckAccept)
		f.g.AwaitLag(t, 0)
		f.handle(records[2:3])
		require.Regexp(t, `found: \S+ w: accepted records of in-0: offset 3 never handled\n`+
			` +\S+ w: accepted records of in-0: offset 2 handled only after the commit\n`, faketb.FatalMessage(t, f.g.RequireHandled))
	})
}

func TestMisspelledNamesFailRequireHandled(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(1)
		cl := f.consumer("w")
		poll(cl)
		typo := f.k.Group("gg")
		typo.MarkHandled("in", 0, 0)
		f.commit(cl, 0, 1)
		require.Contains(t, faketb.FatalMessage(t, typo.RequireHandled), "no such group")
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireHandled), "offset 0 never handled")

		f.g.MarkHandled("inn", 0, 0)
		f.g.MarkHandled("in", 7, 0)
		f.g.MarkHandled("in", 0, -1)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireHandled), `MarkHandled was called with the negative offset -1 of topic "in"; `+
			`partition 7 of topic "in", which did not exist; partition 0 of topic "inn", which did not exist`)
	})
}

func TestReportAfterTheTopicIsDeleted(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(1)
		records := poll(f.consumer("w"))
		require.NoError(t, f.k.Topic("in").Delete())
		f.handle(records)
		f.g.RequireHandled(t)
	})
}

func TestRequireHandledInScopes(t *testing.T) {
	inBubble(t, func(t *testing.T, whole fixture) {
		for _, reports := range []bool{true, false} {
			k := whole.k.Scope(t, fakekafka.Topic("in", 1))
			f := fixture{t, k, k.Group("g")}
			f.fill(1)
			cl := f.client(k.Name("w"), kgo.ConsumerGroup(k.Name("g")), kgo.ConsumeTopics(k.Name("in")), kgo.DisableAutoCommit())
			records := poll(cl)
			if reports {
				f.g.MarkHandled("in", 0, 0)
			}
			require.NoError(t, cl.CommitRecords(t.Context(), records...))
			require.Equal(t, reports, faketb.FatalMessage(t, f.g.RequireHandled) == "")
		}
	})
}

func TestRequireHandledAfterReopeningADataDir(t *testing.T) {
	dir := fakekafka.DataDir(t.TempDir())
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(4)
		cl := f.consumer("w")
		poll(cl)
		f.commit(cl, 0, 2)
	}, dir)
	inBubble(t, func(t *testing.T, f fixture) {
		f.g.RequireHandled(t)
		cl := f.consumer("w")
		f.handle(poll(cl)[1:])
		f.commit(cl, 0, 4)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireHandled), ": offset 2 never handled")
	}, dir)
}

func TestRequireHandledInASearch(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, giveUp := range []bool{false, true} {
		report := explore.Search(t, explore.Scenario{
			Faults:  []explore.Kind{explore.CrashBefore},
			Options: []fakekafka.Option{fakekafka.Topic("in", 1), fakekafka.InMemoryNetwork()},
			Test: func(t testing.TB, k *fakekafka.Cluster) {
				g := k.Group("g")
				k.Topic("in").Produce(fakekafka.V("x"))
				k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
					return consumeWithFranzGo(ctx, p, func(offset int64) {
						time.Sleep(time.Millisecond)
						if !giveUp || p.Incarnation() == 1 {
							g.MarkHandled("in", 0, offset)
						}
					})
				})
				g.AwaitLag(t, 0)
				g.RequireHandled(t)
			},
		})
		require.Equal(t, giveUp, len(report.Failures) > 0, fmt.Sprint(report))
	}
}
