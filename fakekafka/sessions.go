package fakekafka

import (
	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/broker/dataplane"
)

// FetchSession is a snapshot of an incremental fetch session (KIP-227) and its broker.
type FetchSession = dataplane.FetchSession

// FetchSessionStats is a snapshot of Kafka's fetch session metrics and of each client's fetch
// results.
type FetchSessionStats = fetchsession.Stats

// FetchSessions inspects and evicts the fetch sessions of all brokers.
type FetchSessions struct{ k *Cluster }

// FetchSessions returns the handle of the fetch sessions.
func (k *Cluster) FetchSessions() *FetchSessions { return &FetchSessions{k} }

// List returns the open sessions, ordered by broker and ID. A session opens with the response to
// a client's first fetch, which may wait for records.
func (s *FetchSessions) List() []FetchSession { return s.k.embedded().Data.FetchSessions() }

// Stats returns the totals of all brokers. A client's NotFound and InvalidEpoch count
// FETCH_SESSION_ID_NOT_FOUND and INVALID_FETCH_SESSION_EPOCH responses.
func (s *FetchSessions) Stats() FetchSessionStats { return s.k.embedded().Data.FetchSessionStats() }

// Evict removes a session, as a full cache does. The client's next fetch gets
// FETCH_SESSION_ID_NOT_FOUND, and the client opens a new session.
func (s *FetchSessions) Evict(id int32) error {
	s.k.mark.Helper()
	return s.k.steered("Evict of a fetch session", s.k.embedded().Data.EvictFetchSession(id))
}

// EvictAll removes all sessions and returns their number.
func (s *FetchSessions) EvictAll() int { return s.k.embedded().Data.EvictAllFetchSessions() }
