package quota

import (
	"math"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

func TestRate(t *testing.T) {
	t.Parallel()
	start := time.Unix(1000, 0)
	at := func(s float64) time.Time { return start.Add(time.Duration(s * float64(time.Second))) }
	r := &rate{window: time.Second, num: 11}
	r.record(at(0), 1000)
	got, window := r.observe(at(0))
	require.Equal(t, 10*time.Second, window, "the first burst is averaged over all samples but one")
	require.Equal(t, 100.0, got)
	r.record(at(5), 1000)
	got, _ = r.observe(at(5))
	require.Equal(t, 200.0, got)
	got, _ = r.observe(at(10))
	require.Equal(t, 200.0, got)
	got, window = r.observe(at(11))
	require.Equal(t, 10*time.Second, window)
	require.Equal(t, 100.0, got, "the first sample is past the window")
	got, _ = r.observe(at(16))
	require.Zero(t, got)

	require.Zero(t, throttleTime(100, 100, 10*time.Second))
	require.Zero(t, throttleTime(100, math.NaN(), 10*time.Second))
	require.Equal(t, 10*time.Second, throttleTime(200, 100, 10*time.Second))
}

// The rates of idle clients are evicted, however many client IDs were used.
func TestIdleClientsAreEvicted(t *testing.T) {
	t.Parallel()
	start := time.Unix(1000, 0)
	var th throttles
	th.evictIdle(start)
	for i := range maxRates {
		key := rateKey{client: strconv.Itoa(i)}
		th.rates[key] = &rate{window: time.Second, num: 11}
		th.rates[key].record(start, 1)
		th.buckets[key] = &bucket{at: start}
	}
	th.evictIdle(start.Add(time.Second))
	require.Len(t, th.rates, maxRates)
	th.evictIdle(start.Add(time.Minute))
	require.Empty(t, th.rates)
	require.Len(t, th.buckets, maxRates)
	th.evictIdle(start.Add(time.Hour))
	require.Empty(t, th.buckets)
}

func TestMostSpecificQuotaApplies(t *testing.T) {
	t.Parallel()
	name := func(s string) *string { return &s }
	var qm Manager
	set := func(value float64, parts ...quotaPart) {
		e, err := newQuotaEntity(parts)
		require.Nil(t, err)
		qm.quotas.alter(e, []quotaOp{{"producer_byte_rate", value, false}})
	}
	limit := func(user, client string) float64 {
		qm.publish()
		v, _, _ := concurrent.Load(&qm.quotaTable).limit(1, "producer_byte_rate", user, client)
		return v
	}
	set(1, quotaPart{EntityClient, nil})
	require.Equal(t, 1.0, limit("u", "c"))
	set(2, quotaPart{EntityClient, name("c")})
	require.Equal(t, 2.0, limit("u", "c"))
	set(3, quotaPart{EntityUser, nil})
	require.Equal(t, 3.0, limit("u", "c"))
	set(4, quotaPart{EntityUser, nil}, quotaPart{EntityClient, nil})
	require.Equal(t, 4.0, limit("u", "c"))
	set(5, quotaPart{EntityUser, nil}, quotaPart{EntityClient, name("c")})
	require.Equal(t, 5.0, limit("u", "c"))
	set(6, quotaPart{EntityUser, name("u")})
	require.Equal(t, 6.0, limit("u", "c"))
	set(7, quotaPart{EntityUser, name("u")}, quotaPart{EntityClient, nil})
	require.Equal(t, 7.0, limit("u", "c"))
	set(8, quotaPart{EntityUser, name("u")}, quotaPart{EntityClient, name("c")})
	require.Equal(t, 8.0, limit("u", "c"))
	require.Equal(t, 7.0, limit("u", "other"))
	require.Equal(t, 5.0, limit("other", "c"))
}
