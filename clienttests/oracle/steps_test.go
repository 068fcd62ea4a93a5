package oracle

import "slices"

// step is one or more changes, each followed by a check. It starts and ends with a settled group of
// running members that has committed everything.
type step struct {
	name    string
	run     func(*world)
	allowed func(*world) bool // nil means always
}

var steps = []step{
	{"join", (*world).join, hasRoom},
	{"leave", (*world).leaveOne, func(w *world) bool { return len(w.members) > 1 }},
	{"rebalance", (*world).rebalance, nil},
	{"evict", (*world).evict, nil},
	{"pause and resume", (*world).pauseAndResume, nil},
	{"pause until removed", (*world).pauseUntilRemoved, nil},
	// No client reports that its last fetch has ended, so only a bubble can prove it.
	{"stop fetching", (*world).stopFetching, func(w *world) bool { return w.bubble }},
	{"crash until removed", (*world).crashUntilRemoved, nil},
	{"crash and restart", (*world).crashAndRestart, nil},
	{"static restart", (*world).staticRestart, allowsStatic},
	{"static restart during a rebalance", (*world).staticRestartInRebalance, allowsStatic},
	{"change a subscription", (*world).changeSubscription, func(w *world) bool { return w.lib.resubscribes }},
	{"migrate", (*world).migrate, func(w *world) bool { return w.migrates }},
	{"regex match", (*world).regexMatch, func(w *world) bool { return w.lib.regex }},
	{"add partitions", (*world).addPartitions, nil},
	// A kafka-go leader assigns nothing if one topic is missing (assignTopicPartitions), and its
	// members cannot unsubscribe.
	{"delete and recreate a topic", (*world).recreateTopic, func(w *world) bool { return w.lib.resubscribes }},
	{"seed offsets", (*world).seedOffsets, nil},
	{"unsafe commit", (*world).unsafeCommit, nil},
	{"compact", (*world).compact, nil},
	{"commit a transaction", func(w *world) { w.transact(plain) }, allowsTransactions},
	{"abort a transaction", func(w *world) { w.transact(aborted) }, allowsTransactions},
	{"leave a transaction open", (*world).openTransaction, allowsTransactions},
	{"crash in a transaction", (*world).crashInTransaction, allowsTransactions},
	{"reopen the data directory", (*world).reopen, func(w *world) bool { return w.dir != "" }},
}

// overlapStep can only end a history, because it leaves a partition with several owners.
var overlapStep = step{name: "assign a partition twice", run: (*world).assignTwice}

func hasRoom(w *world) bool            { return len(w.members) < maxMembers-1 }
func allowsStatic(w *world) bool       { return w.allowsStatic(w.protocol) }
func allowsTransactions(w *world) bool { return w.lib.transactions }

func (w *world) nextStep() step {
	if len(w.members) == 1 && w.random.IntN(3) > 0 {
		return steps[0]
	}
	return pick(w.random, slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return s.allowed != nil && !s.allowed(w) }))
}

func (w *world) run(s step) {
	w.steps = append(w.steps, s.name)
	w.rec.note(nil, "%s", s.name)
	w.seen.add("step: " + s.name)
	s.run(w)
}

// begin starts two members on a topic that already has records, and perhaps one seeded offset.
func (w *world) begin() {
	w.run(step{name: "begin", run: func(w *world) {
		w.rec.locked(func() { w.rec.instant = w.bubble && !w.latency })
		w.fill(w.partitionsOf("a"))
		if w.random.IntN(2) == 0 {
			w.setCommitted(a0, w.end(a0))
			w.checkBehind()
		}
		w.mustBlock("AwaitLag", "no member has run", w.lagAtMost(0))
		w.startFirstMember()
		w.join()
	}})
}
