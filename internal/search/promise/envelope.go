package promise

import (
	"encoding/base64"
	"encoding/binary"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// This file reads what a dead letter says about the record that it was made from.

// maxParts bounds the parts of one envelope that are compared.
const maxParts = 256

// Letter is a record of a dead-letter topic.
type Letter struct {
	fakekafka.Record
	// Decoded is the result of DecodePayloads. The registry may have stopped when a letter is matched.
	Decoded [][]byte
}

// Payloads returns the records that a letter with a JSON value may enclose: one for each object, array
// and string in it, for the bytes that a string may stand for, and for each decoded value. They have
// the letter's key.
func (letter Letter) Payloads() (all []fakekafka.Record) {
	add := func(value []byte) { all = append(all, fakekafka.Record{Key: letter.Key, Value: value}) }
	root, _ := parseJSON(letter.Value)
	parts := 0
	for queue := children(root); len(queue) > 0 && parts < maxParts; queue = queue[1:] {
		if text, ok := queue[0].(string); ok && text != "" {
			parts++
			add([]byte(text))
			if data, ok := bytesOf(text); ok {
				add(data)
			}
		} else if isContainer(queue[0]) {
			parts++
			add([]byte(formatJSON(queue[0])))
			queue = append(queue, children(queue[0])...)
		}
	}
	for _, value := range letter.Decoded {
		add(value)
	}
	return all
}

var base64Forms = []*base64.Encoding{base64.StdEncoding, base64.URLEncoding, base64.RawStdEncoding, base64.RawURLEncoding}

// bytesOf reads a string as Base64, or else as the JSON form of Avro's bytes, which has one character
// for each byte. It reports false if neither gives other bytes than those of the string.
func bytesOf(text string) (data []byte, ok bool) {
	for _, form := range base64Forms {
		if decoded, err := form.DecodeString(text); err == nil {
			return decoded, true
		}
	}
	for _, c := range text {
		if c > unicode.MaxLatin1 {
			return nil, false
		}
		data = append(data, byte(c))
	}
	return data, len(data) < len(text)
}

func children(v any) []any {
	all, _ := v.([]any)
	object, _ := v.(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(object)) {
		all = append(all, object[key])
	}
	return all
}

// position is the place of a record.
type position struct {
	topic     string
	partition int32
	offset    int64
}

// positions returns the places that a dead letter names in headers or JSON fields whose names differ
// only in their ending: topic, partition and offset. Spring Kafka, Kafka Connect and Kafka Streams
// write such headers.
func positions(letter fakekafka.Record) (all []position) {
	fields := map[string]string{}
	for field, values := range fieldsOf([]fakekafka.Record{{Value: letter.Value}}) {
		fields[strings.ToLower(field)] = strings.Trim(values[0], `"`)
	}
	for _, h := range slices.Backward(letter.Headers) { // each retry topic may append its own
		fields["header:"+strings.ToLower(h.Key)] = string(h.Value)
	}
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		if prefix, ok := strings.CutSuffix(field, "topic"); ok {
			partition, hasPartition := number(fields[prefix+"partition"])
			offset, hasOffset := number(fields[prefix+"offset"])
			if hasPartition && hasOffset && int64(int32(partition)) == partition {
				all = append(all, position{fields[field], int32(partition), offset})
			}
		}
	}
	return all
}

// PlaceIn returns the place in a topic that a dead letter names.
func PlaceIn(topic string, letter fakekafka.Record) (partition int32, offset int64, ok bool) {
	for _, at := range positions(letter) {
		if at.topic == topic {
			return at.partition, at.offset, true
		}
	}
	return 0, 0, false
}

// number accepts decimal text, and the big-endian integers of Spring Kafka.
func number(text string) (int64, bool) {
	n, err := strconv.ParseInt(text, 10, 64)
	switch {
	case err == nil:
		return n, true
	case len(text) == 4:
		return int64(binary.BigEndian.Uint32([]byte(text))), true
	case len(text) == 8:
		return int64(binary.BigEndian.Uint64([]byte(text))), true
	}
	return 0, false
}
