package kafkagotest_test

import (
	"context"
	"crypto/tls"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl/plain"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/adaptertest"
)

var client = adaptertest.Client{
	Producer: func(c adaptertest.Conn) (func(...string) error, func(), error) {
		w := &kafka.Writer{Topic: c.Topic, RequiredAcks: kafka.RequireAll, BatchTimeout: time.Millisecond}
		kafkagotest.ConfigureWriter(c.Target, c.ID, w, c.Options...)
		return func(values ...string) error {
			var messages []kafka.Message
			for _, v := range values {
				messages = append(messages, kafka.Message{Value: []byte(v)})
			}
			return w.WriteMessages(context.Background(), messages...)
		}, func() { w.Close() }, nil
	},
	Consume: func(ctx context.Context, c adaptertest.Conn, handle func(string)) error {
		config := kafka.ReaderConfig{GroupID: c.Group, Topic: c.Topic}
		kafkagotest.ConfigureReader(c.Target, c.ID, &config, c.Options...)
		r := kafka.NewReader(config)
		defer r.Close()
		for {
			m, err := r.FetchMessage(ctx)
			if err != nil {
				return err
			}
			handle(string(m.Value))
			_ = r.CommitMessages(ctx, m) // a rebalance may reject it; the record is then read again
		}
	},
	Persist: func(ctx context.Context, c adaptertest.Conn, handle func(string), failed func(string)) {
		config := kafka.ReaderConfig{GroupID: c.Group, Topic: c.Topic}
		kafkagotest.ConfigureReader(c.Target, c.ID, &config, c.Options...)
		r := kafka.NewReader(config)
		defer r.Close()
		for ctx.Err() == nil {
			m, err := r.FetchMessage(ctx)
			if err != nil {
				failed("FetchMessage")
				continue
			}
			handle(string(m.Value))
			if r.CommitMessages(ctx, m) != nil {
				failed("CommitMessages")
			}
		}
	},
}

func TestSecurity(t *testing.T)   { t.Parallel(); client.TestSecurity(t) }
func TestTargets(t *testing.T)    { t.Parallel(); client.TestTargets(t) }
func TestSlowBroker(t *testing.T) { t.Parallel(); client.TestSlowBroker(t) }
func TestBubble(t *testing.T)     { t.Parallel(); client.TestBubble(t) }

// At its defaults, a reader reports an error after attempts at 0, 0.1, 0.5 and 1.4 s.
func TestOutages(t *testing.T) { t.Parallel(); client.TestOutages(t, 1200*time.Millisecond) }

func requireEqual(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got  %+v\nwant %+v", got, want)
	}
}

func productionReader() kafka.ReaderConfig {
	return kafka.ReaderConfig{
		Brokers: []string{"kafka.invalid:9093"}, GroupID: "billing", Topic: "orders", StartOffset: kafka.LastOffset,
		IsolationLevel: kafka.ReadCommitted, MaxAttempts: 7, GroupBalancers: []kafka.GroupBalancer{kafka.RoundRobinGroupBalancer{}},
		Dialer: &kafka.Dialer{Timeout: time.Minute, TLS: &tls.Config{}, SASLMechanism: plain.Mechanism{Username: "prod"}},
	}
}

func TestReaderKeepsApplicationSettings(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	config, want := productionReader(), productionReader()
	shared := config.Dialer
	kafkagotest.ConfigureReader(k, "worker", &config, fk.KeepTimers())
	want.Brokers, want.Dialer = k.Addrs(), &kafka.Dialer{Timeout: time.Minute, ClientID: "worker"}
	requireEqual(t, config, want)
	requireEqual(t, shared, productionReader().Dialer)

	kafkagotest.ConfigureReader(k, "worker", &config)
	want.Dialer, want.HeartbeatInterval, want.MaxWait = config.Dialer, 10*time.Millisecond, 10*time.Millisecond
	want.Logger = config.Logger // see TestLoggerStillReceivesMessages
	requireEqual(t, config, want)

	config.CommitInterval, config.HeartbeatInterval = time.Second, time.Millisecond
	kafkagotest.ConfigureReader(k, "worker", &config)
	requireEqual(t, []time.Duration{config.CommitInterval, config.HeartbeatInterval}, []time.Duration{10 * time.Millisecond, time.Millisecond})
}

func TestWriterKeepsApplicationSettings(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	shared := &kafka.Transport{MetadataTTL: time.Hour, TLS: &tls.Config{}, SASL: plain.Mechanism{}}
	w := &kafka.Writer{Topic: "orders", MaxAttempts: 2, Async: true, Transport: shared}
	kafkagotest.ConfigureWriter(k, "producer", w)
	requireEqual(t, w.Transport, &kafka.Transport{MetadataTTL: time.Hour, ClientID: "producer"})
	requireEqual(t, shared.ClientID, "")
	requireEqual(t, []any{w.Addr, w.Topic, w.MaxAttempts, w.Async, w.RequiredAcks, w.Balancer, w.BatchTimeout},
		[]any{kafka.TCP(k.Addrs()...), "orders", 2, true, kafka.RequireNone, nil, time.Duration(0)})
}

func TestRealClusterKeepsSecurity(t *testing.T) {
	t.Parallel()
	cluster := adaptertest.Fixed{Addrs: []string{"real.invalid:9092"}, Real: true, KeepSASL: true}
	config, want := productionReader(), productionReader().Dialer
	kafkagotest.ConfigureReader(cluster, "worker", &config)
	want.ClientID = "worker"
	requireEqual(t, config.Dialer, want)

	w := &kafka.Writer{Transport: &kafka.Transport{TLS: want.TLS, SASL: want.SASLMechanism}}
	kafkagotest.ConfigureWriter(cluster, "producer", w)
	requireEqual(t, w.Transport, &kafka.Transport{TLS: want.TLS, SASL: want.SASLMechanism, ClientID: "producer"})
}

func TestCompressionInBubbles(t *testing.T) {
	t.Parallel()
	// The names are literals, because String reads the table of codecs while a bubble may change it.
	for name, codec := range map[string]kafka.Compression{"zstd 1": kafka.Zstd, "zstd 2": kafka.Zstd, "lz4 1": kafka.Lz4, "lz4 2": kafka.Lz4} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				value := strings.Repeat("compressible ", 100)
				w := &kafka.Writer{Topic: "orders", Compression: codec}
				kafkagotest.ConfigureWriter(k, "producer", w)
				defer w.Close()
				adaptertest.Must(t, w.WriteMessages(t.Context(), kafka.Message{Value: []byte(value)}))

				config := kafka.ReaderConfig{Topic: "orders", ReadLagInterval: -1}
				kafkagotest.ConfigureReader(k, "reader", &config)
				r := kafka.NewReader(config)
				defer r.Close()
				m, err := r.ReadMessage(t.Context())
				adaptertest.Must(t, err)
				requireEqual(t, string(m.Value), value)
			}, fk.Topic("orders", 1))
		})
	}
}

// kafka-go sets the deadline of a fetch, negotiates its version, and only then writes it.
func TestReaderFetchesAfterASlowHandshake(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("orders", 1))
	k.Topic("orders").Produce(fk.V("a"))
	k.On(fk.ApiVersions).Delay(50 * time.Millisecond)
	config := kafka.ReaderConfig{Topic: "orders"}
	kafkagotest.ConfigureReader(k, "worker", &config)
	reader := kafka.NewReader(config)
	defer reader.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	m, err := reader.FetchMessage(ctx)
	requireEqual(t, err, nil)
	requireEqual(t, string(m.Value), "a")
}
