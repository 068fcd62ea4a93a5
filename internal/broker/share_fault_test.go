package broker_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestIncrementalShareFetchSpendsOneRuleForAPartition(t *testing.T) {
	t.Parallel()
	fx := startShare(t)
	a := fx.member("a", 1)
	require.Equal(t, "0:0-2/1", a.fetch(0))
	once := func() *fakekafka.FaultRule { return fx.k.On(fakekafka.ShareFetch).Topic("in").Times(1) }
	once().Fail(fakekafka.TopicAuthorizationFailed)
	once().Fail(fakekafka.UnknownTopicID)
	require.Equal(t, "0:TOPIC_AUTHORIZATION_FAILED", a.fetch())
	require.Equal(t, "0:UNKNOWN_TOPIC_ID", a.fetch())

	afterwards := once().FailReply(fakekafka.UnknownTopicID)
	require.Empty(t, a.fetch())
	require.Zero(t, afterwards.Count(), "it fails only a listed partition")
	require.Equal(t, "0:UNKNOWN_TOPIC_ID", a.fetch(0))

	ofAcknowledgements := once().Fail(fakekafka.InvalidRecordState)
	require.Empty(t, a.fetch(0))
	require.Zero(t, ofAcknowledgements.Count())
	require.Empty(t, a.releaseAndFetch(0, 0), "the record stays acquired")
	require.Equal(t, 1, ofAcknowledgements.Count())

	forgotten := once().Optional().Fail(fakekafka.UnknownTopicID)
	req := a.fetchRequest(500)
	req.ForgottenTopicsData = []kmsg.ShareFetchRequestForgottenTopicsData{{TopicID: a.topic, Partitions: []int32{0}}}
	require.Empty(t, a.doFetch(req))
	require.Zero(t, forgotten.Count())
}
