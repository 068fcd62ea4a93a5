package avro

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// parser builds the types of one schema text, as Apache Avro 1.12 for Java does. It ignores a logical
// type that is invalid. It only records the faults that a stored schema may have.
type parser struct {
	text     string
	imported map[string]*node
	faults   faults

	defined   map[string]*node
	defines   []string         // the keys of defined, in order
	early     map[string]*node // the types that are used before their definitions
	earlyUses []earlyUse
	restated  map[*node]bool // definitions that a reference also has

	unfinished     map[*node]bool // the definitions that enclose the current position
	usesUnfinished bool           // the innermost one uses such a type, or one of early
	unrepeatable   map[*node]bool // usesUnfinished of each finished definition
	structures     map[*node]string

	unions   []*node
	defaults []fieldOf
	steps    int // spent on defaults
	// undefined and enclosing are types that the current default meets before they are complete.
	undefined, enclosing *node
}

func newParser(text string, imported map[string]*node) *parser {
	return &parser{
		text: text, imported: imported,
		defined: map[string]*node{}, early: map[string]*node{}, restated: map[*node]bool{},
		unfinished: map[*node]bool{}, unrepeatable: map[*node]bool{}, structures: map[*node]string{},
	}
}

// read builds the types, and leaves unknown names to the caller.
func (p *parser) read() (*node, error) {
	// A record in a union takes four levels of JSON.
	v, err := jsontree.ParseSchema(blankComments(p.text), 4*(format.MaxDepth+1))
	if err != nil {
		return nil, err
	}
	return p.node(v, "", 0)
}

func (p *parser) parse() (*node, error) {
	root, err := p.read()
	if err != nil {
		return nil, err
	}
	if unknown := p.unknown(); len(unknown) > 0 {
		return nil, p.unknownType(unknown[0])
	}
	for _, n := range p.unions {
		n.countShapes()
	}
	if len(p.early) > 0 {
		for _, f := range p.defaults {
			p.checkDefault(f)
		}
	}
	return root, nil
}

// blankComments replaces comments with spaces. Java's parser allows them, and .avsc files often
// start with a license.
func blankComments(text string) string {
	if !strings.Contains(text, "/") {
		return text
	}
	out, inString := []byte(text), false
	for i := 0; i < len(text); i++ {
		length := 0
		switch rest := text[i:]; {
		case inString && rest[0] == '\\':
			i++
		case rest[0] == '"':
			inString = !inString
		case inString:
		case strings.HasPrefix(rest, "//"):
			if length = strings.IndexAny(rest, "\r\n"); length < 0 {
				length = len(rest)
			}
		case strings.HasPrefix(rest, "/*"):
			end := strings.Index(rest[2:], "*/")
			if end < 0 {
				return string(out)
			}
			length = end + len("/**/")
		}
		for j := i; j < i+length; j++ {
			if out[j] != '\n' {
				out[j] = ' '
			}
		}
		i += max(length-1, 0)
	}
	return string(out)
}

func (p *parser) errorf(at *jsontree.Value, message string, args ...any) error {
	return jsontree.ErrorAt(p.text, at.Offset, fmt.Errorf(message, args...))
}

// attribute returns a required attribute of the object v, which is the definition of owner.
func (p *parser) attribute(v *jsontree.Value, owner, key string, kind jsontree.Kind) (*jsontree.Value, error) {
	a := v.Get(key)
	if a == nil {
		return nil, p.errorf(v, "the %s has no %q", owner, key)
	}
	if a.Kind != kind {
		want := map[jsontree.Kind]string{jsontree.String: "a string", jsontree.Array: "an array", jsontree.Number: "a number"}
		return nil, p.errorf(a, "%q of the %s must be %s, not %s", key, owner, want[kind], a.Describe())
	}
	return a, nil
}

// node parses a type within the namespace space and within depth records, arrays and maps.
func (p *parser) node(v *jsontree.Value, space string, depth int) (*node, error) {
	switch v.Kind {
	case jsontree.String:
		if primitives[v.Text] {
			return &node{kind: v.Text, source: v}, nil
		}
		return p.lookUp(v, space)
	case jsontree.Array:
		return p.union(v, space, depth)
	case jsontree.Object:
		return p.object(v, space, depth)
	}
	return nil, p.errorf(v, "a type must be a string, an object or an array, not %s", v.Describe())
}

func (p *parser) object(v *jsontree.Value, space string, depth int) (*node, error) {
	kind, err := p.attribute(v, "schema", "type", jsontree.String)
	if err != nil {
		return nil, err
	}
	n := &node{kind: kind.Text, source: v}
	switch n.kind {
	case "record", "error", "array", "map":
		if depth++; depth > format.MaxDepth {
			return nil, p.errorf(v, "%w", jsontree.ErrTooDeep)
		}
	}
	switch n.kind {
	case "record", "error":
		n.kind = "record"
		return p.define(n, space, func(n *node) error { return p.record(n, depth) })
	case "enum":
		return p.define(n, space, p.enum)
	case "fixed":
		return p.define(n, space, p.fixed)
	case "array", "map":
		element := v.Get(elementKey(n))
		if element == nil {
			return nil, p.errorf(v, "the %s has no %q", n.kind, elementKey(n))
		}
		n.element, err = p.node(element, space, depth)
	default:
		if !primitives[n.kind] {
			return p.lookUp(kind, space)
		}
	}
	n.readLogicalType()
	return n, err
}

