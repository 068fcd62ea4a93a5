//go:build long

package oracle

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func (w *world) partitionsOf(topic string) (all []partition) {
	w.rec.locked(func() { all = w.rec.partitionsOf(topic) })
	return all
}

// produce appends a record. An empty key stands for a unique one, which compaction keeps.
func (w *world) produce(p partition, key string) {
	w.whileProducing(func() { w.must(w.appendRecord(p, key)) })
}

func (w *world) whileProducing(f func()) {
	w.producing <- struct{}{}
	defer func() { <-w.producing }()
	f()
}

func (w *world) appendRecord(p partition, key string) error {
	return w.current.Load().Topic(p.topic).Produce(fakekafka.KV(w.expectRecord(p, key, plain), "value").On(p.index))
}

func (w *world) setBusy(busy bool) { w.whileProducing(func() { w.busy = busy }) }

// moments is a set of the moments of a rebalance at which a record is most easily lost.
type moments int

const (
	beforeRevocation moments = 1 << iota // in the callback
	afterAssignment                      // likewise
	betweenActions                       // after the test has changed something, and before it starts a client
)

// arriveAt lets records arrive during each change, until the step ends.
func (w *world) arriveAt(at moments) {
	w.whileProducing(func() { w.moments, w.busy = at, true })
}

// arrive produces a record to each partition if the world is busy at this moment.
func (w *world) arrive(now moments, partitions []partition) {
	w.whileProducing(func() {
		if !w.busy || w.moments&now == 0 {
			return
		}
		for _, p := range partitions {
			var exists bool
			if w.rec.locked(func() { exists = w.rec.exists(p) }); !exists {
				continue
			}
			if err := w.appendRecord(p, ""); err != nil {
				w.t.Errorf("producing to %s: %v", p, err)
			}
		}
	})
}

func (w *world) arriveEverywhere() { w.arrive(betweenActions, w.readPartitions()) }

// readPartitions returns the partitions of the topics that members subscribe to.
func (w *world) readPartitions() (all []partition) {
	for _, topic := range w.topics {
		if w.isRead(topic) {
			all = append(all, w.partitionsOf(topic)...)
		}
	}
	return all
}

// expectRecord adds a record to the truth before a client can receive it, and returns its key.
func (w *world) expectRecord(p partition, key string, kind entryKind) string {
	w.rec.locked(func() {
		if key == "" {
			key = fmt.Sprint("key-", w.rec.end(p))
		}
		w.rec.addLine("    produce %s", position(p, w.rec.end(p)))
		w.rec.appendEntry(p, entry{kind: kind, key: key, releases: w.rec.releases[p]})
	})
	return key
}

func (w *world) fill(partitions []partition) {
	for _, p := range partitions {
		for range 1 + w.random.IntN(3) {
			w.produce(p, "")
		}
	}
}

// deliver produces a record to each partition that the group reads, and waits until the clients have
// received the last one that they can. It follows AwaitFetching, so even a client that starts at the
// latest offset must receive it.
func (w *world) deliver() {
	w.setBusy(false)
	for _, p := range w.readPartitions() {
		w.produce(p, "")
	}
	w.awaitReceived()
	w.checkBehind()
}

func (w *world) awaitReceived() { w.awaitLast(func(e entry) bool { return e.handled > 0 }) }

// awaitLast waits until the last record that the group can receive in each partition is done.
func (w *world) awaitLast(done func(entry) bool) {
	w.await("records (was AwaitFetching early?)", func() string {
		var missing, again []partition
		w.rec.locked(func() {
			for p, log := range w.rec.partitions {
				pending := w.rec.pending(p)
				if len(pending) == 0 || !w.isRead(p.topic) || done(log.entries[pending[len(pending)-1]]) {
					continue
				}
				missing = append(missing, p)
				lateRebalance := w.latest && log.resets() && log.entries[len(log.entries)-1].releases != w.rec.releases[p]
				if lateRebalance || pending[len(pending)-1] < log.jumpedTo {
					again = append(again, p)
				}
			}
		})
		// After a late rebalance, the next owner of a partition without a commit starts at the end.
		// So does a client that has repeated its lookup.
		if len(again) > 0 {
			w.settle()
			w.observeWaits()
			for _, p := range again {
				w.produce(p, "")
			}
		}
		if len(missing) > 0 {
			return fmt.Sprint("the last record is missing in ", missing)
		}
		return ""
	})
}

// commitAll lets each owner commit the offset after the last record, not that of the log end.
func (w *world) commitAll() {
	if !w.commits {
		return
	}
	w.await("commits", func() (why string) {
		byOwner := map[string]map[partition]int64{}
		w.rec.locked(func() {
			for p, log := range w.rec.partitions {
				if pending, owner := w.rec.pending(p), w.rec.owners[p]; len(pending) > 0 && w.isRead(p.topic) {
					if byOwner[owner] == nil {
						byOwner[owner] = map[partition]int64{}
					}
					byOwner[owner][p] = pending[len(pending)-1] + 1
					// Only a commit that leaves records behind could be taken for a step back.
					if beyondEnd := log.committed > w.rec.end(p); beyondEnd && len(pending) > 1 && log.entries[pending[0]].handled > 0 {
						w.seen.add("commit: in steps after a reset")
						byOwner[owner][p], why = pending[0]+1, "the first commit after a reset covers one record"
					}
				}
			}
		})
		for _, owner := range slices.Sorted(maps.Keys(byOwner)) {
			if owner == "" {
				why = fmt.Sprint("nobody owns ", sorted(byOwner[owner]))
			} else if err := w.commit(w.member(owner), byOwner[owner], false); err != nil {
				why = err.Error()
			}
		}
		return why
	})
}

// commit commits through a member's client. It fails if a late rebalance intervenes.
func (w *world) commit(m *member, offsets map[partition]int64, unsafe bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), *limit)
	defer cancel()
	w.rec.locked(func() {
		for p, offset := range offsets {
			possibly, _ := w.rec.unhandled(p, span{w.rec.partitions[p].passed, offset})
			w.rec.mayOvertake = w.rec.mayOvertake || possibly
		}
	})
	if err := m.client.commit(ctx, offsets); err != nil {
		m.failed(err)
		return err
	}
	w.do(func() {
		for p, offset := range offsets {
			if log := w.rec.partitions[p]; !log.resets() {
				_, certainly := w.rec.unhandled(p, span{log.covered, offset})
				w.rec.overtook = w.rec.overtook || certainly
			}
			w.rec.commit(p, offset)
			// If the partition has moved during this change, it may have done so before the commit.
			if moved := len(w.rec.held[p]) != 1 || w.rec.owners[p] == ""; unsafe || moved {
				w.rec.unsafe.add(position(p, offset), !moved)
			}
		}
	}, "%s committed %v", m.name, offsets)
	return nil
}

func (w *world) setCommitted(p partition, offset int64) {
	w.do(func() {
		if offset > w.rec.end(p) {
			w.rec.commitBeyondEnd(p, offset)
		} else {
			w.rec.commit(p, offset)
		}
	}, "SetCommitted %s", position(p, offset))
	w.must(w.g.SetCommitted(p.topic, map[int32]int64{p.index: offset}))
}

func (w *world) end(p partition) (offset int64) {
	w.rec.locked(func() { offset = w.rec.end(p) })
	return offset
}
