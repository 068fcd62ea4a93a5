package main

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// bytesToText returns "text:..." for printable bytes, "" for empty or null ones, and otherwise
// "hex:...".
func bytesToText(b []byte) string {
	if len(b) == 0 {
		return ""
	}
	if utf8.Valid(b) {
		printable := true
		for _, c := range string(b) {
			if c < 0x20 || c == 0x7f {
				printable = false
				break
			}
		}
		if printable {
			return "text:" + string(b)
		}
	}
	return "hex:" + hex.EncodeToString(b)
}

func textToBytes(s string) ([]byte, error) {
	switch {
	case s == "":
		return []byte{}, nil
	case strings.HasPrefix(s, "text:"):
		return []byte(s[5:]), nil
	case strings.HasPrefix(s, "hex:"):
		return hex.DecodeString(s[4:])
	}
	return nil, fmt.Errorf("byte field %q: want text:..., hex:... or a $blob", s)
}

func uuidToText(u [16]byte) string { return base64.RawURLEncoding.EncodeToString(u[:]) }

func textToUUID(s string) (u [16]byte, err error) {
	if s == "" {
		return u, nil
	}
	b, err := base64.RawURLEncoding.DecodeString(s)
	if err != nil || len(b) != 16 {
		return u, fmt.Errorf("uuid %q: want 22 characters of base64url", s)
	}
	copy(u[:], b)
	return u, nil
}

var uuidType = reflect.TypeOf([16]byte{})

// toJSON returns a response in the form of the scenario files.
func toJSON(response kmsg.Response) any { return tree.Of(response, scenarioFormat) }

func scenarioFormat(owner, name string, v reflect.Value) (any, bool) {
	isNil := (v.Kind() == reflect.Pointer || v.Kind() == reflect.Slice) && v.IsNil()
	fetched := owner == "FetchResponseTopicPartition"
	nullDiffersFromEmpty := fetched && (name == "RecordBatches" || name == "AbortedTransactions")
	switch {
	case name == "Version" || name == "UnknownTags" || name == "ThrottleMillis":
		return tree.Omit{}, true
	case isNil && (v.Kind() == reflect.Pointer || nullDiffersFromEmpty):
		return nil, true
	case fetched && name == "RecordBatches":
		return decodeBatches(v.Bytes()), true
	case owner == "ShareFetchResponseTopicPartition" && name == "Records":
		return batchRanges(v.Bytes()), true
	case v.Type() == uuidType:
		return uuidToText(v.Interface().([16]byte)), true
	case v.Type() == reflect.TypeFor[[]byte]():
		return bytesToText(v.Bytes()), true
	case v.Kind() == reflect.String:
		return v.String(), true
	case v.Kind() == reflect.Bool:
		return v.Bool(), true
	case v.CanInt():
		return num(v.Int()), true
	case v.CanUint():
		return json.Number(strconv.FormatUint(v.Uint(), 10)), true
	case v.CanFloat():
		return json.Number(strconv.FormatFloat(v.Float(), 'g', -1, 64)), true
	}
	return nil, false
}

func newRequest(api string) (kmsg.Request, error) {
	for k := int16(0); k <= kmsg.MaxKey; k++ {
		if kmsg.NameForKey(k) == api {
			r := kmsg.RequestForKey(k)
			if r == nil {
				break
			}
			setDefaults(r)
			return r, nil
		}
	}
	return nil, fmt.Errorf("unknown api %q (kmsg names: JoinGroup, OffsetCommit, ...)", api)
}

// num returns n as a JSON number.
func num[T ~int | ~int8 | ~int16 | ~int32 | ~int64](n T) json.Number {
	return json.Number(strconv.FormatInt(int64(n), 10))
}

// numOf returns the integer in a JSON number or string, or else fallback.
func numOf(j any, fallback int64) int64 {
	switch x := j.(type) {
	case json.Number:
		if n, err := x.Int64(); err == nil {
			return n
		}
	case string:
		if n, err := strconv.ParseInt(x, 10, 64); err == nil {
			return n
		}
	}
	return fallback
}
