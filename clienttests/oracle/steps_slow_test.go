//go:build long

package oracle

import (
	"slices"
	"time"
)

// delay is how far the brokers' clock moves while an application is slow. No timeout is as short.
const delay = 40 * time.Second

// blockHandler produces a record to a-0, and returns the member whose handler is blocked in it.
func (w *world) blockHandler() (*gate, *member) {
	w.readerOfA()
	offset := w.end(a0)
	g := w.closeGate(handler, func(_ string, partitions []partition) bool {
		e := w.rec.entry(a0, w.rec.end(a0)-1)
		return partitions[0] == a0 && w.rec.end(a0) > offset && e.received
	})
	w.produce(a0, "")
	w.awaitLast(func(e entry) bool { return e.received })
	return g, w.awaitGate(g)
}

// slowHandler blocks a handler while more records arrive, and the group moves on without it.
func (w *world) slowHandler() {
	variant := w.random.IntN(3)
	if w.marks && w.commits && w.bubble { // no late rebalance can reject this commit
		variant = 1
	}
	if variant == 0 { // another member must be able to take over
		for len(w.readersOf("a")) < 2 {
			w.addReaderOfA()
		}
	}
	g, m := w.blockHandler()
	blocked := w.end(a0) - 1
	w.fill([]partition{a0})
	switch {
	case variant == 0:
		w.seen.add("slow handler: is removed")
		w.pauseMember(m)
		w.forget(m, "is evicted")
		w.must(w.g.Member(m.clientID).Evict())
		w.checkGroup(membership)
		g.open()
		w.resume(m)
		w.readmit(m)
		w.check(joinOf(m))
	case w.commits && (variant == 1 || w.marks):
		w.seen.add("slow handler: is overtaken by a commit")
		m.failed(w.commit(m, map[partition]int64{a0: blocked + 1}, false))
		g.open()
		w.check(clientSide)
	default:
		w.seen.add("slow handler: delays a rebalance")
		w.must(w.g.Rebalance())
		w.must(w.k.FastForward(delay))
		g.open()
		w.check(membership)
	}
}

// dropBuffered evicts a member that has been sent a record, but has not polled it. The next owner
// starts right after that record, as if the client had fetched on.
func (w *world) dropBuffered() {
	g, m := w.blockHandler()
	var releases int
	w.rec.locked(func() { releases = w.rec.releases[a0] })
	w.produce(a0, "")
	w.awaitTruth("a response with the record", func() bool {
		return len(w.rec.entry(a0, w.rec.end(a0)-1).sentIn) > 0 || w.rec.releases[a0] != releases
	})
	w.evictRunning(m)
	w.settle()
	g.open()
	w.check(compound)
}

func (w *world) readersOf(topic string) []*member {
	return slices.DeleteFunc(slices.Clone(w.members), func(m *member) bool { return !m.subscribes(topic) })
}

// addReaderOfA makes room without removing a reader of topic a, if it can.
func (w *world) addReaderOfA() {
	if others := without(w.members, w.readersOf("a")...); !hasRoom(w) && len(others) > 0 {
		w.leave(others[0])
	}
	m := w.newMember(w.protocol)
	m.subscribeTo("a")
	w.joinAs(m)
}

// secondReader reduces the group to one reader of topic a. It returns a member that has not started,
// and that must get a partition from the first under every assignor.
func (w *world) secondReader() *member {
	w.readerOfA()
	for _, m := range without(w.members, w.readersOf("a")[0]) {
		w.leave(m)
	}
	m := w.newMember(w.protocol)
	m.topics = []string{"a"}
	return m
}

// slowRevoke checks that a member owns its partitions until its revoke callback has returned.
func (w *world) slowRevoke() {
	next := w.secondReader()
	g := w.closeGate(revokeCallback, func(member string, _ []partition) bool { return member != next.name })
	w.add(next)
	m := w.awaitGate(g)
	w.awaitDescribed(2)
	w.arriveEverywhere()
	if w.random.IntN(2) == 0 {
		w.must(w.k.FastForward(delay))
	}
	r := &report{w: w}
	assigned := ownersIn(w.g.Assignment())
	for _, p := range g.partitions {
		if owner, _ := w.g.Owner(p.topic, p.index); owner != m.clientID {
			r.differ("Owner during a revocation", "%s has the owner %q, but %s has not given it up", p, owner, m.clientID)
		}
		if assigned[p] != m.name {
			r.differ("Assignment during a revocation", "is %v, but %s has not given up %s", assigned, m.name, p)
		}
	}
	r.assertBlocks("AwaitStable", "a revoke callback is running", w.stable(2))
	r.assertBlocks("AwaitFetching", "a revoke callback is running", w.g.Fetching)
	r.publish()
	g.open()
	w.check(membership)
}

// slowAssign checks that a member is not taken to fetch before its assign callback has returned.
func (w *world) slowAssign() {
	next := w.secondReader()
	g := w.closeGate(assignCallback, func(member string, _ []partition) bool { return member == next.name })
	w.add(next)
	w.awaitGate(g)
	w.fill(w.partitionsOf("a"))
	w.mustBlock("AwaitFetching", "an assign callback is running", w.g.Fetching)
	g.open()
	w.check(membership)
}
