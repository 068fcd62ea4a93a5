//go:build long

package oracle

import "slices"

// a0 has a commit from the first check on, if the application commits.
var a0 = partition{"a", 0}

func (w *world) readerOfA() {
	w.memberThat(func(m *member) bool { return m.subscribes("a") }, func(m *member) { m.subscribeTo("a") })
}

// whileStopped stops all members, produces to topic a, calls f, and starts a new member.
func (w *world) whileStopped(f func()) {
	w.leaveAll()
	w.fill(w.partitionsOf("a"))
	f()
	w.checkBehind()
	w.mustPass("AwaitIdle", w.k.Idle) // the test stopped the consumers on purpose
	w.startFirstMember()
}

func (w *world) seedOffsets() {
	w.whileStopped(func() {
		if w.random.IntN(2) == 0 {
			for _, p := range w.partitionsOf("a") {
				w.setCommitted(p, w.end(p)+1)
			}
			w.mustBlock("AwaitLag", "the commits are beyond records that were never sent", w.lagAtMost(0))
		}
		for _, p := range w.partitionsOf("a") {
			w.setCommitted(p, int64(float64(w.end(p)+1)*w.random.Float64()))
		}
	})
}

// unsafeCommit commits backwards, beyond the log end, or for another member.
func (w *world) unsafeCommit() {
	w.readerOfA()
	variant := w.random.IntN(3)
	w.deliver()
	if variant != 2 || len(w.members) == 1 {
		w.commitAll()
	}
	offset := w.end(a0) + []int64{-1, 1, 0}[variant]
	w.await("an unsafe commit", func() string {
		w.settle()
		var owner *member
		w.rec.locked(func() {
			if name := w.rec.owners[a0]; name != "" {
				owner = w.member(name)
			}
		})
		if owner == nil {
			return "a-0 has no owner"
		}
		committer := owner
		if variant == 2 && len(w.members) > 1 {
			committer = without(w.members, owner)[0]
		}
		// A commit of the offset that is already committed is safe.
		if err := w.commit(committer, map[partition]int64{a0: offset}, variant != 2 || committer != owner); err != nil {
			return err.Error()
		}
		return ""
	})
	w.checkBehind()
	w.commitAll()
	w.checkCaughtUp() // even beyond the log end, because the group was sent every record
	w.check(clientSide)
}

// compact removes uncommitted records, before or after the group has received them.
func (w *world) compact() {
	produce := func() {
		for _, key := range []string{"x", "y", "x", "", "x", "y"} {
			w.produce(a0, key)
		}
	}
	compact := func() {
		w.do(func() {
			for _, p := range w.rec.partitionsOf("a") {
				w.rec.compact(p)
			}
		}, "compact a")
		w.must(w.k.Topic("a").Compact())
	}
	if w.random.IntN(2) == 0 {
		w.whileStopped(func() { produce(); compact() })
		return
	}
	w.readerOfA()
	produce()
	w.awaitReceived()
	compact()
	w.checkBehind()
	w.check(clientSide)
}

// reopen replaces the cluster with one on the same data directory. Members keep running only in a
// bubble, where the address cannot be taken by another listener, and only if none is supervised.
func (w *world) reopen() {
	replace := func() {
		w.admin.Close()
		w.do(func() {
			w.rec.forgetOwnership()
			w.rec.forgetProgress()
			clear(w.rec.sessions)
		}, "reopen")
		w.k.Close()
		w.open()
		w.lastMoved = nil
		for topic := range w.unsubscribed {
			w.unsubscribed[topic] = false
		}
	}
	if !w.bubble {
		w.whileStopped(replace)
		return
	}
	w.memberThat(func(m *member) bool { return !m.supervised }, func(m *member) { m.supervised = false })
	for _, m := range slices.Clone(w.members) {
		if m.supervised {
			w.leave(m)
		}
	}
	replace()
	w.check(compound)
	if w.anyMember(isClassic) { // Kafka stores only the assignor in use, so members offer the others again
		w.rebalance()
	}
}
