package main

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// makeBlob returns the bytes of a byte string, or of an object whose only key names its kind.
// ../FORMAT.md lists the kinds.
func makeBlob(j any) ([]byte, error) {
	if text, ok := j.(string); ok {
		return textToBytes(text)
	}
	o, ok := j.(*tree.Object)
	if !ok || len(o.Keys) != 1 {
		return nil, errors.New(`blob: want {"subscription"|"assignment"|"repeat": ...} or a byte string`)
	}
	kind := o.Keys[0]
	body := o.Values[kind]
	version, err := blobVersion(body)
	if err != nil {
		return nil, err
	}
	switch kind {
	case "subscription":
		m := kmsg.NewConsumerMemberMetadata()
		if err := fill(body, reflect.ValueOf(&m).Elem(), kind); err != nil {
			return nil, err
		}
		m.Version = version
		return m.AppendTo(nil), nil
	case "assignment":
		m := kmsg.NewConsumerMemberAssignment()
		if err := fill(body, reflect.ValueOf(&m).Elem(), kind); err != nil {
			return nil, err
		}
		m.Version = version
		return m.AppendTo(nil), nil
	case "repeat":
		return repeatBlob(body.(*tree.Object))
	case "records":
		if o, ok := body.(*tree.Object); ok {
			return recordsBlob(o)
		}
	}
	return nil, fmt.Errorf("blob: unknown kind %q", kind)
}

// blobVersion returns the key Version of a blob's body, or 0 if it has none.
func blobVersion(body any) (int16, error) {
	o, ok := body.(*tree.Object)
	if !ok {
		return 0, nil
	}
	version, ok := o.Values["Version"]
	if !ok {
		return 0, nil
	}
	n, err := version.(json.Number).Int64()
	return int16(n), err
}

// repeatBlob returns the bytes of an object such as {"Text": "x", "Count": 4097}.
func repeatBlob(o *tree.Object) ([]byte, error) {
	count, err := o.Values["Count"].(json.Number).Int64()
	if err != nil {
		return nil, err
	}
	return []byte(strings.Repeat(o.Values["Text"].(string), int(count))), nil
}

// recordsBlob returns one uncompressed batch of message format 2. Each entry of Values is a value,
// or a key and a value. The other keys are ProducerID, ProducerEpoch, Sequence, Transactional and
// Timestamp.
func recordsBlob(o *tree.Object) ([]byte, error) {
	var records []any
	values, _ := o.Values["Values"].([]any)
	for _, v := range values {
		pair, ok := v.([]any)
		if !ok {
			pair = []any{nil, tree.Text(v)}
		}
		record := tree.NewObject()
		for i, field := range []string{"key", "value"} {
			if s, ok := pair[i].(string); ok {
				record.Set(field, "hex:"+hex.EncodeToString([]byte(s)))
			}
		}
		records = append(records, record)
	}
	timestamp := num(numOf(o.Values["Timestamp"], time.Now().UnixMilli()))
	batch := tree.NewObject()
	batch.Set("records", records)
	batch.Set("base_timestamp", timestamp)
	batch.Set("max_timestamp", timestamp)
	batch.Set("transactional", o.Values["Transactional"])
	batch.Set("producer_id", o.Values["ProducerID"])
	batch.Set("producer_epoch", o.Values["ProducerEpoch"])
	batch.Set("base_sequence", o.Values["Sequence"])
	return encodeBatch(batch)
}
