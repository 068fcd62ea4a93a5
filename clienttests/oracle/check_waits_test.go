package oracle

import (
	"context"
	"maps"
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
	lag := w.checkLag()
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

// checkCaughtUp checks the group when it has committed all that it can receive.
func (w *world) checkCaughtUp() {
	w.checkLag()
	w.checkFindings()
	w.mustPass("AwaitLag", w.lagAtMost(0))
	w.mustPass("AwaitIdle", w.k.Idle)
}
