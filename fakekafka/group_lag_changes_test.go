package fakekafka_test

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// A running wait measures only a part of the lag. It must still end with the first change after which the
// whole lag is small enough, however the lag has fallen.
func TestLagWaitEndsWithTheFirstChangeThatMeetsIt(t *testing.T) {
	t.Parallel()
	const partitions = 4
	for seed := range uint64(30) {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			random, orders, g := rand.New(rand.NewPCG(seed, 0)), k.Topic("orders"), k.Group("g")
			var done, end [partitions]int64
			produce := func(p int32) { orders.Produce(fk.V("a").On(p)); end[p]++ }
			for p := range int32(2 * partitions) {
				produce(p % partitions)
			}
			m, limit := k.Join("g", fk.Member{Topics: []string{"orders"}}), int64(seed%4)
			passed := make(chan error, 1)
			go func() { passed <- g.LagAtMost(t.Context(), limit) }()
			for lag := int64(2 * partitions); lag > limit; synctest.Wait() {
				require.Empty(t, passed, "seed %d, lag %d", seed, lag)
				p := random.Int32N(partitions)
				lag -= end[p] - done[p]
				switch random.IntN(4) {
				case 0:
					produce(p)
				case 1:
					done[p] = end[p]
					orders.DeleteRecords(p, done[p])
				default:
					done[p] = min(done[p]+1, end[p])
					m.Commit("orders", p, done[p])
				}
				lag += end[p] - done[p]
			}
			require.Len(t, passed, 1, "seed %d", seed)
			require.NoError(t, <-passed)
		}, fk.Topic("orders", partitions))
	}
}
