package dataplane

import (
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/broker/fetchcap"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// This file turns a Fetch request into a list of partitions, and their results into a response.
// fetch_read.go reads the logs, fetch_wait.go waits for records, and fetch_sessions.go stores the
// sessions.
//
// Fetch v5 adds log start offsets, v7 sessions (KIP-227), v9 the leader epoch check, v11 the
// preferred read replica (KIP-392), v12 diverging epochs, v13 topic IDs, v15 the replica state and
// v16 leader hints (KIP-951).

// fetchOp is a Fetch in flight. Each connection has one, and reuses its buffers.
type fetchOp struct {
	h         *Handler
	r         *transport.Request
	byID      bool // topics are given by ID (v13 and later)
	follower  bool // the replica ID is not negative
	replica   int32
	committed bool // a read_committed consumer
	// onlyLeader is set for followers and for consumers before v11, which may read only from the
	// leader.
	onlyLeader bool
	selector   bool // a replica selector may redirect the consumer
	rack       string
	reading    fetchsession.Reading
	maxWait    time.Duration
	minBytes   int64
	maxBytes   int

	sessions    *fetchSessions
	session     *openSession
	targets     []*target
	box         *inbox                // notified when targets change
	watches     bool                  // idle targets keep watching their partitions, for the session
	parts       []wire.FetchPartition // the response entry of each target
	results     []result
	bytes       int64 // the total size of the records read
	tried       int   // targets without an early error
	mustRespond bool  // an error or a redirect requires a response now

	latest   *openSession     // the session that the connection has used last, or nil
	activity *ledger.Activity // separate, because the ledger keeps it longer than the connection
	member   bool             // the connection has fetched for the owner of a partition
	empties  fetchcap.EmptyResponses
	spins    int // consecutive fetches that have neither waited nor returned records

	positioned bool // the request may have changed the result of a wait for fetching members

	// The state of a wait.
	wake      *transport.Waker
	timer     *time.Timer
	sum       int64
	waitID    uint32
	overtaken bool
	emptied   bool   // the overtaking request removed all partitions, which closed the session
	own       *inbox // replaces the session's inbox after this request is overtaken

	// Buffers that the next request reuses.
	list      []fetchsession.Partition
	targetBuf []target
	records   [][]byte
	spare     []*target
	order     []int
	included  []wire.FetchPartition
	topics    []wire.FetchTopic
	response  wire.FetchResponse
}

func (h *Handler) fetch(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.FetchRequest)
	f := h.newFetchOp(r, req)
	if faketime.Enabled {
		f.adaptToVirtualTime()
	}
	f.activity.Begin()
	defer f.finish()
	id, epoch := req.SessionID, req.SessionEpoch
	if r.Version < 7 {
		id, epoch = fetchsession.NoSession, fetchsession.FinalEpoch
	}
	f.sessions = h.cache(r.NodeID)
	kind := fetchsession.KindOf(epoch)
	if kind == fetchsession.Incremental {
		return f.incremental(req, id, epoch)
	}
	if !f.sessions.close(id, "closed by its client") {
		return protocol.ErrorResponse(r.Body, wire.UnknownServerError), nil
	}
	return f.full(req, kind)
}

func (h *Handler) newFetchOp(r *transport.Request, req *kmsg.FetchRequest) *fetchOp {
	f := transport.Slot[fetchOp](r.Session)
	f.h = h
	if f.activity == nil {
		f.activity = new(ledger.Activity)
	}
	replica := req.ReplicaID
	if r.Version >= 15 {
		replica = req.ReplicaState.ID
	}
	settings := h.Meta.Values(r.NodeID)
	clear(f.parts) // left from the previous request
	f.r, f.session, f.overtaken, f.emptied, f.own, f.bytes = r, nil, false, false, nil, 0
	f.byID, f.positioned = r.Version >= 13, false
	f.follower, f.replica = replica >= 0, replica
	f.committed = req.IsolationLevel == 1 && !f.follower
	f.onlyLeader = f.follower || r.Version < 11
	f.rack = req.Rack
	f.reading = fetchsession.Reading{Version: r.Version, Isolation: req.IsolationLevel, Rack: req.Rack, Replica: replica}
	f.selector = r.Version >= 11 && !f.follower && h.selectsReplicas(r.NodeID)
	f.maxWait = time.Duration(req.MaxWaitMillis) * time.Millisecond
	r.Session.ObserveFetch(req)
	f.maxBytes = int(min(req.MaxBytes, settings.Int32("fetch.max.bytes")))
	f.minBytes = min(int64(req.MinBytes), int64(f.maxBytes))
	return f
}

