package rest

import (
	"encoding/json"
	"errors"
	"net/http"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

// registration parses a body that holds a schema.
func (s Server) registration(req *request) (r store.Registration, err error) {
	var propagate *bool
	r.Normalize = req.flag("normalize")
	err = req.decode(members{
		"schema": text(&r.Text), "schemaType": text(&r.Type), "id": integer(&r.ID), "version": integer(&r.Version),
		"references": list(&r.References, reference), "metadata": metadata(&r.Metadata), "ruleSet": rejected(errRules),
		"schemaTagsToAdd": rejected(errTags), "schemaTagsToRemove": rejected(errTags), "propagateSchemaTags": boolean(&propagate),
	})
	if err == nil && propagate != nil && *propagate {
		if previous, missing := s.Store.Version(req.subject, store.Latest, false); missing == nil && mayHaveTags(previous.Text, anyTag) {
			err = errTags
		}
	}
	return r, err
}

func reference(into *schemas.Reference) decoder {
	return members{"name": text(&into.Name), "subject": text(&into.Subject), "version": integer(&into.Version)}.decode
}

func metadata(into **store.Metadata) decoder {
	return func(value json.RawMessage) error {
		m := new(store.Metadata)
		*into = m
		return members{"tags": dictionary(&m.Tags, texts), "properties": dictionary(&m.Properties, text), "sensitive": texts(&m.Sensitive)}.decode(value)
	}
}

func (s Server) register(req *request) (any, error) {
	r, err := s.registration(req)
	if err != nil {
		return nil, err
	}
	r.CheckRoom = s.checkRoom
	e, err := s.Store.Register(req.subject, r)
	return s.present(req, e, err)
}

func (s Server) lookup(req *request) (any, error) {
	r, err := s.registration(req)
	if err != nil {
		return nil, err
	}
	e, err := s.Store.Lookup(req.subject, r.Schema, r.Normalize, req.flag("deleted"))
	return s.present(req, e, err)
}

func (s Server) test(req *request) (any, error) {
	r, err := s.registration(req)
	if err != nil {
		return nil, err
	}
	messages, err := s.Store.Test(req.subject, req.version, r.Schema, r.Normalize)
	if e, ok := errors.AsType[*store.Error](err); ok && e.Code == store.InvalidSchema && req.flag("verbose") {
		messages, err = []string{e.Message}, nil
	}
	result := map[string]any{"is_compatible": len(messages) == 0}
	if req.flag("verbose") {
		result["messages"] = append([]string{}, messages...)
	}
	return result, err
}

func (s Server) listSubjects(req *request) (any, error) {
	return page(req, s.Store.Subjects(req.prefix(), req.filter())), nil
}

func (s Server) listVersions(req *request) (any, error) {
	numbers, err := s.Store.Versions(req.subject, req.filter(), req.flag("deletedAsNegative"))
	return page(req, numbers), err
}

func (s Server) version(req *request) (any, error) {
	e, err := s.Store.Version(req.subject, req.version, req.flag("deleted"))
	return s.present(req, e, err)
}

func (s Server) versionText(req *request) (any, error) {
	e, err := s.Store.Version(req.subject, req.version, req.flag("deleted"))
	e, err = s.present(req, e, err)
	return plainText(e.Text), err
}

func (s Server) versionByMetadata(req *request) (any, error) {
	keys, values := req.Values["key"], req.Values["value"]
	if len(keys) != len(values) {
		return nil, store.Errorf(http.StatusBadRequest, "Each parameter key needs a parameter value")
	}
	properties := map[string]string{}
	for i, key := range keys {
		properties[key] = values[i]
	}
	e, err := s.Store.WithProperties(req.subject, properties, req.flag("deleted"))
	return s.present(req, e, err)
}

func (s Server) referencedBy(req *request) (any, error) {
	ids, err := s.Store.ReferencedBy(req.subject, req.version, req.flag("deleted"))
	return page(req, ids), err
}

func (Server) modifyTags(*request) (any, error) { return nil, errTags }

func (s Server) deleteSubject(req *request) (any, error) {
	return s.Store.DeleteSubject(req.subject, req.flag("permanent"))
}

func (s Server) deleteVersion(req *request) (any, error) {
	return s.Store.DeleteVersion(req.subject, req.version, req.flag("permanent"))
}
