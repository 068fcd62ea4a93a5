package api

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// isForPage reports whether a request comes from the page or the command. With for=page, some routes
// take more parameters and return more fields. Those are not public API.
func isForPage(r *http.Request) bool { return r.URL.Query().Get("for") == "page" }

// pageRoutes are not public API either.
func (s *server) pageRoutes() map[string]endpoint {
	return map[string]endpoint{
		"GET /api/v1/page/expiring": s.unlessReset(s.expiring),
		"GET /api/v1/page/requests": s.unlessReset(s.faultableRequests),
	}
}

// expiring lists the records and offsets that retention can delete during a fast-forward. It
// cannot see the groups and the newest records of a stopped broker.
func (s *server) expiring(r *http.Request) (any, error) {
	q := parseQuery(r, "duration")
	d, err := parseDuration("duration", q.Get("duration"))
	if err != nil || q.err != nil {
		return nil, cmp.Or(q.err, err)
	}
	b, until := s.core.Embedded(), s.k.Now().Add(d)
	topics, groups := []object{}, []string{}
	records := b.Meta.ExpiringRecords(until)
	for _, name := range sorted.Keys(records) {
		if t := b.Meta.Load().Topic(name); t != nil && !t.Internal {
			topics = append(topics, object{"name": name, "records": records[name]})
		}
	}
	b.Loop.Inspect(func() { groups = append(groups, b.Groups.Expiring(until)...) })
	return object{"topics": topics, "groups": groups, "incomplete": len(s.stoppedBrokers()) > 0}, nil
}

// faultableRequests returns the errors that Kafka can return, by request.
func (s *server) faultableRequests(*http.Request) (any, error) {
	errors := map[string][]string{}
	for api := fakekafka.AnyAPI; api <= fakekafka.DeleteShareGroupOffsets; api++ {
		if codes := s.core.ErrorCodes(wire.Key(api)); codes != nil {
			errors[api.String()] = convert(codes, wire.Code.String)
		}
	}
	return errors, nil
}

// stoppedBrokers returns the IDs of the brokers that are not running.
func (s *server) stoppedBrokers() []int {
	stopped := slices.DeleteFunc(s.core.Brokers(), func(b core.Broker) bool { return b.Running })
	return convert(stopped, func(b core.Broker) int { return b.ID })
}
