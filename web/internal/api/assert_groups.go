package api

import (
	"cmp"
	"errors"
	"math"
	"net/http"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// groupAssertions returns the waits and checks of a group, by their routes below the group's path.
func (s *server) groupAssertions() map[string]endpoint {
	type g = *fakekafka.Group
	return map[string]endpoint{
		"GET wait/stable":       s.onGroup(awaitStable, "members"),
		"GET wait/balanced":     s.onGroup(awaitBalanced, "topics"),
		"GET wait/lag":          s.onLag(g.AwaitLag, "max"),
		"GET check/lag":         s.onLag(g.RequireLag, "lag"),
		"GET wait/committed":    s.onOffset(g.AwaitCommitted),
		"GET check/committed":   s.onOffset(g.RequireCommitted),
		"GET wait/owner":        s.onOwner(g.AwaitOwner),
		"GET check/owner":       s.onOwner(g.RequireOwner),
		"POST wait/assignment":  s.onAssignment(g.AwaitAssignment),
		"POST check/assignment": s.onAssignment(g.RequireAssignment),

		"GET check/left":             s.onGroup(requireLeft, "member"),
		"GET wait/fetching":          s.onWhole(g.AwaitFetching),
		"GET check/balanced":         s.onWhole(g.RequireBalanced),
		"GET check/sticky":           s.onWhole(g.RequireSticky),
		"GET check/no-double-owner":  s.onWhole(g.RequireNoDoubleOwner),
		"GET check/nothing-skipped":  s.onWhole(g.RequireNothingSkipped),
		"GET check/safe-commits":     s.onWhole(g.RequireSafeCommits),
		"GET check/handled":          s.onWhole(g.RequireHandled),
		"GET check/handled-once":     s.onWhole(g.RequireHandledOnce),
		"GET check/nothing-archived": s.onWhole(g.RequireNothingArchived),

		"GET wait/acquired":        s.onOffsets(g.AwaitAcquired),
		"GET wait/acknowledged":    s.onOffsets(g.AwaitAcknowledged),
		"GET check/acknowledged":   s.onOffsets(g.RequireAcknowledged),
		"GET wait/archived":        s.onOffsets(g.AwaitArchived),
		"GET check/archived":       s.onOffsets(g.RequireArchived),
		"GET wait/delivery-count":  s.onDeliveryCount(g.AwaitDeliveryCount),
		"GET check/delivery-count": s.onDeliveryCount(g.RequireDeliveryCount),
	}
}

// onGroup returns an endpoint that responds with the group if an assertion passes. bind reads the
// assertion's arguments from the parameters.
func (s *server) onGroup(bind func(*fakekafka.Group, *query) assertion, parameters ...string) endpoint {
	parameters = append(parameters, "only", "timeout")
	return func(r *http.Request) (any, error) {
		g, q := s.k.Group(r.PathValue("group")), parseQuery(r, parameters...)
		if topics := q.topics("only"); topics != nil {
			g = g.Only(topics...)
		}
		if _, err := s.assert(r, q, bind(g, q)); err != nil {
			return nil, err
		}
		return s.describeGroup(g), nil
	}
}

func awaitStable(g *fakekafka.Group, q *query) assertion {
	members := int(q.natural("members", math.MaxInt32))
	return func(tb testing.TB) { g.AwaitStable(tb, members) }
}

func awaitBalanced(g *fakekafka.Group, q *query) assertion {
	topics := q.topics("topics")
	return func(tb testing.TB) { g.AwaitBalanced(tb, topics...) }
}

func requireLeft(g *fakekafka.Group, q *query) assertion {
	member := q.text("member")
	return func(tb testing.TB) { g.RequireLeft(tb, member) }
}

func (s *server) onWhole(method func(*fakekafka.Group, testing.TB)) endpoint {
	return s.onGroup(func(g *fakekafka.Group, _ *query) assertion {
		return func(tb testing.TB) { method(g, tb) }
	})
}

func (s *server) onLag(method func(*fakekafka.Group, testing.TB, int64), parameter string) endpoint {
	return s.onGroup(func(g *fakekafka.Group, q *query) assertion {
		lag := q.integer(parameter, 0, 0, math.MaxInt64)
		return func(tb testing.TB) { method(g, tb, lag) }
	}, parameter)
}

func (s *server) onOffset(method func(*fakekafka.Group, testing.TB, string, int32, int64)) endpoint {
	return s.onGroup(func(g *fakekafka.Group, q *query) assertion {
		topic, partition := q.partition()
		offset := q.natural("offset", math.MaxInt64)
		return func(tb testing.TB) { method(g, tb, topic, partition, offset) }
	}, "topic", "partition", "offset")
}

func (s *server) onOwner(method func(*fakekafka.Group, testing.TB, string, int32, string)) endpoint {
	return s.onGroup(func(g *fakekafka.Group, q *query) assertion {
		topic, partition := q.partition()
		member := q.text("member")
		return func(tb testing.TB) { method(g, tb, topic, partition, member) }
	}, "topic", "partition", "member")
}

func (s *server) onOffsets(method func(*fakekafka.Group, testing.TB, string, int32, ...int64)) endpoint {
	return s.onGroup(func(g *fakekafka.Group, q *query) assertion {
		topic, partition := q.partition()
		offsets := q.offsets()
		return func(tb testing.TB) { method(g, tb, topic, partition, offsets...) }
	}, "topic", "partition", "offsets")
}

func (s *server) onDeliveryCount(method func(*fakekafka.Group, testing.TB, string, int32, int64, int)) endpoint {
	return s.onGroup(func(g *fakekafka.Group, q *query) assertion {
		topic, partition := q.partition()
		offset, count := q.natural("offset", math.MaxInt64), int(q.natural("count", math.MaxInt32))
		return func(tb testing.TB) { method(g, tb, topic, partition, offset, count) }
	}, "topic", "partition", "offset", "count")
}

func (s *server) onAssignment(method func(*fakekafka.Group, testing.TB, fakekafka.Assignment)) endpoint {
	return func(r *http.Request) (any, error) {
		var body struct {
			Assignment fakekafka.Assignment `json:"assignment"`
		}
		if err := decode(r, &body); err != nil || body.Assignment == nil {
			return nil, cmp.Or(err, errors.New(`no assignment; send {"assignment": {"MEMBER": {"TOPIC": [0, 1]}}}`))
		}
		return s.onWhole(func(g *fakekafka.Group, tb testing.TB) { method(g, tb, body.Assignment) })(r)
	}
}

// markHandled takes the reports that check/handled and check/handled-once read.
func (s *server) markHandled(r *http.Request) (any, error) {
	var body struct {
		Topic     string `json:"topic"`
		Partition *int32 `json:"partition"`
		Offset    *int64 `json:"offset"`
	}
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if body.Topic == "" || len(body.Topic) > math.MaxInt16 || body.Partition == nil || body.Offset == nil {
		return nil, errors.New(`name the record, as in {"topic": "orders", "partition": 0, "offset": 7}`)
	}
	s.k.Group(r.PathValue("group")).MarkHandled(body.Topic, *body.Partition, *body.Offset)
	return nil, nil
}
