//go:build long || e2e

package assertions

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// unassigned returns the topics of the diagnoses of that kind.
func (f fixture) unassigned() (topics []string) {
	for _, d := range f.k.Diagnoses() {
		if d.Kind == fakekafka.DiagnosisUnassignedTopic {
			topics = append(topics, d.Topic)
		}
	}
	return topics
}

func (f fixture) createWithRecord(topic string) {
	require.NoError(f.t, f.k.Topic(topic).Create(1))
	require.NoError(f.t, f.k.Topic(topic).Produce(fakekafka.V("x")))
}

// If one topic is missing, kafka-go assigns none.
func TestKafkaGoThatJoinsBeforeItsTopicIsDiagnosed(t *testing.T) {
	t.Parallel()
	f := start(t, 1, fakekafka.AutoCreateTopics(false))
	reader := func(id string) *kafka.Reader {
		r := kafka.NewReader(kafka.ReaderConfig{
			Brokers: f.k.Addrs(), GroupID: "g", GroupTopics: []string{"in", "later"}, Dialer: &kafka.Dialer{ClientID: id},
			HeartbeatInterval: 100 * time.Millisecond, MaxWait: 100 * time.Millisecond,
		})
		t.Cleanup(func() { r.Close() })
		return r
	}
	reader("a")
	reader("b")
	f.g.AwaitAssignment(t, fakekafka.Assignment{"a": nil, "b": nil})
	require.Empty(t, f.unassigned(), "there are no records")

	f.fill(1)
	require.Equal(t, []string{"in"}, f.unassigned())
	f.createWithRecord("later")
	require.Equal(t, []string{"in", "later"}, f.unassigned())
	require.False(t, slices.ContainsFunc(f.k.Diagnoses(), func(d fakekafka.Diagnosis) bool {
		return d.Kind == fakekafka.DiagnosisIdleMember
	}), "that diagnosis would name a wrong cause")

	reader("c")
	f.g.AwaitStable(t, 3)
	require.Empty(t, f.unassigned())
}

func TestFranzGoWithOldMetadataIsNotDiagnosed(t *testing.T) {
	for name, opts := range map[string][]kgo.Opt{
		"eager":       nil,
		"cooperative": {kgo.Balancers(kgo.CooperativeStickyBalancer())},
		"KIP-848":     {kgo.ServerSideBalancer()},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				opts := append(opts, kgo.ConsumeTopics("in", "later"), kgo.MetadataMinAge(time.Minute))
				f.consumer("leader", opts...)
				f.g.AwaitStable(t, 1)
				time.Sleep(10 * time.Second) // at first, franz-go retries a missing topic quickly
				f.fill(1)
				f.createWithRecord("later")
				f.consumer("follower", opts...) // it knows the topic, unlike the leader
				for range 100 {
					require.Empty(t, f.unassigned())
					time.Sleep(200 * time.Millisecond)
				}
				require.Len(t, f.g.State().Members, 2)
				if name != "KIP-848" {
					require.ErrorContains(t, f.g.Stable(canceled(t), 2), "no member owns later 0 yet")
				}
			})
		})
	}
}

type idleHandler struct{}

func (idleHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (idleHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (idleHandler) ConsumeClaim(s sarama.ConsumerGroupSession, _ sarama.ConsumerGroupClaim) error {
	<-s.Context().Done()
	return nil
}

// With an old Version, sarama joins as kafka-go does. It never leaves out a topic, though.
func TestSaramaThatLooksLikeKafkaGoIsNotDiagnosed(t *testing.T) {
	t.Parallel()
	f := start(t, 1, fakekafka.AutoCreateTopics(false))
	f.fill(1)
	config := sarama.NewConfig()
	config.Version, config.ApiVersionsRequest, config.Metadata.Retry.Max = sarama.V1_0_0_0, false, 0
	group, err := sarama.NewConsumerGroup(f.k.Addrs(), "g", config)
	require.NoError(t, err)
	defer group.Close()
	topics := []string{"in", "later"}
	require.ErrorIs(t, group.Consume(t.Context(), topics, idleHandler{}), sarama.ErrUnknownTopicOrPartition)
	f.createWithRecord("later")
	require.Empty(t, f.unassigned())

	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- group.Consume(ctx, topics, idleHandler{}) }()
	defer cancel()
	f.g.AwaitStable(t, 1)
	require.NoError(t, f.k.Topic("in").AddPartitions(1))
	require.NoError(t, f.k.Topic("in").Produce(fakekafka.V("x").On(1)))
	require.Empty(t, f.unassigned(), "sarama finds the partition at its next metadata refresh")
	cancel()
	require.NoError(t, <-done)
}
