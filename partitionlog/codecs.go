package partitionlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// Compression codecs, as numbered in a batch's attributes.
const (
	CodecNone   = 0
	CodecGzip   = 1
	CodecSnappy = 2
	CodecLZ4    = 3
	CodecZstd   = 4
)

// codecNames holds the compression.type value of each codec.
var codecNames = [...]string{"uncompressed", "gzip", "snappy", "lz4", "zstd"}

const (
	// maxDecompressedSize limits the decompressed size of a batch. Kafka has no such limit, and
	// this one is far above what clients send. It keeps a small malicious batch from using minutes
	// of CPU time.
	maxDecompressedSize = 256 << 20
	// maxWindow limits the memory for one record of a compressed batch, unless the batch itself is
	// large (see Batch.records). It also limits the size that a zstd frame may declare before any
	// byte has been decompressed.
	maxWindow = 64 << 20
	// maxScratchSize is the largest buffer that a Codecs keeps between batches.
	maxScratchSize = 1 << 20
	// xerialBlock is the block size of xerial framing, the snappy format of the Java client.
	xerialBlock = 32 << 10
)

var (
	xerialMagic  = []byte{0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0}
	xerialHeader = append(slices.Clip(xerialMagic), 0, 0, 0, 1, 0, 0, 0, 1)
)

// Codecs is reusable memory for compression and decompression. The zero value is ready to use. It
// is not safe for concurrent use, so a broker keeps one per connection or a pool of them.
type Codecs struct {
	streamSlot

	window []byte // reused as recordReader.window
	in     bytes.Reader
	reader recordReader

	gzipR   gzipReader
	snappyR snappyReader
	lz4R    lz4Reader
	zstdR   zstdDecoder
	zstdBig zstdDecoder // for zstd windows too large to allocate in advance

	gzipW      *gzip.Writer
	gzipWLevel int
	lz4W       io.WriteCloser // a *lz4.Writer, whose generic fields each importer would compile again
	zstdW      interface{ EncodeAll(src, dst []byte) []byte }
	zstdWLevel int
}

// decompressor yields the decompressed records of a batch: block by block if the codec has blocks,
// and otherwise as a stream.
type decompressor struct {
	blocks interface {
		// next returns the next block, or io.EOF. The block is never empty, and is valid until the
		// following call.
		next() ([]byte, error)
	}
	stream io.Reader // nil if blocks is set
}

// decompress returns a decompressor that is valid until the next call on c. For each codec it
// tolerates the same trailing or missing bytes as Kafka's Java libraries.
func (c *Codecs) decompress(codec int, compressed []byte) (u decompressor, err error) {
	c.in.Reset(compressed)
	switch {
	case codec < CodecGzip || codec > CodecZstd:
		return u, fmt.Errorf("unknown codec %d; want 1 to 4", codec)
	case len(compressed) == 0 && codec != CodecZstd:
		return u, fmt.Errorf("%s: %w", codecNames[codec], io.ErrUnexpectedEOF)
	}
	switch codec {
	case CodecGzip:
		// Java ignores the reserved flags but the Go decoder rejects them, so clear them in a copy.
		if len(compressed) > gzipFlags && compressed[gzipFlags]&gzipReserved != 0 {
			compressed = slices.Clone(compressed)
			compressed[gzipFlags] &^= gzipReserved
			c.in.Reset(compressed)
		}
		u.stream, err = c.gzipR.reset(&c.in)
	case CodecSnappy:
		c.snappyR.reset(compressed)
		c.snappyR.codecs = c
		u.blocks = &c.snappyR
	case CodecLZ4:
		u.blocks, err = &c.lz4R, c.lz4R.reset(compressed)
	case CodecZstd:
		u.stream = &c.in
		if len(compressed) > 0 {
			u.stream, err = c.decompressZstd(compressed)
		}
	}
	return u, err
}

// The position of the flags byte in a gzip header, and its reserved bits.
const (
	gzipFlags    = 3
	gzipReserved = 0xe0
)

// gzipReader reads concatenated gzip members. It ignores trailing bytes that do not start with a
// gzip header.
type gzipReader struct {
	z  *gzip.Reader
	in *bytes.Reader
}

func (r *gzipReader) reset(in *bytes.Reader) (io.Reader, error) {
	r.in = in
	if r.z == nil {
		r.z = new(gzip.Reader)
	}
	if err := r.z.Reset(in); err != nil {
		return nil, fmt.Errorf("gzip: %w", noEOF(err))
	}
	r.z.Multistream(false)
	return r, nil
}

// readMember reads from the current member. If the read hits corrupt input, it discards the bytes
// that it had decompressed up to that point, as Kafka does.
func (r *gzipReader) readMember(p []byte) (n int, err error) {
	n, err = readUpTo(r.z, p)
	if _, corrupt := err.(flate.CorruptInputError); corrupt {
		return 0, err
	}
	return n, err
}

func (r *gzipReader) Read(p []byte) (int, error) {
	for {
		n, err := r.readMember(p)
		if n > 0 || err != io.EOF {
			return n, err
		}
		if r.z.Reset(r.in) != nil {
			return 0, io.EOF
		}
		r.z.Multistream(false)
	}
}

// readUpTo reads until p is full or r has no more data. Kafka also decompresses a whole buffer at a
// time, so readMember can discard the same bytes as Kafka when the input is corrupt.
func readUpTo(r io.Reader, p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		var more int
		if more, err = r.Read(p[n:]); more == 0 {
			break
		}
		n += more
	}
	return n, err
}

