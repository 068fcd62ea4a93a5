package share

import (
	"math"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/fetchcap"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/sharepartition"
)

const (
	epochOpen  = 0
	epochClose = -1

	maxMemberID          = 36 // Kafka's limit
	maxSessionPartitions = 100_000
)

type sessionKey struct {
	node          int32
	group, member string
}

// session is the share session of one member on one broker.
type session struct {
	sessionKey
	m      *Manager
	g      *group
	client string
	conn   *transport.Conn // the connection that opened it
	queue  queue

	opened   ledger.Stamp
	activity ledger.Activity

	mu      sync.Mutex
	epoch   int32 // of the next request
	targets map[partitionKey]*target
	empties fetchcap.EmptyResponses
	closed  bool
	// unvisited makes the next fetch visit every queued target, even after its response is full.
	// A new partition thus gets its start offset at once.
	unvisited bool
}

func keyOf(node int32, group, member *string) (k sessionKey, valid bool) {
	if group == nil || member == nil || *member == "" || len(*member) > maxMemberID {
		return k, false
	}
	return sessionKey{node, *group, *member}, true
}

func (m *Manager) lookup(key sessionKey) *session {
	v, _ := m.sessions.Load(key)
	s, _ := v.(*session)
	return s
}

// resume finds the session of a request and advances its epoch. It returns the session locked.
func (m *Manager) resume(key sessionKey, epoch int32) (*session, wire.Code) {
	s := m.lookup(key)
	if s == nil {
		return nil, wire.ShareSessionNotFound
	}
	s.mu.Lock()
	code := wire.InvalidShareSessionEpoch
	if s.closed {
		code = wire.ShareSessionNotFound
	} else if epoch == s.epoch || epoch == epochClose {
		s.epoch = s.epoch%math.MaxInt32 + 1
		s.queue.signal() // a fetch that waits on another connection is now out of date
		return s, wire.None
	}
	s.mu.Unlock()
	return nil, code
}

// openSession starts a session and returns it locked. It replaces the member's previous session,
// whose records stay acquired.
func (m *Manager) openSession(r *transport.Request, key sessionKey) (*session, wire.Code) {
	s := &session{sessionKey: key, m: m, client: r.ClientID, conn: r.Peer.(*transport.Conn), epoch: 1, targets: map[partitionKey]*target{}}
	s.queue.wake, s.opened = transport.NewWaker(), m.Groups.Ledger().Now()
	var old *session
	m.Loop.Do(func() {
		if old = m.lookup(key); old == nil && m.perNode[key.node] >= m.Meta.Values(key.node).Int("group.share.max.share.sessions") {
			return
		}
		if s.g = m.ensureGroup(key.group); old == nil {
			m.perNode[key.node]++
			s.g.sessions[key.node]++
		}
		m.sessions.Store(key, s)
	})
	if s.g == nil {
		return nil, wire.ShareSessionLimitReached
	}
	if old != nil {
		old.mu.Lock()
		if isGone(old.conn) { // its goroutine has yet to notice
			old.release(disconnected)
		}
		old.detach()
		old.mu.Unlock()
	}
	m.bind(r.Session, s)
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return nil, wire.InvalidShareSessionEpoch
	}
	return s, wire.None
}

// mayBeAbandoned reports whether the session's next response may be discarded, because its member has
// joined the group again. franz-go then resets its sessions, but lets their fetches wait. Such a fetch
// would acquire the next record, which stays locked. Other clients keep their sessions. The next
// response ends the doubt for both.
func (s *session) mayBeAbandoned(joined ledger.Stamp) bool {
	return s.opened.Seq < joined.Seq && s.activity.EndedBefore(joined) && !s.activity.WaitsForApplication()
}

// isGone reports whether either side has closed a connection.
func isGone(conn *transport.Conn) bool { return !conn.IsOpen() || conn.Abandoned() }

// connSessions are the sessions that one connection has opened.
type connSessions struct{ list []*session }

// bind ends the session when its connection closes.
func (m *Manager) bind(conn *transport.Session, s *session) {
	own := transport.Slot[connSessions](conn)
	if own.list == nil {
		conn.OnClose(func() {
			for _, s := range own.list {
				s.disconnect()
			}
		})
	}
	own.list = append(slices.DeleteFunc(own.list, func(o *session) bool { return m.lookup(o.sessionKey) != o }), s)
}

const disconnected = "the member disconnected"

func (s *session) disconnect() {
	m := s.m
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.conn.BrokerRunning() { // its locks are lost with its leadership, so nothing is released
		s.detach()
	}
	s.close(disconnected)
	m.Loop.Post(func() { m.unloadIfIdle(s.group, s.node) })
}

