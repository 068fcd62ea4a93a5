package main

import (
	"encoding/binary"
	"hash/crc32"
	"math"
	"math/rand/v2"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// Offsets of fields in a batch of format 2.
const (
	atLength     = 8
	atEpoch      = 12
	atCRC        = 17
	atAttributes = 21
	atLastDelta  = 23
	atBaseTime   = 27
	atMaxTime    = 35
	atProducerID = 43
	atPEpoch     = 51
	atSequence   = 53
	atCount      = 57
	batchHeader  = 61
)

// batchOf returns a batch of one to three small records.
func batchOf(r *rand.Rand, o partitionlog.BatchOptions) []byte {
	records := make([]partitionlog.Record, 1+r.IntN(3))
	for i := range records {
		records[i] = partitionlog.Record{Timestamp: oldTime + r.Int64N(1000), Key: []byte("k"), Value: make([]byte, r.IntN(30))}
	}
	b, err := partitionlog.BuildBatch(records, o)
	if err != nil {
		panic(err) // a few small records always fit in a batch
	}
	return b
}

// oldTime is the base of the records' timestamps. It is long before any run, so that the clock does
// not matter.
const oldTime = 1700000000000

// corruptBatch changes parts of a batch, and then corrects its checksum.
func corruptBatch(r *rand.Rand, b []byte) []byte {
	be := binary.BigEndian
	// The error for corrupt LZ4 and zstd data depends on the library: see DIFFERENCES.md.
	headerOnly := partitionlog.Batch(b).Codec() >= partitionlog.CodecLZ4
	for range pick(r, 1, 1, 2, 3) {
		inside := atAttributes + r.IntN(len(b)-atAttributes)
		// A changed producer ID could be that of a real producer on only one broker.
		if inside >= atProducerID && inside < atPEpoch {
			inside = atAttributes + 1
		}
		if headerOnly && inside >= atCount+4 {
			inside = atCount + 3
		}
		switch r.IntN(7) {
		case 0:
			b[inside] ^= byte(1 << r.IntN(8))
		case 1:
			b[inside] = pick[byte](r, 0, 1, 0xff, 0x7f, 0x80, byte(r.IntN(256)))
		case 2:
			be.PutUint32(b[pick(r, atLastDelta, atSequence, atCount):], uint32(pick[int32](r, -1, 0, 1, 2, 3, math.MaxInt32, math.MinInt32)))
		case 3:
			be.PutUint64(b[pick(r, atBaseTime, atMaxTime):], uint64(pick[int64](r, -1, 0, 1, oldTime, math.MaxInt64, math.MinInt64)))
		case 4:
			b[atAttributes+1] ^= byte(1 << r.IntN(7))
		case 5:
			b = append(b, pick[byte](r, 0, 1, 2))
			be.PutUint32(b[atLength:], uint32(len(b)-atEpoch))
		case 6:
			be.PutUint64(b[atProducerID:], uint64(pick[int64](r, -1, -2, 1<<40, math.MaxInt64, math.MinInt64)))
		}
	}
	be.PutUint32(b[atCRC:], crc32.Checksum(b[atAttributes:], crc32.MakeTable(crc32.Castagnoli)))
	return b
}

var noProducer = partitionlog.BatchOptions{ProducerID: -1, ProducerEpoch: -1, BaseSequence: -1}
