package schemas

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Part is the key or the value of a record.
type Part string

// The parts. A part's text is the suffix of its subject.
const (
	Key   Part = "key"
	Value Part = "value"
)

// Subject returns the subject that serializers use by default for this part of a topic's records.
func (p Part) Subject(topic string) string { return topic + "-" + string(p) }

// IsTopicSubject reports whether a subject has the form of a topic's.
func IsTopicSubject(subject string) bool {
	return strings.HasSuffix(subject, Key.Subject("")) || strings.HasSuffix(subject, Value.Subject(""))
}

// Header returns the value of the last header that names this part's schema, or nil.
func (p Part) Header(headers []partitionlog.Header) []byte {
	for _, h := range slices.Backward(headers) {
		if h.Key == "__key_schema_id" && p == Key || h.Key == "__value_schema_id" && p == Value {
			return h.Value
		}
	}
	return nil
}

// PrefixLen is the length of the wire format's prefix: a zero byte and the schema ID.
const PrefixLen = 5

// Framed reports whether data looks like the wire format. No schema has the ID 0, so a small
// big-endian integer does not.
func (p Part) Framed(data []byte, headers []partitionlog.Header) bool {
	return data != nil && p.Header(headers) != nil || len(data) >= PrefixLen && data[0] == 0 && binary.BigEndian.Uint32(data[1:]) != 0
}

// KeyText returns a decoded key as a test writes it: a string without its quotes, and any other
// value as JSON.
func KeyText(decoded []byte) []byte {
	var text string
	if len(decoded) > 0 && decoded[0] == '"' && json.Unmarshal(decoded, &text) == nil {
		return append([]byte{}, text...)
	}
	return decoded
}

// Encoder writes records under the schemas of a registry. The zero value has no registry and leaves
// records unchanged.
type Encoder struct {
	Registry Registry
	// Strict rejects a record if its topic has no subject.
	Strict bool
	// MaxMessageBytes is the topic's config, or 0 if it is unknown. Encoding stops at that size.
	MaxMessageBytes int
	// Audience selects the wording of errors.
	Audience textfmt.Audience
}

// Encode returns a key or a value in the wire format. Without a selector it uses the topic's
// subject. It does not change null, data that is already in the wire format, or a part that has no
// subject.
func (e Encoder) Encode(topic string, part Part, selector string, in Input, headers []partitionlog.Header) ([]byte, error) {
	switch data := in.Text; {
	case data == nil:
		return nil, nil
	case selector != "" && e.Registry == nil:
		return nil, errors.New("the record names a schema, but there is no schema registry; use -schema-registry" +
			e.Audience.Pick(", or a handle from Registry.Attach", ""))
	case selector != "":
	case e.Registry == nil || part.Framed(data, headers):
		return data, nil
	case e.Registry.Has(part.Subject(topic)):
		selector = part.Subject(topic)
	case e.Strict && part == Value && !e.Registry.Has(Key.Subject(topic)):
		return nil, fmt.Errorf("the schema registry has no subject %q; register its schema first", part.Subject(topic))
	default:
		return data, nil
	}
	encoded, err := e.Registry.Encode(selector, in, cmp.Or(e.MaxMessageBytes, math.MaxInt))
	if errors.Is(err, ErrTooLarge) {
		return nil, fmt.Errorf("the topic rejects the record: its encoded %s is %w; max.message.bytes is %d", part, err, e.MaxMessageBytes)
	}
	if err != nil {
		return nil, fmt.Errorf("the %s cannot be encoded: %w", part, err)
	}
	return encoded, nil
}