// unloadIfIdle unloads a group's share-partitions from a broker on which it has no session left.
func (m *Manager) unloadIfIdle(id string, node int32) {
	if g := m.groups[id]; g != nil && g.sessions[node] == 0 {
		for _, p := range g.partitions {
			p.mu.Lock()
			if p.followLeader() == node {
				p.unload()
			}
			p.mu.Unlock()
		}
	}
}

// ExpireLocks releases the records of a supervised process, as if their locks had expired.
func (m *Manager) ExpireLocks(owner *transport.Owner) {
	for _, v := range m.sessions.Range {
		if s := v.(*session); s.conn.Owner == owner {
			s.mu.Lock()
			s.release("the test skipped the lock duration")
			s.mu.Unlock()
		}
	}
}

// release makes the member's records available. It requires s.mu.
func (s *session) release(why string) {
	for _, t := range s.sortedTargets() {
		if p := t.p; p != nil {
			p.mu.Lock()
			if p.followLeader() == s.node && p.state != nil {
				p.change(s, why, func() sharepartition.Update { return p.state.Release(s.member) })
			}
			p.mu.Unlock()
		}
	}
}

// close ends the session and releases its records. It requires s.mu.
func (s *session) close(why string) {
	s.release(why)
	s.detach()
	s.m.Loop.Post(func() {
		if s.m.sessions.CompareAndDelete(s.sessionKey, s) {
			s.m.perNode[s.node]--
			if s.g.sessions[s.node]--; s.g.sessions[s.node] == 0 {
				delete(s.g.sessions, s.node)
			}
			s.m.dropIfUnused(s.g)
		}
	})
}

func (s *session) detach() {
	for _, t := range s.targets {
		t.remove()
	}
	s.closed = true
	s.queue.signal()
}

// update adds and removes the partitions that a request lists. It requires s.mu.
func (s *session) update(req *kmsg.ShareFetchRequest) wire.Code {
	for _, topic := range req.Topics {
		for _, p := range topic.Partitions {
			key := partitionKey{topic.TopicID, p.Partition}
			if s.targets[key] != nil {
				continue
			}
			if len(s.targets) == maxSessionPartitions {
				return wire.InvalidRequest
			}
			s.targets[key] = &target{partitionKey: key, s: s, announce: true}
			s.targets[key].Changed()
			s.unvisited = true
		}
	}
	for _, topic := range req.ForgottenTopicsData {
		for _, index := range topic.Partitions {
			if t := s.targets[partitionKey{topic.TopicID, index}]; t != nil {
				t.remove()
			}
		}
	}
	return wire.None
}

// BreakSession makes the session of a ShareFetch or a ShareAcknowledge reject the request's repeats, as it
// would after an error.
func (m *Manager) BreakSession(r *transport.Request, code wire.Code) {
	var key sessionKey
	var epoch int32
	switch req := r.Body.(type) {
	case *kmsg.ShareFetchRequest:
		key, _ = keyOf(r.NodeID, req.GroupID, req.MemberID)
		epoch = req.ShareSessionEpoch
	case *kmsg.ShareAcknowledgeRequest:
		key, _ = keyOf(r.NodeID, req.GroupID, req.MemberID)
		epoch = req.ShareSessionEpoch
	}
	s, _ := m.resume(key, epoch) // the session now expects the next epoch
	if s == nil {
		return
	}
	defer s.mu.Unlock()
	if code == wire.ShareSessionNotFound {
		s.close("a fault rule has returned " + code.String())
	}
}

// SessionHas reports whether the session of a request has a partition. An empty topic or a negative
// partition matches any.
func (m *Manager) SessionHas(broker int32, req *kmsg.ShareFetchRequest, topic string, partition int32) bool {
	key, _ := keyOf(broker, req.GroupID, req.MemberID)
	s, snapshot := m.lookup(key), m.Meta.Load()
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for k := range s.targets {
		if (partition < 0 || k.index == partition) && snapshot.IsTopic("", k.topicID, topic) {
			return true
		}
	}
	return false
}

// SessionPartitions returns the partitions that an incremental fetch keeps in its session. isValid is
// false if the session would reject the request.
func (m *Manager) SessionPartitions(broker int32, req *kmsg.ShareFetchRequest) (kept []protocol.Resource, isValid bool) {
	key, _ := keyOf(broker, req.GroupID, req.MemberID)
	s := m.lookup(key)
	if s == nil {
		return nil, false
	}
	isForgotten := map[partitionKey]bool{}
	for _, topic := range req.ForgottenTopicsData {
		for _, index := range topic.Partitions {
			isForgotten[partitionKey{topic.TopicID, index}] = true
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for k := range s.targets {
		if !isForgotten[k] {
			kept = append(kept, protocol.Resource{OfTopic: true, ID: k.topicID, OfPartition: true, Partition: k.index})
		}
	}
	return kept, !s.closed && s.epoch == req.ShareSessionEpoch
}
