package store

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

// candidate is a schema from a request, in the form in which it would be stored.
type candidate struct {
	Schema
	parsed     format.Schema // of the request's text
	normalized bool
}

// canonicalize parses a schema from a request. It pins references to the latest version. With
// withDeleted, they may name soft-deleted versions.
func (s *Store) canonicalize(subject string, schema Schema, normalize, withDeleted bool) (candidate, error) {
	schema.Type = cmp.Or(schema.Type, Avro)
	normalize = normalize || s.effectiveConfig(subject).normalizes()
	parsed, err := s.parseNew(&schema, normalize, withDeleted)
	if err != nil {
		return candidate{}, invalidSchema(schema.Type, err)
	}
	text := parsed.Canonical()
	if normalize {
		text = parsed.Normalized()
	}
	// A stored text keeps its ID, even if another registry or release has printed it.
	if text != parsed.Canonical() || s.definitionOf(schema) == nil {
		schema.Text = text
	}
	return candidate{schema, parsed, normalize}, nil
}

func invalidSchema(schemaType string, err error) error {
	return Errorf(InvalidSchema, "Invalid schema of type %.40s: %v", schemaType, err)
}

// validate applies the rules that a stored schema may break.
func (c candidate) validate(defaults bool) error {
	if v, ok := c.parsed.(format.Validator); ok {
		if err := v.Validate(defaults); err != nil {
			return invalidSchema(c.Type, err)
		}
	}
	return nil
}

// validateNew also applies the rules that do not hold for a lookup.
func (s *Store) validateNew(c candidate) error {
	if len(c.Text) > format.MaxSchemaBytes {
		return invalidSchema(c.Type, errTooLarge)
	}
	// These are the rules of all releases of Confluent's registry.
	if err := c.validate(c.Type != Avro || c.normalized); err != nil {
		return err
	}
	if c.Type != Avro || s.lenientAvro {
		return nil
	}
	err := c.validate(true)
	if v, ok := c.parsed.(format.NameValidator); ok && err == nil {
		if err = v.ValidateNames(); err != nil {
			err = invalidSchema(c.Type, err)
		}
	}
	if err != nil {
		return Errorf(InvalidSchema, "%v. To accept it as Confluent's registry did before 8.0.5, use schemaregistry.AllowInvalidAvro() or -schema-allow-invalid-avro", err)
	}
	return nil
}

var errTooLarge = fmt.Errorf("the schema has more than %d MiB", format.MaxSchemaBytes>>20)

func (s *Store) parseNew(schema *Schema, normalize, withDeleted bool) (format.Schema, error) {
	switch {
	case strings.TrimSpace(schema.Text) == "":
		return nil, errors.New("the schema is empty")
	case len(schema.Text) > format.MaxSchemaBytes:
		return nil, errTooLarge
	case len(schema.References) > format.MaxReferences:
		return nil, errTooManyReferences
	}
	schema.References = slices.Clone(schema.References)
	for i := range schema.References {
		ref := &schema.References[i]
		ref.Subject = strings.TrimPrefix(ref.Subject, ":.:")
		v, err := s.find(ref.Subject, ref.Version, withDeleted)
		if err != nil {
			return nil, missingReference(*ref)
		}
		ref.Version = v.number
	}
	if normalize {
		schema.References = sortedReferences(schema.References)
	}
	parsed, _, err := s.parse(*schema)
	return parsed, err
}

func sortedReferences(references []schemas.Reference) []schemas.Reference {
	return slices.Compact(slices.SortedFunc(slices.Values(references), func(a, b schemas.Reference) int {
		return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Version, b.Version), cmp.Compare(a.Name, b.Name))
	}))
}
