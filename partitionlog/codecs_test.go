package partitionlog

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/stretchr/testify/require"
)

// The expected error codes were recorded from Apache Kafka 4.3.1.
func TestCorruptCompressedStreams(t *testing.T) {
	t.Parallel()
	uncompressed := body(t, 3)
	join := func(a []byte, b ...byte) []byte { return append(append([]byte(nil), a...), b...) }
	for codec := CodecGzip; codec <= CodecZstd; codec++ {
		full, err := new(Codecs).compress(nil, codec, 0, uncompressed)
		require.NoError(t, err)
		short, err := new(Codecs).compress(nil, codec, 0, uncompressed[:len(uncompressed)-1])
		require.NoError(t, err)
		for _, tt := range []struct {
			explanation string
			compressed  []byte
			count       int32
			codes       [4]int16 // gzip, snappy, lz4, zstd
		}{
			{"intact", full, 3, [4]int16{0, 0, 0, 0}},
			{"one byte short", full[:len(full)-1], 3, [4]int16{-1, -1, -1, -1}},
			{"half", full[:len(full)/2], 3, [4]int16{-1, -1, -1, -1}},
			{"one trailing byte", join(full, 7), 3, [4]int16{0, 0, 0, -1}},
			{"8 trailing bytes", join(full, 7, 7, 7, 7, 7, 7, 7, 7), 3, [4]int16{0, -1, 0, -1}},
			{"two streams, count covers both", join(full, full...), 6, [4]int16{-1, -1, 87, -1}},
			{"two streams, count covers the first", join(full, full...), 3, [4]int16{87, 87, 0, 87}},
			{"no data", nil, 3, [4]int16{-1, -1, -1, 87}},
			{"truncated records", short, 3, [4]int16{87, 87, 87, 87}},
			{"record count too high", full, 4, [4]int16{87, 87, 87, 87}},
			{"record count too low", full, 2, [4]int16{87, 87, 87, 87}},
		} {
			var code int16
			_, rejected := newTestLog().Append(t0, compressedBatch(codec, tt.count, tt.compressed), AppendOptions{})
			reason := ""
			if rejected != nil {
				code, reason = rejected.Code, rejected.Reason
				require.Zero(t, rejected.LogStart)
				require.Empty(t, rejected.Message)
			}
			if tt.codes[codec-1] != code {
				t.Errorf("%s, %s: want %d, got %d %s", codecNames[codec], tt.explanation, tt.codes[codec-1], code, reason)
			}
		}
	}
}

// The expected error codes were recorded from Apache Kafka 4.3.1.
func TestMalformedRecords(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		explanation string
		record      []byte
		code        int16
	}{
		{"a length varint of six bytes", []byte{0xff, 0xff, 0xff, 0xff, 0xff, 1}, -1},
		{"a negative length", []byte{1}, 87},
		{"a length of 0", []byte{0, 0}, 87},
		{"a key length of -2 is null", []byte{12, 0, 0, 0, 3, 1, 0}, 0},
		{"a value length of -2 is null", []byte{12, 0, 0, 0, 1, 3, 0}, 0},
		{"a header key length of -1", []byte{16, 0, 0, 0, 1, 1, 2, 1, 1}, 87},
		{"a header value length of -2 is null", []byte{16, 0, 0, 0, 1, 1, 2, 0, 3}, 0},
		{"a body of one byte", []byte{2, 0}, 87},
		{"an arbitrary offset delta", []byte{12, 0, 0, 20, 1, 1, 0}, 0},
		{"a negative timestamp delta", []byte{12, 0, 1, 20, 1, 1, 0}, 0},
	} {
		var code int16
		_, rejected := newTestLog().Append(t0, withRecords(t, tt.record, 1), AppendOptions{})
		if rejected != nil {
			code = rejected.Code
		}
		require.Equal(t, tt.code, code, tt.explanation)
	}
}

