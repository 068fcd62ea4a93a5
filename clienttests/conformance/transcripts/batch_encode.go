package main

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// In a request, a byte field such as Produce's Records may be an array of batch objects. This file
// encodes them, including deliberately corrupt ones. ../FORMAT.md lists the keys.

// encodeBatches concatenates the batches that the objects describe.
func encodeBatches(objects []any) ([]byte, error) {
	out := []byte{}
	for i, j := range objects {
		b, err := encodeBatch(j)
		if err != nil {
			return nil, fmt.Errorf("batch %d: %w", i, err)
		}
		out = append(out, b...)
	}
	return out, nil
}

// encodeBatch returns the batch that an object describes.
func encodeBatch(j any) ([]byte, error) {
	spec, err := parseBatch(j)
	if err != nil {
		return nil, err
	}
	// This runs for the old formats too, so that they accept the same keys.
	b, err := spec.encodeV2()
	if err != nil {
		return nil, err
	}
	if spec.magic == 0 || spec.magic == 1 {
		b = spec.encodeMessageSet()
	}
	b = b[:len(b)-int(spec.fields.number("cut_bytes", 0))]
	extra, err := hex.DecodeString(spec.fields.text("append_hex"))
	if err != nil {
		return nil, err
	}
	return append(b, extra...), spec.fields.finish()
}

// batchSpec holds the parts of a batch object that all message formats have.
type batchSpec struct {
	magic         int64
	codec         int
	baseOffset    int64
	baseTimestamp int64
	records       []recordSpec
	fields        *fieldReader // for the other keys
}

// recordSpec is a parsed record object.
type recordSpec struct {
	attributes     byte
	timestampDelta int64
	offsetDelta    int64
	key, value     []byte
	headers        []kmsg.Header
}

func parseBatch(j any) (*batchSpec, error) {
	f, err := newFieldReader(j)
	if err != nil {
		return nil, err
	}
	spec := &batchSpec{fields: f, magic: f.number("magic", 2), codec: parseCodec(f)}
	objects := f.list("records")
	if count := f.number("count", 0); count > 0 {
		objects = repeatRecord(objects, count)
	}
	spec.baseOffset = f.number("base_offset", 0)
	spec.baseTimestamp = f.number("base_timestamp", 1700000000000)
	for i, object := range objects {
		record, err := parseRecord(object, i)
		if err != nil {
			return nil, err
		}
		spec.records = append(spec.records, record)
	}
	return spec, nil
}

// parseCodec reads the key compression, which is a codec's name or any number.
func parseCodec(f *fieldReader) int {
	if codec := slices.Index(codecNames, f.text("compression")); codec >= 0 {
		return codec
	}
	return int(f.number("compression", codecNone))
}

// repeatRecord returns count copies of the only record object, or else of an empty one. If it has
// no key, the copies get the keys k0, k1 and so on.
func repeatRecord(objects []any, count int64) (copies []any) {
	template := tree.NewObject()
	if len(objects) == 1 {
		template = objects[0].(*tree.Object)
	}
	for i := range count {
		o := tree.NewObject()
		for _, key := range template.Keys {
			o.Set(key, template.Values[key])
		}
		if _, ok := o.Values["key"]; !ok {
			o.Set("key", fmt.Sprintf("k%d", i))
		}
		copies = append(copies, o)
	}
	return copies
}

// parseRecord reads the record object at an index of its batch.
func parseRecord(j any, index int) (r recordSpec, err error) {
	f, err := newFieldReader(j)
	if err != nil {
		return r, err
	}
	r.timestampDelta = f.number("ts_delta", 0)
	r.key, r.value = f.bytes("key"), f.bytes("value")
	if size := f.number("value_size", 0); size > 0 {
		r.value = bytes.Repeat([]byte{'x'}, int(size))
	}
	r.attributes = byte(f.number("attributes", 0))
	r.offsetDelta = f.number("offset_delta", int64(index))
	r.headers, err = parseHeaders(f.list("headers"))
	if err := cmp.Or(err, f.finish()); err != nil {
		return r, fmt.Errorf("record %d: %w", index, err)
	}
	return r, nil
}

