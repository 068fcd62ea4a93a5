package partitionlog

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDeleteRecords(t *testing.T) {
	t.Parallel()
	l := newTestLog()
	produce(t, l, t0, testRecords(5, t0)...)
	for _, tt := range []struct {
		offset, low int64
		code        int16
	}{{3, 3, 0}, {1, 3, 0}, {6, -1, CodeOffsetOutOfRange}, {-2, -1, CodeOffsetOutOfRange}, {5, 5, 0}, {-1, 5, 0}} {
		low, code := l.DeleteRecords(tt.offset)
		require.Equal(t, tt.low, low, "offset %d", tt.offset)
		require.Equal(t, tt.code, code, "offset %d", tt.offset)
	}
	for _, tt := range []struct {
		del, compact bool
		code         int16
	}{{true, true, 0}, {false, true, CodePolicyViolation}, {false, false, 0}} {
		l := newTestLog(func(c *Config) { c.CleanupDelete, c.CleanupCompact = tt.del, tt.compact })
		_, code := l.DeleteRecords(-7)
		require.Equal(t, max(tt.code, CodeOffsetOutOfRange), code, "the policy is checked before the offset")
	}
}

func TestRetentionBelowLogStart(t *testing.T) {
	t.Parallel()
	l := newTestLog(func(c *Config) { c.SegmentBytes = 200; c.CleanupDelete = false })
	appendSized(t, l, 200, 200, 200)
	_, _ = l.DeleteRecords(1)
	require.Equal(t, int64(600), l.Size())
	require.Equal(t, Removed{Segments: 1, Bytes: 200}, l.ApplyRetention(t0), "applies even without the delete policy")
	_, _ = l.DeleteRecords(3)
	require.Equal(t, Removed{Segments: 1, Bytes: 200}, l.ApplyRetention(t0), "the active segment stays")
	require.Equal(t, int64(200), l.Size())
	require.Equal(t, int64(3), l.LogStart())
}

func TestRetentionBySize(t *testing.T) {
	t.Parallel()
	l := newTestLog(func(c *Config) { c.SegmentBytes = 70; c.RetentionBytes = 150 })
	appendSized(t, l, 70, 70, 70, 70)
	require.Equal(t, Removed{Segments: 1, Bytes: 70}, l.ApplyRetention(t0), "the remaining size is at least retention.bytes")
	require.Equal(t, int64(1), l.LogStart())
	require.Equal(t, Removed{}, l.ApplyRetention(t0))
	cfg := l.Config()
	cfg.RetentionBytes = 0
	l.SetConfig(cfg)
	require.Equal(t, 3, l.ApplyRetention(t0).Segments)
	require.Equal(t, int64(4), l.LogStart())
	require.Len(t, l.segments, 1)
	require.Equal(t, Removed{}, l.ApplyRetention(t0))
	require.Equal(t, CodeOffsetOutOfRange, fetch(l, 3).Code)
	require.Equal(t, int16(0), fetch(l, 4).Code)
	appendSized(t, l, 70)
	require.Equal(t, []int64{4}, baseOffsets(fetch(l, 4)))
}

func TestRetentionByTime(t *testing.T) {
	t.Parallel()
	l := newTestLog(func(c *Config) { c.SegmentMs = 1000; c.RetentionMs = 5000 })
	produce(t, l, t0, at(t0, "a", ""))
	produce(t, l, t0, at(t0+2000, "b", ""))
	require.Equal(t, Removed{}, l.ApplyRetention(t0+5000))
	require.Equal(t, 1, l.ApplyRetention(t0+5001).Segments)
	require.Equal(t, int64(1), l.LogStart())
	require.Equal(t, 1, l.ApplyRetention(t0+7001).Segments, "the active segment expires too")
	require.Equal(t, int64(2), l.LogStart())
	require.Equal(t, int64(2), l.End())

	produce(t, l, t0+9000, at(-1, "c", ""))
	require.Equal(t, Removed{}, l.ApplyRetention(t0+14000), "without timestamps, the time of the last append applies")
	require.Equal(t, 1, l.ApplyRetention(t0+14001).Segments)
}

func TestRetentionPrunesAbortedTransactions(t *testing.T) {
	t.Parallel()
	l := newTestLog(func(c *Config) { c.SegmentBytes = 200 })
	for i := range int64(4) {
		mustTxn(t, l, transactional(t, 1, 7+i, 0, 0))
		end(t, l, 7+i, 0, false)
	}
	require.Len(t, l.aborted, 4)
	_, _ = l.DeleteRecords(4)
	l.ApplyRetention(t0)
	require.Len(t, l.aborted, 2)
	require.Len(t, l.Producers(), 4, "producer state is kept")
}

func TestDropOldest(t *testing.T) {
	t.Parallel()
	l := newTestLog(func(c *Config) { c.SegmentBytes = 400 })
	appendSized(t, l, 200, 200, 200, 100, 100)
	require.Equal(t, Removed{Segments: 1, Bytes: 400}, l.DropOldest(t0, 1))
	require.Equal(t, int64(2), l.LogStart())
	require.Equal(t, Removed{Batches: 2, Bytes: 300}, l.DropOldest(t0, 201))
	require.Equal(t, int64(4), l.LogStart())
	require.Equal(t, int64(100), l.Size())
	require.Equal(t, []int64{4}, baseOffsets(fetch(l, 4)))
	require.Equal(t, Removed{}, l.DropOldest(t0, 1000), "the last batch stays")
	appendSized(t, l, 100, 150) // in a new segment, because the trimmed bytes still count
	require.Equal(t, []int64{5, 6}, baseOffsets(fetch(l, 5)))
	require.Equal(t, Removed{Segments: 1, Batches: 1, Bytes: 200}, l.DropOldest(t0, 101))
	require.Equal(t, OffsetResult{0, t0, 6, 0}, list(l, t0))
	require.Equal(t, OffsetResult{0, t0, 6, 0}, list(l, TimestampMax))
}

