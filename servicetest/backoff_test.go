package servicetest

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRestartsSlowDownUntilTheOutageEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b backoff
		require.False(t, b.await(t.Context(), "a"))
		began := time.Now()
		time.AfterFunc(time.Minute, b.beginOutage())
		var seconds []float64
		for time.Since(began) < time.Minute {
			require.True(t, b.await(t.Context(), "a"))
			seconds = append(seconds, time.Since(began).Seconds())
		}
		require.Equal(t, []float64{0, 1, 2, 4, 8, 16, 32, 60}, seconds)
		require.False(t, b.await(t.Context(), "a"))
	})
}
