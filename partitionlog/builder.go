package partitionlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
)

// Header is a record header. A nil Value is encoded as null.
type Header struct {
	Key   string
	Value []byte
}

// Record is a decoded record. A nil Key or Value is encoded as null. Decoding sets Offset and the
// fields from LeaderEpoch on; BuildBatch ignores them.
type Record struct {
	Offset    int64
	Timestamp int64 // Unix milliseconds
	Key       []byte
	Value     []byte
	Headers   []Header

	LeaderEpoch   int32
	ProducerID    int64 // -1 if absent
	ProducerEpoch int16
	Sequence      int32 // -1 if absent
	Transactional bool
	Control       bool // the record is a transaction marker; see ParseMarker
}

// BatchOptions configures BuildBatch. The zero value builds an uncompressed batch with CreateTime
// timestamps and no producer ID.
type BatchOptions struct {
	Codec int // CodecNone, CodecGzip, ...
	Level int // compression level as Kafka numbers it; 0 selects Kafka's default
	// Idempotent makes the batch carry the three producer fields. Transactional implies it.
	Idempotent    bool
	Transactional bool
	ProducerID    int64
	ProducerEpoch int16
	BaseSequence  int32
	LogAppendTime bool    // set the timestamp type bit
	Codecs        *Codecs // scratch memory; may be nil
}

// BuildBatch encodes records as one v2 batch with base offset 0, ready to be produced. The records
// get the offset deltas 0, 1, 2 and so on. records must not be empty.
func BuildBatch(records []Record, o BatchOptions) ([]byte, error) {
	if len(records) == 0 {
		return nil, errors.New("partitionlog: a batch needs at least one record")
	}
	base := records[0].Timestamp
	size := headerSize
	for i := range records {
		size += sizeOfRecord(int64(i), base, &records[i])
	}
	if size > math.MaxInt32 {
		return nil, fmt.Errorf("partitionlog: batch size %d exceeds the maximum of %d bytes", size, math.MaxInt32)
	}
	b := make([]byte, headerSize, size)
	maxTimestamp := noTimestamp
	for i := range records {
		b = appendRecord(b, int64(i), base, &records[i])
		maxTimestamp = max(maxTimestamp, records[i].Timestamp)
	}
	attributes := int16(o.Codec)
	if o.LogAppendTime {
		attributes |= attrLogAppendTime
	}
	h := batchHeader{
		lastOffsetDelta: int32(len(records) - 1),
		baseTimestamp:   base, maxTimestamp: maxTimestamp,
		producerID: noProducerID, producerEpoch: noProducerEpoch, baseSequence: noSequence,
		count: int32(len(records)),
	}
	if o.Idempotent || o.Transactional {
		h.producerID, h.producerEpoch, h.baseSequence = o.ProducerID, o.ProducerEpoch, o.BaseSequence
	}
	if o.Transactional {
		attributes |= attrTransactional
	}
	h.attributes = attributes
	if o.Codec != CodecNone {
		c := o.Codecs
		if c == nil {
			c = new(Codecs)
		}
		compressed, err := c.compress(make([]byte, headerSize, headerSize+(size-headerSize)/2), o.Codec, o.Level, b[headerSize:])
		if err != nil {
			return nil, fmt.Errorf("partitionlog: %w", err)
		}
		b = compressed
	}
	h.put(b)
	return b, nil
}

// batchHeader holds the decoded header fields of a batch.
type batchHeader struct {
	baseOffset    int64
	leaderEpoch   int32
	attributes    int16
	baseTimestamp int64
	maxTimestamp  int64
	producerID    int64
	producerEpoch int16
	baseSequence  int32

	lastOffsetDelta int32
	count           int32
}

// headerOf decodes the header of b.
func headerOf(b Batch) batchHeader {
	return batchHeader{
		baseOffset: b.BaseOffset(), leaderEpoch: b.LeaderEpoch(), attributes: b.attributes(),
		baseTimestamp: b.BaseTimestamp(), maxTimestamp: b.MaxTimestamp(),
		producerID: b.ProducerID(), producerEpoch: b.ProducerEpoch(), baseSequence: b.BaseSequence(),
		lastOffsetDelta: b.lastOffsetDelta(), count: int32(b.RecordCount()),
	}
}

// put writes the header and the checksum to b. The records must already follow the header.
func (h batchHeader) put(b Batch) {
	b.putInt64(posBaseOffset, h.baseOffset)
	b.putInt32(posLength, int32(len(b)-logOverhead))
	b.putInt32(posLeaderEpoch, h.leaderEpoch)
	b[posMagic] = 2
	b.putInt16(posAttributes, h.attributes)
	b.putInt32(posLastOffsetDelta, h.lastOffsetDelta)
	b.putInt64(posBaseTimestamp, h.baseTimestamp)
	b.putInt64(posMaxTimestamp, h.maxTimestamp)
	b.putInt64(posProducerID, h.producerID)
	b.putInt16(posProducerEpoch, h.producerEpoch)
	b.putInt32(posBaseSequence, h.baseSequence)
	b.putInt32(posRecordCount, h.count)
	b.updateCRC()
}