func TestLZ4FrameOptions(t *testing.T) {
	t.Parallel()
	uncompressed := body(t, 300)
	for _, options := range [][]lz4.Option{
		{lz4.ChecksumOption(true)},
		{lz4.BlockChecksumOption(true), lz4.BlockSizeOption(lz4.Block64Kb)},
		{lz4.SizeOption(uint64(len(uncompressed))), lz4.ChecksumOption(true)},
		{lz4.CompressionLevelOption(lz4.Level9)},
	} {
		var compressed bytes.Buffer
		w := lz4.NewWriter(&compressed)
		require.NoError(t, w.Apply(options...))
		_, err := w.Write(uncompressed)
		require.NoError(t, err)
		require.NoError(t, w.Close())
		for _, trailing := range [][]byte{nil, {1, 2, 3}} { // bytes after the frame are ignored
			_, rejected := newTestLog().Append(t0, compressedBatch(CodecLZ4, 300, append(compressed.Bytes(), trailing...)), AppendOptions{})
			require.Nil(t, rejected)
		}
	}
}

// The inputs are random blocks. Many do not end with 5 literals, or have a match at offset 0.
func TestLZ4BlocksAsInKafka(t *testing.T) {
	t.Parallel()
	requireSameResultsAsKafka(t, CodecLZ4, "testdata/lz4-blocks.txt")
}

// The inputs are random frames: valid, corrupt, truncated, or followed by other bytes.
func TestZstdFramesAsInKafka(t *testing.T) {
	t.Parallel()
	requireSameResultsAsKafka(t, CodecZstd, "testdata/zstd-frames.txt")
}

// requireSameResultsAsKafka checks that the log rejects every recorded input that Kafka rejected
// and accepts every valid one. It allows either error code for a corrupt batch, because the code
// depends on the decompression library.
func requireSameResultsAsKafka(t *testing.T, codec int, file string) {
	t.Helper()
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	for line := range strings.Lines(string(data)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		var want int16
		var count int32
		var compressed []byte
		_, err := fmt.Sscanf(line, "%d %d %x", &want, &count, &compressed)
		require.NoError(t, err)
		_, rejected := newTestLog().Append(t0, compressedBatch(codec, count, compressed), AppendOptions{})
		if want == 0 && !strings.Contains(line, "malformed") {
			require.Nil(t, rejected, line)
			continue
		}
		require.NotNil(t, rejected, line)
		require.Contains(t, []int16{CodeUnknownServerError, CodeInvalidRecord}, rejected.Code, line)
	}
}

// S2 extends Snappy: a copy with offset 0 repeats the previous offset. Kafka rejects it.
func TestSnappyRejectsS2Extensions(t *testing.T) {
	t.Parallel()
	block := []byte{12, 3 << 2, 'a', 'b', 'c', 'd', 1, 4, 1, 4}
	uncompressed, err := decompressAll(new(Codecs), CodecSnappy, block)
	require.NoError(t, err)
	require.Equal(t, "abcdabcdabcd", string(uncompressed))

	block[len(block)-1] = 0
	_, err = s2.Decode(nil, block)
	require.NoError(t, err)
	_, err = decompressAll(new(Codecs), CodecSnappy, block)
	require.Error(t, err)
}

func TestLargeSingleSegmentZstdFrame(t *testing.T) {
	t.Parallel()
	uncompressed := mustBatch(t, []Record{{Timestamp: t0, Value: make([]byte, 9<<20)}}, BatchOptions{})[headerSize:]
	w, err := zstd.NewWriter(nil, zstd.WithSingleSegment(true), zstd.WithEncoderConcurrency(1))
	require.NoError(t, err)
	compressed := w.EncodeAll(uncompressed, nil)
	_, rejected := newTestLog().Append(t0, compressedBatch(CodecZstd, 1, compressed), AppendOptions{})
	require.Nil(t, rejected)

	_, err = decompressAll(new(Codecs), CodecZstd, compressed[:20])
	require.ErrorContains(t, err, "claims", "a few bytes must not allocate the declared size")
}

