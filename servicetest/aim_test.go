//go:build !faketime

package servicetest

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestWaitForALeaseEndsBeforeTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limit, isCut := leaseLimit(context.Background(), time.Hour)
		require.Equal(t, 3*time.Minute, limit)
		require.False(t, isCut)

		for timeout, want := range map[time.Duration]time.Duration{10 * time.Minute: 3 * time.Minute, time.Minute: 55 * time.Second} {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			limit, isCut = leaseLimit(ctx, 72*time.Second)
			cancel()
			require.Equal(t, want, limit)
			require.Equal(t, want < 3*time.Minute, isCut)
		}
	})
}
