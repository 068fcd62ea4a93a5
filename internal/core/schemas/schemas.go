// Package schemas connects package schemaregistry to packages fakekafka, web and explore, so that
// they read and write encoded records without linking a schema library. Package core holds the registry of a
// cluster.
package schemas

import (
	"errors"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Topic is the name of the topic that holds a registry's state. A scope adds its prefix.
const Topic = "_schemas"

// Latest stands for a subject's newest version that is not deleted.
const Latest = -1

// StepPrefix starts the name of the step for a request to the registry.
const StepPrefix = "schema-registry "

// URLVariable is the environment variable from which child processes read the registry's URL.
const URLVariable = "SCHEMA_REGISTRY_URL"

// Registry is a running schema registry.
type Registry interface {
	// Decode decodes a key or a value. It returns nil if the data is not in the wire format.
	Decode(part Part, data []byte, headers []partitionlog.Header) *Decoded
	// Encode converts a key or a value to the wire format. The selector is SUBJECT[@VERSION][#MESSAGE].
	// A result beyond the limit, in bytes without the prefix, gives [ErrTooLarge].
	Encode(selector string, in Input, limit int) ([]byte, error)
	// Resolve returns Encode for the schema that a selector names now.
	Resolve(selector string) (EncodeFunc, error)
	// Has reports whether a subject has a version that is not deleted.
	Has(subject string) bool
	// Subjects returns the subjects that are not deleted, sorted by name.
	Subjects() []Subject
	// Version returns a version that is not deleted. The number may be [Latest].
	Version(subject string, version int) (Version, bool)
	// URL returns the URL for a process, or the common URL for nil.
	URL(Process) string
}

// EncodeFunc is [Registry.Encode] for one schema.
type EncodeFunc func(in Input, limit int) ([]byte, error)

// Input is a key or a value to encode.
type Input struct {
	Text []byte // nil for null
	// IsJSON is set if the user gave it as JSON. Other text may also be a string without its quotes.
	IsJSON bool
}

// ErrTooLarge is the error for a key or a value that exceeds the limit of [Registry.Encode].
var ErrTooLarge = errors.New("too large")

// Process is a *fakekafka.Process, which the packages below fakekafka cannot name.
type Process interface {
	Name() string
	Incarnation() int
}

// Decoded is a key or a value in the wire format.
type Decoded struct {
	SchemaID int     // 0 if a header names an unknown schema
	Type     string  // the full name of the Avro type or Protobuf message, if there is one
	JSON     []byte  // nil if Err is set
	Speller  Speller // likewise
	Err      error
	// Alternative is another reading in JSON, or nil. Avro bytes at the top of a schema have one if
	// they start with the length of their rest. It may be set together with Err.
	Alternative []byte
}

// Warning explains the alternative reading, or returns "" if there is none.
func (d *Decoded) Warning() string {
	const maxShown = 200
	if d.Alternative == nil {
		return ""
	}
	text := textfmt.Truncate(string(d.Alternative), maxShown)
	return "it may start with a length prefix, as from an older fakekafka or from confluent-kafka-go, and would then be " + text
}

// DecodeRecord decodes the key and the value of a record whose headers have a public type. The
// registry may be nil.
func DecodeRecord[H ~struct {
	Key   string
	Value []byte
}](registry Registry, key, value []byte, headers []H) (decodedKey, decodedValue *Decoded) {
	if registry == nil {
		return nil, nil
	}
	converted := make([]partitionlog.Header, len(headers))
	for i, h := range headers {
		converted[i] = partitionlog.Header(h)
	}
	return registry.Decode(Key, key, converted), registry.Decode(Value, value, converted)
}

// Subject summarizes a subject.
type Subject struct {
	Name          string
	Type          string // of the latest version
	Compatibility string // the level in effect
	Versions      []int
}

// Version is one version of a subject.
type Version struct {
	Number, ID int
	Type, Text string
	References []Reference
}

// Reference names the version that a schema imports.
type Reference struct {
	Name    string `json:"name"`
	Subject string `json:"subject"`
	Version int    `json:"version"`
}

// Log is the only partition of a registry's topic.
type Log interface {
	// Open creates the topic if it is missing, and makes it compacted.
	Open() error
	// Position identifies the topic's history and returns its end offset.
	Position() (Position, error)
	// Read returns the records from an offset on.
	Read(from int64) ([]partitionlog.Record, error)
	// Append writes records.
	Append([]partitionlog.Record) error
}

// Position is the end of a [Log].
type Position struct {
	// History changes when the topic is created again or truncated.
	History struct {
		TopicID     [16]byte
		Truncations int
	}
	End int64
}
