package share

import (
	"context"
	"io"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// acquireModeStrict is share.acquire.mode=record_limit.
const acquireModeStrict = 1

// fetch is one ShareFetch request. Its methods require the session's lock.
type fetch struct {
	s       *session
	r       *transport.Request
	req     *kmsg.ShareFetchRequest
	results results

	budget       sharepartition.Request // what is left for the next partition
	failed       map[*target]bool       // these are not read again by this request
	served       []*target              // these have records in the response
	newError     bool
	unknownTopic bool
	topError     wire.Code
}

// shareFetch handles ShareFetch (key 78).
func (m *Manager) shareFetch(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.ShareFetchRequest)
	// A held request can outlast its client's timeout. It must not replace the session that the
	// client has opened since, because the end of a session can move the group's start offset.
	if req.ShareSessionEpoch == epochOpen && isGone(r.Peer.(*transport.Conn)) {
		return nil, io.EOF
	}
	s, code := m.fetchSession(r, req)
	if code == wire.ShareSessionLimitReached { // the delay keeps clients from retrying in a tight loop
		delay := min(time.Duration(req.MaxWaitMillis)*time.Millisecond, maxLimitDelay)
		return protocol.ErrorResponse(req, code), r.Sleep(context.Background(), transport.ForRecords, delay)
	}
	if s == nil {
		return protocol.ErrorResponse(req, code), nil
	}
	defer s.mu.Unlock()
	f := fetch{s: s, r: r, req: req, results: results{}, budget: sharepartition.Request{
		Member: s.member, MaxRecords: int(req.MaxRecords), Strict: req.ShareAcquireMode == acquireModeStrict, BatchSize: int(req.BatchSize),
		MaxBytes: int(min(req.MaxBytes, m.Meta.Values(r.NodeID).Int32("fetch.max.bytes"))), First: true,
	}}
	f.acknowledge()
	if req.ShareSessionEpoch == epochClose {
		s.close(closedByMember)
	} else if f.topError = s.update(req); f.topError == wire.None && f.hasRoom() {
		s.activity.Begin()
		err := f.poll()
		s.activity.End(m.Groups.Ledger().Now(), f.acquired(), req.MaxWaitMillis > 0)
		if err != nil {
			return nil, err
		}
	}
	// Kafka fails the whole request for a deleted topic. Acquired records must still reach the client.
	if f.unknownTopic && !f.acquired() {
		f.topError = wire.UnknownServerError
	}
	if f.topError != wire.None {
		return protocol.ErrorResponse(req, f.topError), nil
	}
	return f.results.response(s, r), nil
}

const maxLimitDelay = 5 * time.Second

func (m *Manager) fetchSession(r *transport.Request, req *kmsg.ShareFetchRequest) (*session, wire.Code) {
	key, valid := keyOf(r.NodeID, req.GroupID, req.MemberID)
	switch {
	case !valid, req.IsRenewAck && req.MinBytes|req.MaxBytes|req.MaxRecords|req.MaxWaitMillis != 0:
		return nil, wire.InvalidRequest
	case req.ShareSessionEpoch != epochOpen:
		return m.resume(key, req.ShareSessionEpoch)
	case protocol.Acknowledges(req):
		return nil, wire.InvalidRequest
	}
	return m.openSession(r, key)
}

func (f *fetch) acknowledge() {
	for _, topic := range f.req.Topics {
		for _, p := range topic.Partitions {
			if len(p.AcknowledgementBatches) > 0 {
				key := partitionKey{topic.TopicID, p.Partition}
				code, message := f.s.acknowledge(f.r, key, acksOf(p.AcknowledgementBatches), f.req.IsRenewAck)
				out := f.results.of(key)
				out.AcknowledgeErrorCode, out.AcknowledgeErrorMessage = int16(code), message
			}
		}
	}
}