// noEOF converts io.EOF to io.ErrUnexpectedEOF, so that a truncated stream is not mistaken for a
// complete one.
func noEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// snappyReader reads xerial-framed snappy data, as the Java client writes it, or one raw block.
type snappyReader struct {
	compressed []byte
	block      []byte // the most recent block, decompressed
	raw        bool
	codecs     *Codecs
}

func (r *snappyReader) reset(compressed []byte) {
	if cap(r.block) > maxScratchSize {
		r.block = nil
	}
	*r = snappyReader{compressed: compressed, block: r.block, raw: true}
	if len(compressed) >= len(xerialHeader) && bytes.HasPrefix(compressed, xerialMagic) {
		r.compressed, r.raw = compressed[len(xerialHeader):], false
	}
}

func (r *snappyReader) next() ([]byte, error) {
	for len(r.compressed) > 0 {
		block := r.compressed
		if r.raw {
			r.compressed = nil
		} else {
			if len(block) < 4 {
				return nil, io.EOF // trailing bytes too short for a block length are ignored
			}
			n := binary.BigEndian.Uint32(block)
			if bytes.HasPrefix(block, xerialMagic[:4]) && len(block) >= len(xerialHeader) {
				r.compressed = block[len(xerialHeader):] // a concatenated stream starts here
				continue
			}
			block = block[4:]
			if uint64(n) > uint64(len(block)) {
				return nil, fmt.Errorf("snappy: block length %d exceeds the remaining %d bytes", n, len(block))
			}
			block = block[:n]
			r.compressed = r.compressed[4+n:]
		}
		n, err := s2.DecodedLen(block)
		if err != nil {
			return nil, fmt.Errorf("snappy: %w", err)
		}
		if n > 22*len(block) { // 3 compressed bytes yield at most 64 bytes
			return nil, fmt.Errorf("snappy: block of %d bytes declares an impossible decompressed size of %d", len(block), n)
		}
		if err := r.codecs.hold(n); err != nil {
			return nil, err
		}
		// Decode would accept S2 extensions, which Kafka rejects.
		if r.block, err = snappy.DecodeStrict(r.block[:cap(r.block)], block); err != nil {
			return nil, fmt.Errorf("snappy: %w", err)
		}
		if len(r.block) > 0 {
			return r.block, nil
		}
	}
	return nil, io.EOF
}

// compress appends the compressed data to dst. level is a compression level as Kafka numbers it; 0
// selects the codec's default.
func (c *Codecs) compress(dst []byte, codec, level int, uncompressed []byte) ([]byte, error) {
	switch codec {
	case CodecNone:
		return append(dst, uncompressed...), nil
	case CodecGzip:
		if level == 0 {
			level = gzip.DefaultCompression
		}
		out := bytes.NewBuffer(dst)
		if c.gzipW == nil || c.gzipWLevel != level {
			w, err := gzip.NewWriterLevel(out, level)
			if err != nil {
				return dst, fmt.Errorf("gzip: %w", err)
			}
			c.gzipW, c.gzipWLevel = w, level
		}
		c.gzipW.Reset(out)
		return finish(out, c.gzipW, uncompressed)
	case CodecSnappy:
		dst = append(dst, xerialHeader...)
		for len(uncompressed) > 0 {
			block := uncompressed[:min(len(uncompressed), xerialBlock)]
			uncompressed = uncompressed[len(block):]
			at := len(dst)
			dst = slices.Grow(dst, 4+s2.MaxEncodedLen(len(block)))
			n := len(s2.EncodeSnappy(dst[at+4:cap(dst)], block))
			binary.BigEndian.PutUint32(dst[at:at+4], uint32(n))
			dst = dst[:at+4+n]
		}
		return dst, nil
	case CodecLZ4:
		out := bytes.NewBuffer(dst)
		if c.lz4W == nil {
			c.lz4W = lz4.NewWriter(nil)
		}
		w := c.lz4W.(*lz4.Writer)
		w.Reset(out)
		if err := w.Apply(lz4.BlockSizeOption(lz4.Block64Kb), lz4.ChecksumOption(false), lz4.ConcurrencyOption(1),
			lz4.CompressionLevelOption(lz4Level(level))); err != nil {
			return dst, fmt.Errorf("lz4: %w", err)
		}
		return finish(out, w, uncompressed)
	case CodecZstd:
		if level == 0 {
			level = 3
		}
		if c.zstdW == nil || c.zstdWLevel != level {
			w, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.EncoderLevelFromZstd(level)))
			if err != nil {
				return dst, fmt.Errorf("zstd: %w", err)
			}
			c.zstdW, c.zstdWLevel = w, level
		}
		return c.zstdW.EncodeAll(uncompressed, dst), nil
	}
	return dst, fmt.Errorf("unknown codec %d; want 0 to 4", codec)
}

func finish(out *bytes.Buffer, w io.WriteCloser, uncompressed []byte) ([]byte, error) {
	if _, err := w.Write(uncompressed); err != nil {
		return out.Bytes(), err
	}
	err := w.Close()
	return out.Bytes(), err
}

// lz4Level converts a compression.lz4.level to a level of the Go library. Kafka's default, 9,
// selects the fast compressor, as it does in Kafka.
func lz4Level(level int) lz4.CompressionLevel {
	levels := [...]lz4.CompressionLevel{lz4.Level1, lz4.Level2, lz4.Level3, lz4.Level4, lz4.Level5, lz4.Level6, lz4.Level7, lz4.Level8, lz4.Level9}
	switch {
	case level <= 0 || level == 9:
		return lz4.Fast
	case level > len(levels):
		return lz4.Level9
	}
	return levels[level-1]
}
