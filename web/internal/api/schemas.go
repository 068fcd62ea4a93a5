package api

import (
	"errors"
	"fmt"
	"math"
	"net/http"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// Subjects are query parameters, because they often contain slashes.

func (s *server) listSubjects(*http.Request) (any, error) {
	registry := s.core.Registry()
	if registry == nil {
		return object{"subjects": []object{}}, nil
	}
	return object{"url": registry.URL(nil), "subjects": convert(registry.Subjects(), func(sub schemas.Subject) object {
		return object{"name": sub.Name, "type": sub.Type, "compatibility": sub.Compatibility, "versions": sub.Versions}
	})}, nil
}

func (s *server) getSchema(r *http.Request) (any, error) {
	q := parseQuery(r, "subject", "version")
	subject, number := q.Get("subject"), int(q.integer("version", schemas.Latest, 1, math.MaxInt32))
	registry := s.core.Registry()
	switch {
	case q.err != nil:
		return nil, q.err
	case subject == "":
		return nil, errors.New("the parameter subject is missing")
	case registry == nil:
		return nil, notFound(errors.New("there is no schema registry; start one with -schema-registry"))
	}
	v, ok := registry.Version(subject, number)
	if !ok {
		return nil, notFound(fmt.Errorf("subject %.200q has no such version", subject))
	}
	references := append([]schemas.Reference{}, v.References...)
	return object{"subject": subject, "version": v.Number, "id": v.ID, "type": v.Type, "schema": v.Text, "references": references}, nil
}

// subjectsOf returns the subjects under which a topic's records are encoded, by "key" and "value".
func (s *server) subjectsOf(topic string) map[schemas.Part]string {
	subjects := map[schemas.Part]string{}
	for _, part := range []schemas.Part{schemas.Key, schemas.Value} {
		if registry := s.core.Registry(); registry != nil && registry.Has(part.Subject(topic)) {
			subjects[part] = part.Subject(topic)
		}
	}
	return subjects
}
