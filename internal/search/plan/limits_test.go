package plan

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestFaultsKeepTheirLengthWithoutAdapters(t *testing.T) {
	tcp, core := Timing{}.WithDefaults(), Effort{}
	require.Equal(t, 6*time.Second, tcp.Limits(core, &Baseline{}).Stall)
	require.Equal(t, 6*time.Second, tcp.Limits(core, &Baseline{ShortTimers: true, CommitAfter: 5 * time.Second}).Stall)
	require.Less(t, tcp.Limits(core, &Baseline{ShortTimers: true}).Stall, time.Second)
	require.Equal(t, 6*time.Second, tcp.Limits(Effort{Full: true}, &Baseline{ShortTimers: true}).Stall)

	own := Timing{OutageLimit: time.Hour}.WithDefaults()
	require.Equal(t, time.Hour, own.Limits(core, &Baseline{ShortTimers: true}).Outage)

	virtual, frozen := Timing{InMemory: true, Bubble: true}.WithDefaults(), Timing{InMemory: true}.WithDefaults()
	full, adapted := Effort{Full: true}, &Baseline{ShortTimers: true}
	require.Equal(t, virtual.Limits(full, adapted), frozen.Limits(full, adapted))
	first := virtual.Limits(Effort{}, adapted)
	first.Outage = 35 * time.Second // the rest is a long fault
	require.Equal(t, first, frozen.Limits(Effort{}, adapted))
}

func TestFaultsExceedTheCommitTimer(t *testing.T) {
	const interval = 30 * time.Second // Kafka Streams' default
	slow := &Baseline{CommitAfter: interval, CommitWait: interval}
	for _, timing := range []Timing{{}, {InMemory: true}, {InMemory: true, Bubble: true}} {
		timing = timing.WithDefaults()
		require.Greater(t, timing.Limits(Effort{}, slow).Stall, interval)
		require.Greater(t, timing.Limits(Effort{}, slow).Takeover, interval)
		require.Greater(t, timing.Limits(Effort{Full: true}, slow).Outage, 2*interval)
	}
	own := Timing{StallLimit: time.Second, OutageLimit: 2 * time.Second}.WithDefaults()
	l := own.Limits(Effort{Full: true}, slow)
	require.Equal(t, []time.Duration{time.Second, 2 * time.Second}, []time.Duration{l.Stall, l.Outage})
}
