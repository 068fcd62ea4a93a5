package schemaregistry

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/partitionlog"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

// codec implements schemas.Registry, whose methods are not public.
type codec struct{ r *Registry }

func (c *codec) Decode(part schemas.Part, data []byte, headers []partitionlog.Header) *schemas.Decoded {
	if !part.Framed(data, headers) {
		return nil
	}
	id, payload, err := c.unframe(data, part.Header(headers))
	if err != nil {
		return &schemas.Decoded{Err: err}
	}
	d := &schemas.Decoded{SchemaID: id}
	schema, err := c.r.store.Parsed(id)
	if d.Err = err; err == nil {
		if d.JSON, err = schema.Decode(payload); err != nil {
			d.JSON, d.Err = nil, fmt.Errorf("it does not fit schema %d: %w", id, err)
		} else {
			d.Speller = &speller{schema, payload, d}
		}
	}
	if named, ok := schema.(interface{ TypeName([]byte) string }); ok {
		d.Type = named.TypeName(payload)
	}
	if ambiguous, ok := schema.(format.Ambiguous); ok {
		if text := ambiguous.Alternative(payload); !bytes.Equal(text, d.JSON) {
			d.Alternative = text
		}
	}
	return d
}

// unframe finds the schema ID in the header if there is one, and otherwise in the prefix. A header
// holds the byte 1 and a GUID, or the byte 0 and an ID. Protobuf's message indexes follow either.
func (c *codec) unframe(data, header []byte) (id int, payload []byte, err error) {
	const guidEnd = 1 + len(store.GUID{})
	switch {
	case header == nil:
		return int(binary.BigEndian.Uint32(data[1:])), data[schemas.PrefixLen:], nil
	case len(header) >= schemas.PrefixLen && header[0] == 0:
		return int(binary.BigEndian.Uint32(header[1:])), slices.Concat(header[schemas.PrefixLen:], data), nil
	case len(header) >= guidEnd && header[0] == 1:
		e, err := c.r.store.ByGUID(store.GUID(header[1:guidEnd]))
		return e.ID, slices.Concat(header[guidEnd:], data), err
	}
	return 0, nil, errors.New("its schema ID header is malformed")
}

var selectorParts = regexp.MustCompile(`(?s)^(.*?)(?:@(\d{1,9}))?(?:#([\w.]+))?$`)

func (c *codec) Encode(selector string, in schemas.Input, limit int) ([]byte, error) {
	encode, err := c.Resolve(selector)
	if err != nil {
		return nil, err
	}
	return encode(in, limit)
}

func (c *codec) Resolve(selector string) (schemas.EncodeFunc, error) {
	e, message, err := c.choose(selector)
	if err != nil {
		return nil, err
	}
	schema, err := c.r.store.Parsed(e.ID)
	if err != nil {
		return nil, err
	}
	return func(in schemas.Input, limit int) ([]byte, error) {
		return encodeFramed(&e, schema, message, in, limit)
	}, nil
}

// encodeFramed converts a key or a value to the wire format of one version of a subject.
func encodeFramed(e *store.Entry, schema format.Schema, message string, in schemas.Input, limit int) ([]byte, error) {
	payload, err := schema.Encode(in.Text, message, limit)
	if err != nil && !errors.Is(err, format.ErrTooLarge) {
		switch asString, stringErr := encodeAsString(schema, message, in.Text, limit); {
		case stringErr != nil && !errors.Is(stringErr, format.ErrTooLarge):
		case in.IsJSON:
			err = fmt.Errorf("%w; to write it as a string, put it in quotes", err)
		case isDocument(in.Text, schema):
			err = fmt.Errorf(`%w; text that looks like JSON is a string only with quotes of its own, as in "\"12\""`, err)
		default:
			payload, err = asString, stringErr
		}
	}
	if errors.Is(err, format.ErrTooLarge) || len(payload) > limit {
		return nil, schemas.ErrTooLarge
	}
	if err != nil {
		return nil, fmt.Errorf("it does not fit version %d of subject %q: %w", e.Version, e.Subject, err)
	}
	framed := make([]byte, 1, schemas.PrefixLen+len(payload))
	return append(binary.BigEndian.AppendUint32(framed, uint32(e.ID)), payload...), nil
}

// encodeAsString encodes text as the content of a string.
func encodeAsString(schema format.Schema, message string, text []byte, limit int) ([]byte, error) {
	if !utf8.Valid(text) {
		return nil, errors.New("the text is not UTF-8")
	}
	quoted, _ := json.Marshal(string(text))
	return schema.Encode(quoted, message, limit)
}

// isDocument reports whether text is meant as JSON. Text that looks like JSON is a document, perhaps a
// faulty one, unless the schema has only strings.
func isDocument(text []byte, schema format.Schema) bool {
	return (isContainer(text) || json.Valid(text)) && !hasOnlyStrings(schema)
}

func isContainer(text []byte) bool {
	text = bytes.TrimSpace(text)
	return len(text) > 0 && (text[0] == '{' || text[0] == '[')
}

func hasOnlyStrings(schema format.Schema) bool {
	textual, ok := schema.(format.Textual)
	return ok && textual.HasOnlyStrings()
}

// choose resolves SUBJECT[@VERSION][#MESSAGE]. A subject that has the whole text as its name wins.
func (c *codec) choose(selector string) (e store.Entry, message string, err error) {
	if e, err = c.r.store.Version(selector, store.Latest, false); err == nil {
		return e, "", nil
	}
	parts, number := selectorParts.FindStringSubmatch(selector), store.Latest
	if parts[2] != "" {
		number, _ = strconv.Atoi(parts[2]) // it has at most nine digits
	}
	subject := parts[1]
	if !c.Has(subject) {
		subject = c.r.subjectName(subject)
	}
	if e, err = c.r.store.Version(subject, number, false); err == nil && parts[3] != "" && e.Type != store.Protobuf {
		err = fmt.Errorf("subject %q has the type %s, so it has no message %s", subject, e.Type, parts[3])
	}
	return e, parts[3], err
}

func (c *codec) Has(subject string) bool {
	_, ok := c.Version(subject, store.Latest)
	return ok
}

func (c *codec) Version(subject string, version int) (schemas.Version, bool) {
	e, err := c.r.store.Version(subject, version, false)
	return schemas.Version{Number: e.Version, ID: e.ID, Type: e.Type, Text: e.Text, References: e.References}, err == nil
}

func (c *codec) Subjects() (subjects []schemas.Subject) {
	for _, e := range c.r.store.Entries("", store.Live, false) {
		if len(subjects) == 0 || subjects[len(subjects)-1].Name != e.Subject {
			config, _ := c.r.store.Config(e.Subject, true) // there is always one to inherit
			subjects = append(subjects, schemas.Subject{Name: e.Subject, Compatibility: string(config.Level)})
		}
		s := &subjects[len(subjects)-1]
		s.Type, s.Versions = e.Type, append(s.Versions, e.Version)
	}
	return subjects
}

func (c *codec) URL(process schemas.Process) string {
	if process == nil {
		return c.r.URL()
	}
	return c.r.URLFor(process.(*fakekafka.Process))
}
