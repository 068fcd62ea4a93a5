//go:build long

package oracle

import (
	"context"
	"maps"
	"regexp"
	"slices"
)

func (w *world) stable(n int) wait {
	return func(ctx context.Context) error { return w.g.Stable(ctx, n) }
}

func (w *world) lagAtMost(n int64) wait {
	return func(ctx context.Context) error { return w.g.LagAtMost(ctx, n) }
}

// observed is the state right after AwaitStable and AwaitFetching returned. A map is nil if its wait
// was stuck.
type observed struct {
	stable   map[partition]string   // by Group.Assignment
	fetching map[partition]string   // by the callbacks, which precede a client's first fetch
	held     map[partition][]string // likewise
}

func (w *world) observeWaits() *observed {
	var o observed
	if w.mustPass("AwaitStable", w.stable(len(w.members))) {
		o.stable = ownersIn(w.g.Assignment())
	}
	if w.mustPass("AwaitFetching", w.g.Fetching) {
		w.rec.locked(func() { o.fetching, o.held = maps.Clone(w.rec.owners), maps.Clone(w.rec.held) })
	}
	return &o
}

// compareWaits reports waits that returned before the group had its final assignment.
func (r *report) compareWaits(v view, o *observed) {
	if o.held != nil {
		for _, p := range sorted(v.owners) {
			if len(o.held[p]) == 0 {
				r.differ("AwaitFetching is early", "no client had been assigned %s", p)
			}
		}
	}
	if v.rebalances == unknown {
		return // the group may have been stable between two rebalances
	}
	if o.stable != nil && !maps.Equal(o.stable, v.owners) {
		r.differ("AwaitStable is early", "it returned at %v, but the clients settled at %v", o.stable, v.owners)
	}
	if o.fetching != nil && !maps.Equal(o.fetching, v.owners) {
		r.differ("AwaitFetching is early", "it returned at %v, but the clients settled at %v", o.fetching, v.owners)
	}
}

// checkSilent checks the group while one of its members is paused, crashed or stopped.
func (w *world) checkSilent(m *member) {
	var owned []partition
	w.rec.locked(func() { owned = w.rec.ownedBy(m.name) })
	if len(owned) > 0 {
		w.mustBlock("AwaitFetching", "an owner is silent", w.g.Fetching)
	}
	w.checkGroup(clientSide)
}

// checkBehind checks the lag and its waits while the group has records to commit.
func (w *world) checkBehind() {
	lag := w.checkLag().min
	if lag == 0 {
		return
	}
	switch n := w.sample.IntN(4); {
	case n == 0 || len(w.members) == 0:
		w.mustBlock("AwaitLag", "records are not committed", w.lagAtMost(lag-1))
	case n == 1:
		w.mustBlock("AwaitIdle", "records are not committed", w.k.Idle)
	}
}

// checkCaughtUp checks the group when it has received all that it can, and committed all that it will.
func (w *world) checkCaughtUp() {
	lag := w.checkLag()
	w.checkFindings()
	w.checkSessions()
	if len(w.members) > 0 || w.commits {
		w.mustPass("AwaitLag", w.lagAtMost(lag.max))
	}
	if lag.min > 0 {
		w.checkLagCauses(lag)
	}
	w.checkIdle(lag)
}

var (
	droppedCause = regexp.MustCompile(`no member subscribes to (\w+)`)
	skippedCause = regexp.MustCompile(`the lag of (\w+-\d+) includes skipped records`)
)

// checkLagCauses checks that AwaitLag fails for a lag that stays, and names only true causes.
func (w *world) checkLagCauses(lag lagRange) {
	w.eventually(func(r *report) {
		err := w.lagAtMost(lag.min - 1).within(blockedFor)
		if r.covered = append(r.covered, outcome("AwaitLag", false)); err == nil {
			r.differ("AwaitLag is early", "it returned although records are not committed")
			return
		}
		text := withoutTimeline(err.Error())
		dropped, skipped := droppedCause.FindAllStringSubmatch(text, -1), skippedCause.FindAllStringSubmatch(text, -1)
		var v verdicts
		var lostUncommitted bool
		w.rec.locked(func() {
			v = w.rec.verdicts()
			lostUncommitted = slices.ContainsFunc(v.losses, func(l loss) bool {
				e := w.rec.entry(l.partition, l.offset)
				return e != nil && e.lost && e.kind == plain && len(e.sentIn) == 0 && !e.restored &&
					w.isRead(l.topic) && l.offset >= w.rec.partitions[l.partition].committed
			})
		})
		for _, match := range dropped {
			if r.covered = append(r.covered, "lag: a topic has no subscriber"); w.isRead(match[1]) {
				r.differ("AwaitLag names a wrong cause", "%s", text)
			}
		}
		for _, match := range skipped {
			r.covered = append(r.covered, "lag: records were skipped")
			if !slices.ContainsFunc(v.losses, func(l loss) bool { return l.partition.String() == match[1] }) {
				r.differ("AwaitLag names a wrong cause", "%s", text)
			}
		}
		// An application that commits has lag only in the topics that it does not read.
		if len(w.members) > 0 && (w.commits && len(dropped) == 0 || lostUncommitted && len(skipped) == 0) {
			r.differ("AwaitLag omits the cause", "%s", text)
		}
	})
}

func (w *world) checkIdle(lag lagRange) {
	if lag.max == 0 || len(w.members) == 0 {
		w.mustPass("AwaitIdle", w.k.Idle)
	} else if lag.min > 0 {
		w.mustBlock("AwaitIdle", "records are not committed", w.k.Idle)
	}
}
