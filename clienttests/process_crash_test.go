package clienttests

import (
	"context"
	"net"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// dialingOpts omits kgo.WithContext, so that the client notices a crash only by its dials.
func dialingOpts(p *fakekafka.Process, more ...kgo.Opt) []kgo.Opt {
	return append([]kgo.Opt{kgo.SeedBrokers(p.Addrs()...), kgo.Dialer(p.DialContext), kgo.DefaultProduceTopic("in")}, more...)
}

func franzPoller(opts ...kgo.Opt) func(context.Context, *fakekafka.Process) error {
	return func(ctx context.Context, p *fakekafka.Process) error {
		cl, err := kgo.NewClient(dialingOpts(p, append(opts, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"))...)...)
		if err != nil {
			return err
		}
		defer cl.Close()
		for ctx.Err() == nil {
			cl.PollFetches(ctx)
		}
		return nil
	}
}

// franzTransaction lets the end of its transaction outlast ctx, as a graceful stop needs.
func franzTransaction(ctx context.Context, p *fakekafka.Process) error {
	s, err := kgo.NewGroupTransactSession(dialingOpts(p, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.TransactionalID("tx"))...)
	if err != nil {
		return err
	}
	defer s.Close()
	s.PollFetches(ctx)
	if err := s.Begin(); err != nil {
		return err
	}
	if err := s.ProduceSync(ctx, kgo.StringRecord("x")).FirstErr(); err != nil {
		return err
	}
	_, err = s.End(context.WithoutCancel(ctx), kgo.TryCommit)
	return err
}

func kafkaGoWrite(ctx context.Context, p *fakekafka.Process) error {
	transport := &kafka.Transport{Dial: p.DialContext}
	defer transport.CloseIdleConnections()
	w := &kafka.Writer{Addr: kafka.TCP(p.Addrs()...), Topic: "in", Transport: transport, RequiredAcks: kafka.RequireAll}
	defer w.Close()
	return w.WriteMessages(ctx, kafka.Message{Value: []byte("x")})
}

func kafkaGoRead(ctx context.Context, p *fakekafka.Process) error {
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: p.Addrs(), GroupID: "g", Topic: "in", Dialer: &kafka.Dialer{DialFunc: p.DialContext}})
	defer r.Close()
	_, err := r.ReadMessage(ctx)
	return err
}

func saramaSend(_ context.Context, p *fakekafka.Process) error {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	saramatest.Configure(p, "sarama", config, fakekafka.KeepTimers())
	producer, err := sarama.NewSyncProducer(p.Addrs(), config)
	if err != nil {
		return err
	}
	defer producer.Close()
	_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: "in", Value: sarama.StringEncoder("x")})
	return err
}

// The test is not parallel, because sarama shares channels between its clients.
func TestCrashedClientReturnsPromptly(t *testing.T) {
	for _, c := range []struct {
		name   string
		during fakekafka.API
		run    func(context.Context, *fakekafka.Process) error
	}{
		{"franz-go classic", fakekafka.Fetch, franzPoller()},
		{"franz-go KIP-848", fakekafka.Fetch, franzPoller(kgo.ServerSideBalancer(), kgo.Balancers(kgo.StickyBalancer()))},
		{"franz-go offsets of a transaction", fakekafka.TxnOffsetCommit, franzTransaction},
		{"franz-go end of a transaction", fakekafka.EndTxn, franzTransaction},
		{"kafka-go writer", fakekafka.Produce, kafkaGoWrite},
		{"kafka-go reader", fakekafka.Fetch, kafkaGoRead},
		{"sarama producer", fakekafka.Produce, saramaSend},
	} {
		t.Run(c.name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
				k.Topic("in").Produce(fakekafka.V("1"))
				held, returned := k.On(c.during).Times(1).Hold(), make(chan struct{})
				app := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
					defer close(returned)
					return c.run(ctx, p)
				})
				held.Await(t)
				crashed := time.Now()
				app.Crash()
				held.Release()
				<-returned
				require.Less(t, time.Since(crashed), 5*time.Second, "in virtual time")
			}, fakekafka.Brokers(3), fakekafka.Topic("in", 1))
		})
	}
}

