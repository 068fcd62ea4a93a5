// Package match compares the records of a topic with a test's expectations and explains mismatches.
//
// A [Pattern] describes one record, an [Expectation] a list of them, and a [Tracker] remembers
// which records earlier assertions have matched. Predicates and decoders are user code: they run
// on the caller's goroutine with no lock held.
package match

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Header is a record header. A nil value is null.
type Header = partitionlog.Header

// Values of Record.Hidden for records that belong to a transaction themselves.
const (
	Aborted           = "aborted"
	InOpenTransaction = "in an open transaction"
	Unstable          = "beyond the last stable offset" // a real cluster does not show whether it has ended
)

// Record is a record read from a topic. Nil keys and values are null.
type Record struct {
	Key, Value []byte
	Headers    []Header
	Timestamp  int64 // Unix milliseconds
	Partition  int32
	Offset     int64
	// Hidden is the reason why a read_committed consumer does not receive the record, or "".
	Hidden   string
	Producer int64 // the producer ID, if Hidden is InOpenTransaction
	Removed  bool  // the log no longer has it; see Source.ScanHistory

	audience   textfmt.Audience // of messages about the record
	accepted   bool             // by an evaluation that ignores order
	fits       bool             // the pattern tried matches the record
	tried      int32            // a position in the patterns of an ordered evaluation, plus 1
	hasSubject bool             // the schema registry has a subject for the values of its topic
	decode     *Decoder
	schemas    schemas.Registry // nil if the cluster has none
	doc        *document        // the parsed value, once a pattern has needed it
	key        *keyForm         // likewise
}

// WithValue returns a record with r's key and headers and another value. It has r's schema registry.
func (r *Record) WithValue(value []byte) *Record {
	return &Record{Key: r.Key, Value: value, Headers: r.Headers, schemas: r.schemas}
}

// DecodedValue returns the JSON form of a value that the schema registry decodes, or nil.
func (r *Record) DecodedValue() []byte {
	if !r.encoded() || r.document().err != nil {
		return nil
	}
	return r.doc.source.JSON
}

// String formats the record as key=value {headers}. It decodes what it can.
func (r *Record) String() string {
	r = new(*r) // a list of large records must not keep their parsed values
	value := bytesText(r.Value)
	if (r.decode != nil || r.encoded()) && r.document().err == nil {
		root := r.doc.root
		if d := r.doc.source; d != nil {
			root, _ = parseJSON(d.JSON)
		}
		value = "decoded " + jsonText(root)
	}
	if r.doc != nil {
		value += alternativeText(r.doc.alternative)
	}
	key := r.keyForm()
	return bytesText(key.shown()) + alternativeText(key.alternative) + "=" + value + headersText(r.Headers)
}

// alternativeText formats [schemas.Decoded.Alternative].
func alternativeText(text []byte) string {
	if text == nil {
		return ""
	}
	return fmt.Sprintf(" (%s if it starts with a length prefix)", truncate(string(text), len(text)))
}

// encoded reports whether the value is for the cluster's schema registry to decode.
func (r *Record) encoded() bool {
	return r.decode == nil && r.schemas != nil && schemas.Value.Framed(r.Value, r.Headers)
}

// lacksEncoding reports whether the value is one that the consumers of its topic cannot decode.
func (r *Record) lacksEncoding() bool {
	return r.hasSubject && r.decode == nil && r.Value != nil && !r.encoded()
}

// isUndecided reports whether the record's transaction may still commit or abort.
func (r *Record) isUndecided() bool { return r.Hidden == InOpenTransaction || r.Hidden == Unstable }

func (r *Record) location() string {
	text := fmt.Sprintf("partition %d offset %d", r.Partition, r.Offset)
	if r.Hidden != "" {
		text += ", " + r.Hidden
	}
	if r.Removed {
		text += ", deleted"
	}
	return text
}

func headersText(headers []Header) string {
	var b strings.Builder
	for _, h := range headers {
		key := strconv.Quote(h.Key)
		fmt.Fprintf(&b, " {%s: %s}", key[1:len(key)-1], bytesText(h.Value))
	}
	return b.String()
}

func timeText(millis int64) string {
	return time.UnixMilli(millis).UTC().Format("2006-01-02T15:04:05.000Z07:00")
}

// maxShown is the length beyond which messages truncate a key or a value.
const maxShown = 80

func bytesText(v []byte) string {
	if v == nil {
		return "null"
	}
	head := string(v[:min(len(v), maxShown)])
	if strings.Contains(head, `"`) && strconv.CanBackquote(head) {
		return truncate("`"+head+"`", len(v))
	}
	return truncate(strconv.Quote(head), len(v))
}

func truncate(text string, size int) string {
	if len(text) <= maxShown {
		return text
	}
	return fmt.Sprintf("%s… (%d bytes)", strings.ToValidUTF8(text[:maxShown-10], ""), size)
}

// sameBytes is bytes.Equal, except that null differs from empty.
func sameBytes(a, b []byte) bool { return (a == nil) == (b == nil) && bytes.Equal(a, b) }

func sameHeader(a, b Header) bool { return a.Key == b.Key && sameBytes(a.Value, b.Value) }
