package dataplane

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// fetchSessions is a broker's cache of fetch sessions. It consists of the shards of package
// fetchsession, each with its own lock.
type fetchSessions struct {
	h      *Handler
	broker int32
	starts uint64        // the broker's earlier starts
	slots  int           // max.incremental.fetch.session.cache.slots when the broker started
	turn   atomic.Uint32 // counts the attempts to open a session, to choose the shard
	// shards are created on first use, because most brokers in a test never need one.
	shards [fetchsession.NumShards]concurrent.Pointer[sessionShard]
}

type sessionShard struct {
	mu       sync.Mutex
	cache    *fetchsession.Shard
	openings []*opening // they may open their sessions in any shard
	refused  []*opening // for each connection, the latest one that got no session
}

// openSession holds a session's lock and its pending changes. It is stored in
// fetchsession.Session.Holder.
type openSession struct {
	scope string // the prefix of its client's scope; it never changes

	mu     sync.Mutex
	s      *fetchsession.Session // nil until the response to the full fetch
	inbox  inbox
	spare  []*target // the inbox's next buffer
	waiter *fetchOp  // the waiting request, or nil
	waits  uint32    // the number of waits so far
	closed bool      // it has left the cache; its partitions are unwatched once no request waits

	evictOnOpen bool // the test evicted it before s was set

	disconnected <-chan struct{} // closed with the connection that used the session last
	used         uint64          // Handler.sessionUses at the start of its latest request
}

// shard returns a shard by its index, and creates it if needed.
func (f *fetchSessions) shard(i int) *sessionShard {
	if sh := concurrent.Load(&f.shards[i]); sh != nil {
		return sh
	}
	// No start may repeat the IDs of another, or a client would continue in another client's session.
	const spread = 0x9e3779b97f4a7c15 // keeps the next start apart from the next seed
	random := rand.New(rand.NewPCG(f.h.Seed^(f.h.Start*spread), f.starts<<40|uint64(f.broker)<<8|uint64(i)))
	concurrent.CompareAndSwap(&f.shards[i], nil, &sessionShard{cache: fetchsession.NewShard(i, f.slots, random)}) // another goroutine may win
	return concurrent.Load(&f.shards[i])
}

// eachShard calls fn for each existing shard in order, with the shard locked.
func (f *fetchSessions) eachShard(fn func(*sessionShard)) {
	for i := range f.shards {
		if sh := concurrent.Load(&f.shards[i]); sh != nil {
			sh.mu.Lock()
			fn(sh)
			sh.mu.Unlock()
		}
	}
}

// ResetSessions gives a starting broker an empty cache. Fetch sessions do not survive a restart.
func (h *Handler) ResetSessions(broker int32) {
	h.mu.Lock()
	next := maps.Clone(*concurrent.Load(&h.caches))
	old, cache := next[broker], &fetchSessions{h: h, broker: broker, slots: h.Meta.BrokerConfig(broker).FetchSessionSlots}
	if old != nil {
		cache.starts = old.starts + 1
	}
	next[broker] = cache
	concurrent.Store(&h.caches, &next)
	h.mu.Unlock()
	if old != nil {
		old.evictAll("the broker was started again")
	}
}

// cache returns a broker's fetch sessions, or nil for an unknown broker.
func (h *Handler) cache(broker int32) *fetchSessions { return (*concurrent.Load(&h.caches))[broker] }

// allCaches returns the caches in ascending order of broker ID.
func (h *Handler) allCaches() []*fetchSessions {
	return sorted.ValuesFunc(*concurrent.Load(&h.caches), func(a, b *fetchSessions) int {
		return cmp.Compare(a.broker, b.broker)
	})
}

// shardOf returns the shard of a session ID. It returns nil for an ID for which Kafka fails the
// request.
func (f *fetchSessions) shardOf(id int32) *sessionShard {
	i, ok := fetchsession.ShardOf(id)
	if !ok {
		return nil
	}
	return f.shard(i)
}

// close closes a session at its client's request. It returns false for an ID that fails the
// request.
func (f *fetchSessions) close(id int32, why string) bool {
	sh := f.shardOf(id)
	if sh == nil {
		return false
	}
	if id == fetchsession.NoSession {
		return true
	}
	sh.mu.Lock()
	s := sh.cache.Close(id)
	sh.mu.Unlock()
	f.removed(s, why)
	return true
}

// evict removes a session without its client's knowledge. It returns false if there is no such
// session.
func (f *fetchSessions) evict(id int32, why string) bool {
	sh := f.shardOf(id)
	if sh == nil {
		return false
	}
	sh.mu.Lock()
	s := sh.cache.Evict(id)
	sh.mu.Unlock()
	f.removed(s, why)
	return s != nil
}

func (f *fetchSessions) evictAll(why string) {
	var all []*fetchsession.Session
	f.eachShard(func(sh *sessionShard) {
		for _, s := range sh.cache.Sessions() {
			all = append(all, s)
			sh.cache.Evict(s.ID())
		}
	})
	for _, s := range all {
		f.removed(s, why)
	}
}

// removed cleans up after a session has left its shard. It unwatches the session's partitions,
// unless a request still waits on them. s may be nil.
func (f *fetchSessions) removed(s *fetchsession.Session, why string) {
	if s == nil {
		return
	}
	o := s.Holder.(*openSession)
	o.mu.Lock()
	o.closed = true
	if o.waiter == nil {
		o.unwatch()
	}
	o.mu.Unlock()
	f.record(journal.EventSessionGone, s, why)
}

// record adds an event about a session to the history.
func (f *fetchSessions) record(kind model.EventKind, s *fetchsession.Session, why string) {
	f.h.Journal.PostIn(s.Holder.(*openSession).scope, model.Event{
		Kind: kind, ClientID: s.ClientID(), Cause: fmt.Sprintf("broker %d, session %d: %s", f.broker, s.ID(), why),
	})
}

// addTo adds the shards' statistics to sum.
func (f *fetchSessions) addTo(sum *fetchsession.Stats) {
	f.eachShard(func(sh *sessionShard) { sh.cache.AddTo(sum) })
}

// unwatch unsubscribes all targets of a closed session. The caller holds o.mu.
func (o *openSession) unwatch() {
	for _, m := range o.s.Members() {
		unwatch(m)
	}
}

// unwatch unsubscribes the target of a session's partition.
func unwatch(m *fetchsession.Member) {
	if t, ok := m.Watch.(*target); ok {
		t.unwatch()
	}
}

// drain marks the changed partitions as due, and calls each, if set, for their targets. The caller
// holds o.mu.
func (o *openSession) drain(each func(*target)) {
	changed := o.inbox.take(o.spare)
	for _, t := range changed {
		if t.member == nil || t.member.Gone() {
			continue
		}
		o.s.Touch(t.member)
		if each != nil {
			each(t)
		}
	}
	o.spare = changed
}