func parseHeaders(pairs []any) (headers []kmsg.Header, err error) {
	for _, j := range pairs {
		pair, ok := j.([]any)
		if !ok || len(pair) != 2 {
			return nil, errors.New("a header is [key, value]")
		}
		header := kmsg.Header{Key: tree.Text(pair[0])}
		if pair[1] != nil {
			header.Value = []byte(tree.Text(pair[1]))
		}
		headers = append(headers, header)
	}
	return headers, nil
}

// encodeV2 returns a batch in message format 2.
func (s *batchSpec) encodeV2() ([]byte, error) {
	body, err := s.body()
	if err != nil {
		return nil, err
	}
	f, count := s.fields, int64(len(s.records))
	b := kmsg.RecordBatch{
		FirstOffset:          s.baseOffset,
		Magic:                int8(s.magic),
		Attributes:           s.attributes(),
		LastOffsetDelta:      int32(f.number("last_offset_delta", count-1)),
		FirstTimestamp:       s.baseTimestamp,
		MaxTimestamp:         f.number("max_timestamp", s.maxTimestamp()),
		ProducerID:           f.number("producer_id", -1),
		ProducerEpoch:        int16(f.number("producer_epoch", -1)),
		FirstSequence:        int32(f.number("base_sequence", -1)),
		NumRecords:           int32(f.number("records_count", count)),
		Length:               int32(batchHeaderSize-lengthEnd+len(body)) + int32(f.number("length_delta", 0)),
		PartitionLeaderEpoch: int32(f.number("leader_epoch", -1)),
		Records:              body,
	}
	b.CRC = checksum(b.AppendTo(nil)) ^ int32(f.number("crc_xor", 0))
	return b.AppendTo(nil), nil
}

// body returns the compressed records, or the compressed body_hex in their place.
func (s *batchSpec) body() ([]byte, error) {
	if digits := s.fields.text("body_hex"); digits != "" {
		body, err := hex.DecodeString(digits)
		if err != nil {
			return nil, err
		}
		return compress(s.codec, body)
	}
	var body []byte
	for _, r := range s.records {
		body = kbin.AppendVarintBytes(body, r.encodeV2())
	}
	return compress(s.codec, body)
}

func (s *batchSpec) attributes() int16 {
	attributes := int16(s.codec & codecMask)
	if s.fields.text("timestamp_type") == "append" {
		attributes |= logAppendTimeBit
	}
	if s.fields.flag("transactional") {
		attributes |= transactionalBit
	}
	if s.fields.flag("control") {
		attributes |= controlBit
	}
	return attributes | int16(s.fields.number("attributes_or", 0))
}

// maxTimestamp returns the latest timestamp of the records, or -1 if there are none.
func (s *batchSpec) maxTimestamp() int64 {
	latest := int64(-1)
	for _, r := range s.records {
		latest = max(latest, s.baseTimestamp+r.timestampDelta)
	}
	return latest
}

// encodeV2 returns the record without its length. It does not use kmsg.Record, which cannot hold
// an offset delta of more than 32 bits.
func (r recordSpec) encodeV2() []byte {
	b := []byte{r.attributes}
	b = binary.AppendVarint(b, r.timestampDelta)
	b = binary.AppendVarint(b, r.offsetDelta)
	b = kbin.AppendVarintBytes(b, r.key)
	b = kbin.AppendVarintBytes(b, r.value)
	b = binary.AppendVarint(b, int64(len(r.headers)))
	for _, h := range r.headers {
		b = h.AppendTo(b)
	}
	return b
}

// encodeMessageSet returns the records in message format 0 or 1. Each message names the codec, but
// is not compressed.
func (s *batchSpec) encodeMessageSet() []byte {
	set := []byte{}
	for i, r := range s.records {
		message := []byte{byte(s.magic), byte(s.codec)}
		if s.magic == 1 {
			message = kbin.AppendInt64(message, s.baseTimestamp+r.timestampDelta)
		}
		message = kbin.AppendNullableBytes(message, r.key)
		message = kbin.AppendNullableBytes(message, r.value)

		set = kbin.AppendInt64(set, s.baseOffset+int64(i))
		set = kbin.AppendInt32(set, int32(crc32.Size+len(message)))
		set = kbin.AppendUint32(set, crc32.ChecksumIEEE(message))
		set = append(set, message...)
	}
	return set
}
