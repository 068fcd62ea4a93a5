package dataplane

import (
	"time"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// recordRead reports to the ledger that the response holds the target's records up to offset next.
// It returns whether a session must read the partition again in its next request.
func (f *fetchOp) recordRead(l metadata.Locked, t *target, next int64) (again bool) {
	if f.follower {
		return false
	}
	r, p := f.r, t.p
	if !p.Fetched.Load() {
		p.Fetched.Store(true)
	}
	if r.ResponseLost {
		next = t.part.FetchOffset // the request shows a position, but no record reaches the client
	}
	if next > t.part.FetchOffset {
		l.NoteSent(next)
	}
	out := p.Deliveries.Fetch(ledger.Fetch{
		Conn: ledgerConn(r), Client: ledgerClient(r), Process: r.Session.FullName(""),
		Activity: f.activity, ReadCommitted: f.committed,
		Arrived: t.arrived, First: t.unread, Offset: t.part.FetchOffset, Next: next,
		RepeatsSoon: f.maxWait > 0 && f.maxWait <= time.Second,
	}, l.LedgerView())
	t.unread = false
	f.member = f.member || out.Member
	for group, text := range out.Skips {
		f.h.Journal.Post(model.Event{
			Group: group, Kind: journal.EventSkipped, ClientID: r.ClientID, Offset: t.part.FetchOffset,
			Partitions: map[string][]int32{p.Topic: {p.Index}}, Cause: text,
		})
	}
	if out.Positioned {
		f.positioned = true
		f.h.Loop.Notify()
	}
	return out.Again
}

// recordFailure reports to the ledger that the client must fetch the target from its current leader.
func (f *fetchOp) recordFailure(t *target, code wire.Code) {
	if code == wire.NotLeaderOrFollower || code == wire.FencedLeaderEpoch {
		t.p.Deliveries.Reject(ledgerConn(f.r), ledgerClient(f.r))
	}
}

// recordWithheld records the reads that were below the request's minimum size when they were made.
// It is called once it is certain that the request will not wait.
func (f *fetchOp) recordWithheld() {
	for i, t := range f.targets {
		if next := f.results[i].withheld; next > 0 {
			t.p.WithLock(func(l metadata.Locked) { f.recordRead(l, t, next) })
		}
	}
}

// ledgerConn identifies a request's connection to the ledger.
func ledgerConn(r *transport.Request) ledger.Conn {
	c := ledger.Conn{Broker: r.NodeID, Done: r.Peer.Done()}
	if socket, ok := r.Peer.(*transport.Conn); ok {
		c.Socket = socket
	}
	return c
}

// ledgerClient identifies a request's client to the ledger.
func ledgerClient(r *transport.Request) ledger.Client {
	return ledger.Client{Name: r.ClientID, Within: r.ClientInProcess()}
}

// recordForgotten reports to the ledger that the client has removed a partition from its session.
func (f *fetchOp) recordForgotten(m *fetchsession.Member) {
	if t, ok := m.Watch.(*target); ok && t.p != nil {
		t.p.Deliveries.Forget(ledgerConn(f.r), ledgerClient(f.r))
		t.p.WithLock(func(l metadata.Locked) { l.NoteUnblocked(f.activity) })
	}
}

// recordBlocked notes whether an open transaction keeps this consumer from the partition's next
// record.
func (f *fetchOp) recordBlocked(l metadata.Locked, blocked bool) {
	if blocked {
		l.NoteBlocked(f.r.ClientID, f.activity, f.r.Peer.Done())
	} else {
		l.NoteUnblocked(f.activity)
	}
}
