package broker_test

import (
	"bytes"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// The zstd codec contains channels, which belong to the synctest bubble that creates them. Clusters
// in different bubbles must therefore not share a codec.
func TestBubblesShareNothing(t *testing.T) {
	for range 2 {
		synctest.Test(t, func(t *testing.T) {
			c := brokertest.Start(t, broker.Options{
				Network: memnet.New(),
				Topics:  []metadata.TopicSpec{{Name: "orders", Partitions: 1, Configs: map[string]string{"compression.type": "zstd"}}},
			})
			_, err := c.Meta.ProduceTo("orders", 0, []partitionlog.Record{{Value: bytes.Repeat([]byte("x"), 10_000)}})
			require.NoError(t, err)
			recs, _, err := c.Meta.ReadLog("orders", 0, 0)
			require.NoError(t, err)
			require.Len(t, recs, 1)
		})
	}
}