// finish drops the request's references, and keeps the buffers for reuse.
func (f *fetchOp) finish() {
	f.spins++
	if f.bytes > 0 {
		f.spins = 0
	}
	f.activity.End(f.h.Ledger.Now(), f.bytes > 0, f.maxWait > 0)
	f.r, f.sessions, f.session, f.own, f.box, f.included = nil, nil, nil, nil, nil, nil
	if len(f.targets) > 1024 { // do not keep the buffers of a large full fetch for the life of the connection
		f.list, f.targetBuf, f.targets, f.parts, f.results, f.order, f.spare = nil, nil, nil, nil, nil, nil, nil
	}
	clear(f.targets)
}

// partitions returns the request's partitions. It resolves known topic IDs to names.
func (f *fetchOp) partitions(req *kmsg.FetchRequest) []fetchsession.Partition {
	m := f.h.Meta.Load()
	n := 0
	for i := range req.Topics {
		n += len(req.Topics[i].Partitions)
	}
	list := f.list[:0]
	if cap(list) < n {
		list = make([]fetchsession.Partition, 0, n)
	}
	for i := range req.Topics {
		t := &req.Topics[i]
		name := t.Topic
		if f.byID {
			name = ""
			if known := m.TopicByID(t.TopicID); known != nil {
				name = known.Name
			}
		}
		for j := range t.Partitions {
			p := &t.Partitions[j]
			list = append(list, fetchsession.Partition{
				Topic: name, TopicID: t.TopicID, Partition: p.Partition,
				FetchOffset: p.FetchOffset, LogStartOffset: p.LogStartOffset, MaxBytes: p.PartitionMaxBytes,
				CurrentLeaderEpoch: p.CurrentLeaderEpoch, LastFetchedEpoch: p.LastFetchedEpoch,
			})
		}
	}
	f.list = list
	return list
}

func forgotten(req *kmsg.FetchRequest) []fetchsession.Partition {
	var list []fetchsession.Partition
	for i := range req.ForgottenTopics {
		t := &req.ForgottenTopics[i]
		for _, p := range t.Partitions {
			list = append(list, fetchsession.Partition{Topic: t.Topic, TopicID: t.TopicID, Partition: p})
		}
	}
	return list
}

// validIsolation reports whether an isolation level exists. An invalid level fails a request only
// if it has a partition to read, and only after the session's epoch has advanced.
func validIsolation(level int8) bool { return level == 0 || level == 1 }

// cachedPartitionBytes is about the memory that a partition of a session takes.
const cachedPartitionBytes = 350

