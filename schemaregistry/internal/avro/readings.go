package avro

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// This file implements format.Comparer.

// maxReadings limits the meanings of one incomplete document.
const maxReadings = 100

var (
	comparison = style{readable: true, labeled: true}

	errTooManyReadings = fmt.Errorf(`it fits the schema's unions in more than %d ways; name the branches, as in {"Name": {...}}`, maxReadings)
)

func (s *schema) Comparable(payload []byte) ([]byte, error) { return s.decode(payload, comparison) }

// mixed reports whether a union has several branches besides null.
func (n *node) mixed() bool { return len(n.branches)-n.shapes[jsontree.Null] > 1 }

// appendLabeled appends the value of a record or map in a mixed union, with the branch in the member
// "@type". Unlike a wrapper, this lets a subset leave the branch open.
func appendLabeled(dst []byte, branch *node, object []byte) []byte {
	dst = jsontree.AppendString(append(dst, `{"@type":`...), branch.label())
	if branch.kind == "map" { // Any text can be one of its keys.
		return append(append(append(dst, `,"map":`...), object...), '}')
	}
	if len(object) > len("{}") {
		dst = append(dst, ',')
	}
	return append(dst, object[1:]...)
}

// reader finds the readings of a document. After an error, its methods return none.
type reader struct {
	work  checker
	known map[attempt][][]byte
	err   error
}

func (s *schema) Readings(document []byte) ([][]byte, error) {
	v, err := jsontree.Read(string(document), maxDocumentDepth)
	if err != nil {
		return nil, nil // No record has such a value.
	}
	r := reader{work: newChecker(10 * len(document)), known: map[attempt][][]byte{}}
	if all := r.value(s.root, v); r.err == nil {
		return all, nil
	}
	return nil, r.err
}

// value returns the readings of v. The type n is nil for an unknown field.
func (r *reader) value(n *node, v jsontree.View) (all [][]byte) {
	switch {
	case r.err != nil:
	case n != nil && n.kind == "union" && v.Kind == jsontree.Object:
		key := attempt{union: n, offset: v.Offset}
		if all = r.known[key]; all == nil {
			all = r.union(n, v)
			r.known[key] = all
		}
	case n != nil && n.kind == "union":
		all = r.union(n, v)
	case n == nil || !n.accepts(v.Kind):
		all = unchanged(v)
	case v.Kind == jsontree.Array || v.Kind == jsontree.Object:
		all = r.container(n, v)
	default:
		text, _ := respell(n, v)
		all = [][]byte{text}
	}
	for _, text := range all {
		if r.err == nil {
			r.err = r.work.spend(1 + len(text)/16)
		}
	}
	return all
}

func unchanged(v jsontree.View) [][]byte { return [][]byte{v.Append(nil)} }

// respell rewrites a scalar of a kind that n accepts, and reports whether it fits.
func respell(n *node, v jsontree.View) (text []byte, fits bool) {
	switch value, err := readScalar(n, v, place{}); {
	case err != nil:
		return unchanged(v)[0], false
	case n.kind == "int" || n.kind == "long":
		return comparison.appendInteger(nil, n, value.integer), true
	case n.kind == "float":
		return appendFloat(nil, float32(value.float)), true
	case n.kind == "double":
		return appendFloat(nil, value.float), true
	case value.decimal != nil:
		return []byte(value.decimal.FloatString(n.scale)), true
	case n.kind == "bytes" || n.kind == "fixed":
		text, _ = appendBinary(nil, n, value.data) // Only a decimal can fail.
		return text, true
	}
	return unchanged(v)[0], true
}

// container combines the readings of the items or members of v.
func (r *reader) container(n *node, v jsontree.View) [][]byte {
	brackets := "{}"
	if v.Kind == jsontree.Array {
		brackets = "[]"
	}
	all := [][]byte{{brackets[0]}}
	add := func(key []byte, parts [][]byte) {
		if len(all)*len(parts) > maxReadings {
			r.err = errTooManyReadings
			return
		}
		var longer [][]byte
		for _, text := range all {
			if len(text) > 1 {
				text = append(text, ',')
			}
			for _, part := range parts {
				if len(parts) > 1 {
					text = slices.Clip(text)
				}
				longer = append(longer, append(append(text, key...), part...))
			}
		}
		all = longer
	}
	for _, item := range v.Items() {
		add(nil, r.value(n.element, item))
	}
	for _, m := range v.Members() {
		typ := n.element
		if i, ok := n.index[m.Key]; ok {
			typ = n.fields[i].typ
		}
		add(append(jsontree.AppendString(nil, m.Key), ':'), r.value(typ, m.Value))
	}
	for i := range all {
		all[i] = append(all[i], brackets[1])
	}
	return all
}

// union reads v as Avro's wrapper, and as a value without one.
func (r *reader) union(n *node, v jsontree.View) (all [][]byte) {
	if members := v.Members(); len(members) == 1 {
		if i := n.branchNamed(members[0].Key); i >= 0 {
			all = r.branch(n, i, members[0].Value)
		}
	}
	switch v.Kind {
	case jsontree.Object:
		all = append(all, r.object(n, v)...)
	case jsontree.Array:
		if i, ok := n.index["array"]; ok {
			all = r.branch(n, i, v)
		}
	default:
		if c := r.work.choose(n, v, place{}); c.err == nil {
			all = r.branch(n, c.branch, v)
		}
	}
	if len(all) > maxReadings {
		r.err = errTooManyReadings
	}
	if all == nil {
		return unchanged(v)
	}
	return all
}

// branch returns the readings of v as one branch of the union n, or none if it cannot be one.
func (r *reader) branch(n *node, i int, v jsontree.View) (all [][]byte) {
	var texts [][]byte
	switch b := n.branches[i]; {
	case !b.accepts(v.Kind):
	case v.Kind == jsontree.Array || v.Kind == jsontree.Object:
		texts = r.value(b, v)
	default:
		if text, fits := respell(b, v); fits {
			texts = [][]byte{text}
		}
	}
	for _, text := range texts { // They are copies, so wrap may change them.
		d := decoder{style: comparison, out: text, trial: newChecker(len(text))}
		d.wrap(n, i, 0, 0)
		all = append(all, d.out)
	}
	return all
}

// object reads an object without a wrapper as each branch that has all its members. If several
// records read it in the same way, the result leaves the branch open.
func (r *reader) object(n *node, v jsontree.View) (all [][]byte) {
	var candidates []int
	members := v.Members()
	for i, b := range n.branches {
		lacks := func(m jsontree.Entry) bool { _, ok := b.index[m.Key]; return !ok }
		if b.kind == "map" || b.kind == "record" && !slices.ContainsFunc(members, lacks) {
			candidates = append(candidates, i)
		}
	}
	if len(candidates) > 1 {
		first := r.value(n.branches[candidates[0]], v)
		if !slices.ContainsFunc(candidates, func(i int) bool {
			b := n.branches[i]
			return b.kind == "map" || !slices.EqualFunc(first, r.value(b, v), bytes.Equal)
		}) {
			return first
		}
	}
	if len(candidates) == 0 && !n.mixed() && len(members) > 1 {
		// An unknown field is no reason to report the others as different.
		if i := slices.IndexFunc(n.branches, func(b *node) bool { return b.kind == "record" }); i >= 0 {
			candidates = []int{i}
		}
	}
	for _, i := range candidates {
		all = append(all, r.branch(n, i, v)...)
	}
	return all
}
