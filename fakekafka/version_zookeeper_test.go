package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// The codes for ZooKeeper mode are those of Apache Kafka 3.9.1.
func TestAutoCreateWithZooKeeper(t *testing.T) {
	t.Parallel()
	ask := func(k *fk.Cluster, topic string, allow bool) wire.Code {
		req := &kmsg.MetadataRequest{Version: 9, AllowAutoTopicCreation: allow, Topics: []kmsg.MetadataRequestTopic{{Topic: &topic}}}
		return wire.Code(dialRaw(t, k, "c").Do(req).(*kmsg.MetadataResponse).Topics[0].ErrorCode)
	}
	connect := fk.Config("zookeeper.connect", "zk:2181")
	k := fk.Start(t, fk.Version("3.9"), connect)
	require.Equal(t, wire.UnknownTopicOrPartition, ask(k, "a.b", false))
	require.Equal(t, wire.LeaderNotAvailable, ask(k, "a.b", true))
	require.Equal(t, wire.None, ask(k, "a.b", true))
	require.Equal(t, wire.InvalidTopicException, ask(k, "a_b", true))
	require.Equal(t, wire.LeaderNotAvailable, ask(k, "__consumer_offsets", true))

	for want, opts := range map[wire.Code][][]fk.Option{
		wire.LeaderNotAvailable:       {{fk.Version("2.8")}, {fk.Version("3.2")}},
		wire.InvalidReplicationFactor: {{fk.Version("3.9"), connect, fk.Config("default.replication.factor", "3")}},
		wire.None:                     {{fk.Version("2.8"), fk.ImmediateAutoCreate()}},
		wire.UnknownTopicOrPartition: {
			{fk.Version("3.3")}, {fk.Version("3.2"), fk.Config("process.roles", "broker")}, {fk.Version("2.8"), fk.AutoCreateTopics(false)},
		},
	} {
		for i, opts := range opts {
			require.Equal(t, want, ask(fk.Start(t, opts...), "orders", true), "options %d", i)
		}
	}
}
