package realkafka_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/realkafka"
)

// faulty returns an embedded cluster, and a connection to it whose only seed is broker 1.
func faulty(t *testing.T, opts ...fk.Option) (remote, k *fk.Cluster) {
	remote = fk.Start(t, append(opts, fk.Brokers(3))...)
	t.Setenv(realkafka.EnvBootstrap, remote.Addrs()[0])
	k, err := fk.New(realkafka.FromEnv())
	require.NoError(t, err)
	t.Cleanup(k.Close)
	return remote, k
}

// useTopic makes every kind of change, and checks that each happens once and that Close cleans up.
func useTopic(t *testing.T, remote, k *fk.Cluster) {
	topic := k.Topic("t")
	require.NoError(t, topic.Create(2))
	require.NoError(t, topic.AddPartitions(1))
	require.NoError(t, topic.SetConfig("retention.ms", "-1"))
	require.NoError(t, topic.Produce(fk.V("a").On(2), fk.V("b").On(2)))
	require.NoError(t, topic.DeleteRecords(2, 1))
	require.NoError(t, k.Group("g").SetCommitted("t", map[int32]int64{2: 1}))
	topic.RequireRecords(t, fk.InOrder(fk.V("b")))
	require.Len(t, topic.Records(), 1)
	require.Equal(t, 3, remote.Topic("t").Partitions())
	k.Close()
	require.Zero(t, remote.Topic("t").Partitions())
}

func TestStoppedBroker(t *testing.T) {
	for _, id := range []int{1, 3} {
		remote, k := faulty(t)
		require.NoError(t, k.Topic("earlier").Create(3))
		require.NoError(t, remote.Broker(id).Kill())
		useTopic(t, remote, k)
		require.Zero(t, remote.Topic("earlier").Partitions())
	}
}

// Kafka lists a crashed broker until its session expires.
func TestListedBrokerThatDoesNotRespond(t *testing.T) {
	remote, k := faulty(t)
	for _, api := range []fk.API{fk.Metadata, fk.DescribeConfigs, fk.CreateTopics, fk.DeleteTopics, fk.IncrementalAlterConfigs} {
		remote.On(api).Broker(1).Optional().Drop()
	}
	require.NoError(t, k.Topic("t").Create(1))
	require.NoError(t, k.Topic("t").SetConfig("retention.ms", "-1"))
	require.NoError(t, k.Topic("t").Delete())
	require.Zero(t, remote.Topic("t").Partitions())
}

func TestLostResponses(t *testing.T) {
	changes := []fk.API{fk.CreateTopics, fk.CreatePartitions, fk.DeleteTopics}
	others := []fk.API{fk.IncrementalAlterConfigs, fk.DescribeConfigs, fk.Produce, fk.DeleteRecords, fk.OffsetCommit, fk.Fetch}
	t.Run("after the change", func(t *testing.T) {
		remote, k := faulty(t)
		for _, api := range changes {
			remote.On(api).LoseReply()
		}
		for _, api := range others {
			remote.On(api).Times(1).LoseReply()
		}
		useTopic(t, remote, k)
	})
	t.Run("before the change", func(t *testing.T) {
		remote, k := faulty(t)
		for _, api := range append(changes, others...) {
			remote.On(api).Times(1).Drop()
		}
		useTopic(t, remote, k)
	})
	t.Run("timeout after the change", func(t *testing.T) {
		remote, k := faulty(t)
		for _, api := range changes {
			remote.On(api).Times(1).FailReply(fk.RequestTimedOut)
		}
		useTopic(t, remote, k)
	})
}

func TestLostResponseClaimsNoOtherTopic(t *testing.T) {
	remote, k := faulty(t, fk.Topic("precious", 1))
	remote.On(fk.CreateTopics).Times(1).LoseReply()
	require.ErrorContains(t, k.Topic("precious").Create(1), "already exists")

	remote.On(fk.CreateTopics).Times(1).Before(func(*fk.Call) { _ = remote.Topic("rival").Create(5) })
	remote.On(fk.CreateTopics).Times(1).LoseReply()
	require.ErrorContains(t, k.Topic("rival").Create(1), "already exists")
	k.Close()
	require.Equal(t, []int{1, 5}, []int{remote.Topic("precious").Partitions(), remote.Topic("rival").Partitions()})
}

func TestSetConfigWaitsForEveryBroker(t *testing.T) {
	remote, k := faulty(t)
	require.NoError(t, k.Topic("t").Create(1, fk.With("retention.ms", "5000")))
	var described atomic.Int32
	remote.On(fk.DescribeConfigs).Broker(2).Rewrite(func(c *fk.Call) {
		config := &c.Response.(*kmsg.DescribeConfigsResponse).Resources[0].Configs[0]
		if config.Name == "retention.ms" && described.Add(1) <= 4 {
			config.Value = kmsg.StringPtr("5000")
		}
	})
	require.NoError(t, k.Topic("t").SetConfig("retention.ms", "6000"))
	require.EqualValues(t, 5, described.Load())
	info, err := remote.Topic("t").Describe()
	require.NoError(t, err)
	require.Equal(t, map[string]string{"retention.ms": "6000"}, info.Configs)
	require.ErrorContains(t, k.Topic("t").SetConfig("retention.ms", "soon"), "retention.ms")
}

func TestProduceWithoutPermissionToDescribeConfigs(t *testing.T) {
	remote, k := faulty(t)
	require.NoError(t, k.Topic("t").Create(1, fk.With("max.message.bytes", "3000000")))
	remote.On(fk.DescribeConfigs).Fail(fk.TopicAuthorizationFailed)
	require.NoError(t, k.Topic("t").Produce(fk.V(strings.Repeat("x", 2_000_000))))
}

func TestSetConfigUnderAPolicyThatAllowsFewConfigs(t *testing.T) {
	remote, k := faulty(t)
	require.NoError(t, k.Topic("t").Create(1))
	remote.On(fk.IncrementalAlterConfigs).After(1).Fail(fk.PolicyViolation)
	require.NoError(t, k.Topic("t").SetConfig("retention.ms", "6000"))
	require.ErrorContains(t, k.Topic("t").SetConfig("retention.ms", "7000"), "POLICY_VIOLATION")
}

// DescribeGroups does not show which members have rejoined.
func TestRebalanceBlamesNoMember(t *testing.T) {
	remote, k := faulty(t, fk.Topic("t", 2))
	silent := remote.Join("g", fk.Member{ClientID: "silent", Topics: []string{"t"}})
	k.Group("g").AwaitBalanced(t)
	require.NoError(t, silent.FallSilent())
	remote.Join("g", fk.Member{ClientID: "waiting", Topics: []string{"t"}})
	assertion := func(k *fk.Cluster) string {
		return outcome(t, func(tb testing.TB) { k.Group("g").RequireOwner(tb, "t", 1, "waiting") })
	}
	require.Regexp(t, "silent: .*has not rejoined", assertion(remote))
	require.Contains(t, assertion(k), "a real cluster does not show for which of them the rebalance waits")
	require.NotContains(t, assertion(k), "has not rejoined")
}
