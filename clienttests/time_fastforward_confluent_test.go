//go:build long && cgo

package clienttests

import (
	"testing"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Past max.poll.interval.ms, a static member neither leaves nor disconnects. The clock is manual,
// so only FastForward can expire it.
func TestFastForwardExpiresStuckStaticLibrdkafka(t *testing.T) {
	embeddedOnly(t)
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.ManualClock(time.Now()),
		fakekafka.Config("group.min.session.timeout.ms", "1000"), fakekafka.WaitLimit(limit))
	c, err := kafka.NewConsumer(&kafka.ConfigMap{"bootstrap.servers": k.Bootstrap(), "group.id": "g", "group.instance.id": "pod",
		"session.timeout.ms": 3000, "max.poll.interval.ms": 3000, "heartbeat.interval.ms": 100, "log_level": 0})
	require.NoError(t, err)
	t.Cleanup(func() { _ = c.Close() })
	require.NoError(t, c.Subscribe("orders", nil))
	g := k.Group("g")
	for deadline := time.Now().Add(limit); k.Requests(fakekafka.Heartbeat).Count() < 4; c.Poll(20) {
		require.True(t, time.Now().Before(deadline), "no heartbeats")
	}
	k.FastForward(time.Minute)
	g.RequireOwner(t, "orders", 0, "pod")

	require.Eventually(t, func() bool {
		k.FastForward(time.Minute)
		return len(g.State().Members) == 0
	}, limit, 50*time.Millisecond)
	require.Zero(t, k.Requests(fakekafka.LeaveGroup).Count())
	require.Positive(t, k.DropConnections("rdkafka"), "it was still connected")
}
