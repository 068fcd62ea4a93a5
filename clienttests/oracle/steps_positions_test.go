//go:build long

package oracle

import (
	"context"
	"fmt"
	"sync"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// farBeyond puts an offset so far beyond the log end that no history reaches it.
const farBeyond = 10_000

// between returns a random offset from from to to, with one draw whatever they are.
func (w *world) between(from, to int64) int64 {
	return from + int64(float64(to-from+1)*w.random.Float64())
}

func (w *world) logStart(p partition) (offset int64) {
	w.rec.locked(func() { offset = w.rec.partitions[p].start })
	return offset
}

// seek moves the owner of a-0 while its handler is busy and more records have arrived.
func (w *world) seek() {
	g, m := w.blockHandler()
	blocked := w.end(a0)
	w.fill([]partition{a0, a0})
	kind, from, to := "forward", blocked+1, w.end(a0)
	if w.random.IntN(3) == 0 {
		kind, from, to = "back", w.logStart(a0), blocked-1
	}
	w.seen.add("seek: " + kind)
	offset := w.between(from, to)
	w.do(func() { w.rec.choose(a0, offset) }, "%s seeks to %s", m.name, position(a0, offset))
	m.failed(m.client.(seeker).seek(a0, offset))
	g.open()
	w.check(clientSide)
}

// pauseAcrossRebalance applies back pressure while a partition without a commit gets its first record.
// An owner that starts at the earliest offset then fetches from the same position as before.
func (w *world) pauseAcrossRebalance() {
	w.readerOfA()
	w.do(func() { w.rec.addPartitions("a", 1) }, "add an empty partition to a")
	w.must(w.k.Topic("a").AddPartitions(1))
	w.rebalanceIfUnnoticed("a")
	w.checkGroup(membership)

	w.do(nil, "all members pause")
	for _, m := range w.members {
		m.client.(pauser).pause()
	}
	w.arriveAt(afterAssignment)
	w.must(w.g.Rebalance())
	w.settle()
	w.do(nil, "all members resume")
	for _, m := range w.members {
		m.client.(pauser).resume()
	}
	w.check(membership)
}

// startAtStoredOffsets restarts the application at offsets from a store of its own.
func (w *world) startAtStoredOffsets() {
	w.whileStopped(func() {
		for _, p := range w.partitionsOf("a") {
			kind, offset := "in the log", w.between(w.logStart(p), w.end(p))
			switch w.random.IntN(3) {
			case 0:
				offset = w.end(p)
			case 1:
				if !w.lib.waitsForOffset {
					kind, offset = "beyond the log end", farBeyond
				}
			}
			w.seen.add("stored offset: " + kind)
			w.do(func() { w.rec.stored[p] = offset; w.rec.choose(p, offset) }, "store %s", position(p, offset))
		}
	})
	w.rec.locked(func() { clear(w.rec.stored) })
}

// commitOutsideLog restarts the application with commits at which it cannot start.
func (w *world) commitOutsideLog() {
	w.whileStopped(func() {
		for _, p := range w.partitionsOf("a") {
			if w.random.IntN(2) == 0 && !w.lib.waitsForOffset {
				w.seen.add("commit: beyond the log end")
				w.setCommitted(p, farBeyond)
				continue
			}
			w.seen.add("commit: before the log start")
			before := w.end(p)
			w.fill([]partition{p})
			w.do(func() { w.rec.deleteRecords(p, before) }, "delete the records before %s", position(p, before))
			w.must(w.k.Topic(p.topic).DeleteRecords(p.index, before))
		}
	})
}

// startStandalone starts a consumer that assigns itself partitions of topic a.
func (w *world) startStandalone(clientID string, from map[int32]kgo.Offset, handle func(partition, int64)) (cl *kgo.Client, stop func()) {
	w.do(nil, "start %s without a group at %v", clientID, from)
	opts := []kgo.Opt{
		kgo.Dialer(w.dial), kgo.ClientID(clientID), kgo.FetchMaxWait(2 * heartbeat),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"a": from}),
	}
	if w.readCommitted {
		opts = append(opts, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	cl = w.newFranz(w.k.Bootstrap(), opts...)
	var polling sync.WaitGroup
	polling.Go(func() {
		for {
			fetches := cl.PollFetches(context.Background())
			if fetches.IsClientClosed() {
				return
			}
			fetches.EachRecord(func(r *kgo.Record) { handle(partition{r.Topic, r.Partition}, r.Offset) })
		}
	})
	return cl, func() { cl.Close(); polling.Wait() }
}

// readBeside lets another consumer read topic a during a rebalance. What it receives does not count
// for the group.
func (w *world) readBeside() {
	w.readerOfA()
	from := map[int32]kgo.Offset{}
	for _, p := range w.partitionsOf("a") {
		from[p.index] = pick(w.random, []kgo.Offset{kgo.NewOffset().AtStart(), kgo.NewOffset().AtEnd()})
	}
	_, stop := w.startStandalone(fmt.Sprint("bystander-", len(w.steps)), from, func(partition, int64) {})
	defer stop()
	w.produceInRebalance()
}

// assignWithoutJoining replaces the members with a consumer that assigns itself topic a and commits
// under the group's ID.
func (w *world) assignWithoutJoining() {
	w.whileStopped(func() {
		atEnd, all := w.random.IntN(2) == 0, w.partitionsOf("a")
		w.seen.add(map[bool]string{false: "self-assigned: starts at the commit", true: "self-assigned: starts at the end"}[atEnd])
		from := map[int32]kgo.Offset{}
		w.rec.locked(func() {
			for _, p := range all {
				log := w.rec.partitions[p]
				if from[p.index] = kgo.NewOffset().At(max(log.committed, log.start)); atEnd {
					from[p.index] = kgo.NewOffset().At(w.rec.end(p))
				}
			}
		})
		name := fmt.Sprint("standalone-", len(w.steps))
		cl, stop := w.startStandalone(name, from, application{w.rec.newIncarnation(name, name), w}.handle)
		defer stop()
		var offsets kadm.Offsets
		for _, p := range all {
			w.produce(p, "")
			end := w.end(p)
			w.awaitTruth("the last record of "+p.String(), func() bool { return w.rec.entry(p, end-1).handled > 0 })
			offsets.AddOffset(p.topic, p.index, end, -1)
		}
		w.must(kadm.NewClient(cl).CommitAllOffsets(w.t.Context(), w.g.ID(), offsets))
		w.do(func() {
			for _, p := range all {
				w.rec.commit(p, w.rec.end(p))
			}
		}, "%s committed the ends of a", name)
		w.checkCaughtUp()
	})
}
