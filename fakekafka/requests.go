package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// RequestQuery selects from the requests that clients have sent since the cluster started. An
// unknown API or broker, or an empty name, fails the test when the query runs.
type RequestQuery struct {
	k   *Cluster
	q   journal.RequestQuery
	err error // the first invalid argument
}

// Requests creates a query for requests of one API, or of all with [AnyAPI]. In a scope, it
// covers the connections that use the scope's names or belong to its processes.
func (k *Cluster) Requests(api API) *RequestQuery {
	q := &RequestQuery{k: k, q: journal.RequestQuery{Key: wire.Key(api), Scope: k.core.Prefix}}
	if api != AnyAPI && !knownAPI(api.String()) {
		q.setError("", unknownAPIError(api))
	}
	return q
}

// setError records the first invalid argument of the query.
func (q *RequestQuery) setError(call string, err error) {
	if q.err == nil {
		q.err = fmt.Errorf("%s%w", call, err)
	}
}

// validate reports the query's error, if it has one.
func (q *RequestQuery) validate() error {
	q.k.helper.Helper()
	if q.err == nil {
		return nil
	}
	return q.k.reportError(fmt.Sprintf(q.k.pick("Requests(%s)", "cannot count %s"), q.text()), q.err)
}

// From selects requests with this client ID or process name. In a scope, it may be short or full.
func (q *RequestQuery) From(client string) *RequestQuery {
	if client == "" {
		q.setError("From: ", errEmptyArgument)
	}
	q.q.Client = client
	return q
}

// Group selects the requests of this group's members, including FindCoordinator.
func (q *RequestQuery) Group(id string) *RequestQuery {
	if id == "" {
		q.setError("Group: ", errEmptyArgument)
	}
	q.q.Group = q.k.Name(id)
	return q
}

// Broker selects requests to this node ID.
func (q *RequestQuery) Broker(id int) *RequestQuery {
	if err := q.k.checkBroker(id); err != nil {
		q.setError("", err)
	}
	node := int32(id)
	q.q.Broker = &node
	return q
}

// Count returns the number of matching requests.
func (q *RequestQuery) Count() int {
	q.k.helper.Helper()
	if q.validate() != nil {
		return 0
	}
	return q.count()
}

func (q *RequestQuery) count() int {
	return q.k.embedded().Journal.RequestCounter(q.q)()
}

// Counted waits until at least n matching requests have arrived or ctx ends.
func (q *RequestQuery) Counted(ctx context.Context, n int) error {
	what := fmt.Sprintf("%s (%s)", count(n, "request"), q.text())
	switch {
	case q.err != nil:
		return fmt.Errorf("fakekafka: wanted %s: %w", what, q.err)
	case n < 0:
		return fmt.Errorf("fakekafka: wanted %s: must be at least 0", what)
	}
	countNow := q.k.embedded().Journal.RequestCounter(q.q)
	err := q.k.until(ctx, what, func() (bool, string) {
		have := countNow()
		return have >= n, fmt.Sprint(have)
	})
	if err == nil {
		return nil
	}
	if q.k.embedded().Faults.HasBacklog(q.q) { // the request may have been sent
		return q.k.explainBlocked(err)
	}
	return q.k.explainBlocked(fmt.Errorf("%w%s", err, q.missingHint()))
}

// missingHint says which clients have sent requests instead.
func (q *RequestQuery) missingHint() string {
	if q.q.Client == "" && q.q.Group == "" && q.q.Broker == nil {
		if n := q.count(); n == 0 {
			return "; no client sent any; " + q.k.embedded().Journal.Senders(q.q.Scope)
		}
		return ""
	}
	if client := q.q.Client; client != "" {
		if n, _ := q.k.embedded().Journal.Requests(journal.RequestQuery{Key: protocol.AnyKey, Client: client, VisibleTo: q.q.Scope}); n == 0 {
			return fmt.Sprintf("; client %q has sent nothing; %s", client, q.k.embedded().Journal.Senders(q.q.Scope))
		}
	}
	n, recent := q.k.embedded().Journal.Requests(journal.RequestQuery{Key: q.q.Key, Scope: q.q.Scope})
	if n == 0 {
		return "; no client sent any"
	}
	return fmt.Sprintf("; in total %d came, from %s", n, journal.ClientsOf(recent))
}

// AwaitCount waits until at least n matching requests have arrived. They may not have a response
// yet.
func (q *RequestQuery) AwaitCount(tb testing.TB, n int) {
	tb.Helper()
	q.k.await(tb, "", func(ctx context.Context) error { return q.Counted(ctx, n) })
}

var errEmptyArgument = errors.New("the argument is empty: pass a name, or leave it out")

func unknownAPIError(api API) error {
	if api == External {
		return errors.New("calls to other systems are not requests to a broker; only package explore acts on them")
	}
	return fmt.Errorf("there is no API %d: use one of this package's constants, such as %s, or AnyAPI", int16(api), Fetch)
}

// text describes the query for messages.
func (q *RequestQuery) text() string {
	what := "any API"
	if q.q.Key != protocol.AnyKey {
		what = API(q.q.Key).String()
	}
	if q.q.Client != "" {
		what += fmt.Sprintf(" from %q", q.q.Client)
	}
	if q.q.Group != "" {
		what += fmt.Sprintf(" for group %q", q.q.Group)
	}
	if q.q.Broker != nil {
		what += fmt.Sprintf(" to broker %d", *q.q.Broker)
	}
	return what
}

// RequestEntry is an entry in the request log. A name longer than 255 bytes is shortened to a
// prefix, its length and a hash. [RequestQuery.From] and [RequestQuery.Group] take the full name.
type RequestEntry struct {
	At      time.Time // wall-clock time of arrival
	API     API
	Version int16
	Client  string
	Broker  int
	Group   string // set for a group member's requests
}

// List returns the matching requests in order of arrival. It has at most the last 4096 of each
// connection; Count includes the older ones.
func (q *RequestQuery) List() []RequestEntry {
	q.k.helper.Helper()
	if q.validate() != nil {
		return nil
	}
	_, recent := q.k.embedded().Journal.Requests(q.q)
	list := make([]RequestEntry, len(recent))
	for i, e := range recent {
		list[i] = RequestEntry{e.At, API(e.Key), e.Version, e.Client, int(e.Broker), e.Group}
	}
	return list
}

// DropConnections closes all connections with this client ID and returns how many were open. The test
// fails at its end if no such client has sent a request. In a scope, it closes only the connections
// that have used the scope's names or belong to its processes, and the name may be short or full.
func (k *Cluster) DropConnections(client string) int {
	n := k.embedded().Servers.DropConnections(client, k.core.Prefix)
	k.settle()
	if n == 0 {
		call := fmt.Sprintf(k.pick("DropConnections(%q)", "dropping the connections of %q"), client)
		k.embedded().Faults.NoteIfUnknown(k.core.Prefix, call, client)
	}
	return n
}
