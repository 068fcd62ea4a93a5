package avro

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// Language is Avro.
var Language = format.Language{Parse: parse, Names: names}

type schema struct {
	root       *node
	defined    map[string]*node // the named types of this text, by full name
	restated   map[*node]bool   // those that a reference defines too
	references []*schema
	faults     faults
	canonical  string
}

func parse(text string, references []format.Reference) (format.Schema, error) {
	s := &schema{}
	for _, r := range references {
		target, ok := r.Schema.(*schema)
		if !ok {
			return nil, fmt.Errorf("reference %q is not an Avro schema", r.Name)
		}
		s.references = append(s.references, target)
	}
	imported, err := s.importedTypes()
	if err != nil {
		return nil, err
	}
	if err := s.read(text, imported); err != nil {
		return nil, err
	}
	for i, r := range references {
		s.faults.inherit(r.Name, s.references[i].faults)
	}
	return s, nil
}

// read builds the types and the canonical text.
func (s *schema) read(text string, imported map[string]*node) (err error) {
	p := newParser(text, imported)
	if s.root, err = p.parse(); err != nil {
		return err
	}
	s.defined, s.faults = p.defined, p.faults
	if s.canonical = printType(s.root, canonicalForm, s.owns); len(s.canonical) > format.MaxSchemaBytes {
		s.canonical = printType(s.root, verbatimForm, s.owns) // Java's numbers can be longer.
	}
	if len(s.canonical) > format.MaxSchemaBytes {
		return fmt.Errorf("the canonical schema has %d bytes, and the limit is %d", len(s.canonical), format.MaxSchemaBytes)
	}
	if len(p.early) > 0 { // The definitions have moved, which can nest them too deeply.
		p = newParser(s.canonical, imported)
		if s.root, err = p.parse(); err != nil {
			return fmt.Errorf("with each type defined at its first use: %w", err)
		}
		s.defined = p.defined
	}
	if s.faults.other == nil {
		s.restated = p.restated
	}
	return nil
}

func (s *schema) owns(n *node) bool { return s.defined[n.name.full] == n }

// importedTypes returns the named types of all direct and indirect references. If several define
// a name, the nearest reference wins.
func (s *schema) importedTypes() (map[string]*node, error) {
	types, seen := map[string]*node{}, map[*schema]bool{}
	for queue := []*schema{s}; len(queue) > 0; queue = queue[1:] {
		for _, r := range queue[0].references {
			if seen[r] {
				continue
			}
			if seen[r] = true; len(seen) > format.MaxReferences {
				return nil, fmt.Errorf("the schema exceeds the limit of %d direct and indirect references", format.MaxReferences)
			}
			queue = append(queue, r)
			for name, n := range r.defined {
				if types[name] == nil {
					types[name] = n
				}
			}
		}
	}
	return types, nil
}

func names(text string) (needs, defines []string, err error) {
	p := newParser(text, nil)
	if _, err := p.read(); err != nil {
		return nil, nil, err
	}
	for _, use := range p.unknown() {
		needs = append(needs, use.name)
	}
	return needs, p.defines, nil
}

func (s *schema) Canonical() string { return s.canonical }

func (s *schema) Normalized() string { return printType(s.root, normalForm, s.owns) }

// Identity does not depend on the order of properties and aliases, or on whether the text repeats a
// definition from a reference. An integer differs from every number with a fraction or an exponent.
func (s *schema) Identity() string {
	return printType(s.root, identityForm, func(n *node) bool { return s.owns(n) && !s.restated[n] })
}

// Inlined returns the canonical text with the referenced types written out, as a serializer sends
// it that has generated its classes from several files. It defines each name once, at its first use.
func (s *schema) Inlined() string {
	return printType(s.root, canonicalForm, func(*node) bool { return true })
}

func (s *schema) HasOnlyStrings() bool {
	types := s.root.branches
	if s.root.kind != "union" {
		types = []*node{s.root}
	}
	return !slices.ContainsFunc(types, func(n *node) bool {
		return slices.ContainsFunc([]jsontree.Kind{jsontree.Bool, jsontree.Number, jsontree.Array, jsontree.Object}, n.accepts)
	})
}
