package chart

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestChartSeparatesSkippedTime(t *testing.T) {
	withWorker(t, func(t *testing.T, k *fakekafka.Cluster, w *worker) {
		w.Close()
		k.FastForward(10 * time.Second)
		time.Sleep(5 * time.Second)
		k.FastForward(time.Minute) // the session expires after half of it
		time.Sleep(time.Second)
		c := Of(k)[0]
		require.Zero(t, c.Skipped[c.Unread[0].From])
		require.InDelta(t, 40_000, c.Skipped[c.Unread[0].To], 1)
		require.InDelta(t, 70_000, c.Skipped[len(c.Steps)], 1)
	})
}
