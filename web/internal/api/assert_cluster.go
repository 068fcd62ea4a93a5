package api

import (
	"cmp"
	"math"
	"net/http"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func (s *server) waitIdle(r *http.Request) (any, error) {
	_, err := s.assert(r, parseQuery(r, "timeout"), s.k.AwaitIdle)
	return object{}, err
}

func (s *server) waitSessionsReopened(r *http.Request) (any, error) {
	_, err := s.assert(r, parseQuery(r, "timeout"), s.k.FetchSessions().AwaitReopened)
	return object{}, err
}

func (s *server) waitTransaction(r *http.Request) (any, error) {
	q := parseQuery(r, "state", "timeout")
	q.text("state")
	state := q.choice("state", "Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort")
	_, err := s.assert(r, q, func(tb testing.TB) { s.k.Transaction(r.PathValue("transaction")).AwaitState(tb, state) })
	return object{}, err
}

func (s *server) waitRequests(r *http.Request) (any, error) {
	q := parseQuery(r, "api", "client", "group", "broker", "min", "timeout")
	api, err := fakekafka.ParseAPI(q.text("api"))
	n, broker := int(q.integer("min", 1, 0, math.MaxInt32)), q.integer("broker", -1, 0, math.MaxInt32)
	if err := cmp.Or(q.err, err); err != nil {
		return nil, err
	}
	requests := s.k.Requests(api)
	if client := q.Get("client"); client != "" {
		requests.From(client)
	}
	if group := q.Get("group"); group != "" {
		requests.Group(group)
	}
	if broker >= 0 {
		requests.Broker(int(broker))
	}
	if _, err := s.assert(r, q, func(tb testing.TB) { requests.AwaitCount(tb, n) }); err != nil {
		return nil, err
	}
	return object{"count": requests.Count()}, nil
}
