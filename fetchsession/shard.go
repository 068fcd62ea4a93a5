package fetchsession

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

const (
	// NumShards is the number of shards in a session cache. It is not configurable in Kafka.
	NumShards = 8
	// MinAgeForEviction is how long a session must have existed, or been idle, before another can
	// evict it. A follower's session can evict a consumer's sooner. It is not configurable in
	// Kafka.
	MinAgeForEviction = 120 * time.Second

	minAgeMs = int64(MinAgeForEviction / time.Millisecond)
	idRange  = math.MaxInt32 / NumShards
)

// ShardOf returns the shard of a session ID. It returns false for IDs that map to no shard: the few
// highest ones and large negative ones. Kafka fails those requests with UNKNOWN_SERVER_ERROR. Other
// negative IDs map to shard 0.
func ShardOf(id int32) (int, bool) {
	i := int(id) / idRange // truncates towards 0
	return i, 0 <= i && i < NumShards
}

// ShardForTurn returns the shard in which a broker's n-th full request opens its session. Shards
// are used round-robin, and n starts at 0.
func ShardForTurn(n uint32) int { return int(n % NumShards) }

// Shard is one eighth of a broker's session cache. The caller must hold the shard's lock to call
// its methods.
type Shard struct {
	slots        int
	minID, endID int32 // session IDs are in [minID, endID)
	random       *rand.Rand
	sessions     map[int32]*Session

	partitions      int64 // sum of the sizes of all sessions
	evictions       int64
	forcedEvictions int64
	clients         map[string]*ClientStats
}

// NewShard returns shard number index (0 to 7) of a session cache. slots is the capacity of the
// whole cache (max.incremental.fetch.session.cache.slots) and must not be negative. Each shard gets
// an eighth of it, rounded down, so a cache with fewer than 8 slots holds no sessions. random
// generates the session IDs.
func NewShard(index, slots int, random *rand.Rand) *Shard {
	return &Shard{
		slots:    slots / NumShards,
		minID:    max(1, int32(index)*idRange),
		endID:    (int32(index) + 1) * idRange,
		random:   random,
		sessions: map[int32]*Session{},
		clients:  map[string]*ClientStats{},
	}
}

// Session returns the session with the given ID, or nil.
func (c *Shard) Session(id int32) *Session { return c.sessions[id] }

// Code is a Kafka error code from a session check.
type Code int16

// Error codes of session checks, named as in Kafka.
const (
	OK                       Code = Code(errcode.None)
	FetchSessionIDNotFound   Code = Code(errcode.FetchSessionIDNotFound)
	InvalidFetchSessionEpoch Code = Code(errcode.InvalidFetchSessionEpoch)
	FetchSessionTopicIDError Code = Code(errcode.FetchSessionTopicIDError)
)

// Use applies an incremental request to s, the result of [Shard.Session]. Unless s is nil, the
// caller must also hold its lock. Use checks, in order, that the session exists, that the epoch is
// the next one, and that the request identifies topics as the session does (by ID or by name). A
// failed check leaves the session unchanged.
//
// It then adds or updates the requested partitions, removes the forgotten ones and advances the
// epoch. It returns the removed members. If no member remains, the session closes, empty is true,
// and the caller treats the request as sessionless.
func (c *Shard) Use(s *Session, now time.Time, clientID string, epoch int32, byID bool, requested, forgotten []Partition) (removed []*Member, empty bool, code Code) {
	switch {
	case s == nil:
		return nil, false, c.countError(clientID, FetchSessionIDNotFound)
	case s.epoch != epoch:
		return nil, false, c.countError(clientID, InvalidFetchSessionEpoch)
	case s.byID != byID:
		return nil, false, c.countError(clientID, FetchSessionTopicIDError)
	}
	c.clientStats(clientID).Incremental++
	removed = s.apply(requested, forgotten)
	if s.count == 0 {
		c.remove(s)
		return removed, true, OK
	}
	c.markUsed(s, now)
	s.epoch = NextEpoch(s.epoch)
	return removed, false, OK
}