// full serves a full fetch. Its response lists all requested partitions, and it may open a session.
func (f *fetchOp) full(req *kmsg.FetchRequest, kind fetchsession.Kind) (protocol.Response, error) {
	list := fetchsession.Merge(f.partitions(req), f.byID)
	f.latest = nil
	wantsSession := kind == fetchsession.Full
	if wantsSession && !f.h.Meta.Guard.MayCache(len(list)*cachedPartitionBytes) {
		kind = fetchsession.Sessionless // as when the cache is full
	}
	opening := &openSession{scope: f.r.Session.Scope(), disconnected: f.r.Peer.Done()}
	if kind == fetchsession.Full {
		opening.used = f.h.sessionUses.Add(1)
		defer f.announce(opening, list)()
	}
	f.box = &opening.inbox
	targets := f.targetBuf
	if f.watches = kind == fetchsession.Full; f.watches || cap(targets) < len(list) {
		// A new session takes over the targets, so that its first incremental request can skip the
		// idle partitions.
		targets = make([]target, len(list))
	}
	targets = targets[:len(list)]
	f.targets = slices.Grow(f.targets[:0], len(list))
	for i := range list {
		targets[i] = target{part: &list[i], inbox: f.box}
		f.targets = append(f.targets, &targets[i])
		f.start(&targets[i])
	}
	if !validIsolation(req.IsolationLevel) && f.hasValidTarget() {
		f.unwatch()
		return protocol.ErrorResponse(f.r.Body, wire.UnknownServerError), nil
	}
	f.readAll()
	f.activity.ListedAll()
	if f.positioned { // a new partition counts as fetched only now
		f.h.Loop.Notify()
	}
	if !f.ready() {
		if err := f.wait(); err != nil {
			f.unwatch()
			return nil, err
		}
		f.readAll()
		f.hideWithheld()
	}

	if !f.build(func(int) bool { return true }) {
		f.unwatch()
		return protocol.ErrorResponse(f.r.Body, wire.UnknownServerError), nil
	}
	id := fetchsession.NoSession
	if kind == fetchsession.Full {
		id = f.open(opening)
	} else {
		sh := f.sessions.shardOf(fetchsession.NoSession)
		sh.mu.Lock()
		sh.cache.CountFull(f.r.ClientID)
		sh.mu.Unlock()
	}
	if id == fetchsession.NoSession {
		if wantsSession {
			f.noteRefused(opening, list)
		}
		if f.watches {
			f.unwatch()
		}
		clear(targets)
		f.targetBuf = targets
	}
	if wantsSession {
		f.h.sessionUses.Add(1) // for Evictions: the session is open now, or was refused
	}
	return f.end(id), nil
}

// open opens a session for a full response, in the next shard in round-robin order. It returns the
// session's ID, or 0 if the shard is full.
func (f *fetchOp) open(o *openSession) int32 {
	sh := f.sessions.shard(fetchsession.ShardForTurn(f.sessions.turn.Add(1) - 1))
	fill := func(i int, m *fetchsession.Member) fetchsession.Result {
		at := f.order[i]
		t := f.targets[at]
		m.Partition, m.Watch = *t.part, t
		t.part, t.member = &m.Partition, m
		return f.result(at)
	}
	sh.mu.Lock()
	o.mu.Lock()
	sh.cache.CountFull(f.r.ClientID)
	opened, evicted := sh.cache.Open(f.h.Clock.Now(), f.r.ClientID, f.follower, f.byID, len(f.targets),
		func(s *fetchsession.Session) {
			s.Holder, o.s = o, s
			s.StartReading(f.reading)
		}, fill)
	evictedByTest := opened != nil && o.evictOnOpen
	if evictedByTest {
		sh.cache.Evict(opened.ID())
	}
	o.mu.Unlock()
	sh.mu.Unlock()
	f.sessions.removed(evicted, "evicted for another one")
	if opened == nil {
		return fetchsession.NoSession
	}
	f.latest = o
	f.sessions.record(journal.EventSessionOpened, opened, fmt.Sprintf("%d partitions", len(f.targets)))
	if evictedByTest {
		f.sessions.removed(opened, f.h.whyEvicted())
	}
	return opened.ID()
}

// result returns the outcome of reading target i, in the form that a session needs.
func (f *fetchOp) result(i int) fetchsession.Result {
	p := &f.parts[i]
	return fetchsession.Result{
		HighWatermark: p.HighWatermark, LogStart: p.LogStartOffset, Bytes: f.results[i].bytes,
		Error: p.ErrorCode != wire.None, Hint: redirects(p), Readable: f.results[i].readable,
	}
}

// unwatch unsubscribes the targets of a request that does not share them with a session.
func (f *fetchOp) unwatch() {
	for _, t := range f.targets {
		t.unwatch()
	}
}

