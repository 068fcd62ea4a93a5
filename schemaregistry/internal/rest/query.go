package rest

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

// query holds the parameters that a route documents.
type query struct {
	url.Values
	offset, limit int
	format        string
}

// parseQuery keeps the parameters that have one of the names. Confluent ignores all others too.
func parseQuery(raw, names string) (q query, err error) {
	// Package url rejects a semicolon, which is an ordinary character for Confluent.
	all, err := url.ParseQuery(strings.ReplaceAll(raw, ";", "%3B"))
	if err != nil {
		return q, store.Errorf(http.StatusBadRequest, "The query is not valid: %v", err)
	}
	q.Values = url.Values{}
	for name := range strings.FieldsSeq(names) {
		q.Values[name] = all[name]
		if err := q.check(name, all.Get(name)); err != nil {
			return q, err
		}
	}
	return q, nil
}

// check validates one parameter, and parses it if it has a field.
func (q *query) check(name, value string) (err error) {
	if strings.TrimSpace(value) == "" {
		return nil
	}
	switch name {
	case "offset":
		q.offset, err = parseNumber(name, value)
	case "limit":
		q.limit, err = parseNumber(name, value)
	case "format":
		// Confluent ignores a format that it does not know.
		if q.format = strings.ToLower(value); q.format == logical {
			return unsupported("the format %q; the formats are %s for Avro, and %s and %s for Protobuf", logical, resolved, serialized, ignoreExtensions)
		}
	case "subject", "subjectPrefix":
		if strings.HasPrefix(withoutDefaultContext(value), ":.") {
			return store.ErrContexts
		}
	}
	return err
}

// parseNumber returns 0 for a negative number, which is the default of both offset and limit.
func parseNumber(name, value string) (int, error) {
	n, err := strconv.Atoi(value)
	if err != nil {
		return 0, store.Errorf(http.StatusBadRequest, "The parameter %s is not a number", name)
	}
	return max(n, 0), nil
}

// flag ignores case, because Python sends True. As on Confluent, every other value is false.
func (q query) flag(name string) bool { return strings.EqualFold(q.Get(name), "true") }

func (q query) filter() store.Filter {
	switch {
	case q.flag("deletedOnly"):
		return store.OnlyDeleted
	case q.flag("deleted"), q.flag("deletedAsNegative"):
		return store.WithDeleted
	}
	return store.Live
}

func (q query) prefix() string { return withoutDefaultContext(q.Get("subjectPrefix")) }

// withoutDefaultContext removes the default context or the wildcard for all from a subject.
func withoutDefaultContext(subject string) string {
	return strings.TrimPrefix(strings.TrimPrefix(subject, ":*:"), ":.:")
}

// page applies offset and limit. Its result is never nil, which JSON would spell null.
func page[T any](req *request, list []T) []T {
	list = list[min(req.offset, len(list)):]
	if req.limit > 0 {
		list = list[:min(req.limit, len(list))]
	}
	if list == nil {
		return []T{}
	}
	return list
}
