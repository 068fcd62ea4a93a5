package api

import (
	"errors"
	"net/http"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/web/internal/browse"
)

// topicView returns the topic in the request's path, which need not exist, at the query's isolation
// level.
func (s *server) topicView(r *http.Request, q *query) *fakekafka.TopicHandle {
	t := s.k.Topic(r.PathValue("topic"))
	if q.readCommitted() {
		return t
	}
	return t.ReadUncommitted()
}

func (s *server) waitMatches(r *http.Request) (any, error) {
	var body expectationSpec
	want, err := body.read(r, s.core)
	if err != nil {
		return nil, err
	}
	q := parseQuery(r, "isolation", "truncate", "decoded", "timeout")
	t, format := s.topicView(r, q), q.recordFormat()
	var matched []*match.Record
	notes, err := s.assert(r, q, func(tb testing.TB) {
		if body.Count != nil {
			matched = s.core.Await(tb, t, *body.Count)
		} else {
			matched = s.core.Await(tb, t, want)
		}
	})
	registry := format.decoder(s.core.Registry())
	records := lazily(matched, func(r *match.Record) object { return format.convert(browse.Decode(r, registry)) })
	return object{"records": records, "notes": notes}, err
}

func (s *server) checkMatches(r *http.Request) (any, error) {
	var body expectationSpec
	want, err := body.read(r, s.core)
	if err != nil {
		return nil, err
	}
	if body.Count != nil {
		return nil, errors.New("only wait/matches takes count")
	}
	q := parseQuery(r, "isolation", "timeout")
	t := s.topicView(r, q)
	notes, err := s.assert(r, q, func(tb testing.TB) { t.RequireRecords(tb, want) })
	return object{"notes": notes}, err
}

func (s *server) checkNoMore(r *http.Request) (any, error) {
	q := parseQuery(r, "isolation", "timeout")
	notes, err := s.assert(r, q, s.topicView(r, q).RequireNoMore)
	return object{"notes": notes}, err
}
