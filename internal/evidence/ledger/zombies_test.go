package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
)

// handover is a group in which orders-0 has moved from one client to another. The first was sent
// offsets 0-9.
type handover struct {
	*testMember // the new owner
	old         *testConn
}

func newHandover(from, to string, cause model.EventKind) handover {
	w := newWorld()
	old := w.join("g", "old", from)
	conn := w.dial(from).fetch(0, 10)
	if cause == model.EventRejoined {
		old.rejoin()
	} else {
		old.emit(cause, 0)
	}
	return handover{w.join("g", "next", to), conn}
}

func (h handover) fetch(offset int64) { h.w.dial(h.client).fetch(offset, h.w.end) }

// send adds an offset to a transaction, without a member ID.
func (m *testMember) send(producer string, offset int64) {
	m.w.l.Apply(&model.Event{Group: "g", Kind: model.EventOffsetsPending, ClientID: producer, Partitions: orders(0), Offset: offset}, nil)
}

func (m *testMember) end(kind model.EventKind, offset int64) {
	m.w.l.Apply(&model.Event{Group: "g", Kind: kind, Partitions: orders(0), Offset: offset, Cause: "its transaction ended"}, nil)
}

func (m *testMember) transact(producer string, offset int64) {
	m.send(producer, offset)
	m.end(model.EventCommitted, offset)
}

func TestTransactionalCommitOfAFormerOwner(t *testing.T) {
	const commit, abort = model.EventCommitted, model.EventOffsetsAborted
	for name, c := range map[string]struct {
		run    func(h handover)
		unsafe bool
	}{
		"the owner has the same records":   {func(h handover) { h.fetch(0); h.transact("a", 3) }, true},
		"the owner has not fetched":        {func(h handover) { h.transact("a", 3) }, true},
		"the owner had its position":       {func(h handover) { h.transact("a", 3); h.fetch(0) }, true},
		"the owner committed them already": {func(h handover) { h.fetch(0); h.transact("b", 3); h.transact("a", 3) }, true},
		"it moves the offset back":         {func(h handover) { h.fetch(0); h.transact("b", 5); h.transact("a", 3) }, true},
		"it fetched after the handover": {func(h handover) {
			h.w.end = 12
			h.old.fetch(10, 12)
			h.fetch(0)
			h.transact("a", 12)
		}, true},
		"both transactions commit": {func(h handover) {
			h.fetch(0)
			h.send("a", 3)
			h.send("b", 3)
			h.end(commit, 3)
			h.end(commit, 3)
		}, true},

		"the owner's producer":        {func(h handover) { h.fetch(0); h.transact("b", 3) }, false},
		"a producer with its own ID":  {func(h handover) { h.fetch(0); h.transact("producer", 3) }, false},
		"it aborts":                   {func(h handover) { h.fetch(0); h.send("a", 3); h.end(abort, 3) }, false},
		"the owner continues from it": {func(h handover) { h.transact("a", 2); h.transact("a", 3); h.fetch(3) }, false},
		"the owner continues from it after a rebalance": {func(h handover) {
			h.transact("a", 3)
			h.rebalanceEagerly()
			h.fetch(3)
		}, false},
		"it repeats the owner's start": {func(h handover) {
			h.w.commitOutside("admin", 3)
			h.transact("a", 3)
			h.fetch(3)
			h.transact("a", 3)
		}, false},
		"the former owner never had the records": {func(h handover) { h.w.end = 12; h.fetch(0); h.transact("a", 12) }, false},
		"only the owner's transaction commits": {func(h handover) {
			h.fetch(0)
			h.send("b", 3)
			h.send("a", 3)
			h.end(commit, 3)
			h.end(abort, 3)
		}, false},
		"it owns the partition again": {func(h handover) {
			h.rejoin()
			h.w.join("g", "again", "a").transact("a", 3)
		}, false},
	} {
		for _, cause := range []model.EventKind{model.EventEvicted, model.EventExpired, model.EventLeft, model.EventRejoined} {
			t.Run(name+"/"+string(cause), func(t *testing.T) {
				h := newHandover("a", "b", cause)
				c.run(h)
				if !c.unsafe {
					require.Empty(t, h.UnsafeCommits())
					return
				}
				requireFinding(t, h.UnsafeCommits(), "while b (next) owned it")
				require.Equal(t, "a", h.UnsafeCommits()[0].Client)
			})
		}
	}
}

func TestSharedClientIDProvesNoFormerOwner(t *testing.T) {
	for _, ids := range [][2]string{{"worker", "worker"}, {"sarama", "b"}, {"", "b"}} {
		h := newHandover(ids[0], ids[1], model.EventEvicted)
		h.fetch(0)
		h.transact(ids[0], 3)
		require.Empty(t, h.UnsafeCommits(), ids)
	}
}

func TestTransactionalCommitBeforeTheRevocationIsSafe(t *testing.T) {
	w := newWorld()
	a := w.join("g", "old", "a")
	w.dial("a").fetch(0, 10)
	a.rebalanceEagerly()
	a.send("a", 3)
	a.rejoin()
	w.join("g", "next", "b").end(model.EventCommitted, 3)
	require.Empty(t, a.UnsafeCommits())
}
