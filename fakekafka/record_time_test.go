package fakekafka_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

var longAgo = time.Date(2015, 6, 1, 0, 0, 0, 0, time.UTC)

func TestLogAppendTimeOfAManualClockInThePast(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.ManualClock(longAgo), fk.Topic("log", 1, fk.With("message.timestamp.type", "LogAppendTime")))
	log := k.Topic("log")
	log.Produce(fk.V("a"), fk.V("b").At(time.Now()))
	k.FastForward(time.Hour)
	log.Load(strings.NewReader(`{"value": "c"}`))
	log.RequireRecords(t, fk.InOrder(fk.V("a").At(longAgo), fk.V("b").At(longAgo), fk.V("c").At(longAgo.Add(time.Hour))))

	k.FastForward(8 * 24 * time.Hour)
	require.Empty(t, log.Records(), "the records age on the manual clock")
}

func TestTimestampValidationWithAManualClockInThePast(t *testing.T) {
	t.Parallel()
	k, err := fk.New(fk.ManualClock(longAgo), fk.Topic("any", 1), fk.Topic("recent", 1, fk.With("message.timestamp.before.max.ms", "3600000")))
	require.NoError(t, err)
	t.Cleanup(k.Close)
	for _, c := range []struct {
		topic string
		at    time.Time
		valid bool
	}{
		{"recent", longAgo, true},
		{"recent", longAgo.Add(-time.Hour), true},
		{"recent", longAgo.Add(-time.Hour - time.Millisecond), false},
		{"recent", time.Now(), true},
		{"recent", time.Now().Add(-2 * time.Hour), false},
		{"any", longAgo.Add(48 * time.Hour), true},
		{"any", time.Now().Add(48 * time.Hour), false},
	} {
		err := k.Topic(c.topic).Produce(fk.V("v").At(c.at))
		require.Equal(t, c.valid, err == nil, "Produce to %s at %s: %v", c.topic, c.at, err)
		err = k.Topic(c.topic).Load(strings.NewReader(fmt.Sprintf(`{"value": "v", "timestamp": %d}`, c.at.UnixMilli())))
		require.Equal(t, c.valid, err == nil, "Load into %s at %s: %v", c.topic, c.at, err)
	}
	require.NoError(t, k.Topic("recent").Produce(fk.V("no timestamp")))
}

// Kafka 3.9 has no limit for timestamps in the future, so the manual clock would accept these.
func TestTimestampBetweenAManualClockAndThePresentIsTooOld(t *testing.T) {
	t.Parallel()
	k, err := fk.New(fk.Version("3.9"), fk.ManualClock(longAgo), fk.Topic("recent", 1, fk.With("message.timestamp.before.max.ms", "60000")))
	require.NoError(t, err)
	t.Cleanup(k.Close)
	recent, stale := k.Topic("recent"), fk.V("stale").At(time.Now().Add(-time.Hour))
	require.ErrorContains(t, recent.Produce(stale), "is out of range")
	require.ErrorContains(t, recent.Produce(fk.V("the clock's time"), stale), "is out of range")
	require.NoError(t, recent.Produce(fk.V("the clock's time")))
	require.NoError(t, recent.Produce(fk.V("slightly ahead").At(k.Now().Add(time.Minute))))
	require.NoError(t, recent.Produce(fk.V("the present").At(time.Now())))
}

func TestTimestampZero(t *testing.T) {
	t.Parallel()
	log := faketb.New(t)
	events := fk.Start(log, fk.ManualClock(longAgo), fk.Topic("events", 1, fk.With("retention.ms", "-1"))).Topic("events")
	events.Produce(fk.V("zero").At(time.UnixMilli(0)), fk.V("none"))
	events.Load(strings.NewReader(`{"value": "one", "timestamp": 1}`))
	events.RequireRecords(t, fk.InOrder(fk.V("zero").At(time.UnixMilli(0)), fk.V("none").At(longAgo), fk.V("one").At(time.UnixMilli(1))))
	require.Empty(t, log.Logs())

	for _, zero := range []string{`0`, `"1970-01-01T00:00:00Z"`} {
		events.Load(strings.NewReader(strings.Repeat(`{"value": "seed", "timestamp": `+zero+"}\n", 2)))
		events.RequireRecords(t, fk.InOrder(fk.V("seed").At(time.UnixMilli(0)), fk.V("seed").At(time.UnixMilli(0))))
	}
	require.Empty(t, log.Logs())
	require.Empty(t, log.End())
}