func elementKey(n *node) string {
	if n.kind == "map" {
		return "values"
	}
	return "items"
}

func (p *parser) aliases(v *jsontree.Value, owner string) ([]string, error) {
	if v.Get("aliases") == nil {
		return nil, nil
	}
	list, err := p.attribute(v, owner, "aliases", jsontree.Array)
	if err != nil {
		return nil, err
	}
	var aliases []string
	for _, alias := range list.Items {
		if alias.Kind != jsontree.String {
			return nil, p.errorf(alias, "an alias must be a string, not %s", alias.Describe())
		}
		aliases = append(aliases, alias.Text)
	}
	return aliases, nil
}

func (p *parser) record(n *node, depth int) error {
	fields, err := p.attribute(n.source, "record", "fields", jsontree.Array)
	if err != nil {
		return err
	}
	n.index = make(map[string]int, len(fields.Items))
	for i, v := range fields.Items {
		f, err := p.field(v, n.name.space, depth)
		if err != nil {
			return err
		}
		if _, ok := n.index[f.name]; ok {
			return p.errorf(v, "%s has two fields named %s", n, jsontree.Quote(f.name))
		}
		n.index[f.name] = i
		n.fields = append(n.fields, f)
		if f.defaultValue != nil {
			p.defaults = append(p.defaults, fieldOf{f, n})
			p.checkDefault(fieldOf{f, n})
		}
	}
	return nil
}

func (p *parser) field(v *jsontree.Value, space string, depth int) (*field, error) {
	written, err := p.attribute(v, "field", "name", jsontree.String)
	if err != nil {
		return nil, err
	}
	if err := p.checkName(written, written.Text); err != nil {
		return nil, err
	}
	f := &field{name: written.Text, defaultValue: v.Get("default"), source: v}
	if f.defaultValue != nil {
		f.defaultView = f.defaultValue.View()
	}
	if v.Get("type") == nil {
		return nil, p.errorf(v, `field %s has no "type"`, jsontree.Quote(f.name))
	}
	if f.typ, err = p.node(v.Get("type"), space, depth); err != nil {
		return nil, err
	}
	if order := v.Get("order"); order != nil && !slices.Contains([]string{"ascending", "descending", "ignore"}, strings.ToLower(order.Text)) {
		return nil, p.errorf(order, "the order must be ascending, descending or ignore, not %s", order.Describe())
	}
	f.aliases, err = p.aliases(v, "field")
	return f, err
}

func (p *parser) enum(n *node) error {
	symbols, err := p.attribute(n.source, "enum", "symbols", jsontree.Array)
	if err != nil {
		return err
	}
	n.index = make(map[string]int, len(symbols.Items))
	for i, v := range symbols.Items {
		if v.Kind != jsontree.String {
			return p.errorf(v, "a symbol must be a string, not %s", v.Describe())
		}
		if err := p.checkName(v, v.Text); err != nil {
			return err
		}
		if _, ok := n.index[v.Text]; ok {
			return p.errorf(v, "%s has the symbol %s twice", n, v.Describe())
		}
		n.index[v.Text] = i
		n.symbols = append(n.symbols, v.Text)
	}
	if v := n.source.Get("default"); v.Is(jsontree.String) {
		if _, ok := n.index[v.Text]; !ok {
			return p.errorf(v, "the default %s is not a symbol of %s", v.Describe(), n)
		}
	}
	return nil
}

func (p *parser) fixed(n *node) error {
	size, err := p.attribute(n.source, "fixed", "size", jsontree.Number)
	if err != nil {
		return err
	}
	if n.size = naturalNumber(size); n.size < 0 {
		return p.errorf(size, "the size must be an integer from 0 to 2147483647, not %s", size.Describe())
	}
	return nil
}

// naturalNumber returns the value of v if it is a non-negative 32-bit integer, and otherwise -1.
func naturalNumber(v *jsontree.Value) int {
	if v.Is(jsontree.Number) {
		if n, err := strconv.ParseUint(v.Text, 10, 31); err == nil {
			return int(n)
		}
	}
	return -1
}

func (p *parser) union(v *jsontree.Value, space string, depth int) (*node, error) {
	n := &node{kind: "union", source: v, index: map[string]int{}, shortNames: map[string]int{}}
	for i, item := range v.Items {
		if item.Kind == jsontree.Array {
			return nil, p.errorf(item, "a union cannot directly contain a union")
		}
		branch, err := p.node(item, space, depth)
		if err != nil {
			return nil, err
		}
		if _, ok := n.index[branch.label()]; ok {
			return nil, p.errorf(item, "the union contains %s twice", jsontree.Quote(branch.label()))
		}
		n.index[branch.label()] = i
		n.branches = append(n.branches, branch)
		if _, ok := n.shortNames[branch.name.short]; ok {
			n.shortNames[branch.name.short] = -1
		} else if branch.named() {
			n.shortNames[branch.name.short] = i
		}
	}
	p.unions = append(p.unions, n)
	return n, nil
}

// countShapes completes a union once the kinds of all its branches are known.
func (n *node) countShapes() {
	for _, branch := range n.branches {
		for kind := range n.shapes {
			if branch.accepts(jsontree.Kind(kind)) {
				n.shapes[kind]++
			}
		}
	}
}
