package kfake

import (
	"encoding/binary"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// BatchRecords decompresses and decodes the records of a batch.
func BatchRecords(b kmsg.RecordBatch) ([]kmsg.Record, error) {
	const codecMask = 0b111
	data, err := kgo.DefaultDecompressor().Decompress(b.Records, kgo.CompressionCodecType(b.Attributes&codecMask))
	if err != nil {
		return nil, fmt.Errorf("kfake: decompressing the batch: %w", err)
	}
	var records []kmsg.Record
	for len(data) > 0 {
		length, n := binary.Varint(data)
		if n <= 0 || length < 0 || length > int64(len(data)-n) {
			return nil, fmt.Errorf("kfake: record %d has an invalid length", len(records))
		}
		var r kmsg.Record
		if err := r.ReadFrom(data[:n+int(length)]); err != nil {
			return nil, fmt.Errorf("kfake: record %d: %w", len(records), err)
		}
		records, data = append(records, r), data[n+int(length):]
	}
	if len(records) != int(b.NumRecords) {
		return nil, fmt.Errorf("kfake: the batch announces %d records and has %d", b.NumRecords, len(records))
	}
	return records, nil
}