// incremental serves an incremental fetch: it updates the session and reads its partitions.
func (f *fetchOp) incremental(req *kmsg.FetchRequest, id, epoch int32) (protocol.Response, error) {
	sh := f.sessions.shardOf(id)
	if sh == nil {
		return protocol.ErrorResponse(f.r.Body, wire.UnknownServerError), nil
	}
	named, left := f.partitions(req), forgotten(req)

	sh.mu.Lock()
	s := sh.cache.Session(id)
	var o *openSession
	var overtaken *fetchOp
	if s != nil {
		o = s.Holder.(*openSession)
		o.mu.Lock()
		if o.waiter != nil && s.Epoch() == epoch && s.ByTopicID() == f.byID {
			overtaken = o.waiter
			overtaken.overtake()
		}
	}
	gone, empty, code := sh.cache.Use(s, f.h.Clock.Now(), f.r.ClientID, epoch, f.byID, named, left)
	sh.mu.Unlock()

	if code != fetchsession.OK {
		if o != nil {
			o.mu.Unlock()
		}
		return f.sessionError(wire.Code(code), fetchsession.NoSession), nil
	}
	for _, m := range gone {
		f.recordForgotten(m)
		unwatch(m)
	}
	f.activity.RemovedAll()
	if empty {
		if overtaken != nil {
			overtaken.emptied = true
		}
		o.mu.Unlock()
		f.sessions.removed(s, "its client forgot the last partition")
		return f.full(req, fetchsession.Sessionless)
	}
	f.session, f.latest, f.box, f.watches = o, o, &o.inbox, true
	o.disconnected, o.used = f.r.Peer.Done(), f.h.sessionUses.Add(1)
	a, err := f.incrementalResponse(req)
	if o.closed && o.waiter == nil {
		o.unwatch()
	}
	o.mu.Unlock()
	if f.overtaken && !f.emptied && err == nil {
		sh.mu.Lock()
		sh.cache.CountOvertaken(f.r.ClientID)
		sh.mu.Unlock()
	}
	return a, err
}

// incrementalResponse reads the session's due partitions and builds the response. The caller holds
// the session's lock.
func (f *fetchOp) incrementalResponse(req *kmsg.FetchRequest) (protocol.Response, error) {
	o := f.session
	if !validIsolation(req.IsolationLevel) {
		o.s.TouchAll() // consider every partition, even those that are not due
		f.takeDue()
		for _, t := range f.targets {
			f.start(t)
		}
		if f.hasValidTarget() {
			return protocol.ErrorResponse(f.r.Body, wire.UnknownServerError), nil
		}
	}
	o.s.StartReading(f.reading)
	if f.maxBytes < 0 || f.r.ResourceError != nil || f.r.Access != nil && f.r.Access.Changed {
		o.s.TouchAll() // these errors can also affect partitions that are not due
	}
	f.takeDue()
	for _, t := range f.targets {
		f.start(t)
	}
	f.readAll()
	if !f.ready() {
		if err := f.wait(); err != nil {
			return nil, err
		}
		switch {
		case f.emptied: // the epoch is still valid, but no partition is left to list
			return f.sessionError(wire.None, o.s.ID()), nil
		case f.overtaken:
			return f.sessionError(wire.InvalidFetchSessionEpoch, o.s.ID()), nil
		}
		if f.r.ResourceError != nil { // it may have been set during the wait
			o.s.TouchAll()
		}
		f.takeDue()
		f.readAll()
	}

	if !f.build(func(i int) bool { return o.s.Answer(f.targets[i].member, f.result(i)) }) {
		o.s.TouchAll() // the client has not received what was read
		return protocol.ErrorResponse(f.r.Body, wire.UnknownServerError), nil
	}
	return f.end(o.s.ID()), nil
}

// hasValidTarget reports whether some target has no early error. start must have been called for
// all targets.
func (f *fetchOp) hasValidTarget() bool {
	return slices.ContainsFunc(f.targets, func(t *target) bool { return t.early == wire.None })
}

