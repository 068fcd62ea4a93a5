package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/broker/dataplane"
	"github.com/fakekafka/fakekafka/internal/check/wait"
)

// FetchSession is a snapshot of an incremental fetch session (KIP-227) and its broker.
type FetchSession struct {
	Broker int32 // the ID of the broker that has the session
	fetchsession.Info
}

// FetchSessionStats is a snapshot of Kafka's fetch session metrics and of each client's fetch
// results.
type FetchSessionStats = fetchsession.Stats

// FetchSessions inspects and evicts the fetch sessions of all brokers. In a scope, it covers the
// sessions that read one of the scope's topics or whose client ID comes from [Cluster.Name].
type FetchSessions struct{ k *Cluster }

// FetchSessions returns the handle of the fetch sessions.
func (k *Cluster) FetchSessions() *FetchSessions { return &FetchSessions{k} }

func (s *FetchSessions) covers(session dataplane.FetchSession) bool {
	return s.k.owns(session.ClientID) ||
		slices.ContainsFunc(session.Partitions, func(p fetchsession.MemberInfo) bool { return s.k.owns(p.Topic) })
}

// List returns the open sessions of the running brokers, ordered by broker and ID. A session opens
// with the response to a client's first fetch, which may wait for records.
func (s *FetchSessions) List() []FetchSession {
	var sessions []FetchSession
	for _, session := range s.k.embedded().Data.FetchSessions() {
		if s.covers(session) {
			sessions = append(sessions, FetchSession(session))
		}
	}
	return sessions
}

// Stats returns the totals of all brokers, even in a scope. A client's NotFound and InvalidEpoch
// count FETCH_SESSION_ID_NOT_FOUND and INVALID_FETCH_SESSION_EPOCH responses.
func (s *FetchSessions) Stats() FetchSessionStats { return s.k.embedded().Data.FetchSessionStats() }

// Evict removes a session, as a full cache does. The client's next fetch gets
// FETCH_SESSION_ID_NOT_FOUND, and the client opens a new session. A fetch that is already waiting
// still gets its records, so call [FetchSessions.AwaitReopened] before producing more.
func (s *FetchSessions) Evict(id int32) error {
	s.k.helper.Helper()
	var err error
	named := func(o dataplane.FetchSession) bool { return o.ID == id && s.covers(o) }
	if id == fetchsession.NoSession || s.k.evictions.Evict(s.k.embedded().Data, named) == 0 {
		var open []int32
		for _, o := range s.List() {
			open = append(open, o.ID)
		}
		err = fmt.Errorf("there is no fetch session %d; the open sessions are %v", id, open)
	}
	return s.k.reportError(s.k.pick("Evict of a fetch session", "cannot evict the fetch session"), err)
}

// EvictAll removes all sessions and returns their number. That includes a session whose first fetch
// is still waiting for records: the fetch gets its usual response, and the next one gets
// FETCH_SESSION_ID_NOT_FOUND. After [Group.AwaitFetching], it therefore reaches every member that
// uses sessions.
func (s *FetchSessions) EvictAll() int {
	defer s.k.settle()
	return s.k.evictions.Evict(s.k.embedded().Data, s.covers)
}

// Reopened is like [FetchSessions.AwaitReopened], but returns an error. The context bounds the wait.
func (s *FetchSessions) Reopened(ctx context.Context) error {
	const wanted = "every evicted fetch session reopened"
	data := s.k.embedded().Data
	if !s.k.evictions.Any() {
		return errors.New("fakekafka: wanted " + wanted + ", but no session was evicted: " +
			s.k.pick("call Evict or EvictAll once the client is fetching, as after AwaitFetching", "evict one once the client is fetching") +
			"; librdkafka, sarama and kafka-go use no sessions")
	}
	err := s.k.until(ctx, wanted, func() (bool, string) {
		var missing []string
		for _, o := range s.k.evictions.Unreplaced(data) {
			session := fmt.Sprintf("session %d of", o.ID)
			if o.ID == fetchsession.NoSession {
				session = "the session that it was opening at"
			}
			missing = append(missing, fmt.Sprintf("client %q has not replaced %s broker %d", o.ClientID, session, o.Broker))
		}
		return len(missing) == 0, strings.Join(few(missing, "sessions"), "; ")
	})
	if err != nil {
		return s.k.explainBlocked(err)
	}
	return nil
}

// AwaitReopened waits until the client of each session that Evict or EvictAll has removed has
// opened a new one, for at least one of the same partitions. Records that are produced afterwards
// are fetched in the new session. If the cache is full, the client's request for a session suffices.
//
// A client can also drop its session by itself, as in a rebalance. Only the client's NotFound in
// [FetchSessions.Stats] proves that it has got the error.
//
// It ignores a session that was out of use, if one that was in use was evicted with it. A session
// is out of use if its client has disconnected, or if each of its partitions was deleted, was taken
// from the client in a rebalance, or is now fetched by that client from another broker.
//
// It also passes for a client that no longer needs the broker: each partition of its session was deleted,
// is no longer assigned to its member, or is fetched from another broker. The client still needs a broker
// that has become the leader of another of its partitions. A client that has closed or has left its group
// since the eviction fails the wait.
//
// It fails at once if no session was evicted, as with clients that use none.
//
// It also fails if a client has paused all partitions of a session, because the client then has no
// reason to reopen it. In that case, List the sessions and Evict only the others.
func (s *FetchSessions) AwaitReopened(tb testing.TB) {
	tb.Helper()
	s.k.skipIfReal(tb)
	isReopening := func() bool { return s.k.evictions.IsReopening(s.k.embedded().Data) }
	s.k.awaitAbout(tb, wait.Subject{IsDelayed: isReopening}, s.Reopened)
}
