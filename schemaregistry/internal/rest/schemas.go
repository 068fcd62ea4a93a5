package rest

import (
	"slices"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

// The values of the parameter format. Each supported one applies to one schema language.
const (
	resolved         = "resolved"          // Avro, with the referenced types written out
	serialized       = "serialized"        // Protobuf, as a descriptor
	ignoreExtensions = "ignore_extensions" // Protobuf, without extensions and custom options
	logical          = "logical"           // not supported
)

type protobufSchema interface {
	Serialized() string
	WithoutExtensions() string
}

// present returns an entry in the format that the request asks for.
func (s Server) present(req *request, e store.Entry, err error) (store.Entry, error) {
	if err == nil && mayHaveTags(e.Text, req.Values["findTags"]...) {
		return e, unsupported("the parameter findTags for a schema that has such tags; read them in the schema")
	}
	applies := e.Type == store.Avro && req.format == resolved ||
		e.Type == store.Protobuf && (req.format == serialized || req.format == ignoreExtensions)
	if err != nil || !applies {
		return e, err
	}
	parsed, err := s.Store.Parsed(e.ID)
	switch schema := parsed.(type) {
	case interface{ Inlined() string }:
		e.Text = schema.Inlined()
	case protobufSchema:
		if req.format == serialized {
			e.Text = schema.Serialized()
		} else {
			e.Text = schema.WithoutExtensions()
		}
	}
	return e, err
}

func (s Server) listTypes(*request) (any, error) { return s.Store.Types(), nil }

func (s Server) listSchemas(req *request) (any, error) {
	if req.Get("ruleType") != "" {
		return []store.Entry{}, nil // no schema has rules
	}
	return page(req, s.Store.Entries(req.prefix(), req.filter(), req.flag("latestOnly"))), nil
}

func (s Server) schemaByID(req *request) (any, error) {
	var result struct {
		store.Entry
		MaxID int `json:"maxId,omitempty"`
	}
	if req.flag("fetchMaxId") {
		result.MaxID = s.Store.MaxID()
	}
	e, err := s.Store.ByID(req.id)
	if named := req.Values["subject"]; len(named) > 0 {
		e, err = s.Store.ByIDIn(withoutDefaultContext(named[0]), req.id)
	}
	result.Entry, err = s.present(req, e, err)
	return result, err
}

func (s Server) textByID(req *request) (any, error) {
	e, err := s.Store.ByID(req.id)
	e, err = s.present(req, e, err)
	return plainText(e.Text), err
}

func (s Server) schemaByGUID(req *request) (any, error) {
	e, err := s.Store.ByGUID(req.guid)
	return s.present(req, e, err)
}

func (s Server) idsByGUID(req *request) (any, error) {
	type contextID struct {
		Context string `json:"context"`
		ID      int    `json:"id"`
	}
	var ids []contextID
	for _, id := range s.Store.IDs(req.guid) {
		ids = append(ids, contextID{".", id})
	}
	return page(req, ids), nil
}

// On Confluent, the parameter subject only selects the context of the ID. It does not filter the
// results of subjectsByID and versionsByID.

func (s Server) subjectsByID(req *request) (any, error) {
	uses, err := s.Store.Uses(req.id, req.filter())
	var names []string
	for _, e := range uses {
		names = append(names, e.Subject)
	}
	return page(req, slices.Compact(names)), err
}

func (s Server) versionsByID(req *request) (any, error) {
	type use struct {
		Subject string `json:"subject"`
		Version int    `json:"version"`
	}
	entries, err := s.Store.Uses(req.id, req.filter())
	var uses []use
	for _, e := range entries {
		uses = append(uses, use{e.Subject, e.Version})
	}
	return page(req, uses), err
}
