package partitionlog

import (
	"bytes"
	"runtime"
	"slices"
	"testing"
	"weak"

	"github.com/stretchr/testify/require"
)

// This test is not parallel. The collector scans the frame of a preempted goroutine conservatively,
// so a stale address in another test could keep the buffer alive.
func TestRestoredSegmentIsFreedOnceItShrinks(t *testing.T) {
	content := func(l *Log, from int64) (all []byte) {
		for b := range l.Batches(from) {
			all = append(all, b...)
		}
		return all
	}
	for name, shrink := range map[string]func(*Log){
		"DropOldest": func(l *Log) { l.DropOldest(t0, 150_000); l.DropOldest(t0, 250) },
		"Truncate":   func(l *Log) { l.Truncate(t0, 7) },
	} {
		original, restored := newTestLog(), newTestLog()
		appendSized(t, original, slices.Repeat([]int{100, 200, 100, 30_000, 100_000}, 4)...)
		segment := original.Segments()[0]
		data := bytes.Join(segment.Bytes(0), nil)
		buffer := weak.Make(&data[0])
		restored.Restore(t0, original.Checkpoint(), []StoredSegment{{segment.Info(), data}}, func(int64) int64 { return 0 })
		for _, l := range []*Log{original, restored} {
			appendSized(t, l, 300)
			shrink(l)
			appendSized(t, l, 400)
		}
		runtime.GC()
		require.True(t, buffer.Value() == nil, "%s keeps the stored segment in memory", name)
		require.Equal(t, original.LogStart(), restored.LogStart(), name)
		for offset := original.LogStart(); offset < original.End(); offset++ {
			require.True(t, bytes.Equal(content(original, offset), content(restored, offset)), "%s, from offset %d", name, offset)
		}
	}
}

func TestRestoreFromDropsLikeDropOldest(t *testing.T) {
	t.Parallel()
	build := func() (l *Log, early Checkpoint) {
		l = newTestLog(func(c *Config) { c.SegmentBytes = 300 })
		early = l.Checkpoint()
		mustTxn(t, l, transactional(t, 2, 1, 0, 0))
		end(t, l, 1, 0, false)
		mustTxn(t, l, transactional(t, 1, 2, 0, 0)) // stays open
		for i := range int32(6) {
			_, err := l.Append(t0, idempotent(t, 3, 3, 0, 3*i), AppendOptions{})
			require.Nil(t, err)
		}
		mustTxn(t, l, transactional(t, 1, 4, 0, 0))
		end(t, l, 4, 0, false)
		return l, early
	}
	source, early := build()
	require.Greater(t, len(source.Segments()), 2)
	var infos []SegmentInfo
	for _, s := range source.Segments() {
		infos = append(infos, s.Info())
	}
	for cut := range source.Batches(0) {
		// The early checkpoint is that of a killed broker, which replays every batch.
		for _, checkpoint := range []Checkpoint{early, source.Checkpoint()} {
			l := newTestLog()
			l.RestoreFrom(t0, checkpoint, infos, func(int64) int64 { return 0 }, func(i int, add func(Batch, bool)) {
				for rest := Batch(bytes.Join(source.Segments()[i].Bytes(0), nil)); len(rest) > 0; rest = rest[rest.size():] {
					add(rest[:rest.size()], rest.BaseOffset() >= cut.BaseOffset())
					clear(rest[headerSize:rest.size()]) // the caller reuses its buffer
				}
			})
			var size int64
			for b := range source.Batches(cut.BaseOffset()) {
				size += int64(len(b))
			}
			require.Equal(t, []int64{cut.BaseOffset(), source.End(), size}, []int64{l.LogStart(), l.End(), l.Size()})
			require.Equal(t, slices.Collect(source.Batches(cut.BaseOffset())), slices.Collect(l.Batches(0)))
			require.Equal(t, source.Producers(), l.Producers())
			retry, err := l.Append(t0, idempotent(t, 3, 3, 0, 15), AppendOptions{})
			require.Nil(t, err)
			require.True(t, retry.Duplicate)
			end(t, l, 2, 0, true)
			require.Equal(t, l.End(), l.LastStable())
		}
	}
}

func TestRestoreFromCanDropEverything(t *testing.T) {
	t.Parallel()
	source, l := newTestLog(), newTestLog()
	appendSized(t, source, 100, 100)
	l.RestoreFrom(t0, source.Checkpoint(), []SegmentInfo{source.Segments()[0].Info()}, func(int64) int64 { return 0 },
		func(_ int, add func(Batch, bool)) {
			for b := range source.Batches(0) {
				add(b, false)
			}
		})
	require.Equal(t, []int64{2, 2, 0}, []int64{l.LogStart(), l.End(), l.Size()})
	require.EqualValues(t, 2, produce(t, l, t0, at(t0, "k", "v")))
}
