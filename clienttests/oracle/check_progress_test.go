//go:build long

package oracle

import (
	"slices"
	"testing"
)

// lagRange is the lag of the topics that the group certainly reads, and of those that it may read.
type lagRange struct{ min, max int64 }

// trueLag needs the record's lock.
func (w *world) trueLag() (lag lagRange) {
	for _, topic := range w.topics {
		all := w.rec.partitionsOf(topic)
		committed := slices.ContainsFunc(all, func(p partition) bool { return w.rec.partitions[p].committed >= 0 })
		certain, possible := true, true
		switch remembered, dropped := w.unsubscribed[topic]; {
		case w.isRead(topic):
			delete(w.unsubscribed, topic)
		case len(w.members) == 0: // without a commit, it counts only if the last members read it
			certain = committed
		default:
			certain, possible = committed && !dropped, committed && !remembered
		}
		for _, p := range all {
			least, most := w.rec.lag(p)
			if certain {
				lag.min += least
			}
			if possible {
				lag.max += most
			}
		}
	}
	return lag
}

// checkLag compares the commits and the lag, which only the test changes. It returns the lag.
func (w *world) checkLag() (lag lagRange) {
	w.setBusy(false)
	committed := map[partition]int64{}
	w.rec.locked(func() {
		lag = w.trueLag()
		for p, log := range w.rec.partitions {
			committed[p] = log.committed
		}
	})
	r := &report{w: w}
	defer r.publish()
	for p, want := range committed {
		if got, ok := w.g.Committed(p.topic, p.index); ok != (want >= 0) || ok && got != want {
			r.differ("Committed", "of %s is %d, %t; the test committed %d", p, got, ok, want)
		}
	}
	if got := w.g.Lag(); got < lag.min || got > lag.max {
		r.differ("Lag", "is %d, but the group can receive %+v uncommitted records: %+v", got, lag, w.g.LagByPartition())
		return lag
	}
	p := pick(w.sample, sorted(committed))
	if lag.min == lag.max {
		r.assert("RequireLag", true, func(tb testing.TB) { w.g.RequireLag(tb, lag.max) })
	}
	if committed[p] >= 0 {
		r.assert("RequireCommitted", true, func(tb testing.TB) { w.g.RequireCommitted(tb, p.topic, p.index, committed[p]) })
	}
	if w.sample.IntN(8) == 0 {
		r.assert("RequireLag", false, func(tb testing.TB) { w.g.RequireLag(tb, lag.max+1) })
		r.assert("RequireCommitted", false, func(tb testing.TB) { w.g.RequireCommitted(tb, p.topic, p.index, committed[p]+1) })
	}
	return lag
}
