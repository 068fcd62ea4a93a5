package testcontainers_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// findCoordinator sends one request for the group billing, without retries.
func findCoordinator(t *testing.T, address string) error {
	request := kmsg.NewPtrFindCoordinatorRequest()
	request.CoordinatorKey, request.CoordinatorKeys = "billing", []string{"billing"}
	client := newClient(t, address)
	response, err := request.RequestWith(limited(t), client.Broker(int(metadata(t, client).Brokers[0].NodeID)))
	require.NoError(t, err)
	require.Len(t, response.Coordinators, 1)
	return kerr.ErrorForCode(response.Coordinators[0].ErrorCode)
}

// The error makes a kafka-go reader wait 5 s, during which a test usually creates its topic.
func TestNewKafkaHasNoCoordinatorAtFirst(t *testing.T) {
	c, address := runKafka(t, kafkaImage)
	assert.ErrorIs(t, findCoordinator(t, address), kerr.CoordinatorNotAvailable)
	assert.NoError(t, findCoordinator(t, address))

	require.NoError(t, c.Stop(t.Context(), nil))
	require.NoError(t, c.Start(t.Context()))
	assert.NoError(t, findCoordinator(t, address), "__consumer_offsets still exists")
}

// Redpanda creates __consumer_offsets and waits for its leader before it responds.
func TestNewRedpandaHasACoordinator(t *testing.T) {
	_, address := runRedpanda(t)
	assert.NoError(t, findCoordinator(t, address))
}
