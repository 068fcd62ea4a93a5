//go:build long

package registry

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/realkafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// On a real cluster, the topic _schemas may belong to another registry.
func TestRegistryLeavesARealClusterAlone(t *testing.T) {
	standIn := fakekafka.Start(t)
	t.Setenv(realkafka.EnvBootstrap, standIn.Bootstrap())
	k := fakekafka.Start(t, realkafka.FromEnv(), fakekafka.Topic("orders", 1))
	require.True(t, k.IsReal())
	registry := schemaregistry.Start(t, k)
	registry.Register("orders-value", "AVRO", `"long"`)
	registry.Attach(k.Topic("orders")).Produce(fakekafka.JSON("21"))
	k.Topic("orders").AwaitRecords(t, fakekafka.InOrder(fakekafka.JSON("21")))
	standIn.Topic("orders").RequireRecords(t, fakekafka.InOrder(fakekafka.V("\x00\x00\x00\x00\x01*")))
	require.Zero(t, standIn.Topic("_schemas").Partitions())

	registry.Fail(503).Optional()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := k.Topic("orders").Take(ended, 1)
	require.ErrorContains(t, err, "Fail(503) is in effect")
	require.ErrorContains(t, k.Group("billing").CommittedAt(ended, "orders", 0, 1), "Fail(503) is in effect")
}
