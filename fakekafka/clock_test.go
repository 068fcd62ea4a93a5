package fakekafka_test

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestRecordAgesFromItsArrival(t *testing.T) {
	const day = 24 * time.Hour
	for name, opts := range map[string][]fakekafka.Option{
		"wall clock":                 nil,
		"manual clock":               {fakekafka.ManualClock(time.Now())},
		"manual clock in the past":   {fakekafka.ManualClock(time.Now().Add(-400 * day))},
		"manual clock in the future": {fakekafka.ManualClock(time.Now().Add(400 * day))},
	} {
		t.Run(name, func(t *testing.T) {
			k := startRaw(t, append(opts, fakekafka.InMemoryNetwork())...)
			k.FastForward(8 * day)
			dialRaw(t, k, "producer").Send(produceWithoutAcks(t))
			k.FastForward(7*day - time.Hour)
			records := k.Topic("orders").Records()
			require.Len(t, records, 1)
			require.WithinDuration(t, time.Now(), records[0].Timestamp, time.Hour)
			k.FastForward(2 * time.Hour)
			require.Empty(t, k.Topic("orders").Records())
		})
	}
}

func TestFastForwardClosesIdleConnections(t *testing.T) {
	k := startRaw(t)
	ping := kmsg.NewPtrApiVersionsRequest()
	idle, regular := dialRaw(t, k, "idle"), dialRaw(t, k, "regular")
	idle.Do(ping)
	member, sameClient := joinRaw(t, k, "billing", "member"), dialRaw(t, k, "member")
	sameClient.Do(ping)
	consumer, noAcks := dialRaw(t, k, "consumer"), dialRaw(t, k, "no-acks")
	consumer.Do(fetchFrom(0, 0, 0, "orders", 0))
	noAcks.Send(produceWithoutAcks(t))
	noAcks.Do(ping)

	for range 2 { // together more than connections.max.idle.ms
		regular.Do(ping)
		k.FastForward(6 * time.Minute)
	}
	_, err := idle.TryReceive(ping)
	require.ErrorIs(t, err, io.EOF)
	for _, active := range []*raw{regular, member.raw, sameClient, consumer, noAcks} {
		active.Do(ping)
	}
}

func TestFastForwardKeepsConnectionsWithoutIdleLimit(t *testing.T) {
	k := startRaw(t, fakekafka.Config("connections.max.idle.ms", "-1"))
	r := dialRaw(t, k, "idle")
	r.Do(kmsg.NewPtrApiVersionsRequest())
	k.FastForward(time.Hour)
	_, err := r.Try(kmsg.NewPtrApiVersionsRequest())
	require.NoError(t, err)
}
