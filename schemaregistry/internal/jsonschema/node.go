package jsonschema

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// node is a schema, or one independent part of it. Confluent's server splits a schema in this way
// before it compares: {"type":"string","enum":["a"]} is an allOf of a string and an enum, and a
// list of types is an anyOf.
type node struct {
	kind string // a JSON type, a keyword such as "oneOf", or one of the constants below
	// source has the keywords from which the node was made. For a whole schema, it has all of them.
	source     *jsontree.Value
	hasDefault bool
	// connectBytes is set by "connect.type":"bytes", with which Kafka Connect may change the type.
	connectBytes bool

	branches []*node // of allOf, anyOf or oneOf, without duplicates
	single   bool    // only one branch was written
	implicit bool    // the branches are the parts of one schema
	inner    *node   // of $ref or not

	values  map[string]*jsontree.Value // of enum or const
	numbers map[string]*numeral        // by keyword
	pattern *jsontree.Value

	properties, dependentSchemas map[string]*node
	patterns                     []patternProperty // sorted
	required                     map[string]bool
	dependentNames               map[string]map[string]bool

	items  *node
	tuple  []*node
	unique bool

	// These apply to the properties of an object or to the items of an array. additional is nil for true.
	additional, unevaluated *node
}

const (
	anything   = "any value"
	nothing    = "no value"
	metaschema = "a metaschema"
)

// numeral is the value of a numeric keyword. Confluent's server compares bounds as floats.
type numeral struct {
	text    string
	rounded float64
}

type patternProperty struct {
	*pattern
	schema *node
}

// partFor returns the [keyword.part] that applies to a type.
func partFor(kind string) string {
	if kind == "integer" {
		return "number"
	}
	return kind
}

func (n *node) combines() bool { return n.kind == "allOf" || n.kind == "anyOf" || n.kind == "oneOf" }

// followed returns the target of a $ref, or n. Confluent's server follows only one $ref, so it finds
// no difference between two that each lead to another $ref.
func (n *node) followed() *node {
	if n.kind == "$ref" {
		return n.inner
	}
	return n
}

// hasOnlyStrings reports whether n allows nothing but strings and null. known has the results so far,
// because references can share a node or form a cycle.
func (n *node) hasOnlyStrings(known map[*node]bool) (only bool) {
	if only, ok := known[n]; ok {
		return only
	}
	known[n] = false
	isText := func(part *node) bool { return part.hasOnlyStrings(known) }
	switch n.kind {
	case "null", nothing:
		only = true
	case "string": // a keyword such as minLength has this kind too, but allows every other type
		only = n.source.Get("type") != nil
	case "enum", "const":
		only = true
		for _, v := range n.values {
			only = only && (v.Kind == jsontree.String || v.Kind == jsontree.Null)
		}
	case "$ref":
		only = isText(n.inner)
	case "allOf":
		only = slices.ContainsFunc(n.branches, isText)
	case "anyOf", "oneOf":
		only = !slices.ContainsFunc(n.branches, func(branch *node) bool { return !isText(branch) })
	}
	known[n] = only
	return only
}

// String describes n in findings.
func (n *node) String() string {
	if n.kind == "$ref" {
		return "a $ref to " + n.inner.kind
	}
	if !n.combines() {
		return n.kind
	}
	const limit = 8
	var kinds []string
	for _, b := range n.branches[:min(len(n.branches), limit)] {
		if b = b.followed(); b.kind == "string" && b.source.Get("type") == nil && b.source.Get("format") != nil {
			kinds = append(kinds, "format")
		} else {
			kinds = append(kinds, b.kind)
		}
	}
	if len(n.branches) > limit {
		kinds = append(kinds, "...")
	}
	return n.kind + "(" + strings.Join(kinds, ", ") + ")"
}
