package avro

import (
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

var primitives = map[string]bool{
	"null": true, "boolean": true, "int": true, "long": true,
	"float": true, "double": true, "bytes": true, "string": true,
}

// node is an Avro type. All uses of a named type share one node.
type node struct {
	kind   string          // a primitive, "record", "enum", "fixed", "array", "map" or "union"
	source *jsontree.Value // the definition, which holds the attributes that only printing needs

	name    name   // of a record, enum or fixed
	aliases []name // likewise

	fields   []*field
	symbols  []string
	branches []*node
	// index finds a field or symbol by its name, and a branch by its label.
	index   map[string]int
	element *node // of an array or map
	size    int   // of a fixed

	logical          string // empty unless the logical type is valid for kind
	precision, scale int

	// shortNames finds a named branch without its namespace. It has -1 if several match.
	shortNames map[string]int
	// shapes counts the branches of a union that accept each kind of JSON value.
	shapes [jsontree.Object + 1]int
}

type field struct {
	name         string
	aliases      []string
	typ          *node
	defaultValue *jsontree.Value // nil if there is none
	defaultView  jsontree.View   // of defaultValue
	source       *jsontree.Value
}

type name struct{ space, short, full string }

// qualify resolves a name that was written in the namespace space.
func qualify(written, space string) name {
	if i := strings.LastIndexByte(written, '.'); i >= 0 {
		space, written = written[:i], written[i+1:]
	}
	if space == "" {
		return name{"", written, written}
	}
	return name{space, written, space + "." + written}
}

func (n *node) named() bool { return n.name.full != "" }

func (n *node) floating() bool { return n.kind == "float" || n.kind == "double" }

// label returns the key that Avro's JSON encoding uses for n as a branch of a union.
func (n *node) label() string {
	if n.named() {
		return n.name.full
	}
	return n.kind
}

// String describes n in messages.
func (n *node) String() string {
	switch {
	case n.named():
		return n.kind + " " + jsontree.Clip(n.name.full)
	case n.logical != "":
		return n.kind + " (" + n.logical + ")"
	case n.kind == "union":
		return "[" + listSome(len(n.branches), func(i int) string { return n.branches[i].label() }) + "]"
	}
	return n.kind
}

// listSome joins the first few of n names.
func listSome(n int, name func(int) string) string {
	const limit = 10
	var names []string
	for i := range min(n, limit) {
		names = append(names, jsontree.Clip(name(i)))
	}
	if n > limit {
		names = append(names, "and "+strconv.Itoa(n-limit)+" more")
	}
	return strings.Join(names, ", ")
}

// accepts reports whether some JSON values of the given kind are valid for n, which is no union.
func (n *node) accepts(kind jsontree.Kind) bool {
	switch n.kind {
	case "null":
		return kind == jsontree.Null
	case "boolean":
		return kind == jsontree.Bool
	case "int", "long":
		return kind == jsontree.Number || kind == jsontree.String && n.logical != ""
	case "float", "double":
		return kind == jsontree.Number || kind == jsontree.String
	case "array":
		return kind == jsontree.Array
	case "record", "map":
		return kind == jsontree.Object
	}
	return kind == jsontree.String || kind == jsontree.Number && n.logical == "decimal"
}
