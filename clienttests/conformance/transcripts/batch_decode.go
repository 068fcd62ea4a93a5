package main

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// This file shows the RecordBatches of a Fetch response as the objects that batch_encode.go reads.
// It omits the fields that have their usual value, so that the scenarios stay short.

// undecodable replaces a record, or all records of a batch, that cannot be decoded.
const undecodable = "undecodable"

// decodeBatches returns an object for each batch in raw, and one for a truncated batch at the end.
func decodeBatches(raw []byte) []any {
	batches := []any{}
	for len(raw) > 0 {
		size, complete := firstBatchSize(raw)
		if !complete {
			o := tree.NewObject()
			o.Set("partial_bytes", num(len(raw)))
			return append(batches, o)
		}
		batches = append(batches, decodeBatch(raw[:size]))
		raw = raw[size:]
	}
	return batches
}

// firstBatchSize returns the size that the first batch declares. It reports whether raw has that
// many bytes, and they include the magic byte.
func firstBatchSize(raw []byte) (size int, complete bool) {
	if len(raw) < lengthEnd {
		return 0, false
	}
	size = lengthEnd + int(int32(binary.BigEndian.Uint32(raw[lengthAt:])))
	return size, size > magicAt && size <= len(raw)
}

// decodeBatch returns the object of one batch. For an old message format, it has only the offset,
// the magic byte and the size.
func decodeBatch(raw []byte) *tree.Object {
	o := tree.NewObject()
	o.Set("base_offset", num(int64(binary.BigEndian.Uint64(raw))))
	var b kmsg.RecordBatch
	if raw[magicAt] != 2 || b.ReadFrom(raw) != nil {
		o.Set("magic", num(int8(raw[magicAt])))
		o.Set("size_bytes", num(len(raw)))
		return o
	}
	o.Set("last_offset_delta", num(b.LastOffsetDelta))
	o.Set("leader_epoch", num(b.PartitionLeaderEpoch))
	if checksum(raw) != b.CRC {
		o.Set("crc", "wrong")
	}
	switch codec := codecOf(b); {
	case codec == codecNone: // the size of a compressed batch depends on the compressor
		o.Set("size_bytes", num(len(raw)))
	case codec < len(codecNames):
		o.Set("compression", codecNames[codec])
	default:
		o.Set("compression", num(codec))
	}
	setAttributes(o, uint16(b.Attributes))
	o.Set("base_timestamp", num(b.FirstTimestamp))
	o.Set("max_timestamp", num(b.MaxTimestamp))
	setProducer(o, b)
	setRecords(o, b)
	return o
}

// setAttributes adds a key for each attribute that is set, except the codec.
func setAttributes(o *tree.Object, attributes uint16) {
	if attributes&logAppendTimeBit != 0 {
		o.Set("timestamp_type", "append")
	}
	if attributes&transactionalBit != 0 {
		o.Set("transactional", true)
	}
	if attributes&controlBit != 0 {
		o.Set("control", true)
	}
	if attributes&deleteHorizonBit != 0 {
		o.Set("delete_horizon", true)
	}
	if unused := attributes &^ definedBits; unused != 0 {
		o.Set("unused_attributes", num(int(unused)))
	}
}

func setProducer(o *tree.Object, b kmsg.RecordBatch) {
	if b.ProducerID != -1 {
		o.Set("producer_id", num(b.ProducerID))
	}
	if b.ProducerEpoch != -1 {
		o.Set("producer_epoch", num(b.ProducerEpoch))
	}
	if b.FirstSequence != -1 {
		o.Set("base_sequence", num(b.FirstSequence))
	}
}

// setRecords adds the records, and the header's count if it is not their number.
func setRecords(o *tree.Object, b kmsg.RecordBatch) {
	body, err := decompress(codecOf(b), b.Records)
	if err != nil {
		o.Set("records", undecodable)
		return
	}
	records := []any{}
	for r := (kbin.Reader{Src: body}); len(r.Src) > 0; {
		raw := r.Span(int(r.Varlong()))
		if !r.Ok() {
			records = append(records, undecodable)
			break
		}
		records = append(records, decodeRecord(raw, len(records), b.Attributes&controlBit != 0))
	}
	if int(b.NumRecords) != len(records) {
		o.Set("records_count", num(b.NumRecords))
	}
	o.Set("records", records)
}

// markerTypes names the keys of the control records that end a transaction.
var markerTypes = map[any]string{"hex:00000000": "abort", "hex:00000001": "commit"}

// decodeRecord returns the object of the record at an index of its batch.
func decodeRecord(raw []byte, index int, control bool) any {
	r, o := &kbin.Reader{Src: raw}, tree.NewObject()
	if attributes := uint8(r.Int8()); attributes != 0 {
		o.Set("attributes", num(int(attributes)))
	}
	if delta := r.Varlong(); delta != 0 {
		o.Set("ts_delta", num(delta))
	}
	if delta := r.Varlong(); delta != int64(index) {
		o.Set("offset_delta", num(delta))
	}
	key := readRecordBytes(r, control)
	o.Set("key", key)
	value := readRecordBytes(r, control)
	if size, ok := value.(json.Number); ok {
		o.Set("value_size", size)
	} else {
		o.Set("value", value)
	}
	if marker := markerTypes[key]; control && marker != "" {
		o.Set("marker", marker)
	}
	var headers []any
	for n := r.Varlong(); n > 0 && r.Ok(); n-- {
		headers = append(headers, []any{readRecordBytes(r, control), readRecordBytes(r, control)})
	}
	if len(headers) > 0 {
		o.Set("headers", headers)
	}
	if !r.Ok() {
		return undecodable
	}
	return o
}

// readRecordBytes reads a key or a value, and returns nil, text or "hex:...". For the long run of x
// that value_size writes, it returns the length.
func readRecordBytes(r *kbin.Reader, control bool) any {
	n := r.Varlong()
	if n < 0 {
		return nil
	}
	b := r.Span(int(n))
	switch {
	case control || !utf8.Valid(b):
		return "hex:" + hex.EncodeToString(b)
	case len(b) > 64 && len(bytes.Trim(b, "x")) == 0:
		return num(len(b))
	}
	return string(b)
}
