package coordinator

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
)

// This file finds the transactions of a killed member. Its producer may have another client ID, and
// may never name the member. But the end of a process closes all of its connections together.

// closeSpread is the longest time between the broker's noticing two closes of one process. A
// connection with a waiting fetch may notice its close only when that wait ends.
const closeSpread = time.Second

const transactionSkipped = "its client has no connection left; -fast-restart skipped its timeout"

// lastTransaction is the transactional ID that a connection has used last.
type lastTransaction struct{ id string }

// noteProducer records that a connection uses a transactional ID. Only the first of a series of such
// requests enters the loop.
func (f *FastRestart) noteProducer(r *transport.Request) {
	id := writtenTransaction(r.Body)
	if id == nil {
		return
	}
	last := transport.Slot[lastTransaction](r.Session)
	if last.id == *id {
		return
	}
	conn, key := r.Conn(), strings.Clone(*id) // the request's string may refer to its frame
	last.id = key
	f.co.Loop.Post(func() {
		isObsolete := func(c *transport.Conn) bool { return c == conn || !c.IsOpen() }
		f.producers[key] = append(slices.DeleteFunc(f.producers[key], isObsolete), conn)
	})
}

// writtenTransaction returns the transactional ID of a producer's request, or nil.
func writtenTransaction(req kmsg.Request) *string {
	switch req := req.(type) {
	case *kmsg.ProduceRequest:
		return req.TransactionID
	case *kmsg.InitProducerIDRequest:
		return req.TransactionalID
	case *kmsg.AddPartitionsToTxnRequest:
		return &req.TransactionalID
	case *kmsg.AddOffsetsToTxnRequest:
		return &req.TransactionalID
	case *kmsg.TxnOffsetCommitRequest:
		return &req.TransactionalID
	}
	return nil
}

// forgetProducers removes the IDs that have neither a connection nor an open transaction.
func (f *FastRestart) forgetProducers() {
	maps.DeleteFunc(f.producers, func(id string, conns []*transport.Conn) bool {
		if slices.ContainsFunc(conns, (*transport.Conn).IsOpen) {
			return false
		}
		d, _ := f.co.txns.Describe(id)
		return d.State != transactions.Ongoing
	})
}

// abortTransactions aborts the open transactions whose connections closed together with a member's.
func (f *FastRestart) abortTransactions(group string, d Disconnected) {
	member := lastToClose(f.co.clients.Group(group).Connections(d.ID))
	if member == nil { // the removal of another member has ended the rebalance without this one
		return
	}
	tc, now := f.co.txns, f.co.Clock.Now()
	for _, id := range sorted.Keys(f.producers) {
		sh, _ := tc.shardOf(id)
		if sh == nil || !closedWith(member, f.producers[id]) {
			continue
		}
		if effects, err := sh.Abort(now, id, transactionSkipped); err == nil { // it fails if none is open
			tc.applyUnasked(now, sh, effects)
			f.co.Log.Info("transaction aborted: "+transactionSkipped, "transactional.id", id)
		}
	}
}

// closedWith reports whether all of a producer's connections are closed, and the producer has closed
// the last one on the same host and at the same time as the member's.
func closedWith(member *transport.Conn, producer []*transport.Conn) bool {
	if slices.ContainsFunc(producer, (*transport.Conn).IsOpen) {
		return false
	}
	last := slices.MaxFunc(producer, func(a, b *transport.Conn) int { return a.ClosedAt().Compare(b.ClosedAt()) })
	isSimultaneous := last.ClosedAt().Sub(member.ClosedAt()).Abs() <= closeSpread
	return isSimultaneous && last.Host == member.Host && !last.WasCutOff()
}