// Reject counts an error that the caller returns instead of calling Use, and makes it true. After
// InvalidFetchSessionEpoch the session expects the next epoch, as if a response had been lost. After another
// error it is closed, and Reject returns it. Unless s is nil, the caller must also hold its lock.
func (c *Shard) Reject(s *Session, clientID string, epoch int32, code Code) (closed *Session) {
	c.countError(clientID, code)
	switch {
	case s == nil:
	case code != InvalidFetchSessionEpoch:
		c.remove(s)
		return s
	case s.epoch == epoch:
		s.epoch = NextEpoch(epoch)
	}
	return nil
}

func (c *Shard) countError(clientID string, code Code) Code {
	switch stats := c.clientStats(clientID); code {
	case FetchSessionIDNotFound:
		stats.NotFound++
	case InvalidFetchSessionEpoch:
		stats.InvalidEpoch++
	case FetchSessionTopicIDError:
		stats.TopicIDMismatch++
	}
	return code
}

// CountFull counts a full response, with or without a session.
func (c *Shard) CountFull(clientID string) { c.clientStats(clientID).Full++ }

// CountOvertaken counts an INVALID_FETCH_SESSION_EPOCH response to a request for which
// [Session.Overtaken] is true.
func (c *Shard) CountOvertaken(clientID string) { c.clientStats(clientID).InvalidEpoch++ }

// Open opens a session for a full response with n partitions. It returns the new session, or nil if
// there is no room, and the session that it evicted, if any.
//
// setup, if not nil, may set Holder and call [Session.StartReading]. fill is then called for each
// member in response order. It must set the member's Partition, may set Watch, and returns the
// member's result. The session is added to the shard after these calls.
func (c *Shard) Open(now time.Time, clientID string, follower, byID bool, n int, setup func(*Session), fill func(i int, m *Member) Result) (opened, evicted *Session) {
	if len(c.sessions) >= c.slots {
		if evicted = c.evictionCandidate(follower, n, now); evicted == nil {
			return nil, nil
		}
		c.remove(evicted)
		c.evictions++
	}
	s := &Session{
		id: c.newID(), clientID: clientID, privileged: follower, byID: byID, created: now.UnixMilli(),
		epoch: NextEpoch(InitialEpoch), sorted: true, members: partitionMap[*Member]{expected: n},
	}
	if setup != nil {
		setup(s)
	}
	members := make([]Member, n)
	for i := range members {
		m := &members[i]
		r := fill(i, m)
		m.highWatermark, m.logStart = r.HighWatermark, r.LogStart
		s.add(m)
		if r.needsReread() {
			s.Touch(m)
		}
	}
	c.sessions[s.id] = s
	c.markUsed(s, now)
	return s, evicted
}

// Close closes and returns the session with the given ID. It returns nil if there is none.
func (c *Shard) Close(id int32) *Session {
	s := c.sessions[id]
	if s != nil {
		c.remove(s)
	}
	return s
}

// Evict is like Close, but counts as a forced eviction. It simulates a full cache: the client is
// not notified.
func (c *Shard) Evict(id int32) *Session {
	s := c.Close(id)
	if s != nil {
		c.forcedEvictions++
	}
	return s
}

// Sessions returns the shard's sessions, sorted by ID.
func (c *Shard) Sessions() []*Session {
	all := make([]*Session, 0, len(c.sessions))
	for _, s := range c.sessions {
		all = append(all, s)
	}
	slices.SortFunc(all, func(a, b *Session) int { return cmp.Compare(a.id, b.id) })
	return all
}

func (c *Shard) remove(s *Session) {
	delete(c.sessions, s.id)
	c.partitions -= int64(s.size)
	s.closed = true
}

func (c *Shard) markUsed(s *Session, now time.Time) {
	c.partitions += int64(s.count - s.size)
	s.lastUsed, s.size = now.UnixMilli(), s.count
}

func (c *Shard) newID() int32 {
	for {
		if id := c.minID + c.random.Int32N(c.endID-c.minID); c.sessions[id] == nil {
			return id
		}
	}
}
