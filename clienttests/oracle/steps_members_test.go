//go:build long

package oracle

import (
	"fmt"
	"slices"
	"testing/synctest"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func (w *world) join() { w.joinAs(w.newMember(w.protocol)) }

func (w *world) joinAs(m *member) {
	w.add(m)
	w.check(joinOf(m))
}

// joinOf describes a join. The brokers resolve a regex later, so the assignor may run twice.
func joinOf(m *member) change {
	if m.topics == nil {
		return compound
	}
	return membership
}

// startFirstMember starts a reader of topic a in an empty group.
func (w *world) startFirstMember() {
	m := w.newMember(w.protocol)
	m.subscribeTo("a")
	w.members = append(w.members, m)
	w.startClient(m, func() {
		if m.supervised {
			w.mustBlock("AwaitIdle", "a process is starting", w.k.Idle)
		}
	})
	w.check(membership)
}

// memberThat returns a random member with a property. If there is none, a new member is given the
// property by prepare and joins.
func (w *world) memberThat(has func(*member) bool, prepare func(*member)) *member {
	if found := slices.DeleteFunc(slices.Clone(w.members), func(m *member) bool { return !has(m) }); len(found) > 0 {
		return pick(w.random, found)
	}
	w.makeRoom()
	m := w.newMember(w.protocol)
	prepare(m)
	w.joinAs(m)
	return m
}

func (w *world) makeRoom() {
	for !hasRoom(w) {
		w.leaveOne()
	}
}

func (w *world) leaveOne() { w.leave(pick(w.random, w.members)) }

func (w *world) leave(m *member) {
	w.stopWithoutCheck(m)
	w.check(membership)
}

func (w *world) leaveAll() {
	for len(w.members) > 0 {
		w.leaveOne()
	}
}

func (w *world) rebalance() {
	w.must(w.g.Rebalance())
	w.check(membership)
}

// produceInRebalance produces in a revoke callback, or while the members wait for their assignments.
func (w *world) produceInRebalance() {
	switch hold := w.random.IntN(2) == 0; {
	case w.anyMember(isKIP848):
		w.arriveAt(beforeRevocation | betweenActions)
		w.evict()
	case hold:
		join := w.g.Hold(fakekafka.Join)
		w.must(w.g.Rebalance())
		join.Await(w.t)
		w.fill(w.readPartitions())
		join.Release()
		w.check(membership)
	default:
		w.arriveAt(beforeRevocation)
		w.rebalance()
	}
}

func (w *world) evict() {
	w.evictRunning(pick(w.random, w.members))
	w.check(compound)
}

// evictRunning removes a running member, which rejoins by itself.
func (w *world) evictRunning(m *member) {
	w.forget(m, "is evicted")
	w.must(w.g.Member(m.clientID).Evict())
	w.readmit(m)
}

// readmit expects a removed member, whose client is running, to rejoin. If its removal has converted
// the group to the classic protocol, librdkafka may retry its heartbeat for good, and is restarted.
func (w *world) readmit(m *member) {
	converted := isKIP848(m) && len(w.members) > 0 && !w.anyMember(isKIP848)
	if w.members = append(w.members, m); !converted || !w.lib.ignoresConversion {
		return
	}
	var stranded bool
	w.await(m.name+" to rejoin or be rejected", func() string {
		w.rec.locked(func() { stranded = m.groupNotFound })
		if d, err := w.describe(); !stranded && (err != nil || !d.consumer) {
			return fmt.Sprintf("the group is %+v, error %v", d, err)
		}
		return ""
	})
	if stranded {
		w.stopClient(m)
		w.startClient(m, func() {})
	}
}

func (w *world) pause() *member {
	m := pick(w.random, w.members)
	w.pauseMember(m)
	return m
}

func (w *world) pauseMember(m *member) {
	w.do(nil, "pause %s", m.name)
	w.must(w.g.Member(m.clientID).Pause())
	m.silent = true
	w.checkSilent(m)
}

func (w *world) resume(m *member) {
	w.do(nil, "resume %s", m.name)
	w.must(w.g.Member(m.clientID).Resume())
	m.silent = false
}

// pauseAndResume may let a member join during the pause, so that the rebalance has to wait.
func (w *world) pauseAndResume() {
	m := w.pause()
	if w.random.IntN(2) == 0 && hasRoom(w) {
		w.joinBlockedGroup()
	}
	w.resume(m)
	w.check(membership)
}

// joinBlockedGroup starts a rebalance that a silent member keeps from completing.
func (w *world) joinBlockedGroup() {
	w.add(w.newMember(w.protocol))
	w.awaitDescribed(len(w.members))
	if !w.anyMember(isKIP848) { // a held KIP-848 heartbeat can take the new epoch
		w.mustBlock("AwaitStable", "a member has not rejoined", w.stable(len(w.members)))
	}
}

func (w *world) pauseUntilRemoved() {
	m := w.pause()
	if w.random.IntN(2) == 0 {
		w.expire(m)
	} else {
		w.forget(m, "is evicted")
		w.must(w.g.Member(m.clientID).Evict())
	}
	// Nothing is delivered yet: a fetch of the paused client may still be waiting for a record.
	w.checkGroup(membership)
	w.resume(m)
	w.readmit(m)
	w.check(joinOf(m))
}

// stopFetching pauses one partition in a client, which stays in the group.
func (w *world) stopFetching() {
	w.readerOfA()
	rest := func() {
		time.Sleep(10 * heartbeat) // on the bubble's clock, longer than a fetch
		synctest.Wait()
	}
	rest()
	owner := w.ownerOf(a0)
	cl, paused := owner.client.(*franzClient), map[string][]int32{a0.topic: {a0.index}}
	w.do(nil, "%s stops fetching %s", owner.name, a0)
	cl.PauseFetchPartitions(paused)
	rest()
	w.mustBlock("AwaitFetching", "an owner has stopped fetching", w.g.Fetching)
	w.checkIdle(w.checkLag())
	if w.random.IntN(2) == 0 { // it commits the high watermark
		w.produce(a0, "")
		w.must(w.commit(owner, map[partition]int64{a0: w.end(a0)}, true))
	}
	cl.ResumeFetchPartitions(paused)
	w.check(membership)
}

func (w *world) expire(m *member) {
	w.forget(m, "expires")
	w.must(w.k.FastForward(sessionTimeout + time.Second))
}

func (w *world) crash() *member {
	m := w.memberThat(func(m *member) bool { return m.supervised }, func(m *member) { m.supervised = true })
	w.do(func() { m.ended = true }, "crash %s", m.name)
	m.running, m.silent = false, true
	m.app.Crash()
	w.checkSilent(m)
	return m
}

func (w *world) crashUntilRemoved() {
	m := w.crash()
	if w.random.IntN(2) == 0 {
		w.expire(m)
	} else {
		w.forget(m, "is expired with its process")
		m.app.Process().Expire()
	}
	w.check(membership)
	if len(w.members) == 0 {
		w.startFirstMember()
	}
}

func (w *world) crashAndRestart() {
	m := w.crash()
	if m.static && isClassic(m) { // under KIP-848, only a member that has left can be replaced
		w.restartStatic(m)
		w.check(clientSide)
		return
	}
	w.forget(m, "is removed by the restart")
	w.members = append(w.members, m)
	w.startClient(m, func() { w.mustBlock("AwaitIdle", "a process is restarting", w.k.Idle) })
	w.check(compound)
}

func (w *world) staticMember() *member {
	return w.memberThat(func(m *member) bool { return m.static }, func(m *member) { m.static = true })
}

func (w *world) restartStatic(m *member) {
	w.rec.locked(func() {
		if w.rec.restart(m.name); !w.rec.rebalanced {
			w.rec.rounds[m.name]-- // its first assignment is not a rebalance
		}
	})
	w.startClient(m, func() {})
}

func (w *world) staticRestart() {
	m := w.staticMember()
	w.stopStatic(m)
	w.restartStatic(m)
	w.check(clientSide)
}

func (w *world) staticRestartInRebalance() {
	w.makeRoom()
	m := w.staticMember()
	w.stopStatic(m)
	w.rec.locked(func() {
		w.rec.rebalanced = true
		w.rec.restart(m.name)
	})
	w.joinBlockedGroup()
	w.restartStatic(m)
	w.check(clientSide)
}

// changeSubscription adds or drops one topic.
func (w *world) changeSubscription() {
	m := w.memberThat(func(m *member) bool { return m.topics != nil }, func(*member) {})
	topic := pick(w.random, []string{"a", "b", "c"})
	if rest := without(m.topics, topic); m.subscribes(topic) && (slices.Contains(rest, "a") || slices.Contains(rest, "b")) {
		if m.topics = rest; !w.isRead(topic) {
			w.unsubscribed[topic] = true
		}
	} else if missing := without([]string{"a", "b", "c"}, m.topics...); len(missing) > 0 {
		m.subscribeTo(pick(w.random, missing))
	}
	w.do(nil, "%s subscribes to %v", m.name, m.topics)
	w.must(m.client.subscribe(m.topics))
	w.check(change{atomic: true})
}

// migrate converts a classic group by adding a KIP-848 member, or converts it back by removing them.
func (w *world) migrate() {
	w.makeRoom()
	if !w.anyMember(isKIP848) {
		w.joinAs(w.newMember(kip848))
		if w.random.IntN(2) == 0 {
			return
		}
	}
	w.memberThat(isClassic, func(*member) {})
	for _, m := range slices.Clone(w.members) {
		if isKIP848(m) {
			w.leave(m)
		}
	}
}

// assignTwice lets a faulty assignor give one partition to every member.
func (w *world) assignTwice() {
	for len(w.readersOf("a")) < 2 { // kafka-go reads only its own topics
		w.addReaderOfA()
	}
	w.overlap.Store(true)
	w.must(w.g.Rebalance())
	w.awaitTruth("a partition with two owners", func() bool { return w.rec.overlapped })
	r := &report{w: w}
	r.compareDoubleOwners(true)
	r.publish()
}
