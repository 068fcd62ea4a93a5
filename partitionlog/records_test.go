package partitionlog

import (
	"encoding/binary"
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// Kafka ignores the record lengths in a compressed batch that it stores unchanged. Operations that
// decode the records fully still fail.
func TestWrongRecordLength(t *testing.T) {
	t.Parallel()
	withLength := func(codec int, length byte) Batch {
		var c Codecs
		uncompressed := mustBatch(t, []Record{{Timestamp: t0, Key: []byte("a"), Value: []byte("1"), Headers: []Header{{Key: "h"}}}, {Timestamp: t0, Key: []byte("b")}}, BatchOptions{})
		uncompressed[headerSize] = length
		b := uncompressed
		if codec != CodecNone {
			var err error
			b, err = c.compress(append(make([]byte, 0, 200), uncompressed[:headerSize]...), codec, 0, uncompressed[headerSize:])
			require.NoError(t, err)
		}
		h := headerOf(uncompressed)
		h.attributes = int16(codec)
		h.put(b)
		b.putInt64(posBaseOffset, 0)
		return b
	}
	for codec := CodecNone; codec <= CodecZstd; codec++ {
		for _, length := range []byte{0, 1, 2, 20, 24, 0x7e} {
			l := newTestLog(func(c *Config) { c.CleanupDelete, c.CleanupCompact, c.SegmentMs = false, true, 1 })
			produce(t, l, t0, Record{Timestamp: t0 - 100, Key: []byte("a")})
			_, err := l.Append(t0, withLength(codec, length), AppendOptions{})
			if codec == CodecNone {
				require.NotNil(t, err)
				require.Equal(t, CodeInvalidRecord, err.Code)
				continue
			}
			require.Nil(t, err, "codec %d length %d", codec, length)
			require.Equal(t, CodeInvalidRecord, l.ListOffsets(t0, ListOptions{CurrentLeaderEpoch: -1}).Code)
			produce(t, l, t0, Record{Timestamp: t0 + 100, Key: []byte("a")})
			require.True(t, l.Cleanable(t0).Due)
			_, failed := l.Compact(t0, nil)
			require.Error(t, failed)
			require.False(t, l.Cleanable(t0).Due, "the log is not compacted again after a failure")

			other := newTestLog(func(c *Config) { c.CompressionType = codecNames[codec%CodecZstd+1] })
			_, err = other.Append(t0, withLength(codec, length), AppendOptions{})
			require.NotNil(t, err, "rebuilding a batch checks the record lengths")
			require.Equal(t, CodeInvalidRecord, err.Code)
		}
	}
}

// The batch must be scanned only once, even if every record declares a length that exceeds the rest
// of the batch or the decompression buffer.
func TestManyWrongRecordLengths(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const count = 1 << 20
	h := headerOf(mustBatch(t, []Record{{Timestamp: t0}}, BatchOptions{}))
	h.lastOffsetDelta, h.count = count-1, count
	for _, claimed := range []int64{1<<31 - 1, 4 << 20} {
		var uncompressed []byte
		for i := range count {
			uncompressed = append(binary.AppendVarint(uncompressed, claimed), 0, 0)
			// No key, no value, no headers.
			uncompressed = append(binary.AppendVarint(uncompressed, int64(i)), 1, 1, 0)
		}
		for codec := CodecGzip; codec <= CodecZstd; codec++ {
			var c Codecs
			compressed, err := c.compress(make([]byte, headerSize), codec, 0, uncompressed)
			require.NoError(t, err)
			b := Batch(compressed)
			h.attributes = int16(codec)
			h.put(b)
			b.putInt64(posBaseOffset, 0)
			l := newTestLog(func(c *Config) { c.MaxMessageBytes = 64 << 20 })
			_, rejected := l.Append(t0, b, AppendOptions{Codecs: &c})
			require.Nil(t, rejected)
		}
	}
}

// If a gzip stream is corrupt after its records, the decompression error is reported and the
// records are not validated.
func TestGzipCorruptionAfterRecords(t *testing.T) {
	t.Parallel()
	deflated, err := hex.DecodeString("1f8b08000000000000ff000900f6ff10000000026b0200000301d3a1aadf09000000")
	require.NoError(t, err)
	h := headerOf(mustBatch(t, testRecords(1, t0), BatchOptions{}))
	h.attributes = CodecGzip
	b := append(make(Batch, headerSize), deflated...)
	h.put(b)
	b.putInt64(posBaseOffset, 0)
	l := newTestLog()
	_, rejected := l.Append(t0, b, AppendOptions{})
	require.NotNil(t, rejected)
	require.Equal(t, CodeUnknownServerError, rejected.Code)
}