func sizeOfRecord(offsetDelta, baseTimestamp int64, r *Record) int {
	body := sizeOfBody(offsetDelta, baseTimestamp, r)
	return varintSize(int64(body)) + body
}

func sizeOfBody(offsetDelta, baseTimestamp int64, r *Record) int {
	n := 1 + varintSize(r.Timestamp-baseTimestamp) + varintSize(offsetDelta) + sizeOfBytes(r.Key) + sizeOfBytes(r.Value) + varintSize(int64(len(r.Headers)))
	for i := range r.Headers {
		n += varintSize(int64(len(r.Headers[i].Key))) + len(r.Headers[i].Key) + sizeOfBytes(r.Headers[i].Value)
	}
	return n
}

func sizeOfBytes(b []byte) int {
	if b == nil {
		return 1
	}
	return varintSize(int64(len(b))) + len(b)
}

func appendRecord(b []byte, offsetDelta, baseTimestamp int64, r *Record) []byte {
	b = binary.AppendVarint(b, int64(sizeOfBody(offsetDelta, baseTimestamp, r)))
	b = append(b, 0)
	b = binary.AppendVarint(b, r.Timestamp-baseTimestamp)
	b = binary.AppendVarint(b, offsetDelta)
	b = appendBytes(b, r.Key)
	b = appendBytes(b, r.Value)
	b = binary.AppendVarint(b, int64(len(r.Headers)))
	for i := range r.Headers {
		b = binary.AppendVarint(b, int64(len(r.Headers[i].Key)))
		b = append(b, r.Headers[i].Key...)
		b = appendBytes(b, r.Headers[i].Value)
	}
	return b
}

func appendBytes(b, v []byte) []byte {
	if v == nil {
		return binary.AppendVarint(b, -1)
	}
	return append(binary.AppendVarint(b, int64(len(v))), v...)
}

// appendRaw re-encodes a record with new offset and timestamp deltas, and appends it to b. Like
// Kafka, it sets the record's unused attributes byte to 0.
func appendRaw(b []byte, offsetDelta int32, timestampDelta int64, rec *rawRecord) []byte {
	headers := rec.normalizedHeaders()
	size := 1 + varintSize(timestampDelta) + varintSize(int64(offsetDelta)) + sizeOfBytes(rec.key) + sizeOfBytes(rec.value) +
		varintSize(int64(rec.headerCount)) + len(headers)
	b = binary.AppendVarint(b, int64(size))
	b = append(b, 0)
	b = binary.AppendVarint(b, timestampDelta)
	b = binary.AppendVarint(b, int64(offsetDelta))
	b = appendBytes(b, rec.key)
	b = appendBytes(b, rec.value)
	b = binary.AppendVarint(b, int64(rec.headerCount))
	return append(b, headers...)
}

// normalizedHeaders returns the record's headers as Kafka re-encodes them. Kafka decodes keys as
// text, so invalid UTF-8 becomes U+FFFD, and it writes each length as the shortest varint. Headers
// that are already in this form, as nearly all are, are returned without copying.
func (rec *rawRecord) normalizedHeaders() []byte {
	b, at := rec.headers, 0
	normalized := true
	for range rec.headerCount {
		size, n := readVarint(b[at:])
		key := b[at+n : at+n+int(size)]
		at += n + len(key)
		valueSize, m := readVarint(b[at:])
		normalized = normalized && n == varintSize(int64(size)) && utf8.Valid(key) && m == varintSize(int64(valueSize)) && valueSize >= -1
		at += m + int(max(valueSize, 0))
	}
	if normalized {
		return b
	}
	out := make([]byte, 0, len(b)+16)
	at = 0
	for range rec.headerCount {
		var key, value []byte
		key, at, _ = readBytes(b, at)
		value, at, _ = readBytes(b, at)
		out = appendBytes(appendBytes(out, []byte(javatext.Of(key))), value)
	}
	return out
}

// buildMarker builds the control batch that ends a transaction. The batch has 78 bytes, of which
// its one record takes 17.
func buildMarker(now int64, m Marker) Batch {
	var key, value [10]byte
	if m.Commit {
		key[3] = 1
	}
	binary.BigEndian.PutUint32(value[2:], uint32(m.CoordinatorEpoch))
	r := Record{Timestamp: now, Key: key[:4], Value: value[:6]}
	b := appendRecord(make([]byte, headerSize, headerSize+17), 0, now, &r)
	batchHeader{
		attributes: attrTransactional | attrControl, baseTimestamp: now, maxTimestamp: now,
		producerID: m.ProducerID, producerEpoch: m.ProducerEpoch, baseSequence: noSequence, count: 1,
	}.put(b)
	return b
}

// ParseMarker decodes the record of a control batch. ok is false if it is not a transaction
// marker.
func ParseMarker(r Record) (m Marker, ok bool) {
	if !r.Control || len(r.Key) < 4 || len(r.Value) < 6 {
		return Marker{}, false
	}
	kind := binary.BigEndian.Uint16(r.Key[2:])
	if kind > 1 {
		return Marker{}, false
	}
	return Marker{
		ProducerID: r.ProducerID, ProducerEpoch: r.ProducerEpoch, Commit: kind == 1,
		CoordinatorEpoch: int32(binary.BigEndian.Uint32(r.Value[2:])),
	}, true
}
