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
