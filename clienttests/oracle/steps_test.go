//go:build long

package oracle

import "slices"

// step is one or more changes, each followed by a check. It starts and ends with a settled group of
// running members that has received everything, and committed it if the application commits.
type step struct {
	name    string
	run     func(*world)
	allowed func(*world) bool // nil means always
}

// groupSteps change the group, its topics or its offsets.
var groupSteps = []step{
	{"join", busy((*world).join), hasRoom},
	{"leave", busy((*world).leaveOne), func(w *world) bool { return len(w.members) > 1 }},
	{"rebalance", busy((*world).rebalance), nil},
	{"evict", busy((*world).evict), nil},
	{"pause and resume", busy((*world).pauseAndResume), nil},
	{"pause until removed", busy((*world).pauseUntilRemoved), nil},
	// No client reports that its last fetch has ended, so only a bubble can prove it.
	{"stop fetching", (*world).stopFetching, func(w *world) bool { return w.bubble && w.commits }},
	{"crash until removed", busy((*world).crashUntilRemoved), nil},
	{"crash and restart", busy((*world).crashAndRestart), nil},
	{"static restart", busy((*world).staticRestart), allowsStatic},
	{"static restart during a rebalance", busy((*world).staticRestartInRebalance), allowsStatic},
	{"change a subscription", busy((*world).changeSubscription), func(w *world) bool { return w.lib.resubscribes }},
	{"migrate", busy((*world).migrate), func(w *world) bool { return w.migrates }},
	{"regex match", (*world).regexMatch, func(w *world) bool { return w.lib.regex }},
	{"add partitions", (*world).addPartitions, nil},
	// A kafka-go leader assigns nothing if one topic is missing, and its members cannot unsubscribe.
	{"delete and recreate a topic", (*world).recreateTopic, func(w *world) bool { return w.lib.resubscribes }},
	{"seed offsets", (*world).seedOffsets, commits},
	{"unsafe commit", (*world).unsafeCommit, commits},
	{"compact", (*world).compact, nil},
	{"commit a transaction", func(w *world) { w.transact(plain) }, allowsTransactions},
	{"abort a transaction", func(w *world) { w.transact(aborted) }, allowsTransactions},
	{"leave a transaction open", (*world).openTransaction, allowsTransactions},
	{"crash in a transaction", (*world).crashInTransaction, allowsTransactions},
	{"reopen the data directory", (*world).reopen, func(w *world) bool { return w.dir != "" && w.commits }},
}

// applicationSteps are the things that applications do wrong, and that make them lose or repeat records.
var applicationSteps = []step{
	{"produce during a rebalance", (*world).produceInRebalance, nil},
	{"seek", (*world).seek, func(w *world) bool { return w.lib.seeks }},
	{"start at offsets that the application stores", (*world).startAtStoredOffsets, nil},
	{"commit outside the log", (*world).commitOutsideLog, commits},
	{"read beside the group", (*world).readBeside, nil},
	{"assign partitions without joining", (*world).assignWithoutJoining, commits},
	{"subscribe to a missing topic", (*world).missTopic, nil},
	{"redeploy without a topic", busy((*world).redeploy), nil},
	{"slow revoke callback", busy((*world).slowRevoke), nil},
	{"slow assign callback", busy((*world).slowAssign), nil},
	{"slow handler", (*world).slowHandler, nil},
	{"move leaders", busy((*world).moveLeaders), func(w *world) bool { return w.brokers > 1 }},
	{"evict fetch sessions", (*world).evictSessions, nil},
}

// busy lets records arrive during the changes of a step, most of the time.
func busy(run func(*world)) func(*world) {
	return func(w *world) {
		if w.random.IntN(3) > 0 {
			w.seen.add("records arrive during a step")
			w.arriveAt(pick(w.random, []moments{beforeRevocation, afterAssignment, betweenActions, beforeRevocation | afterAssignment | betweenActions}))
		}
		run(w)
	}
}

// dropStep needs a client that rebalances while its application does not poll. It ends each history
// that allows it, because few do.
var dropStep = step{"drop buffered records", (*world).dropBuffered, func(w *world) bool {
	return w.lib == &franzLibrary && w.latest && !w.commits
}}

// pauseStep ends each history that allows it, because its result differs with every way of starting,
// committing and reporting.
var pauseStep = step{"pause fetching across a rebalance", (*world).pauseAcrossRebalance, func(w *world) bool { return w.lib.pauses }}

// overlapStep can only end a history, because it leaves a partition with several owners.
var overlapStep = step{name: "assign a partition twice", run: (*world).assignTwice}

func hasRoom(w *world) bool            { return len(w.members) < maxMembers-1 }
func allowsStatic(w *world) bool       { return w.allowsStatic(w.protocol) }
func allowsTransactions(w *world) bool { return w.lib.transactions && w.commits }
func commits(w *world) bool            { return w.commits }

func (w *world) nextStep() step {
	steps := groupSteps
	if len(w.steps)%3 == 0 || len(w.steps) == 1 {
		steps = applicationSteps
	} else if len(w.members) == 1 && w.random.IntN(2) == 0 {
		return groupSteps[0]
	}
	return pick(w.random, slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return s.allowed != nil && !s.allowed(w) }))
}

func (w *world) run(s step) {
	w.steps = append(w.steps, s.name)
	w.rec.note(nil, "%s", s.name)
	w.seen.add("step: " + s.name)
	s.run(w)
	w.arriveAt(0)
}

// begin starts two members on a topic that already has records, and perhaps one seeded offset.
func (w *world) begin() {
	w.run(step{name: "begin", run: func(w *world) {
		w.fill(w.partitionsOf("a"))
		if w.random.IntN(2) == 0 && w.commits {
			w.setCommitted(a0, w.end(a0))
			w.checkBehind()
		}
		w.mustBlock("AwaitLag", "no member has run", w.lagAtMost(0))
		w.startFirstMember()
		w.join()
	}})
}
