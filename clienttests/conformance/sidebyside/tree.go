package main

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"reflect"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// scalar is a leaf of a message's tree. It is not a string, so it is never read as a placeholder.
type scalar struct {
	text string
	id   string // the kind of ID, if a broker chose the value
}

func (s *scalar) String() string { return s.text }

// treeOf returns the tree of a request or response.
func treeOf(message any) *tree.Object {
	o := tree.Of(message, exactFormat)
	o.Delete("Version")
	return o
}

// exactFormat keeps what a recording omits: unknown tags, null bytes and the encoding of records.
func exactFormat(_, name string, v reflect.Value) (any, bool) {
	if (v.Kind() == reflect.Pointer || v.Kind() == reflect.Slice) && v.IsNil() {
		return nil, true
	}
	switch x := v.Interface().(type) {
	case kmsg.Tags:
		if x.Len() == 0 {
			return tree.Omit{}, true
		}
		tags := tree.NewObject()
		x.Each(func(key uint32, value []byte) { tags.Set(fmt.Sprint(key), bytesTree("", value)) })
		return tags, true
	case []byte:
		return bytesTree(name, x), true
	case [16]byte:
		return &scalar{hex.EncodeToString(x[:]), idOf(name, x)}, true
	case string:
		return &scalar{strconv.QuoteToASCII(x), idOf(name, x)}, true
	case int64:
		if time.Since(time.UnixMilli(x)).Abs() < time.Hour { // a reading of the broker's clock
			return &scalar{text: "<now>"}, true
		}
	}
	if v.Kind() == reflect.Pointer || v.Kind() == reflect.Slice || v.Kind() == reflect.Struct {
		return nil, false
	}
	return &scalar{fmt.Sprint(v.Interface()), idOf(name, v.Interface())}, true
}

func bytesTree(name string, b []byte) any {
	switch {
	case name == "RecordBatches" && len(b) > 0:
		return batchesTree(b)
	case name == "MemberAssignment" && len(b) > 0:
		a := kmsg.NewConsumerMemberAssignment() // a consumer group assigns topics in any order
		if err := a.ReadFrom(b); err == nil && bytes.Equal(a.AppendTo(nil), b) {
			return tree.Of(a, exactFormat)
		}
	}
	return &scalar{text: "hex:" + hex.EncodeToString(b)}
}

// batchesTree decodes the headers of fetched batches.
func batchesTree(raw []byte) (batches []any) {
	const codecMask, logAppendTime = 0x07, 0x08
	for b := new(kmsg.RecordBatch); b.ReadFrom(raw) == nil && b.Magic == 2; raw = raw[atEpoch+b.Length:] {
		o := tree.Of(b, exactFormat)
		appendTime := b.Attributes&logAppendTime != 0
		if b.ProducerID >= 0 || appendTime {
			o.Delete("CRC") // it covers an ID or a time that the broker chose
		}
		if appendTime && b.Attributes&codecMask != 0 {
			o.Delete("Records") // the broker compressed them with its own library
		}
		batches = append(batches, o)
	}
	if len(raw) > 0 { // only the length of a truncated batch is the same on both brokers
		batches = append(batches, &scalar{text: fmt.Sprintf("%d bytes of a batch", len(raw))})
	}
	return batches
}
