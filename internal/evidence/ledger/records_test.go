package ledger

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/partitionlog"
)

func TestRecordsInOmitsMarkersAndAbortedRecords(t *testing.T) {
	log := partitionlog.New(partitionlog.DefaultConfig(), 0, rand.New(rand.NewPCG(1, 2)))
	// One producer writes three transactions, each with one record and a marker.
	for i, commit := range []bool{true, false, true} {
		batch, err := partitionlog.BuildBatch([]partitionlog.Record{{}},
			partitionlog.BatchOptions{Transactional: true, ProducerID: 7, BaseSequence: int32(i)})
		require.NoError(t, err)
		verification, _ := log.BeginVerification(0, batch, 11)
		_, failure := log.Append(0, batch, partitionlog.AppendOptions{Verification: verification})
		require.Nil(t, failure)
		_, failure = log.AppendMarker(0, partitionlog.Marker{ProducerID: 7, Commit: commit})
		require.Nil(t, failure)
	}
	all := Span{0, log.End()}
	require.Equal(t, []Span{{0, 1}, {2, 3}, {4, 5}}, slices.Collect(RecordsIn(log, all, false)))
	require.Equal(t, []Span{{0, 1}, {4, 5}}, slices.Collect(RecordsIn(log, all, true)))
}

// A response can end at any byte of its last batch, and Corrupt can change any byte.
func TestNextOffsetOfAPartialBatch(t *testing.T) {
	records := []partitionlog.Record{{Value: []byte("a")}, {Value: make([]byte, 200), Timestamp: 1 << 40}, {Key: []byte("c")}}
	var ends []int // of each record
	var batch []byte
	for n := range records {
		var err error
		batch, err = partitionlog.BuildBatch(records[:n+1], partitionlog.BatchOptions{})
		require.NoError(t, err)
		ends = append(ends, len(batch))
	}
	for size := 1; size < len(batch); size++ {
		whole, _ := slices.BinarySearch(ends, size+1)
		require.EqualValues(t, whole, NextOffset([][]byte{batch[:size]}, 0, true), "%d bytes", size)
		require.Zero(t, NextOffset([][]byte{batch[:size]}, 0, false))
	}
	for at := 61; at < len(batch)-1; at++ {
		for _, value := range []byte{0, 1, 0x7f, 0x80, 0xff} {
			damaged := slices.Clone(batch[:len(batch)-1])
			damaged[at] = value
			require.LessOrEqual(t, NextOffset([][]byte{damaged}, 0, true), int64(len(records)))
		}
	}
}
