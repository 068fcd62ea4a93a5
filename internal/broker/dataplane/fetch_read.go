package dataplane

import (
	"fmt"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// target is a partition that a fetch or a fetch session reads.
type target struct {
	part   *fetchsession.Partition
	member *fetchsession.Member // nil outside a session
	early  wire.Code            // an error found before reading any log; final for this request
	p      *metadata.Partition  // as last resolved; it may have been deleted since

	inbox *inbox // notified when p changes
	metadata.WatchSlot

	begin     partitionlog.Position // where the last read began
	counted   int64                 // its share of a waiting fetch's available bytes
	countedIn uint32                // the wait of the session that counted belongs to

	arrived ledger.Stamp // of the latest request that started with this target
	unread  bool         // that request has not read it yet
}

// Changed queues the target for its fetch or session.
func (t *target) Changed() { t.inbox.put(t) }

// unwatch unsubscribes the target from its partition.
func (t *target) unwatch() {
	if p := t.p; p != nil {
		p.Unwatch(t)
	}
}

// result is the outcome of reading a target, apart from its response entry.
type result struct {
	bytes    int
	readable bool  // records exist, even if none fit the limits, or the ledger needs another read
	withheld int64 // the offset after the records not yet reported to the ledger, or 0
}

// resolve finds a target's partition in the current metadata. It returns an early error for an
// unknown topic ID, topic or partition. Early errors come last in the response and do not end the
// wait.
func (f *fetchOp) resolve(t *target) wire.Code {
	m := f.h.Meta.Load()
	if f.byID && t.part.Topic == "" {
		topic := m.TopicByID(t.part.TopicID)
		if topic == nil {
			return wire.UnknownTopicID
		}
		t.part.Topic = topic.Name // a session remembers it
	}
	p := m.Partition(t.part.Topic, t.part.Partition)
	if p == nil {
		return wire.UnknownTopicOrPartition
	}
	if p != t.p {
		t.unwatch()
		t.p = p
	}
	return wire.None
}

// start prepares a target for a new request.
func (f *fetchOp) start(t *target) {
	t.early = wire.None
	t.arrived, t.unread = ledger.Stamp{Seq: f.h.Ledger.Seq(), Wall: f.r.Session.Active.Load()}, true
	if p := t.p; p == nil || p.Deleted.Load() {
		t.early = f.resolve(t)
	}
	if t.early != wire.UnknownTopicID && !f.r.Access.AllowsTopic(t.part.Topic) {
		t.early = wire.TopicAuthorizationFailed
	}
}

// readAll reads f.targets in order into f.results and f.parts.
func (f *fetchOp) readAll() {
	n := len(f.targets)
	if cap(f.parts) < n {
		f.parts, f.results = make([]wire.FetchPartition, n), make([]result, n)
	}
	f.parts, f.results = f.parts[:n], f.results[:n]
	clear(f.results)
	clear(f.records)
	f.records = f.records[:0]
	f.bytes, f.mustRespond, f.tried = 0, false, 0
	budget, first := f.maxBytes, true
	for i, t := range f.targets {
		res, part := &f.results[i], &f.parts[i]
		if t.early != wire.None {
			*part = wire.NewFetchPartition(t.part.Partition, t.early)
			part.AbortedTransactions = protocol.NoneAborted
			continue
		}
		f.tried++
		f.read(t, part, res, min(int(t.part.MaxBytes), budget), first)
		if res.bytes > 0 {
			first = false
		}
		budget = max(0, budget-res.bytes)
		f.bytes += int64(res.bytes)
		if part.ErrorCode != wire.None || redirects(part) {
			f.mustRespond = true
		}
	}
	if f.minBytes > 1 && f.ready() {
		f.recordWithheld()
	}
}

// redirects reports whether a response entry sends the client to another replica or offset.
func redirects(p *wire.FetchPartition) bool {
	return p.PreferredReadReplica >= 0 || p.DivergingEpoch.Epoch >= 0
}

// read reads one partition, in Kafka's order of checks.
func (f *fetchOp) read(t *target, out *wire.FetchPartition, res *result, limit int, first bool) {
	part := t.part
	if code := f.r.FailedPartition(part.Topic, part.TopicID, part.Partition); code != wire.None {
		*out = wire.NewFetchPartition(part.Partition, code)
		return
	}
	for {
		deleted := false
		t.p.WithLock(func(l metadata.Locked) {
			if deleted = t.p.Deleted.Load(); !deleted {
				f.readLocked(l, t, out, res, limit, first)
			}
		})
		if !deleted {
			return
		}
		// The topic was deleted while the request waited. Another topic may have its name by now.
		p := f.h.Meta.Load().Partition(part.Topic, part.Partition)
		if p == nil {
			*out = wire.NewFetchPartition(part.Partition, wire.UnknownTopicOrPartition)
			return
		}
		t.p = p
	}
}

// readLocked is the part of read that needs the partition's lock.
func (f *fetchOp) readLocked(l metadata.Locked, t *target, out *wire.FetchPartition, res *result, limit int, first bool) {
	part, p, log := t.part, t.p, l.Log()
	s := p.State.Load()
	fail := func(c wire.Code) {
		f.fail(out, part.Partition, s, c)
		f.recordFailure(t, c)
	}
	if !s.Hosted(f.r.NodeID) {
		fail(wire.NotLeaderOrFollower)
		return
	}
	if f.byID && p.TopicID != part.TopicID {
		fail(wire.InconsistentTopicID)
		return
	}
	if part.CurrentLeaderEpoch >= 0 {
		if c := checkLeaderEpoch(f.r, s, part.CurrentLeaderEpoch); c != wire.None {
			fail(c)
			return
		}
	}
	leads := s.Leader == f.r.NodeID
	if f.selector && leads {
		if id := f.preferredReadReplica(s, log.LogStart(), log.End(), part.FetchOffset); id >= 0 {
			*out = wire.NewFetchPartition(part.Partition, wire.None)
			out.HighWatermark, out.LastStableOffset, out.LogStartOffset = log.HighWatermark(), log.LastStable(), log.LogStart()
			out.PreferredReadReplica = id
			p.Deliveries.Redirected(ledgerConn(f.r), ledgerClient(f.r), part.FetchOffset)
			return
		}
	}
	if f.onlyLeader && !leads {
		fail(wire.NotLeaderOrFollower)
		return
	}
	if f.follower && (f.replica == s.Leader || !s.Hosted(f.replica)) {
		// This follower is not a replica. If it sent a leader epoch, Kafka assumes that it has
		// newer metadata than this broker.
		if part.CurrentLeaderEpoch >= 0 {
			fail(wire.UnknownLeaderEpoch)
		} else {
			fail(wire.NotLeaderOrFollower)
		}
		return
	}
	before := len(f.records)
	o := f.options(l, t, leads)
	o.MaxBytes, o.First, o.Into = limit, first, f.records
	got := log.Read(o)
	t.begin = got.Start
	if got.Code == partitionlog.CodeOffsetOutOfRange {
		f.r.Explain(wire.OffsetOutOfRange, fmt.Sprintf("it asks for offset %d of a log that starts at %d and ends at %d", part.FetchOffset, log.LogStart(), log.End()))
	}
	if got.Code != partitionlog.CodeNone {
		fail(wire.Code(got.Code))
		return
	}
	*out = wire.NewFetchPartition(part.Partition, wire.None)
	out.HighWatermark, out.LastStableOffset, out.LogStartOffset = got.HighWatermark, got.LastStable, got.LogStart
	if got.HasDiverging {
		out.DivergingEpoch = wire.EpochEndOffset(got.Diverging)
	}
	switch {
	case len(got.Aborted) > 0:
		out.AbortedTransactions = make([]wire.AbortedTransaction, len(got.Aborted))
		for i, a := range got.Aborted {
			out.AbortedTransactions[i] = wire.AbortedTransaction{ProducerID: a.ProducerID, FirstOffset: a.FirstOffset}
		}
	case got.Aborted != nil:
		out.AbortedTransactions = protocol.NoneAborted
	}
	if len(got.Records) > before {
		out.Records = got.Records[before:len(got.Records):len(got.Records)]
		f.records = got.Records
		l.ApplyCorruption(f.r.NodeID, out.Records)
	}
	res.bytes = got.Bytes
	end := got.HighWatermark
	if f.committed {
		if end = got.LastStable; end < got.HighWatermark {
			f.recordBlocked(l, end <= part.FetchOffset && part.FetchOffset < got.HighWatermark)
		}
	}
	readsPartialBatches := f.r.Session.IsConnFetch(f.r.Version) // other clients discard them
	next := ledger.NextOffset(out.Records, part.FetchOffset, readsPartialBatches)
	if t.unread && res.bytes > 0 && f.bytes+int64(res.bytes) < f.minBytes {
		res.withheld, next = next, part.FetchOffset // the request may wait, so nothing is sent yet
	}
	res.readable = f.recordRead(l, t, next) || part.FetchOffset < end
	if f.watches && !res.readable && res.bytes == 0 && !redirects(out) {
		l.Watch(t) // it is idle, so later requests can skip it until it changes
	}
}

// options returns the options for reading a target, without the size limits.
func (f *fetchOp) options(l metadata.Locked, t *target, leads bool) partitionlog.ReadOptions {
	part := t.part
	end, behind := l.ReplicaEnd(f.r.NodeID)
	return partitionlog.ReadOptions{
		Offset: part.FetchOffset, ReadCommitted: f.committed, Follower: f.follower, FromFollower: !leads, Broker: f.r.NodeID,
		CurrentLeaderEpoch: -1, // already checked, because a follower replica must check it too
		LastFetchedEpoch:   part.LastFetchedEpoch,
		Behind:             behind, ReplicaEnd: end,
	}
}

// fail sets a partition's response entry to an error, with a leader hint where one applies.
func (f *fetchOp) fail(out *wire.FetchPartition, index int32, s *metadata.PartitionState, code wire.Code) {
	*out = wire.NewFetchPartition(index, code)
	if f.r.Version >= 16 && (code == wire.NotLeaderOrFollower || code == wire.FencedLeaderEpoch) {
		out.CurrentLeader = wire.LeaderIDAndEpoch{LeaderID: s.Leader, LeaderEpoch: s.Epoch}
	}
}