// franz-go repeats InitProducerId without a pause after an error that it does not retry. That would
// stop the clock of the bubble.
func TestCrashedProducerDoesNotDialInALoop(t *testing.T) {
	t.Parallel()
	const tooMany = 2000
	for name, opts := range map[string][]kgo.Opt{"idempotent": nil, "transactional": {kgo.TransactionalID("tx")}} {
		t.Run(name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
				var dials atomic.Int64
				held, returned := k.On(fakekafka.InitProducerID).Times(1).Hold(), make(chan struct{})
				app := k.Go("worker", func(_ context.Context, p *fakekafka.Process) error {
					defer close(returned)
					work, abort := context.WithTimeout(context.Background(), time.Minute)
					defer abort()
					dial := func(ctx context.Context, network, addr string) (net.Conn, error) {
						if dials.Add(1) > tooMany {
							abort()
						}
						return p.DialContext(ctx, network, addr)
					}
					// Without AlwaysRetryEOF, a crash during a connection's first request fails the record.
					cl, err := kgo.NewClient(append(dialingOpts(p, opts...), kgo.Dialer(dial), kgo.WithContext(work), kgo.AlwaysRetryEOF())...)
					if err != nil {
						return err
					}
					defer cl.Close()
					if name == "transactional" {
						if err := cl.BeginTransaction(); err != nil {
							return err
						}
					}
					return cl.ProduceSync(work, kgo.StringRecord("x")).FirstErr()
				})
				held.Await(t)
				app.Crash()
				held.Release()
				<-returned
				require.Less(t, dials.Load(), int64(tooMany))
			}, fakekafka.Topic("in", 1))
		})
	}
}

// The function leaves the backoff to the Writer. Without one, it would stop the clock of the bubble.
func TestCrashedWriterGetsNetworkErrorsAndBacksOff(t *testing.T) {
	t.Parallel()
	const tooMany = 2000
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		var errs []error
		held, returned := k.On(fakekafka.Produce).Times(1).Hold(), make(chan struct{})
		app := k.Go("worker", func(_ context.Context, p *fakekafka.Process) error {
			defer close(returned)
			transport := &kafka.Transport{Dial: p.DialContext}
			defer transport.CloseIdleConnections()
			w := &kafka.Writer{Addr: kafka.TCP(p.Addrs()...), Topic: "in", Transport: transport, RequiredAcks: kafka.RequireAll, BatchSize: 1}
			defer w.Close()
			for began := time.Now(); time.Since(began) < 5*time.Second && len(errs) < tooMany; {
				errs = append(errs, w.WriteMessages(context.Background(), kafka.Message{Value: []byte("x")}))
			}
			return nil
		})
		held.Await(t)
		app.Crash()
		held.Release()
		<-returned
		require.Less(t, len(errs), tooMany)
		for _, err := range errs[1:] { // the first write had a connection
			var each kafka.WriteErrors
			require.ErrorAs(t, err, &each)
			require.ErrorAs(t, each[0], new(net.Error))
		}
	}, fakekafka.Brokers(3), fakekafka.Topic("in", 1))
}

func TestCrashedWriterWithABacklogReturnsAtOnce(t *testing.T) {
	for name, async := range map[string]bool{"sync": false, "async": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
				slow, returned := k.On(fakekafka.Produce).Delay(time.Second), make(chan struct{})
				app := k.Go("relay", func(ctx context.Context, p *fakekafka.Process) error {
					defer close(returned)
					transport := &kafka.Transport{Dial: p.DialContext}
					defer transport.CloseIdleConnections()
					w := &kafka.Writer{Addr: kafka.TCP(p.Addrs()...), Topic: "in", Transport: transport, RequiredAcks: kafka.RequireAll, BatchSize: 1, Async: async}
					defer w.Close()
					return w.WriteMessages(ctx, make([]kafka.Message, 3000)...)
				})
				slow.AwaitCount(t, 1)
				crashed := time.Now()
				app.Crash()
				<-returned
				require.Less(t, time.Since(crashed), 200*time.Millisecond) // the first batch has one backoff
			}, fakekafka.Topic("in", 1))
		})
	}
}

func TestOwnClientsOfATestAreRefusedAfterACrash(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		app := k.Go("worker", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil })
		app.Crash()
		p := app.Process()

		cl, err := kgo.NewClient(dialingOpts(p)...)
		require.NoError(t, err)
		defer cl.Close()
		require.ErrorIs(t, cl.Ping(t.Context()), syscall.ECONNREFUSED)

		_, err = (&kafka.Dialer{DialFunc: p.DialContext}).DialContext(t.Context(), "tcp", p.Bootstrap())
		require.ErrorIs(t, err, syscall.ECONNREFUSED)

		transport := &kafka.Transport{Dial: p.DialContext}
		defer transport.CloseIdleConnections()
		_, err = (&kafka.Client{Addr: kafka.TCP(p.Addrs()...), Transport: transport}).Metadata(t.Context(), &kafka.MetadataRequest{})
		require.ErrorIs(t, err, syscall.ECONNREFUSED)
	})
}
