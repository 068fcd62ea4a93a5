package rest

import (
	"regexp"
	"slices"
	"strings"
)

// The registry stores the tags in a schema's text, but does not interpret them. It rejects only
// those requests whose result depends on them.

const anyTag = "*"

var errTags = unsupported("changes to tags; write them in the schema")

// tagDeclaration matches the property of Avro and JSON Schema, and the options of Protobuf.
var tagDeclaration = regexp.MustCompile(`"confluent:tags"|confluent\.\w+_meta\)(\.tags|[^;]*\btags:)`)

// mayHaveTags reports false if a schema's text has none of the tags.
func mayHaveTags(text string, tags ...string) bool {
	return slices.ContainsFunc(tags, func(tag string) bool {
		return tag == anyTag || tag != "" && strings.Contains(text, `"`+tag+`"`)
	}) && tagDeclaration.MatchString(text)
}
