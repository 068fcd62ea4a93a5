package sharepartition

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/partitionlog"
)

type world struct {
	*Partition
	t   testing.TB
	log *partitionlog.Log
	now time.Time
}

// newWorld returns a partition at offset 0 of a log with batches of the given sizes.
func newWorld(t testing.TB, batches ...int) *world {
	w := &world{Partition: New(DefaultConfig(), 0, AutoReset), t: t, now: time.Unix(1_700_000_000, 0)}
	w.log = partitionlog.New(partitionlog.DefaultConfig(), w.now.UnixMilli(), rand.New(rand.NewPCG(1, 1)))
	for _, n := range batches {
		w.produce("k", n)
	}
	return w
}

func (w *world) produce(key string, n int) {
	record := partitionlog.Record{Timestamp: w.now.UnixMilli(), Key: []byte(key), Value: []byte("v")}
	batch, err := partitionlog.BuildBatch(slices.Repeat([]partitionlog.Record{record}, n), partitionlog.BatchOptions{})
	require.NoError(w.t, err)
	_, failed := w.log.Append(w.now.UnixMilli(), batch, partitionlog.AppendOptions{})
	require.Nil(w.t, failed)
}

// fetch returns the acquired ranges as "FIRST-LAST/COUNT".
func (w *world) fetch(member string, limit int) string {
	var texts []string
	for _, r := range w.Acquire(w.now, w.log, Request{Member: member, MaxRecords: limit, BatchSize: limit, MaxBytes: 1 << 20}).Ranges {
		texts = append(texts, fmt.Sprintf("%d-%d/%d", r.First, r.Last, r.Count))
	}
	return strings.Join(texts, " ")
}

func (w *world) ack(member string, first, last int64, types ...int8) {
	_, err := w.Acknowledge(w.now, member, []Ack{{first, last, types}})
	require.NoError(w.t, err)
}

func TestFailingRecordsAreIsolated(t *testing.T) {
	w := newWorld(t, 8)
	for _, want := range []string{"0-7/1", "0-7/2", "0-7/3", "0-3/4", "0-0/5", "1-1/5"} {
		require.Equal(t, want, w.fetch("a", 500))
		w.Release("a")
	}
	require.Equal(t, Delivery{State: Archived, Cause: DeliveryLimit, Count: 5}, w.At(0))
}

func TestInvalidAcknowledgementsChangeNothing(t *testing.T) {
	w, accept := newWorld(t, 2, 2), []int8{AckAccept}
	w.cfg.Renew = false
	w.fetch("a", 2)
	w.fetch("b", 2)
	before := slices.Clone(w.window)
	for _, c := range []struct {
		ack  Ack
		want error
	}{
		{Ack{1, 2, accept}, ErrNotAcquired},
		{Ack{0, 1, accept}, ErrNotAcquired},
		{Ack{1, math.MaxInt64, accept}, ErrBeyondWindow},
		{Ack{1, 1, []int8{AckRenew}}, ErrRenewDisabled},
		{Ack{1, 1, nil}, ErrMalformed},
		{Ack{1, 0, nil}, ErrMalformed},
		{Ack{1, 1, []int8{1, 1}}, ErrMalformed},
		{Ack{1, 1, []int8{5}}, ErrMalformed},
		{Ack{math.MinInt64, math.MaxInt64, nil}, ErrMalformed},
	} {
		_, err := w.Acknowledge(w.now, "a", []Ack{{0, 0, accept}, c.ack})
		require.ErrorIs(t, err, c.want, "%v", c.ack)
		require.Equal(t, before, w.window)
	}
}

func TestCompactedRecordsAreGaps(t *testing.T) {
	w := newWorld(t, 1, 1, 1)
	require.Equal(t, "0-0/1", w.fetch("a", 1))
	w.Release("a")
	cfg := w.log.Config()
	cfg.CleanupCompact = true
	w.log.SetConfig(cfg)
	w.log.Roll(w.now.UnixMilli())
	_, err := w.log.Compact(w.now.UnixMilli(), new(partitionlog.Codecs))
	require.NoError(t, err)
	require.Equal(t, "2-2/1", w.fetch("a", 1))
	require.Equal(t, Delivery{State: Archived, Cause: Gap, Count: 1}, w.At(0))
	require.Equal(t, Delivery{State: Archived, Cause: Gap}, w.At(1))
}

