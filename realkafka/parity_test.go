package realkafka_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/realkafka"
)

func TestProduceAcceptsWhatTheEmbeddedBrokerAccepts(t *testing.T) {
	t.Parallel()
	text := func(n int) fk.Record { return fk.V(strings.Repeat("x", n)) }
	noise := make([]byte, 100)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	many := slices.Repeat([]fk.Record{{Value: noise}}, 60)
	for name, c := range map[string]struct {
		limit, codec string
		records      []fk.Record
		fits         bool
	}{
		"large":        {"5000000", "producer", []fk.Record{text(1), text(2_000_000), text(1)}, true},
		"many":         {"1000", "producer", many, true},
		"recompressed": {"1000", "gzip", many, true},
		"tiny":         {"200", "producer", many[:5], true},
		"exact":        {"1000", "producer", []fk.Record{text(930)}, true}, // 61 + 9 bytes of overhead
		"over":         {"1000", "producer", []fk.Record{text(1), text(931)}, false},
		"compressible": {"1000", "producer", []fk.Record{text(5000)}, false},
	} {
		name = "size-" + name
		topic := fk.Topic(name, 1, fk.With("max.message.bytes", c.limit), fk.With("compression.type", c.codec))
		for _, opts := range [][]fk.Option{{topic}, {topic, realkafka.FromEnv()}} {
			k, err := fk.New(opts...)
			require.NoError(t, err)
			t.Cleanup(k.Close)
			err = k.Topic(name).Produce(c.records...)
			require.Equal(t, c.fits, err == nil, "%s, real %t: %v", name, k.IsReal(), err)
			if c.fits {
				k.Topic(name).RequireRecords(t, fk.InOrder(c.records...))
			}
			k.Topic(name).RequireNoMore(t)
		}
	}
}

func TestSetConfigAppliesToTheNextRequest(t *testing.T) {
	t.Parallel()
	k := start(t, fk.Topic("limits", 1))
	topic := k.Topic("limits")
	producer := client(t, k, kgo.DefaultProduceTopic("limits"), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.DisableIdempotentWrite())
	produce := func() error { return producer.ProduceSync(t.Context(), kgo.SliceRecord(make([]byte, 2000))).FirstErr() }
	require.NoError(t, produce())
	for range 10 {
		require.NoError(t, topic.SetConfig("max.message.bytes", "1000"))
		require.ErrorIs(t, produce(), kerr.MessageTooLarge)
		require.NoError(t, topic.SetConfig("max.message.bytes", "5000"))
		require.NoError(t, produce())
	}
	// Kafka describes these values in another spelling.
	for _, c := range [][2]string{
		{"cleanup.policy", "compact , delete"}, {"cleanup.policy", ""}, {"retention.ms", " +0700000"}, {"preallocate", "TRUE"},
		{"min.cleanable.dirty.ratio", "0.50"}, {"min.cleanable.dirty.ratio", "1"}, {"min.cleanable.dirty.ratio", "0.00001d"},
		{"segment.ms", "9223372036854775807"}, {"internal.segment.bytes", "2000000"},
	} {
		require.NoError(t, topic.SetConfig(c[0], c[1]), c)
	}
}

func TestProduceKeepsTimestampZero(t *testing.T) {
	t.Parallel()
	topic := start(t, fk.Topic("epoch", 1, fk.With("retention.ms", "-1"))).Topic("epoch")
	before := time.Now().Truncate(time.Millisecond)
	topic.Produce(fk.V("zero").At(time.UnixMilli(0)), fk.V("none"))
	topic.Load(strings.NewReader(`{"value": "seed", "timestamp": 0}`))
	records := topic.AwaitCount(t, 3)
	require.Zero(t, records[0].Timestamp.UnixMilli())
	require.False(t, records[1].Timestamp.Before(before))
	require.Zero(t, records[2].Timestamp.UnixMilli())
}

func TestLoadLiftsOnlyTheDefaultRetention(t *testing.T) {
	t.Parallel()
	k := start(t, fk.Topic("default", 1), fk.Topic("own", 1, fk.With("retention.ms", "86400000")), fk.Topic("plain", 1))
	k.Topic("default").Load(strings.NewReader(`{"value": "v", "timestamp": "2020-01-01T00:00:00Z"}`))
	k.Topic("own").Load(strings.NewReader(`{"value": "v", "timestamp": "2020-01-01T00:00:00Z"}`))
	k.Topic("plain").Load(strings.NewReader(`{"value": "v"}`))

	client, err := kgo.NewClient(kgo.SeedBrokers(k.Addrs()...))
	require.NoError(t, err)
	defer client.Close()
	for topic, want := range map[string]string{"default": "-1", "own": "86400000", "plain": "604800000"} {
		described, err := kadm.NewClient(client).DescribeTopicConfigs(t.Context(), k.Topic(topic).Name())
		require.NoError(t, err)
		i := slices.IndexFunc(described[0].Configs, func(c kadm.Config) bool { return c.Key == "retention.ms" })
		require.Equal(t, want, described[0].Configs[i].MaybeValue(), topic)
	}
}

func TestInvalidNameIsAMissingTopic(t *testing.T) {
	t.Parallel()
	for _, k := range []*fk.Cluster{fk.Start(t), start(t)} {
		require.Zero(t, k.Topic("a b").Partitions())
		k.Group("absent").AwaitStable(t, 0) // it fails after any failed read
	}
	k, err := fk.New(realkafka.FromEnv())
	require.NoError(t, err)
	defer k.Close()
	require.ErrorIs(t, k.Topic("a b").Create(1), kerr.InvalidTopicException)
}

// In ListOffsets, negative timestamps have special meanings.
func TestOffsetAtATimeBefore1970(t *testing.T) {
	t.Parallel()
	for _, k := range []*fk.Cluster{fk.Start(t, fk.Topic("early", 1)), start(t, fk.Topic("early", 1))} {
		k.Topic("early").Produce(fk.V("a").At(time.Now().Add(-time.Hour)), fk.V("b"))
		for _, at := range []time.Time{{}, time.UnixMilli(-1), time.UnixMilli(-3)} {
			offset, _ := k.Topic("early").OffsetAt(0, at)
			require.Zero(t, offset, "%s, real %t", at, k.IsReal())
		}
	}
}
