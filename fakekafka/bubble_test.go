package fakekafka_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestBubbleRunsInVirtualTime(t *testing.T) {
	t.Parallel()
	cleanedUp := false
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		t.Cleanup(func() { cleanedUp = true })
		require.True(t, k.InMemory())
		require.Len(t, k.Addrs(), 3)
		time.Sleep(time.Hour)
		require.Equal(t, time.Date(2000, 1, 1, 1, 0, 0, 0, time.UTC), k.Now().UTC())
		go time.Sleep(time.Minute) // like the backoff of a closed client
	}, fakekafka.Brokers(3))
	require.True(t, cleanedUp)
}
