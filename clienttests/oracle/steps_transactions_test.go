//go:build long

package oracle

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

const transactionalID = "producer"

// beginTransaction writes to a-0 in a transaction that it leaves open.
func (w *world) beginTransaction(addr string, opts ...kgo.Opt) *kgo.Client {
	if w.readCommitted {
		w.seen.add("isolation: read_committed")
	} else {
		w.seen.add("isolation: read_uncommitted")
	}
	cl := w.newFranz(addr, append(opts, kgo.ClientID("producer"), kgo.TransactionalID(transactionalID), kgo.ProducerLinger(0),
		kgo.TransactionTimeout(10*time.Minute), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	w.t.Cleanup(cl.Close)
	w.do(nil, "begin a transaction in %s", a0)
	w.must(cl.BeginTransaction())
	for range 1 + w.random.IntN(3) {
		r := &kgo.Record{Topic: a0.topic, Partition: a0.index, Key: []byte(w.expectRecord(a0, "", uncommitted)), Value: []byte("value")}
		w.must(cl.ProduceSync(w.t.Context(), r).FirstErr())
	}
	return cl
}

// endTransaction calls end and waits for the marker.
func (w *world) endTransaction(result entryKind, end func()) {
	state := map[entryKind]string{plain: "CompleteCommit", aborted: "CompleteAbort"}[result]
	w.do(func() { w.rec.endTransaction(a0, result) }, "end the transaction: %s", state)
	end()
	w.k.Transaction(transactionalID).AwaitState(w.t, state)
	w.checkTail()
}

// checkTail lets the group consume the log as it is, without a further record at its end.
func (w *world) checkTail() {
	w.awaitReceived()
	w.checkBehind()
	w.commitAll()
	w.checkCaughtUp()
}

func (w *world) finish(cl *kgo.Client, result entryKind) {
	w.endTransaction(result, func() { w.must(cl.EndTransaction(w.t.Context(), result == plain)) })
	cl.Close()
}

func (w *world) transact(result entryKind) {
	w.readerOfA()
	w.finish(w.beginTransaction(w.k.Bootstrap(), kgo.Dialer(w.dial)), result)
}

// openTransaction checks that no wait is delayed by the transaction of an unsupervised client.
func (w *world) openTransaction() {
	w.readerOfA()
	cl := w.beginTransaction(w.k.Bootstrap(), kgo.Dialer(w.dial))
	w.check(clientSide)
	if w.random.IntN(2) == 0 && hasRoom(w) {
		w.join()
	}
	w.finish(cl, pick(w.random, []entryKind{plain, aborted}))
}

// crashInTransaction checks that a process's transaction delays the waits only while it runs.
func (w *world) crashInTransaction() {
	w.readerOfA()
	started := make(chan *fakekafka.Process, 1)
	app := w.k.Go(fmt.Sprint("producer-", len(w.steps)), func(ctx context.Context, p *fakekafka.Process) error {
		started <- p
		<-ctx.Done()
		return nil
	})
	p := <-started
	cl := w.beginTransaction(p.Bootstrap(), kgo.Dialer(p.DialContext), kgo.WithContext(p.Context()))
	w.awaitReceived()
	w.commitAll()
	w.mustBlock("AwaitIdle", "a running process has a transaction open", w.k.Idle)
	if w.readCommitted {
		w.mustBlock("AwaitLag", "a running process has a transaction open", w.lagAtMost(0))
	}
	w.do(nil, "crash the producer")
	app.Crash()
	cl.Close()
	w.checkTail()
	w.endTransaction(aborted, p.Expire)
}
