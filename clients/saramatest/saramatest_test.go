package saramatest_test

import (
	"context"
	"crypto/tls"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/fakekafka/fakekafka/clients/saramatest"
	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/adaptertest"
)

func configure(c adaptertest.Conn, config *sarama.Config) []string {
	addrs := saramatest.Configure(c.Target, c.ID, config, c.Options...)
	if k := c.HiddenBubble(); k != nil {
		saramatest.AdaptToBubble(config, k, k.ClientConfig(c.ID, c.Options...))
	}
	return addrs
}

func client(app func(*sarama.Config)) adaptertest.Client {
	newConfig := func() *sarama.Config {
		config := sarama.NewConfig()
		config.Producer.Return.Successes = true
		config.Consumer.Offsets.Initial = sarama.OffsetOldest
		if app != nil {
			app(config)
		}
		return config
	}
	return adaptertest.Client{
		SerialBubbles: true,
		Producer: func(c adaptertest.Conn) (func(...string) error, func(), error) {
			config := newConfig()
			p, err := sarama.NewSyncProducer(configure(c, config), config)
			return func(values ...string) error {
				var messages []*sarama.ProducerMessage
				for _, v := range values {
					messages = append(messages, &sarama.ProducerMessage{Topic: c.Topic, Key: sarama.StringEncoder(v), Value: sarama.StringEncoder(v)})
				}
				return p.SendMessages(messages)
			}, func() { p.Close() }, err
		},
		Consume: func(ctx context.Context, c adaptertest.Conn, handle func(string)) error {
			config := newConfig()
			cl, err := sarama.NewClient(configure(c, config), config)
			if err != nil {
				return err
			}
			// After a failed request, sarama forgets the broker. If another goroutine reopens it at that
			// moment, the client's Close leaves it open.
			for _, b := range cl.Brokers() {
				defer b.Close()
			}
			defer cl.Close()
			g, err := sarama.NewConsumerGroupFromClient(c.Group, cl)
			if err != nil {
				return err
			}
			defer g.Close()
			for ctx.Err() == nil && err == nil {
				err = g.Consume(ctx, []string{c.Topic}, handler(handle))
			}
			return err
		},
		Persist: func(ctx context.Context, c adaptertest.Conn, handle func(string), failed func(string)) {
			config := newConfig()
			addrs := configure(c, config)
			g, err := sarama.NewConsumerGroup(addrs, c.Group, config)
			for ; err != nil; g, err = sarama.NewConsumerGroup(addrs, c.Group, config) {
				if failed("NewConsumerGroup"); ctx.Err() != nil {
					return
				}
			}
			defer g.Close()
			go func() {
				for range g.Errors() {
					failed("Errors")
				}
			}()
			for ctx.Err() == nil {
				if g.Consume(ctx, []string{c.Topic}, handler(handle)) != nil {
					failed("Consume")
				}
				time.Sleep(100 * time.Millisecond) // a session can end at once, so that no time passes
			}
		},
	}
}

type handler func(value string)

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h handler) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		h(string(m.Value))
		s.MarkMessage(m, "")
	}
	return nil
}

func TestSecurity(t *testing.T)   { t.Parallel(); client(nil).TestSecurity(t) }
func TestTargets(t *testing.T)    { t.Parallel(); client(nil).TestTargets(t) }
func TestSlowBroker(t *testing.T) { t.Parallel(); client(nil).TestSlowBroker(t) }
func TestBubble(t *testing.T)     { client(nil).TestBubble(t) }

// At its defaults, a member survives an outage that ends before its next heartbeat.
func TestOutages(t *testing.T) { client(nil).TestOutages(t, 1500*time.Millisecond) }

func productionConfig() *sarama.Config {
	c := sarama.NewConfig()
	c.MetricRegistry, c.Producer.Partitioner, c.Consumer.Group.Rebalance.GroupStrategies = nil, nil, nil // not comparable
	c.Producer.RequiredAcks, c.Producer.Idempotent, c.Producer.Retry.Max = sarama.WaitForAll, true, 7
	c.Consumer.IsolationLevel, c.Consumer.Offsets.AutoCommit.Enable = sarama.ReadCommitted, false
	c.Net.TLS.Enable, c.Net.TLS.Config = true, &tls.Config{}
	c.Net.SASL.Enable, c.Net.SASL.User, c.Net.SASL.Password = true, "prod", "secret"
	return c
}

