// Package jsonschema implements JSON Schema for the schema registry. A schema has two forms.
//
// The library github.com/santhosh-tekuri/jsonschema compiles it to a program, which validates
// documents. This package resolves references for the library and limits its work.
//
// This package also loads it as a tree of nodes, like the one that Confluent's server builds. The tree
// decides whether a new schema is valid and whether two schemas are compatible. Confluent's verdicts
// depend on how a schema is written, which the program does not preserve.
package jsonschema

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// Language is JSON Schema. The default draft is 7.
var Language = format.Language{Parse: parse, Names: names}

type schema struct {
	*document
	canonical  string
	references []reference
	// targets has an entry for each link that leads to this schema or to a reference.
	targets map[*jsontree.Value]target
	program func() (*program, error)
	// tree returns a tree even with an error, because a stored schema must remain comparable.
	tree func() (*node, error)
}

type reference struct {
	name   string
	schema *schema
}

func parse(text string, references []format.Reference) (format.Schema, error) {
	d, err := readDocument(text)
	if err != nil {
		return nil, err
	}
	s := &schema{document: d, canonical: string(jsontree.Style{}.Append(nil, d.root))}
	for _, r := range references {
		target, ok := r.Schema.(*schema)
		if !ok {
			return nil, fmt.Errorf("reference %q is not a JSON Schema", r.Name)
		}
		s.references = append(s.references, reference{r.Name, target})
	}
	if err := s.connect(); err != nil {
		return nil, err
	}
	// The references have been checked before. Leaving out what they refer to keeps a long chain
	// of schemas cheap until one of them is used.
	p, err := compile(s, false)
	if err != nil {
		return nil, err
	}
	s.program = func() (*program, error) { return p, nil }
	if len(s.references) > 0 {
		s.program = sync.OnceValues(func() (*program, error) { return compile(s, true) })
	}
	s.tree = sync.OnceValues(s.load)
	return s, nil
}

func names(text string) (needs, defines []string, err error) {
	d, err := readDocument(text)
	if err != nil {
		return nil, nil, err
	}
	for _, l := range d.links {
		if d.isExternal(l) {
			needs = append(needs, l.name)
		}
	}
	slices.Sort(needs)
	if !strings.HasPrefix(d.base, scheme) { // it has an absolute $id
		defines = []string{d.base}
	}
	return slices.Compact(needs), defines, nil
}

func (s *schema) Canonical() string { return s.canonical }

func (s *schema) Normalized() string {
	return string(jsontree.Style{SortKeys: true}.Append(nil, s.root))
}

// Identity keeps the order of keys, because Confluent's server compares JSON Schemas as text.
func (s *schema) Identity() string {
	return string(jsontree.Style{Number: decimal}.Append(nil, s.root))
}

// decimal returns a text that is equal for two numbers if Confluent's server reads them as one. They
// must have the same digits and value: 1e-2 is 0.01, but not 0.010.
func decimal(number string) string {
	digits, exponent, _ := strings.Cut(strings.ToLower(number), "e")
	whole, fraction, _ := strings.Cut(digits, ".")
	power, _ := strconv.Atoi(exponent)
	digits = strings.TrimLeft(whole+fraction, "-0")
	if digits == "" {
		digits = "0"
	} else if whole[0] == '-' {
		digits = "-" + digits
	}
	if power -= len(fraction); power != 0 {
		digits += "e" + strconv.Itoa(power)
	}
	return digits
}

// Validate rejects what Confluent's server cannot load. That server checks neither default values
// nor the metaschema.
func (s *schema) Validate(bool) error {
	_, err := s.tree()
	return err
}

func (s *schema) HasOnlyStrings() bool {
	root, _ := s.tree()
	return root.hasOnlyStrings(map[*node]bool{})
}

// Decode does not validate the payload against the schema, because most producers do not either.
func (s *schema) Decode(payload []byte) ([]byte, error) {
	if err := jsontree.Validate(string(payload), format.MaxDepth); err != nil {
		return nil, err
	}
	return payload, nil
}

func (s *schema) Encode(document []byte, _ string, limit int) ([]byte, error) {
	v, err := jsontree.Read(string(document), format.MaxDepth)
	if err != nil {
		return nil, err
	}
	// The size comes first, because validation needs a Go value for each JSON value.
	payload := v.Append(make([]byte, 0, len(document)))
	if len(payload) > limit {
		return nil, format.ErrTooLarge
	}
	p, err := s.program()
	if err != nil {
		return nil, err
	}
	if err := p.validate(v, len(document)); err != nil {
		return nil, err
	}
	return payload, nil
}