func TestDeletedRecordsKeepTheirLocks(t *testing.T) {
	w := newWorld(t, 1, 1, 1)
	w.fetch("a", 1)
	w.log.DeleteRecords(2)
	require.Equal(t, "2-2/1", w.fetch("b", 9))
	w.ack("a", 0, 0, AckAccept)
	require.Equal(t, Acknowledged, w.At(0).State)
	require.Equal(t, Deleted, w.At(1).Cause)
}

func TestTruncateWithdrawsOutcomes(t *testing.T) {
	w := newWorld(t, 4)
	w.fetch("a", 4)
	w.ack("a", 0, 3, AckAccept, AckAccept, AckRelease, AckAccept)
	w.Truncate(1)
	for offset, want := range []State{Acknowledged, Skipped, Available, Skipped} {
		require.Equal(t, want, w.At(int64(offset)).State, offset)
	}
}

func TestHistoryIsBounded(t *testing.T) {
	w := newWorld(t, MaxHistory+2)
	w.fetch("a", 1)
	w.ack("a", 0, MaxHistory+1, slices.Repeat([]int8{AckAccept, AckReject}, MaxHistory/2+1)...)
	require.Len(t, w.history, MaxHistory)
	require.Equal(t, Range{0, 1, Delivery{State: Unknown}}, slices.Collect(w.Ranges())[0])
	require.Equal(t, Unknown, w.At(1).State)
	require.Equal(t, Acknowledged, w.At(2).State)
}

func TestForgottenGapsAreNotFailures(t *testing.T) {
	w := newWorld(t, MaxHistory+2)
	w.fetch("a", 1)
	w.ack("a", 0, MaxHistory+1, slices.Repeat([]int8{AckAccept, AckGap}, MaxHistory/2+1)...)
	require.Equal(t, Unknown, w.At(0).State)
	require.False(t, slices.ContainsFunc(slices.Collect(w.Ranges()), Range.MayHaveFailed))
}

// BenchmarkAlternatingAcknowledgements fragments one batch as much as a client can.
func BenchmarkAlternatingAcknowledgements(b *testing.B) {
	for _, n := range []int{5_000, 50_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			w, types := newWorld(b, n), slices.Repeat([]int8{AckRelease, AckRenew}, n/2)
			for b.Loop() {
				w.Partition = New(DefaultConfig(), 0, "")
				w.fetch("a", 1)
				w.ack("a", 0, int64(n-1), types...)
				w.fetch("a", 1)
			}
		})
	}
}

func TestArchivingHoldsTheStartOffsetUntilArchive(t *testing.T) {
	w := newWorld(t, 4)
	w.cfg.DeadLetter, w.cfg.DeliveryLimit = true, 1
	req := Request{Member: "a", MaxRecords: 10, BatchSize: 10, MaxBytes: 1000}
	w.Acquire(w.now, w.log, req)
	_, err := w.Acknowledge(w.now, "a", []Ack{{0, 3, []int8{AckReject, AckAccept, AckRelease, AckGap}}})
	require.NoError(t, err)
	w.DropLocks()
	require.Equal(t, Delivery{State: Archiving, Cause: Rejected, Count: 1}, w.At(0))
	require.Equal(t, Delivery{State: Archiving, Cause: DeliveryLimit, Count: 1}, w.At(2))
	require.Zero(t, w.Acquire(w.now, w.log, req).Records)
	require.EqualValues(t, 2, w.Unfinished(4))
	require.Zero(t, w.start)

	u := w.Archive([]Range{{First: 2, Last: 9}, {First: 0, Last: 1}})
	require.Equal(t, Update{Start: 0, Complete: 4, Ranges: []Range{
		{0, 0, Delivery{State: Archived, Cause: Rejected, Count: 1}}, {2, 2, Delivery{State: Archived, Cause: DeliveryLimit, Count: 1}},
	}}, u)
	require.EqualValues(t, 4, w.start)
}