// lz4Reader must decode what the library writes, for sizes around the block size and for data that
// compresses well, badly or not at all.
func TestLZ4ReaderDecodesLibraryOutput(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(5, 6))
	var c Codecs
	for _, size := range []int{1, 17, 65535, 65536, 65537, 300_000, 1 << 20} {
		for _, noise := range []int{0, 3, 256} { // random bytes in every 256
			uncompressed := make([]byte, size)
			for i := range uncompressed {
				if uncompressed[i] = byte(i / 7000); i%256 < noise {
					uncompressed[i] = byte(random.Uint32())
				}
			}
			for _, options := range [][]lz4.Option{
				{lz4.BlockSizeOption(lz4.Block64Kb), lz4.BlockChecksumOption(true)}, {lz4.BlockSizeOption(lz4.Block4Mb)},
			} {
				var compressed bytes.Buffer
				w := lz4.NewWriter(&compressed)
				require.NoError(t, w.Apply(options...))
				_, err := w.Write(uncompressed)
				require.NoError(t, err)
				require.NoError(t, w.Close())
				got, err := decompressAll(&c, CodecLZ4, compressed.Bytes())
				require.NoError(t, err)
				require.True(t, bytes.Equal(uncompressed, got))

				for range 20 { // corrupt input may fail or decode, but must not panic
					bad := bytes.Clone(compressed.Bytes())
					bad[random.IntN(len(bad))] ^= byte(1 + random.IntN(255))
					_, _ = decompressAll(&c, CodecLZ4, bad[:random.IntN(len(bad))+1])
				}
			}
		}
	}
}

func TestCompressionLevels(t *testing.T) {
	t.Parallel()
	uncompressed := body(t, 300)
	var c Codecs
	for codec, levels := range map[int][]int{CodecGzip: {-1, 0, 1, 9}, CodecLZ4: {0, 1, 8, 9, 12, 17}, CodecZstd: {-131072, -1, 0, 3, 22}} {
		for _, level := range levels {
			compressed, err := c.compress(nil, codec, level, uncompressed)
			require.NoError(t, err)
			require.Less(t, len(compressed), len(uncompressed))
			got, err := decompressAll(&c, codec, compressed)
			require.NoError(t, err)
			require.Equal(t, uncompressed, got)
		}
	}
	_, err := c.compress(nil, 5, 0, uncompressed)
	require.Error(t, err)
}

// decompressAll decompresses all the data at once.
func decompressAll(c *Codecs, codec int, compressed []byte) ([]byte, error) {
	from, err := c.decompress(codec, compressed)
	if err != nil {
		return nil, err
	}
	if from.stream != nil {
		return io.ReadAll(from.stream)
	}
	var uncompressed []byte
	for {
		block, err := from.blocks.next()
		if err == io.EOF {
			return uncompressed, nil
		} else if err != nil {
			return uncompressed, err
		}
		uncompressed = append(uncompressed, block...)
	}
}

// Records of random sizes span block boundaries. All must be read, however they align with the
// blocks and the reader's window.
func TestRecordsAcrossBlocks(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(7, 7))
	var c Codecs
	for round := range 60 {
		var want []Record
		for range random.IntN(40) + 1 {
			value := make([]byte, random.IntN([]int{20, 3000, 70_000, 300_000}[round%4]))
			for i := range value {
				value[i] = byte(random.IntN(4))
			}
			want = append(want, Record{Timestamp: t0, Value: value})
		}
		uncompressed := mustBatch(t, want, BatchOptions{})
		codec, body := CodecLZ4, []byte(nil)
		if round%2 == 0 {
			var out bytes.Buffer
			w := lz4.NewWriter(&out)
			require.NoError(t, w.Apply(lz4.BlockSizeOption(lz4.Block64Kb)))
			_, err := w.Write(uncompressed[headerSize:])
			require.NoError(t, err)
			require.NoError(t, w.Close())
			body = out.Bytes()
		} else {
			var err error
			codec = CodecSnappy
			body, err = c.compress(nil, codec, 0, uncompressed[headerSize:])
			require.NoError(t, err)
		}
		compressed := withRecords(t, body, int32(len(want)))
		compressed.putInt16(posAttributes, int16(codec))
		r, err := compressed.records(&c)
		require.NoError(t, err)
		var rec rawRecord
		for i := range want {
			require.NoError(t, r.next(&rec), "record %d of %d", i, len(want))
			require.True(t, bytes.Equal(want[i].Value, rec.value), "record %d of %d", i, len(want))
		}
		end, err := r.atEnd()
		require.NoError(t, err)
		require.True(t, end)
		c.release()
	}
}