// takeDue sets the targets to the session's due partitions.
func (f *fetchOp) takeDue() {
	f.session.drain(nil)
	f.targets = f.targets[:0]
	for _, m := range f.session.s.Due() {
		f.targets = append(f.targets, f.targetOf(m))
	}
}

// sessionError returns a response without partitions.
func (f *fetchOp) sessionError(code wire.Code, session int32) protocol.Response {
	f.response = wire.FetchResponse{ErrorCode: code, SessionID: session}
	return &f.response
}

// build builds the response from the results for which include returns true. They keep their order,
// except that early errors come last. For a consumer, unknown topic IDs precede the other early
// errors, because Kafka finds them first. Adjacent partitions of a topic share one entry. If the
// request must fail, build returns false without calling include.
func (f *fetchOp) build(include func(i int) bool) bool {
	f.order = slices.Grow(f.order[:0], len(f.targets))
	for i, t := range f.targets {
		if t.early == wire.None {
			f.order = append(f.order, i)
		}
	}
	out := f.parts[:0] // filter in place, which works only if the order is unchanged
	if len(f.order) < len(f.targets) {
		out = make([]wire.FetchPartition, 0, len(f.parts))
		for i, t := range f.targets {
			if t.early != wire.None && (t.early == wire.UnknownTopicID || f.follower) {
				f.order = append(f.order, i)
			}
		}
		for i, t := range f.targets {
			if t.early != wire.None && t.early != wire.UnknownTopicID && !f.follower {
				f.order = append(f.order, i)
			}
		}
	}
	if f.failsOnZeroID() {
		return false
	}
	f.response = wire.FetchResponse{}
	f.topics = f.topics[:0]
	for _, i := range f.order {
		if !include(i) {
			continue
		}
		out = append(out, f.parts[i])
		at, part := len(out)-1, f.targets[i].part
		if n := len(f.topics); n > 0 {
			last := &f.topics[n-1]
			if f.byID && last.TopicID == part.TopicID || !f.byID && last.Topic == part.Topic {
				last.Partitions = out[at-len(last.Partitions) : at+1]
				continue
			}
		}
		f.topics = append(f.topics, wire.FetchTopic{Topic: part.Topic, TopicID: part.TopicID, Partitions: out[at : at+1]})
	}
	f.included = out
	return true
}

// failsOnZeroID reports whether the request fails because of a zero topic ID. Kafka compares each
// partition's topic with the previous one. If that has the zero ID, it compares names, which such a
// request lacks. So a partition with the zero ID can only be the last in a response.
func (f *fetchOp) failsOnZeroID() bool {
	if !f.byID {
		return false
	}
	for n := len(f.order) - 1; n >= 0 && f.targets[f.order[n]].early != wire.None; n-- { // the zero ID is always an early error
		if n < len(f.order)-1 && f.targets[f.order[n]].part.TopicID == [16]byte{} {
			return true
		}
	}
	return false
}

// end completes the response.
func (f *fetchOp) end(session int32) protocol.Response {
	if f.r.Version < 12 { // a session can keep an epoch from a v12 request, and Kafka fails to encode the result
		for i := range f.included {
			if f.included[i].DivergingEpoch != (wire.EpochEndOffset{Epoch: -1, EndOffset: -1}) {
				return protocol.ErrorResponse(f.r.Body, wire.UnsupportedVersion)
			}
		}
	}
	f.empties.Observe(f.bytes > 0)
	f.response.SessionID = session
	f.response.Topics = f.topics
	if f.r.Version >= 16 && !f.follower { // a follower knows the brokers
		var nodes hintedNodes
		m := f.h.Meta.Load()
		for i := range f.included {
			if id := f.included[i].CurrentLeader.LeaderID; id >= 0 {
				nodes.add(m, id)
			}
		}
		for _, n := range nodes {
			host, port := f.r.BrokerAddr(n)
			f.response.NodeEndpoints = append(f.response.NodeEndpoints, wire.FetchNode{NodeID: n.ID, Host: host, Port: port, Rack: n.Rack})
		}
	}
	return &f.response
}
