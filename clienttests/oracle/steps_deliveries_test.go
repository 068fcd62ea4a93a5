//go:build long

package oracle

import (
	"context"
	"crypto/rand"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// deliverySteps change what a response, a commit or a membership means. Most of them make several changes
// without letting the group settle in between. They follow the random steps of each history.
var deliverySteps = []step{
	{"end a fetch inside a batch", (*world).readLargeBatches, nil},
	{"replace the reader of an aborted tail", (*world).replaceAtAbortedTail, allowsTransactions},
	{"undo an eviction", (*world).undoEviction, func(w *world) bool { return w.protocol != kip848 && !w.anyMember(isKIP848) }},
	{"commit a truncated record", (*world).commitTruncated, func(w *world) bool { return w.lib == &franzLibrary && w.brokers > 1 && w.commits }},
	{"let the group expire", (*world).expireGroup, nil},
}

// runDeliverySteps runs some of the steps that the history allows.
func (w *world) runDeliverySteps() {
	for i, s := range deliverySteps {
		isChosen := (w.seed/len(profiles)+i)%2 == 0
		if isChosen && (s.allowed == nil || s.allowed(w)) {
			w.run(s)
		}
	}
}

// readLargeBatches writes batches that do not fit into one response.
func (w *world) readLargeBatches() {
	codec := pick(w.random, []kgo.CompressionCodec{kgo.NoCompression(), kgo.NoCompression(), kgo.GzipCompression()})
	w.whileStopped(func() {
		cl := w.newFranz(w.k.Bootstrap(), kgo.Dialer(w.dial), kgo.ClientID("producer"), kgo.ManualFlushing(),
			kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(codec))
		defer cl.Close()
		const recordsOfBatch = 6
		for range 4 { // franz-go may split a batch
			for range recordsOfBatch {
				value := make([]byte, fetchLimit/(recordsOfBatch+2))
				_, _ = rand.Read(value[:len(value)*9/10]) // a client compresses only if that saves space
				r := &kgo.Record{Topic: a0.topic, Partition: a0.index, Key: []byte(w.expectRecord(a0, "", plain)), Value: value}
				cl.Produce(context.Background(), r, nil)
			}
			w.must(cl.Flush(context.Background()))
		}
	})
}

// stopWithoutCheck lets a member leave, and does not wait for the group.
func (w *world) stopWithoutCheck(m *member) {
	w.rec.locked(func() { m.ended = true })
	w.forget(m, "leaves")
	w.stopClient(m)
	w.removeClosed(m)
}

// replaceAtAbortedTail checks the lag between a new member's assignment and its first fetch.
func (w *world) replaceAtAbortedTail() {
	next := w.secondReader()
	w.transact(aborted)
	w.stopWithoutCheck(w.members[0])
	lookup := w.k.On(fakekafka.OffsetFetch).Hold()
	w.add(next)
	lookup.Await(w.t)
	if lag := w.checkLag(); w.readCommitted && lag.min == lag.max {
		w.mustBlock("AwaitLag", "the new owner may read aborted records", w.lagAtMost(lag.max))
	}
	lookup.Release()
	w.check(compound)
}

// undoEviction loads the group again before an evicted member or any other can notice.
func (w *world) undoEviction() {
	for len(w.members) < 2 { // a group that becomes empty is stored at once
		w.addReaderOfA()
	}
	m := pick(w.random, w.members)
	beats := w.g.Hold(fakekafka.Beat)
	w.do(func() {
		owned := w.rec.ownedBy(m.name)
		w.rec.remove(m.name)
		for _, p := range owned {
			w.rec.acquire(m.name, p)
		}
	}, "%s is evicted, and the coordinator loads the group again", m.name)
	w.must(w.g.Member(m.clientID).Evict())
	w.must(w.g.ReloadCoordinator())
	beats.Release()
	w.lastMoved = nil // the eviction has begun a rebalance
	w.check(compound)
	w.rebalance() // see reopen
}

// commitTruncated commits a record after the log has lost it, and after its client has polled the record
// that reuses its offset.
func (w *world) commitTruncated() {
	w.readerOfA()
	w.produce(a0, "")
	w.awaitReceived()
	lost, topic := w.end(a0)-1, w.k.Topic(a0.topic)
	epoch := w.ownerOf(a0).client.(*franzClient).epochOf(a0)
	w.do(func() { w.rec.truncate(a0, lost) }, "truncate %s", position(a0, lost))
	w.must(topic.Replica(a0.index, topic.Followers(a0.index)[0]).ElectUncleanAt(lost))

	g, m := w.blockHandler()
	err := m.client.(*franzClient).commitAt(context.Background(), map[partition]int64{a0: w.end(a0)}, epoch)
	if m.failed(err); err == nil {
		w.do(func() { w.rec.commitLost(a0, w.rec.end(a0)) }, "%s committed the lost record", m.name)
	}
	w.checkBehind()
	g.open()
	w.check(clientSide)
}

// expireGroup stops the last member before it commits, and lets the brokers clean the group up.
func (w *world) expireGroup() {
	w.readerOfA()
	last := w.readersOf("a")[0]
	for _, m := range without(slices.Clone(w.members), last) {
		w.leave(m)
	}
	w.deliver()
	w.stopWithoutCheck(last)
	w.checkGroup(membership)
	w.do(w.rec.expireOffsets, "the offsets expire")
	w.must(w.k.FastForward(offsetRetention + time.Hour))
	w.last = description{}
	clear(w.unsubscribed)
	w.startFirstMember()
}
