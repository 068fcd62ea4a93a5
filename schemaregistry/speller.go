package schemaregistry

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

// speller implements schemas.Speller for a payload that fits its schema.
type speller struct {
	schema  format.Schema
	payload []byte
	decoded *schemas.Decoded
}

func (s *speller) Readable() []byte {
	if p, ok := s.schema.(format.Presenter); ok {
		if text, err := p.Present(s.payload); err == nil { // It may exceed a limit.
			return text
		}
	}
	return s.decoded.JSON
}

func (s *speller) Comparable() ([]byte, error) {
	if c, ok := s.schema.(format.Comparer); ok {
		return c.Comparable(s.payload)
	}
	return s.decoded.JSON, nil
}

// message returns the message type that the payload selects within its schema. A Comparer needs
// none, because its spelling names the type.
func (s *speller) message() string {
	if _, ok := s.schema.(format.Comparer); ok {
		return ""
	}
	return s.decoded.Type
}

func (s *speller) Dialect() string {
	return fmt.Sprint(s.decoded.SchemaID, s.decoded.IsString(), s.message())
}

func (s *speller) Respell(text []byte, subset bool) ([]schemas.Spelling, error) {
	all, err := s.spellings(text, subset)
	if v, ok := s.schema.(format.Varier); ok && err == nil {
		if variant := v.Variant(text, s.payload); variant != nil {
			more, err := s.spellings(variant, subset)
			return append(all, more...), err
		}
	}
	return all, err
}

func (s *speller) spellings(text []byte, subset bool) (all []schemas.Spelling, err error) {
	add := func(text []byte, subset bool) {
		if !slices.ContainsFunc(all, func(s schemas.Spelling) bool { return bytes.Equal(s.JSON, text) && (s.Subset || !subset) }) {
			all = append(all, schemas.Spelling{JSON: text, Subset: subset})
		}
	}
	written, asString := s.written(text)
	comparer, isComparer := s.schema.(format.Comparer)
	respeller, isRespeller := s.schema.(format.Respeller)
	switch {
	case written != nil && !asString && !subset:
	case isComparer:
		var readings [][]byte
		readings, err = comparer.Readings(text)
		for _, reading := range readings {
			add(reading, subset)
		}
	case isRespeller:
		add(respeller.Respell(text, s.payload), subset)
	}
	if written != nil {
		add(written, false) // It lacks the fields that the text leaves unset with null.
	}
	if !isComparer || all == nil { // A record may break its JSON Schema.
		add(text, subset)
	}
	return all, err
}

func (s *speller) Check(text []byte, subset bool) error {
	if written, _ := s.written(text); written != nil {
		return nil
	}
	if !subset {
		_, err := s.schema.Encode(text, s.message(), format.NoLimit)
		return err
	}
	if c, ok := s.schema.(format.PartChecker); ok {
		return c.CheckPart(text, s.message())
	}
	return nil
}

// written returns the comparable form of text under the schema, or nil. Text that does not fit as JSON
// is taken for the content of a string.
func (s *speller) written(text []byte) (_ []byte, asString bool) {
	payload, err := s.schema.Encode(text, s.message(), format.NoLimit)
	if err != nil && (!isContainer(text) || (s.decoded.IsString() && hasOnlyStrings(s.schema))) {
		payload, err = encodeAsString(s.schema, s.message(), text, format.NoLimit)
		asString = err == nil
	}
	if err != nil {
		return nil, false
	}
	decode := s.schema.Decode
	if c, ok := s.schema.(format.Comparer); ok {
		decode = c.Comparable
	}
	if text, err = decode(payload); err != nil {
		return nil, false
	}
	return text, asString
}