func (f *fetch) hasRoom() bool  { return f.budget.MaxRecords > 0 && f.budget.MaxBytes > 0 }
func (f *fetch) acquired() bool { return !f.budget.First }

// mustRespond reports whether the request has an error that ends its wait. An error that repeats
// does so only if no other partition could have records.
func (f *fetch) mustRespond() bool {
	return f.topError != wire.None || f.newError || len(f.failed) >= len(f.s.targets)
}

// visitor reads a target whose share-partition and log are locked.
type visitor func(*target, metadata.Locked)

// visitQueued calls fn for each queued target that can be read, with its partitions locked.
func (f *fetch) visitQueued(fn visitor) {
	for n := f.s.queue.len(); n > 0 && (f.hasRoom() || f.s.unvisited); n-- {
		t := f.s.queue.pop()
		if f.s.targets[t.partitionKey] != t || f.failed[t] {
			continue
		}
		code := f.visit(t, fn)
		if code != wire.None || t.failure != wire.None || t.announce {
			f.results.of(t.partitionKey).ErrorCode = int16(code)
		}
		if code == wire.UnknownTopicID && f.s.m.Meta.Load().TopicByID(t.topicID) == nil {
			f.unknownTopic, f.newError = true, true
		}
		if code != wire.None {
			if f.failed == nil {
				f.failed = map[*target]bool{}
			}
			f.failed[t], f.newError = true, f.newError || code != t.failure
		}
		t.failure, t.announce = code, false
	}
	f.s.unvisited = false
}

func (f *fetch) visit(t *target, fn visitor) wire.Code {
	source, code := f.s.source(f.r, t.partitionKey)
	if code != wire.None && code != wire.InvalidRecordState { // a fault rule may fail only the acknowledgements
		return code
	}
	p, code := f.s.lock(source)
	if p == nil {
		return code
	}
	defer p.mu.Unlock()
	source.WithLock(func(l metadata.Locked) { code = f.visitLocked(l, p, t, fn) })
	return code
}

// visitLocked is the part of visit that needs the locks of p and its source.
func (f *fetch) visitLocked(l metadata.Locked, p *partition, t *target, fn visitor) wire.Code {
	if p.state == nil {
		if code := p.start(l.Log(), p.m.Clock.Now(), f.s); code != wire.None {
			if code != t.failure {
				p.post(f.s, journal.EventRejected, "share.auto.offset.reset="+concurrent.Load(&p.group.config).reset+" finds no offset to start at yet")
			}
			return code
		}
	}
	t.p, p.readers[t] = p, struct{}{}
	l.Watch(t)
	// Kafka loads each share-partition in the background, and responds as soon as one has records.
	// The others that this request has loaded get their turn in the next one.
	if !p.loaded && f.acquired() {
		t.Changed()
	} else {
		fn(t, l)
	}
	p.loaded = true
	p.m.Loop.Notify()
	return wire.None
}

func (f *fetch) acquire(t *target, l metadata.Locked) {
	p := t.p
	now := p.m.Clock.Now()
	got := p.state.Acquire(now, l.Log(), f.budget)
	p.noteLogStart(l.Log().LogStart())
	if got.Records == 0 {
		if f.acquired() && p.state.Readable(l.Log(), 1) > 0 { // it did not fit into this response
			t.Changed()
		}
		return
	}
	p.armTimer()
	p.sentTo = max(p.sentTo, got.Ranges[len(got.Ranges)-1].Last+1)
	l.NoteSent(p.sentTo)
	p.lastSent = ledger.Sent{Topic: p.source.Topic, Partition: p.source.Index, At: now, Client: f.s.client}
	l.ApplyCorruption(f.s.node, got.Batches)
	f.results.of(t.partitionKey).add(got)
	f.budget.MaxRecords -= int(min(got.Records, int64(f.budget.MaxRecords)))
	f.budget.MaxBytes -= got.Bytes
	f.budget.First = false
	f.served = append(f.served, t)
}
