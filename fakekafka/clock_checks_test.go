package fakekafka_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// A skip passes the periodic checks that have no work, and must not move the others. Kafka checks retention
// 30 s after its start and then every 5 minutes, and offsets every 10 minutes.
func TestSkipKeepsTheTimesOfPeriodicChecks(t *testing.T) {
	t.Parallel()
	const week = 7 * 24 * time.Hour
	for name, first := range map[string]time.Duration{"one skip": 0, "an odd skip first": 50*time.Hour + 7*time.Second} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, fk.ManualClock(startTime), fk.Topic("orders", 1))
			orders, g := k.Topic("orders"), k.Group("g")
			orders.Produce(fk.V("a"))
			g.SetCommitted("orders", map[int32]int64{0: 1})
			k.FastForward(time.Minute)
			k.Group("later").SetCommitted("orders", map[int32]int64{0: 1})
			skipTo := func(d time.Duration) { k.FastForward(startTime.Add(d).Sub(k.Now())) }
			skipTo(time.Minute + first)

			skipTo(week + 29*time.Second)
			require.Zero(t, orders.LogStart(0))
			skipTo(week + 30*time.Second)
			require.EqualValues(t, 1, orders.LogStart(0))

			skipTo(2 * week)
			for id, want := range map[string]time.Duration{"g": week, "later": week + 10*time.Minute} {
				history := k.Group(id).History()
				last := history[len(history)-1]
				require.Equal(t, groups.EventGroupDeleted, last.Kind)
				require.Equal(t, want, last.At.Sub(startTime), id)
			}
		})
	}
}

func TestProduceAcceptsAClientsTimestampUnderAManualClock(t *testing.T) {
	t.Parallel()
	const year = 365 * 24 * time.Hour
	for _, ahead := range []time.Duration{-year, year} {
		k, err := fk.New(fk.ManualClock(time.Now().Add(ahead)), fk.Topic("orders", 1, fk.With("message.timestamp.before.max.ms", "3600000")))
		require.NoError(t, err)
		defer k.Close()
		orders := k.Topic("orders")
		require.NoError(t, orders.Produce(fk.V("wall").At(time.Now())))
		require.NoError(t, orders.Produce(fk.V("manual").At(k.Now())))
		for _, now := range []time.Time{time.Now(), k.Now()} {
			require.ErrorContains(t, orders.Produce(fk.V("old").At(now.Add(-2*time.Hour))), "out of range")
		}
	}
}