func requireEqual(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got  %+v\nwant %+v", got, want)
	}
}

func TestKeepsApplicationSettings(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	config, want := productionConfig(), productionConfig()
	requireEqual(t, saramatest.Configure(k, "worker", config, fk.KeepTimers()), k.Addrs())
	want.ClientID, want.Net = "worker", sarama.NewConfig().Net
	requireEqual(t, config, want)

	saramatest.Configure(k, "worker", config)
	config.Metadata.Retry.BackoffFunc = nil
	c, tick := &want.Consumer, 10*time.Millisecond
	c.Group.Heartbeat.Interval, c.Retry.Backoff, c.Offsets.AutoCommit.Interval = tick, tick, tick
	c.MaxWaitTime = 2 * time.Millisecond
	requireEqual(t, config, want)

	requireEqual(t, saramatest.Configure(k, "worker", nil), k.Addrs())
}

func TestKeepsBatching(t *testing.T) {
	t.Parallel()
	config := sarama.NewConfig()
	config.Producer.Flush.Frequency, config.Producer.Flush.Messages = time.Minute, 100
	want := config.Producer.Flush
	saramatest.Configure(adaptertest.Fixed{ShortTimers: true}, "worker", config)
	requireEqual(t, config.Producer.Flush, want)
}

func TestKeepsBackoffOfReportedErrors(t *testing.T) {
	t.Parallel()
	config := sarama.NewConfig()
	config.Consumer.Return.Errors = true
	saramatest.Configure(adaptertest.Fixed{ShortTimers: true}, "worker", config)
	requireEqual(t, config.Consumer.Retry.Backoff, sarama.NewConfig().Consumer.Retry.Backoff)
}

func TestRealClusterKeepsSecurityAndJoinRetries(t *testing.T) {
	t.Parallel()
	config, want := productionConfig(), productionConfig()
	saramatest.Configure(adaptertest.Fixed{Real: true, KeepSASL: true, ShortTimers: true}, "worker", config)
	requireEqual(t, config.Net, want.Net)
	requireEqual(t, config.Consumer.Group.Rebalance, want.Consumer.Group.Rebalance)
}

func TestProducerFailsAsSoonAsAtDefaults(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Broker(1).Stop()
		elapsed := func(opts ...fk.ClientOption) time.Duration {
			began := time.Now()
			if _, _, err := client(nil).Producer(adaptertest.To(k, "producer", opts...)); err == nil {
				t.Fatal("connected to a stopped broker")
			}
			return time.Since(began)
		}
		requireEqual(t, elapsed(), elapsed(fk.KeepTimers()))
	})
}

func TestConfigIsReusedInBubble(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		cl := client(func(config *sarama.Config) { saramatest.Configure(k, "earlier", config, fk.KeepTimers()) })
		cl.RoundTrip(t, k, fk.KeepTimers())
	}, fk.Topic("orders", 1))
}

// sarama's zstd encoder and decoder are global, so their first use must be outside a bubble.
func TestZstdInBubblesAfterFirstUse(t *testing.T) {
	cl := client(func(config *sarama.Config) {
		config.Version, config.Producer.Compression = sarama.V2_1_0_0, sarama.CompressionZSTD
	})
	test := func(t *testing.T, k *fk.Cluster) {
		cl.Produce(t, adaptertest.To(k, "producer"), strings.Repeat("compressible ", 100))
		cl.Join(t, adaptertest.To(k, "worker"))
		k.Group("billing").AwaitCommitted(t, "orders", 0, 1)
	}
	t.Run("outside", func(t *testing.T) { test(t, fk.Start(t, fk.Topic("orders", 1), fk.WaitLimit(time.Minute))) })
	for range 2 {
		fk.Bubble(t, test, fk.Topic("orders", 1))
	}
}
