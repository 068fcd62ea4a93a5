package admin

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestTelemetryRules(t *testing.T) {
	t.Parallel()
	start := time.Unix(1000, 0)
	i := &telemetryInstance{subscription: subscription{id: 7, interval: 10 * time.Second}}
	push := func(after time.Duration, terminating bool, id int32, compression int8, size int) wire.Code {
		return i.push(start.Add(after), terminating, id, compression, size, 100)
	}
	require.Equal(t, wire.None, i.get(start))
	require.Equal(t, wire.ThrottlingQuotaExceeded, i.get(start.Add(time.Second)))
	require.Equal(t, wire.None, push(2*time.Second, false, 7, 0, 10))
	require.Equal(t, wire.ThrottlingQuotaExceeded, push(3*time.Second, false, 7, 0, 10))
	require.Equal(t, wire.UnsupportedCompressionType, push(12*time.Second, false, 7, 9, 10))
	require.Equal(t, wire.TelemetryTooLarge, push(22*time.Second, false, 7, 4, 101))
	require.Equal(t, wire.UnknownSubscriptionID, push(32*time.Second, false, 8, 0, 10))
	require.Equal(t, wire.None, i.get(start.Add(33*time.Second)), "after an unknown subscription, an early request is allowed")
	require.Equal(t, wire.ThrottlingQuotaExceeded, push(34*time.Second, false, 7, 0, 10), "requesting the subscription does not allow an early push")
	require.Equal(t, wire.None, push(34*time.Second, true, 7, 0, 10), "a terminating push is never too early")
	require.Equal(t, wire.InvalidRequest, push(60*time.Second, false, 7, 0, 10), "the previous push was terminating")
	require.Equal(t, wire.UnknownSubscriptionID, push(61*time.Second, true, 8, 0, 10), "the rejected push cleared the terminating flag")
	require.Equal(t, wire.InvalidRequest, push(62*time.Second, true, 8, 0, 10))
	require.Equal(t, wire.ThrottlingQuotaExceeded, i.get(start.Add(63*time.Second)), "the last push was rejected for another reason")
}

func TestTelemetryInstancesAreBounded(t *testing.T) {
	t.Parallel()
	var tel telemetry
	tel.instances = map[telemetryKey]*telemetryInstance{}
	for n := range 3 {
		tel.instances[telemetryKey{1, [16]byte{byte(n + 1)}}] = &telemetryInstance{lastGet: time.Unix(int64(100-n), 0)}
	}
	tel.forgetOldest()
	require.Len(t, tel.instances, 2)
	require.NotContains(t, tel.instances, telemetryKey{1, [16]byte{3}})
}
