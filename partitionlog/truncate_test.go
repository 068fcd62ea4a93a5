package partitionlog

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// A truncated log must equal a log that never received the removed batches.
func TestTruncateRestoresTheEarlierState(t *testing.T) {
	for seed := range uint64(100) {
		rng, cfg := rand.New(rand.NewPCG(seed, 0)), DefaultConfig()
		cfg.SegmentBytes = 500
		l := New(cfg, 0, nil)
		var before []Checkpoint // one for each batch
		for range 5 {
			for range 20 {
				before = append(before, l.Checkpoint())
				l.NewLeaderEpoch(l.leaderEpoch+rng.Int32N(2), 1)
				id := rng.Int64N(4)
				if rng.IntN(3) == 0 {
					_, rejected := l.AppendMarker(0, Marker{ProducerID: id, Commit: rng.IntN(2) == 0})
					require.Nil(t, rejected)
					continue
				}
				batch, err := BuildBatch(make([]Record, 1+rng.IntN(3)), BatchOptions{Idempotent: true, Transactional: id > 0, ProducerID: id, BaseSequence: int32(l.End())})
				require.NoError(t, err)
				_, rejected := l.Append(0, batch, AppendOptions{Origin: OriginCoordinator})
				require.Nil(t, rejected)
			}
			batches, keep, epoch := slices.Collect(l.Batches(0)), rng.IntN(len(before)), l.leaderEpoch
			l.Truncate(0, batches[keep].LastOffset())
			l.NewLeaderEpoch(epoch+1, 2)

			want, got := before[keep], l.Checkpoint()
			require.Equal(t, want.End, l.OffsetForLeaderEpoch(epoch).EndOffset)
			require.Equal(t, want.Epochs, got.Epochs)
			require.Equal(t, want.Producers, got.Producers)
			require.True(t, slices.Equal(want.Open, got.Open) && slices.Equal(want.Aborted, got.Aborted), "seed %d", seed)
			kept := slices.Concat(batches[:keep]...)
			require.Equal(t, kept, slices.Concat(slices.Collect(l.Batches(0))...))
			require.EqualValues(t, len(kept), l.Size())
			before = before[:keep]
		}
	}
}
