package fetchcap

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

func TestCapRisesWhileClientIsIdle(t *testing.T) {
	limits := Limits{Max: time.Second, Idle: time.Minute}
	var recent EmptyResponses
	for range idleAfter {
		require.Equal(t, time.Second, limits.For(1, recent))
		recent.Observe(false)
	}
	require.Equal(t, time.Minute, limits.For(1, recent))
	require.Equal(t, time.Second, Limits{Max: time.Second}.For(1, recent), "without an idle cap")
	require.Zero(t, Limits{}.For(1, recent), "without any cap")

	recent.Observe(true)
	require.Equal(t, time.Second, limits.For(1, recent))
}

func TestFetchForMoreThanOneByteIsNotCapped(t *testing.T) {
	limits := Limits{Max: time.Second, Idle: time.Minute}
	require.Equal(t, time.Second, limits.For(0, EmptyResponses{}))
	require.Zero(t, limits.For(2, EmptyResponses{}))
	require.Zero(t, limits.For(2, EmptyResponses{count: idleAfter}))
}

func TestDormancyLastsUntilAChangeOrARecord(t *testing.T) {
	var d Dormancy
	var recent EmptyResponses
	fetchesUntilDormant := func() (n int) {
		for ; d.Of(&recent) == nil; n++ {
			recent.Observe(false)
		}
		return n
	}
	require.Equal(t, dormantAfter, fetchesUntilDormant())
	require.Nil(t, (*Dormancy)(nil).Of(&recent))

	ended := d.Of(&recent)
	require.False(t, concurrent.Closed(ended))
	d.End()
	require.True(t, concurrent.Closed(ended))
	require.Equal(t, dormantAfter-idleAfter, fetchesUntilDormant())

	recent.Observe(true)
	require.Equal(t, dormantAfter, fetchesUntilDormant())
}
