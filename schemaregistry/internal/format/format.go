// Package format defines what the registry needs from a schema language. The packages avro,
// protobuf and jsonschema implement it.
package format

import (
	"errors"
	"math"
)

// The limits apply to every language. Input beyond them is rejected with an error that names the
// limit.
const (
	// MaxSchemaBytes limits the text of one schema.
	MaxSchemaBytes = 1 << 20
	// MaxDepth limits the nesting of a schema, and of a record that is encoded or decoded.
	MaxDepth = 100
	// MaxReferences limits the schemas that one schema refers to, directly or indirectly.
	MaxReferences = 1000
	// MaxFindings limits the result of [Schema.Incompatibilities].
	MaxFindings = 50
)

// MaxDecodedBytes returns the limit for the JSON form of a payload of n bytes. A short payload can
// declare billions of empty values.
func MaxDecodedBytes(n int) int { return 1<<20 + 100*n }

// NoLimit makes [Schema.Encode] return a payload of any size.
const NoLimit = math.MaxInt

// ErrTooLarge is the error of [Schema.Encode] for a payload that exceeds the caller's limit.
var ErrTooLarge = errors.New("the payload is too large")

// Schema is a parsed schema with its references. It is immutable and safe for concurrent use.
type Schema interface {
	// Canonical returns the text that the registry stores and returns. It does not depend on the
	// white space of the source, and parsing it again gives the same text.
	Canonical() string
	// Normalized is like Canonical, but also removes differences in order and spelling.
	Normalized() string
	// Incompatibilities returns the reasons why this schema cannot read data that was written with
	// writer, which is in the same language. The order is deterministic.
	Incompatibilities(writer Schema) []Finding
	// Decode converts a payload to JSON. The payload is what follows the schema ID in a record, so
	// for Protobuf it starts with the message indexes. Trailing bytes are an error.
	Decode(payload []byte) ([]byte, error)
	// Encode converts JSON to a payload, or returns an error that names the field that does not
	// fit. It accepts everything that Decode returns. For Protobuf, message is the full or short
	// name of the message type, or empty for the first one. Other languages ignore it.
	// It may stop with [ErrTooLarge] once the payload is certain to have more than limit bytes.
	Encode(document []byte, message string, limit int) ([]byte, error)
}

// Validator is a [Schema] with rules that apply only to a schema in a request. A stored schema may
// break them, so [Language.Parse] does not check them.
type Validator interface {
	// Validate returns the first broken rule. It checks default values only if defaults is true.
	Validate(defaults bool) error
}

// NameValidator is a [Schema] whose names must follow stricter rules when it is new.
type NameValidator interface {
	// ValidateNames returns an error for the first name or namespace that breaks them.
	ValidateNames() error
}

// Identifier is a [Schema] that has several canonical texts.
type Identifier interface {
	// Identity returns a text that is equal for all schemas that Confluent treats as one version of
	// a subject. Across subjects, only equal canonical texts share an ID.
	Identity() string
}

// Textual is a [Schema] whose documents can be strings.
type Textual interface {
	// HasOnlyStrings reports whether the schema is known to allow nothing but strings and null.
	HasOnlyStrings() bool
}

// Respeller is a [Schema] for which Encode accepts more spellings than Decode returns.
type Respeller interface {
	// Respell rewrites a JSON document in the spelling that Decode uses for a payload's type. The
	// document may lack fields, and none is added. Parts that do not fit stay as they are.
	Respell(document, payload []byte) []byte
}

// Varier is a [Schema] with a notation that Confluent's libraries do not all encode as Encode does.
type Varier interface {
	// Variant rewrites a JSON document for a payload's type, so that Encode gives their encoding. It
	// returns nil if the document has no such notation.
	Variant(document, payload []byte) []byte
}

// PartChecker is a [Schema] that can check an incomplete document.
type PartChecker interface {
	// CheckPart returns the error of Encode, except that the document may lack any field.
	CheckPart(document []byte, message string) error
}

// Presenter is a [Schema] with values that people cannot read in the result of Decode.
type Presenter interface {
	// Present is like Decode, but writes dates, times and decimals in their usual notation. Encode
	// accepts the result.
	Present(payload []byte) ([]byte, error)
}

// Ambiguous is a [Schema] whose payloads some writers encode in another way.
type Ambiguous interface {
	// Alternative is like Decode for that encoding. It returns nil if the payload does not fit it.
	Alternative(payload []byte) []byte
}

// Reference is a schema that another schema uses. It was parsed by the same package.
type Reference struct {
	// Name is the Avro full name, the import path or the target of a $ref.
	Name   string
	Schema Schema
}

// Finding is one broken compatibility rule.
type Finding struct {
	// Rule is the name that Confluent's registry uses, such as READER_FIELD_MISSING_DEFAULT_VALUE.
	Rule string
	// Path names the field, such as Order.lines.price.
	Path string
	// Detail explains the rule in one sentence. It calls the two schemas reader and writer.
	Detail string
}

// Language parses the schemas of one language. Its functions never read a file or the network.
type Language struct {
	// Parse parses a schema with its direct references. An error gives the line and column, or the
	// path within the schema if the text has no single faulty position.
	Parse func(text string, references []Reference) (Schema, error)
	// Names returns the reference names that a text needs, and for Avro the full names that it
	// defines. It omits standard imports. Loading from files uses it to connect schemas.
	Names func(text string) (needs, defines []string, err error)
}
