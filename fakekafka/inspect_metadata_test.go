package fakekafka_test

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestDescribeHasIDConfigsAndLeaderEpochs(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 2, fk.With("retention.ms", "5000")))
	client, topic := dialRaw(t, k, "c"), k.Topic("o")
	topic.SetConfig("cleanup.policy", "compact")
	topic.BumpLeaderEpoch(1)
	info, err := topic.Describe()
	require.NoError(t, err)
	require.Equal(t, topicIDOf(client, "o"), info.ID)
	require.Equal(t, map[string]string{"retention.ms": "5000", "cleanup.policy": "compact"}, info.Configs)
	require.Equal(t, []int32{0, 1}, []int32{info.Partitions[0].LeaderEpoch, info.Partitions[1].LeaderEpoch})

	fetch := fetchFrom(0, 0, -1, "o", 0, 1)
	fetch.Topics[0].Partitions[0].CurrentLeaderEpoch, fetch.Topics[0].Partitions[1].CurrentLeaderEpoch = 0, 0
	require.Equal(t, map[int32]fk.ErrorCode{0: fk.NoError, 1: fk.FencedLeaderEpoch}, fetchedCodes(client.Do(fetch)))
}

func TestCoordinatorAgreesWithFindCoordinator(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Brokers(3))
	client := dialRaw(t, k, "c")
	find := func(kind int8, key string) int {
		req := &kmsg.FindCoordinatorRequest{Version: 2, CoordinatorType: kind, CoordinatorKey: key}
		return int(client.Do(req).(*kmsg.FindCoordinatorResponse).NodeID)
	}
	for _, key := range []string{"a", "b", "c"} {
		before := k.Group(key).Coordinator()
		require.Equal(t, find(0, key), before)
		k.Group(key).MoveCoordinator(before%3 + 1)
		require.Equal(t, before%3+1, k.Group(key).Coordinator())
		require.Equal(t, find(1, key), k.Transaction(key).Coordinator())
	}
}

func TestImmediateAutoCreate(t *testing.T) {
	t.Parallel()
	req := &kmsg.MetadataRequest{Version: 9, AllowAutoTopicCreation: true}
	for _, name := range []string{"a", "not valid", "old", "b"} {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	partitions := func(opts ...fk.Option) (counts []int) {
		k := fk.Start(t, append(opts, fk.Topic("old", 1), fk.Config("num.partitions", "2"))...)
		for _, topic := range dialRaw(t, k, "c").Do(req).(*kmsg.MetadataResponse).Topics {
			require.Equal(t, len(topic.Partitions) == 0, topic.ErrorCode != 0)
			counts = append(counts, len(topic.Partitions))
		}
		return counts
	}
	require.Equal(t, []int{0, 0, 1, 0}, partitions())
	require.Equal(t, []int{2, 0, 1, 2}, partitions(fk.ImmediateAutoCreate()))
	require.Equal(t, []int{0, 0, 1, 0}, partitions(fk.ImmediateAutoCreate(), fk.AutoCreateTopics(false)))
}

func TestDifferenceAutoCreatedTopicExistsAtOnce(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		client := dialRaw(t, k, "c")
		req := &kmsg.MetadataRequest{Version: 9, AllowAutoTopicCreation: true}
		req.Topics = []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("new")}}
		lookUp := func() kmsg.MetadataResponseTopic { return client.Do(req).(*kmsg.MetadataResponse).Topics[0] }

		require.Equal(t, fk.UnknownTopicOrPartition, fk.ErrorCode(lookUp().ErrorCode))
		synctest.Wait() // no time passes
		require.Len(t, lookUp().Partitions, 1)
	})
}
