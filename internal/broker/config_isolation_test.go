package broker_test

import (
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Clusters without options share their default configs and the values derived from them. A change
// in one cluster must not reach the others, even while they are starting or serving requests.
func TestConfigChangesStayInTheirCluster(t *testing.T) {
	t.Parallel()
	topics := []metadata.TopicSpec{{Name: "orders", Partitions: 1}}
	alter := func(raw *brokertest.Client, kind kmsg.ConfigResourceType, name, config, value string) {
		req := brokertest.SetConfigRequest(kind, name, config, value)
		got := raw.Do(req).(*kmsg.IncrementalAlterConfigsResponse).Resources[0]
		require.Equal(t, wire.None, wire.Code(got.ErrorCode), "%s: %v", config, got.ErrorMessage)
	}
	effectiveConfigs := func(c *broker.Cluster) []any {
		var topic any
		c.Loop.Inspect(func() { topic = *c.Meta.Load().Topic("orders").Configs })
		d := *c.Meta.BrokerConfig(1)
		d.Groups.GroupConfig = nil
		return []any{d, topic, c.Meta.Values(1).Int("num.partitions")}
	}
	untouched := brokertest.Start(t, broker.Options{Topics: topics})
	before := effectiveConfigs(untouched)
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() {
			c := brokertest.Start(t, broker.Options{Topics: topics})
			raw := brokertest.Dial(t, c)
			n := 100 + i
			alter(raw, kmsg.ConfigResourceTypeBroker, "", "producer.id.expiration.ms", strconv.Itoa(n))
			alter(raw, kmsg.ConfigResourceTypeBroker, "1", "max.connections", strconv.Itoa(n))
			alter(raw, kmsg.ConfigResourceTypeBroker, "", "log.retention.ms", strconv.Itoa(n))
			alter(raw, kmsg.ConfigResourceTypeTopic, "orders", "max.message.bytes", strconv.Itoa(n))
			if d := c.Meta.BrokerConfig(1); d.Log.ProducerIDExpirationMs != int64(n) || d.MaxConnections != n {
				t.Errorf("cluster %d has %+v", i, d)
			}
			c.Loop.Inspect(func() {
				if got := c.Meta.Load().Topic("orders").Configs; got.RetentionMs != int64(n) || int(got.MaxMessageBytes) != n {
					t.Errorf("cluster %d: %+v", i, got)
				}
			})
		})
	}
	all.Wait()
	require.Equal(t, before, effectiveConfigs(untouched))
	require.Equal(t, before, effectiveConfigs(brokertest.Start(t, broker.Options{Topics: topics})), "a cluster that starts later has the defaults")
}
