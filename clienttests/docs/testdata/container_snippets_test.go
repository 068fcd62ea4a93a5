// TestContainerSnippets runs this file with the blocks of replace-container.md.

package orders

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// createTopic creates payments with the broker's defaults.
func createTopic(t *testing.T, address string) {
	conn, err := kafka.Dial("tcp", address)
	require.NoError(t, err)
	defer conn.Close()
	require.NoError(t, conn.CreateTopics(kafka.TopicConfig{Topic: "payments", NumPartitions: -1, ReplicationFactor: -1}))
}

// lookUp sends one Metadata request that names payments.
func lookUp(t *testing.T, address string) ([]kafka.Partition, error) {
	conn, err := kafka.DialContext(t.Context(), "tcp", address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return conn.ReadPartitions("payments")
}

// write uses a new transport, so that it has no cached metadata.
func write(t *testing.T, address, value string) error {
	transport := &kafka.Transport{MetadataTTL: 1000 * time.Hour}
	defer transport.CloseIdleConnections()
	w := &kafka.Writer{Addr: kafka.TCP(address), Topic: "payments", BatchSize: 1, RequiredAcks: kafka.RequireAll, Transport: transport}
	defer w.Close()
	return w.WriteMessages(t.Context(), kafka.Message{Value: []byte(value)})
}

// consume reads and commits the next record in the group billing. Its client retries after errors.
func consume(t *testing.T, address string) string {
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("payments"),
		kgo.DisableAutoCommit(), kgo.MetadataMinAge(100*time.Millisecond))
	require.NoError(t, err)
	defer client.Close()
	fetches := client.PollRecords(t.Context(), 1)
	require.NoError(t, fetches.Err())
	require.NoError(t, client.CommitRecords(t.Context(), fetches.Records()...))
	return string(fetches.Records()[0].Value)
}

func TestComposeModule(t *testing.T) {
	address := kafkaBrokers(t)[0]
	createTopic(t, address)
	partitions, err := lookUp(t, address)
	require.NoError(t, err)
	require.Len(t, partitions, 3)
	require.NoError(t, write(t, address, "first"))
}

// requireStateKept requires that the address, the records and the committed offset survive restart.
func requireStateKept(t *testing.T, address string, restart func()) {
	createTopic(t, address)
	require.NoError(t, write(t, address, "first"))
	require.NoError(t, write(t, address, "second"))
	require.Equal(t, "first", consume(t, address))
	restart()
	require.Equal(t, "second", consume(t, address))
}

func TestRestart(t *testing.T) {
	k := fakekafka.Start(t)
	address := k.Bootstrap()
	requireStateKept(t, address, func() {
		var err error
		restart(t, k, func() { _, err = lookUp(t, address) })
		require.Error(t, err)
	})
}

func TestRestartOverHTTP(t *testing.T) {
	address := kafkaBrokers(t)[0]
	run := func(command string) {
		out, err := exec.CommandContext(t.Context(), "sh", "-c", command).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	stop, start, _ := strings.Cut(restartRequests, "\n")
	requireStateKept(t, address, func() {
		run(stop)
		_, err := lookUp(t, address)
		require.Error(t, err)
		run(start)
	})
}

func requireSlowRebalance(t *testing.T, address string) {
	createTopic(t, address)
	require.NoError(t, write(t, address, "first"))
	start := time.Now()
	consume(t, address)
	require.GreaterOrEqual(t, time.Since(start), 3*time.Second)
}

func TestSlowRebalance(t *testing.T) { requireSlowRebalance(t, startWithSlowRebalance(t).Bootstrap()) }

func TestSlowRebalanceUnderRun(t *testing.T) { requireSlowRebalance(t, kafkaBrokers(t)[0]) }

// requireTwoFailures requires that try fails twice with want, and then succeeds.
func requireTwoFailures(t *testing.T, want error, try func() error) {
	require.ErrorIs(t, try(), want)
	require.ErrorIs(t, try(), want)
	require.NoError(t, try())
}

func checkTopicDelay(t *testing.T, addRule func(*fakekafka.Cluster), try func(address string) error) {
	k := fakekafka.Start(t, fakekafka.KafkaTimings())
	createTopic(t, k.Bootstrap())
	require.NoError(t, try(k.Bootstrap()), "without the rule")

	k = fakekafka.Start(t, fakekafka.Config("auto.create.topics.enable", "false"))
	addRule(k)
	require.Error(t, try(k.Bootstrap())) // a request before the creation must not shorten the delay
	createTopic(t, k.Bootstrap())
	requireTwoFailures(t, kafka.UnknownTopicOrPartition, func() error { return try(k.Bootstrap()) })
}

func TestNamedTopicDelay(t *testing.T) {
	checkTopicDelay(t, delayNamedTopic, func(address string) error {
		_, err := lookUp(t, address)
		return err
	})

	k := fakekafka.Start(t)
	delayNamedTopic(k)
	createTopic(t, k.Bootstrap())
	require.NoError(t, write(t, k.Bootstrap(), "first"), "a Writer requests all topics")
	require.Equal(t, "first", consume(t, k.Bootstrap()))
}

func TestListedTopicDelay(t *testing.T) {
	checkTopicDelay(t, delayListedTopic, func(address string) error { return write(t, address, "first") })
}

func TestCoordinatorDelay(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.KafkaTimings(), fakekafka.Config("group.initial.rebalance.delay.ms", "0"))
	requireStateKept(t, k.Bootstrap(), func() { delayCoordinator(t, k) })

	// Unlike franz-go, kafka-go's ConsumerGroup returns the error of each attempt to join.
	newGroup := func() *kafka.ConsumerGroup {
		group, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{
			ID: "billing", Brokers: k.Addrs(), Topics: []string{"payments"}, JoinGroupBackoff: time.Millisecond,
		})
		require.NoError(t, err)
		return group
	}
	restart(t, k, func() {})
	group := newGroup()
	_, err := group.Next(t.Context())
	require.NoError(t, err, "without the rule")
	require.NoError(t, group.Close())

	delayCoordinator(t, k)
	group = newGroup()
	defer group.Close()
	requireTwoFailures(t, kafka.GroupCoordinatorNotAvailable, func() error {
		_, err := group.Next(t.Context())
		return err
	})
}
