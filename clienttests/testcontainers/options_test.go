package testcontainers_test

import (
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/testcontainers/testcontainers-go"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clients/testcontainers/kafka"
	"github.com/fakekafka/fakekafka/clients/testcontainers/redpanda"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// eachModuleWith runs a test for both packages, with one WithFakekafka for each option.
func eachModuleWith(t *testing.T, opts []fakekafka.Option, test func(t *testing.T, c broker, address string)) {
	var forKafka, forRedpanda options
	for _, opt := range opts {
		forKafka, forRedpanda = append(forKafka, kafka.WithFakekafka(opt)), append(forRedpanda, redpanda.WithFakekafka(opt))
	}
	t.Run("kafka", func(t *testing.T) {
		c, address := runKafka(t, kafkaImage, forKafka...)
		test(t, c, address)
	})
	t.Run("redpanda", func(t *testing.T) {
		c, address := runRedpanda(t, forRedpanda...)
		test(t, c, address)
	})
}

func TestWithFakekafkaOverridesTheContainersSettings(t *testing.T) {
	eachModuleWith(t, []fakekafka.Option{
		fakekafka.Topic("orders", 3), fakekafka.Brokers(1), fakekafka.Version("3.4"), fakekafka.ClusterID("mine"),
		fakekafka.Config("offsets.topic.num.partitions", "5"), fakekafka.Listener("other", fakekafka.ListenerConfig{}),
	}, func(t *testing.T, c broker, address string) {
		client := newClient(t, address)
		require.NoError(t, produce(t, client, "12.50"))
		assert.Equal(t, "12.50", consumeOne(t, address))
		assert.Len(t, metadata(t, client, "orders").Topics[0].Partitions, 3)
		m := metadata(t, client, "__consumer_offsets")
		assert.Len(t, m.Topics[0].Partitions, 5)
		assert.Equal(t, "mine", *m.ClusterID)
		assert.Equal(t, "localhost", m.Brokers[0].Host)
		assert.EqualValues(t, 13, maxFetchVersion(t, address))
		assert.NoError(t, newClient(t, c.Fakekafka().Listener("other").Bootstrap()).Ping(limited(t)))
	})
}

// Outside a container, Kafka 3.6 rejects this write.
func TestContainerAcceptsAMinISRAboveTheReplicas(t *testing.T) {
	eachModuleWith(t, []fakekafka.Option{
		fakekafka.Version("3.6"), fakekafka.Topic("orders", 1, fakekafka.With("min.insync.replicas", "2")),
	}, func(t *testing.T, _ broker, address string) {
		require.NoError(t, produce(t, newClient(t, address), "12.50"))
	})
}

func TestWithFakekafkaPassesKafkaTimings(t *testing.T) {
	_, address := runRedpanda(t, redpanda.WithFakekafka(fakekafka.KafkaTimings()))
	assert.ErrorContains(t, findCoordinator(t, address), "COORDINATOR_NOT_AVAILABLE")
}

func TestLoggerReceivesACopyOfTheContainersLog(t *testing.T) {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	require.NoError(t, err)
	defer log.Close()
	lines := make(logLines, 1000)
	c, _ := runKafka(t, kafkaImage, env("KAFKA_NUM_IO_THREADS", "2"), testcontainers.WithLogConsumers(lines),
		kafka.WithFakekafka(fakekafka.Logger(slog.New(slog.NewTextHandler(log, nil)))))
	require.NoError(t, c.Terminate(t.Context())) // it waits for both handlers

	ofTest, err := os.ReadFile(log.Name())
	require.NoError(t, err)
	assert.Contains(t, lines.all(), "num.io.threads")
	assert.Contains(t, string(ofTest), "num.io.threads")
}

func TestWithFakekafkaRejectsOptionsThatConflictWithTheContainer(t *testing.T) {
	for want, opt := range map[string]fakekafka.Option{
		"WithFakekafka: Listen: ":               fakekafka.Listen("127.0.0.1:0"),
		"WithFakekafka: Advertise: ":            fakekafka.Advertise("127.0.0.1"),
		"WithFakekafka: ListenFunc: ":           fakekafka.ListenFunc(net.Listen),
		"WithFakekafka: InMemoryNetwork: ":      fakekafka.InMemoryNetwork(),
		"WithFakekafka: Broker: ":               fakekafka.Broker(1, ""),
		"WithFakekafka: Brokers: ":              fakekafka.Brokers(3),
		"WithFakekafka: NoLeaks: ":              fakekafka.NoLeaks(),
		"WithFakekafka: listeners: ":            fakekafka.Config("listeners", "SSL://127.0.0.1:0"),
		"WithFakekafka: advertised.listeners: ": fakekafka.Config("advertised.listeners", "PLAINTEXT://127.0.0.1:1"),
		"WithFakekafka: option 1 is nil":        nil,
		"WithFakekafka: Brokers(0)":             fakekafka.Brokers(0),
		"TLS is set up, but no listener":        fakekafka.TLS(nil),
		"SASL is set up, but no listener":       fakekafka.User("ada", "hers"),
	} {
		k, err := kafka.Run(t.Context(), kafkaImage, kafka.WithFakekafka(opt))
		testcontainers.CleanupContainer(t, k)
		assert.ErrorContains(t, err, want)
		r, err := redpanda.Run(t.Context(), redpandaImage, redpanda.WithFakekafka(opt))
		testcontainers.CleanupContainer(t, r)
		assert.ErrorContains(t, err, want)
	}
}

func TestWithFakekafkaIsNotLostInsideAnotherOption(t *testing.T) {
	wrapped := testcontainers.CustomizeRequestOption(kafka.WithFakekafka(fakekafka.KafkaTimings()).Customize)
	c, err := kafka.Run(t.Context(), kafkaImage, wrapped)
	testcontainers.CleanupContainer(t, c)
	assert.ErrorContains(t, err, "pass WithFakekafka directly to Run")
}

func TestVariablesAreReadForTheReleaseOfWithFakekafka(t *testing.T) {
	c, _ := runKafka(t, kafkaImage, kafka.WithFakekafka(fakekafka.Version("4.3")), env(
		"KAFKA_GROUP_SHARE_RECORD_LOCK_DURATION_MS", "20000", "KAFKA_LOG_MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS", "5",
		"KAFKA_AUTO_LEADER_REBALANCE_ENABLE", "false"))
	log := readAll(t, get(t, c.Logs))
	assert.Contains(t, log, "KAFKA_LOG_MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS", "Kafka 4 has removed it")
	assert.Equal(t, 1, strings.Count(log, "level=WARN"), log)
}

// The directories are those of Confluent's script "configure" and of Redpanda's redpanda.yaml.
func TestLogDirectory(t *testing.T) {
	logDir := func(_ any, address string) string {
		response, err := kmsg.NewPtrDescribeLogDirsRequest().RequestWith(limited(t), newClient(t, address))
		require.NoError(t, err)
		return response.Dirs[0].Dir
	}
	assert.Equal(t, "/var/lib/kafka/data", logDir(runKafka(t, kafkaImage)))
	assert.Equal(t, "/own", logDir(runKafka(t, kafkaImage, testcontainers.WithEnv(map[string]string{"KAFKA_LOG_DIRS": "/own"}))))
	assert.Equal(t, "/var/lib/redpanda/data", logDir(runRedpanda(t)))
}