func TestDropOldestOfManyBatches(t *testing.T) {
	t.Parallel()
	l := newTestLog()
	for i := range int64(2000) {
		produce(t, l, t0, at(t0+i, "k", ""))
	}
	l.DropOldest(t0, l.Size()/2)
	require.Equal(t, int64(1000), l.LogStart())
	for _, offset := range []int64{1000, 1001, 1500, 1999} {
		require.Equal(t, offset, baseOffsets(fetch(l, offset))[0])
		require.Equal(t, offset, list(l, t0+offset).Offset)
	}
	require.Equal(t, int64(1999), list(l, TimestampMax).Offset)
	require.Equal(t, int64(1000), list(l, t0).Offset)
}

// As in Kafka, retention removes only segments below the high watermark. DropOldest may remove
// more, and then advances the high watermark.
func TestRetentionBelowHighWatermark(t *testing.T) {
	t.Parallel()
	l := newTestLog(func(c *Config) { c.SegmentBytes = 70; c.RetentionBytes = 0 })
	appendSized(t, l, 70, 70)
	l.HoldHighWatermark(true)
	appendSized(t, l, 70, 70)
	require.Equal(t, 2, l.ApplyRetention(t0).Segments)
	require.Equal(t, int64(2), l.LogStart())
	require.Equal(t, int64(2), l.HighWatermark())
	require.Equal(t, Removed{}, l.ApplyRetention(t0))

	require.Equal(t, 1, l.DropOldest(t0, 1).Segments)
	require.Equal(t, int64(3), l.LogStart())
	require.Equal(t, int64(3), l.HighWatermark())
	require.Equal(t, int64(3), l.LastStable())
	l.HoldHighWatermark(false)
	require.Equal(t, 1, l.ApplyRetention(t0).Segments)
	require.Equal(t, int64(4), l.LogStart())
}

func TestDropExpiredRemovesSingleBatches(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change   func(*Config)
		deleteTo int64
		start    int64
	}{
		"within retention": {change: func(*Config) {}},
		"retention.ms":     {change: func(c *Config) { c.RetentionMs = 2500 }, start: 2},
		"retention.bytes":  {change: func(c *Config) { c.RetentionBytes = 100 }, start: 3}, // two batches hold 100 bytes
		"last batch":       {change: func(c *Config) { c.RetentionBytes = 1 }, start: 4},
		"deleted records":  {change: func(*Config) {}, deleteTo: 3, start: 3},
		"compacted topic":  {change: func(c *Config) { c.RetentionMs, c.CleanupDelete, c.CleanupCompact = 1, false, true }},
	} {
		l := newTestLog(tt.change)
		for i := range int64(5) {
			produce(t, l, t0+1000*i, at(t0+1000*i, "k", "v"))
		}
		each := l.Size() / 5
		l.advanceLogStart(tt.deleteTo)
		require.Equal(t, Removed{Batches: int(tt.start), Bytes: tt.start * each}, l.DropExpired(t0+4000), name)
		require.Equal(t, []int64{tt.start, (5 - tt.start) * each}, []int64{l.LogStart(), l.Size()}, name)
	}
}

func TestDropExpiredRollsAnOverdueCompactedLog(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		timestamp, now int64
		segments       int
	}{
		"within segment.ms":   {t0, t0 + 1000, 1},
		"past segment.ms":     {t0, t0 + 1001, 2},
		"only old timestamps": {t0 - 5000, t0 + 1000, 1},
	} {
		l := newTestLog(func(c *Config) { c.SegmentMs, c.CleanupDelete, c.CleanupCompact = 1000, false, true })
		produce(t, l, t0, at(tt.timestamp, "k", "v"))
		require.Zero(t, l.DropExpired(tt.now), name)
		require.Len(t, l.Segments(), tt.segments, name)
	}
}

func TestExpiredRecordsPredictsRetention(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change  func(*Config)
		expired int64
	}{
		"none is old": {func(c *Config) { c.RetentionMs = 5000 }, 0},
		"two are old": {func(c *Config) { c.RetentionMs = 2500 }, 2},
		"all are old": {func(c *Config) { c.RetentionMs = 500 }, 4},
		"too large":   {func(c *Config) { c.RetentionMs, c.RetentionBytes = -1, 1 }, 3},
		"compacted":   {func(c *Config) { c.RetentionMs, c.CleanupDelete, c.CleanupCompact = 1, false, true }, 0},
	} {
		l := newTestLog(tt.change)
		for i := range int64(4) {
			l.Roll(t0 + 1000*i)
			produce(t, l, t0+1000*i, at(t0+1000*i, "k", "v"))
		}
		require.Equal(t, tt.expired, l.ExpiredRecords(t0+4000), name)
		l.ApplyRetention(t0 + 4000)
		require.Equal(t, 4-tt.expired, l.RecordCount(), name)
	}
}
