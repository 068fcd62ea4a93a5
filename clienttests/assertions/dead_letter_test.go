//go:build long || e2e

package assertions

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// The topic's full name starts with the scope's prefix, and not with Kafka's "dlq.".
func TestDeadLettersInAScope(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		s := f.k.Scope(t, fakekafka.Topic("jobs", 1), fakekafka.Topic("dlq.jobs", 1, fakekafka.With("errors.deadletterqueue.group.enable", "true")))
		g := s.Group("workers")
		g.SetConfig("share.auto.offset.reset", "earliest")
		g.SetConfig("errors.deadletterqueue.topic.name", "dlq.jobs")
		s.Topic("jobs").Produce(fakekafka.V("poison"))
		cl := f.client("w", kgo.ShareGroup(s.Name("workers")), kgo.ConsumeTopics(s.Name("jobs")))
		cl.PollFetches(t.Context()).Records()[0].Ack(kgo.AckReject)

		s.AwaitIdle(t)
		s.Topic("dlq.jobs").RequireRecords(t, fakekafka.InOrder(fakekafka.Record{}.HasHeader("__dlq.errors.topic", s.Name("jobs"))))
	}, fakekafka.Version("4.4"))
}

func TestDroppedDeadLettersAppearOnlyInTheirScope(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		other := f.k.Scope(t, fakekafka.Topic("dlq.jobs", 1, fakekafka.With("errors.deadletterqueue.group.enable", "true")))
		s := f.k.Scope(t, fakekafka.Topic("jobs", 1))
		g := s.Group("workers")
		g.SetConfig("share.auto.offset.reset", "earliest")
		g.SetConfig("errors.deadletterqueue.topic.name", "dlq.jobs")
		s.Topic("jobs").Produce(fakekafka.V("poison"))
		cl := f.client("w", kgo.ShareGroup(s.Name("workers")), kgo.ConsumeTopics(s.Name("jobs")))
		cl.PollFetches(t.Context()).Records()[0].Ack(kgo.AckReject)
		g.AwaitArchived(t, "jobs", 0, 0)

		failure := func(k *fakekafka.Cluster) string {
			return faketb.Run(t, func(tb testing.TB) { k.Topic("dlq.jobs").AwaitRecords(tb, fakekafka.InOrder(fakekafka.V("poison"))) })
		}
		found := s.Diagnoses()
		require.Len(t, found, 1)
		require.Equal(t, fakekafka.DiagnosisDroppedDeadLetters, found[0].Kind)
		require.NotContains(t, found[0].Message, other.Name("dlq.jobs"))
		require.Contains(t, failure(s), found[0].Message)
		require.Empty(t, other.Diagnoses())
		require.NotContains(t, failure(other), "dropped so far")
	}, fakekafka.Version("4.4"))
}
