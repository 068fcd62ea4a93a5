package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Positions in a batch of message format 2.
const (
	lengthAt        = 8
	lengthEnd       = 12 // the length counts the bytes from here on
	magicAt         = 16
	attributesAt    = 21 // the checksum covers the bytes from here on
	batchHeaderSize = 61
)

// The bits of a batch's attributes.
const (
	codecMask        = 0x07
	logAppendTimeBit = 0x08
	transactionalBit = 0x10
	controlBit       = 0x20
	deleteHorizonBit = 0x40
	definedBits      = 0x7f
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// checksum returns the CRC that an encoded batch should have.
func checksum(raw []byte) int32 { return int32(crc32.Checksum(raw[attributesAt:], castagnoli)) }

func codecOf(b kmsg.RecordBatch) int { return int(b.Attributes & codecMask) }

// wholeBatches decodes the batches in raw. It ignores a truncated one at the end.
func wholeBatches(raw []byte) (batches []kmsg.RecordBatch) {
	for b := new(kmsg.RecordBatch); b.ReadFrom(raw) == nil; raw = raw[lengthEnd+b.Length:] {
		batches = append(batches, *b)
	}
	return batches
}

// recordsOf decodes the records of an uncompressed batch.
func recordsOf(b kmsg.RecordBatch) (records []kmsg.Record, err error) {
	if codecOf(b) != codecNone {
		return nil, errors.New("compressed batch")
	}
	for raw := b.Records; len(records) < int(b.NumRecords); {
		length, n := binary.Varint(raw)
		if n <= 0 || length < 0 || int(length)+n > len(raw) {
			return nil, errors.New("bad record length")
		}
		var record kmsg.Record
		if err := record.ReadFrom(raw[:n+int(length)]); err != nil {
			return nil, err
		}
		records, raw = append(records, record), raw[n+int(length):]
	}
	return records, nil
}

// batchRanges lists the offsets of the complete batches in raw, as "FIRST-LAST".
func batchRanges(raw []byte) []any {
	ranges := []any{}
	for _, b := range wholeBatches(raw) {
		ranges = append(ranges, fmt.Sprintf("%d-%d", b.FirstOffset, b.FirstOffset+int64(b.LastOffsetDelta)))
	}
	return ranges
}
