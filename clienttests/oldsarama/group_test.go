//go:build long

package oldsarama

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/Shopify/sarama"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// produce sends the values to partition 0.
func produce(addr, topic string, config *sarama.Config, values ...string) error {
	config.Producer.Return.Successes = true // a SyncProducer requires it
	config.Producer.Partitioner = sarama.NewManualPartitioner
	p, err := sarama.NewSyncProducer([]string{addr}, config)
	if err != nil {
		return err
	}
	defer p.Close()
	for _, v := range values {
		if _, _, err := p.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(v)}); err != nil {
			return err
		}
	}
	return nil
}

// committer commits each record after it has passed it to the function.
type committer func(*sarama.ConsumerMessage)

func (committer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (committer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handle committer) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for m := range c.Messages() {
		handle(m)
		s.MarkMessage(m, "")
		s.Commit()
	}
	return nil
}

// startMember runs a member of the group "billing" that reads "orders", until the test ends.
func startMember(t *testing.T, k *fakekafka.Cluster, config *sarama.Config) {
	group, err := sarama.NewConsumerGroup([]string{k.Bootstrap()}, k.Name("billing"), config)
	require.NoError(t, err)
	handle := committer(func(m *sarama.ConsumerMessage) { k.Group("billing").MarkHandled(m.Topic, m.Partition, m.Offset) })
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil && group.Consume(ctx, []string{k.Name("orders")}, handle) == nil {
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-done
		assert.NoError(t, group.Close())
	})
}

// requireDiagnosis requires a diagnosis that contains the text.
func requireDiagnosis(t *testing.T, k *fakekafka.Cluster, text string) {
	t.Helper()
	all := k.Diagnoses()
	require.True(t, slices.ContainsFunc(all, func(d fakekafka.Diagnosis) bool { return strings.Contains(d.Message, text) }), "%q is not in %v", text, all)
}

func TestProducesJoinsAndCommitsOn39(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Version("3.9"), fakekafka.Brokers(2)).Scope(t, fakekafka.Topic("orders", 2))
	require.NoError(t, produce(k.Bootstrap(), k.Name("orders"), sarama.NewConfig(), "before"))
	startMember(t, k, sarama.NewConfig())
	g := k.Group("billing")
	g.AwaitStable(t, 1)
	g.AwaitFetching(t)

	fault := k.On(fakekafka.OffsetCommit).Topic("orders").Times(1).Fail(fakekafka.NotCoordinator)
	require.NoError(t, produce(k.Bootstrap(), k.Name("orders"), sarama.NewConfig(), "a", "b"))
	k.Topic("orders").AwaitRecords(t, fakekafka.InOrder(fakekafka.V("before"), fakekafka.V("a"), fakekafka.V("b")))
	g.AwaitCommitted(t, "orders", 0, 3)
	require.Equal(t, 1, fault.Count())
	g.RequireSafeCommits(t)
	// The default is to start at the end, and the ledger must notice what that skips.
	require.Len(t, g.Skipped(), 1)
}

// Kafka 4 closes the connection for each OffsetCommit v1. The test has no member, because this version
// of sarama has a data race if it reconnects beside a heartbeat.
func TestCannotCommitByDefault(t *testing.T) {
	t.Parallel()
	for _, version := range []sarama.KafkaVersion{sarama.DefaultVersion, sarama.V2_1_0_0} {
		t.Run(version.String(), func(t *testing.T) { requireRejectedCommit(t, version) })
	}
}

func requireRejectedCommit(t *testing.T, version sarama.KafkaVersion) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	require.NoError(t, produce(k.Bootstrap(), "orders", sarama.NewConfig(), "a"))
	config := sarama.NewConfig()
	config.Version = version
	config.Consumer.Return.Errors = true
	client, err := sarama.NewClient([]string{k.Bootstrap()}, config)
	require.NoError(t, err)
	defer client.Close()
	offsets, err := sarama.NewOffsetManagerFromClient("billing", client)
	require.NoError(t, err)
	defer offsets.Close()
	partition, err := offsets.ManagePartition("orders", 0)
	require.NoError(t, err)

	partition.MarkOffset(1, "")
	offsets.Commit()
	require.ErrorIs(t, <-partition.Errors(), io.EOF)
	_, committed := k.Group("billing").Committed("orders", 0)
	require.False(t, committed)
	requireDiagnosis(t, k, "OffsetCommit v1 is not served")
	requireDiagnosis(t, k, "set Consumer.Offsets.Retention")
	requireDiagnosis(t, k, `pass fakekafka.Version("3.9")`)
	require.NotContains(t, k.Diagnoses()[0].Message, "Config.Version")
}

func TestOldMessageFormatIsDiagnosed(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Version("3.9"), fakekafka.Topic("orders", 1))
	config := sarama.NewConfig()
	config.Version, config.Producer.Retry.Max = sarama.V0_10_2_0, 0
	require.Error(t, produce(k.Bootstrap(), "orders", config, "a"))
	requireDiagnosis(t, k, "sarama: Config.Version")

	config.Version = sarama.V0_11_0_0
	require.NoError(t, produce(k.Bootstrap(), "orders", config, "a"))
}
