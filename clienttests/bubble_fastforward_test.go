package clienttests

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// FastForward waits for kafka-go to rejoin, and must let the rebalance finish before it goes on.
func TestFastForwardInBubbleRepeatsEventTimes(t *testing.T) {
	t.Parallel()
	eventTimes := func() (times []time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			k := fakekafka.Start(t, fakekafka.Topic("orders", 3), fakekafka.InMemoryNetwork(), fakekafka.Seed(7))
			g := k.Group("billing")
			g.ExpectMembers(3)
			for _, id := range []string{"w1", "w2", "w3"} {
				r := kafka.NewReader(kafka.ReaderConfig{
					Brokers: k.Addrs(), GroupID: "billing", Topic: "orders",
					HeartbeatInterval: 100 * time.Millisecond, MaxWait: 100 * time.Millisecond,
					Dialer: &kafka.Dialer{ClientID: id, DialFunc: k.DialContext},
				})
				t.Cleanup(func() { r.Close() })
			}
			g.AwaitStable(t, 3)
			synctest.Wait()
			g.Member("w2").Pause()
			k.FastForward(46 * time.Second)
			g.AwaitStable(t, 2)
			for _, e := range g.History() {
				times = append(times, e.At.Sub(began))
			}
		})
		return times
	}
	first := eventTimes()
	for range 20 {
		require.Equal(t, first, eventTimes())
	}
}
