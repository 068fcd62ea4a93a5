package testcontainers_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/testcontainers/testcontainers-go"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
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

// The requests are those of a kafka-go reader that joins before its topic exists.
func TestContainerLogsAnUnassignedTopic(t *testing.T) {
	lines := make(logLines, 1000)
	c, address := runRedpanda(t, testcontainers.WithLogConsumers(lines))
	client := newClient(t, address, kgo.MaxVersions(kversion.V1_0_0()))
	subscription := kmsg.ConsumerMemberMetadata{Topics: []string{"orders"}}
	joined, err := (&kmsg.JoinGroupRequest{
		Group: "billing", SessionTimeoutMillis: 60000, RebalanceTimeoutMillis: 60000, ProtocolType: "consumer",
		Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}},
	}).RequestWith(limited(t), client)
	require.NoError(t, err)
	_, err = (&kmsg.SyncGroupRequest{Group: "billing", Generation: joined.Generation, MemberID: joined.MemberID}).RequestWith(limited(t), client)
	require.NoError(t, err)

	require.NoError(t, createTopic(t, client, "orders"))
	require.NoError(t, produce(t, newClient(t, address), "12.50"))
	_, err = (&kmsg.HeartbeatRequest{Group: "billing", Generation: joined.Generation, MemberID: joined.MemberID}).RequestWith(limited(t), client)
	require.NoError(t, err)
	require.NoError(t, c.Terminate(t.Context()))
	assert.Contains(t, lines.all(), "diagnosis=unassigned-topic")
}
