// tools/modules/install runs this file with the Testcontainers blocks of replace-container.md.

package orders_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestGenericContainer(t *testing.T) {
	c, address := startKafka(t)
	produce := func() (offset int64) {
		client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.AllowAutoTopicCreation(), kgo.RecordPartitioner(kgo.ManualPartitioner()))
		require.NoError(t, err)
		defer client.Close()
		record := &kgo.Record{Topic: "orders", Partition: 2} // needs KAFKA_NUM_PARTITIONS
		require.NoError(t, client.ProduceSync(t.Context(), record).FirstErr())
		return record.Offset
	}
	require.EqualValues(t, 0, produce())
	require.NoError(t, c.Stop(t.Context(), nil))
	require.NoError(t, c.Start(t.Context()))
	require.EqualValues(t, 1, produce())
}
