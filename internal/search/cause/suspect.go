package cause

import (
	"slices"
	"sort"
)

// This file finds the commit that passed over lost work whose input records are unknown. A count
// shows only that the work is behind after a commit. An earlier commit may be the reason.

// blame returns the commit that passed over lost work, and its offsets as text. The work is behind
// after last. If the evidence singles out no commit that fits, it returns last and names no offset.
func (x comparison) blame(w work, last *commit, fits func(*commit) bool) (_ *commit, offsets string) {
	if c := x.origin(w, last); c != nil && fits(c) {
		return c, offsetsOf(c)
	}
	return last, "an offset"
}

// blameEarly is blame for a commit that came before its effects.
func (x comparison) blameEarly(w work, last *commit) (_ *commit, offsets string) {
	return x.blame(w, last, func(c *commit) bool { return x.behind(w, c, c.begin) > 0 })
}

// origin returns the commit after which the work's effects never caught up with the committed
// input. That is the first commit before last whose round lost an effect, or last if no earlier
// round did.
//
// It returns nil if the evidence is ambiguous, or if a retry made up for the loss. It can rule out
// a commit before last only if the application alternates between effects and commits.
func (x comparison) origin(w work, last *commit) (found *commit) {
	commits, rounds := w.commits(x.run), w.rounds(x.run)
	shift, alternates := w.alternates(x.clean)
	for i, c := range commits[:slices.Index(commits, last)] {
		if !alternates {
			return nil
		}
		own, deadline := rounds[i+shift], commits[i+shift].begin
		due, known := x.due(w, c)
		behind := known && w.done(deadline) < due
		late := filter(own, func(e *effect) bool { return !e.doneBy(deadline) })
		lost := slices.ContainsFunc(late, func(e *effect) bool { return !e.applied })
		switch {
		case found != nil:
			if known && !behind { // a retry has made up for it
				return nil
			}
		case lost && (behind || len(late) == len(own)):
			found = c
		case behind || len(late) > 0 || len(own) == 0:
			return nil
		}
	}
	if found == nil {
		return last
	}
	return found
}

// rounds splits the effects by the commits of their input. Round i began before commit i, and the
// last round after all commits.
func (w work) rounds(ev *Evidence) [][]*effect {
	commits := w.commits(ev)
	rounds := make([][]*effect, len(commits)+1)
	for _, e := range w.effects(ev) {
		i := sort.Search(len(commits), func(i int) bool { return commits[i].begin > e.begin })
		rounds[i] = append(rounds[i], e)
	}
	return rounds
}

// alternates reports whether each commit has its own round. That of commit i is round i+shift.
func (w work) alternates(ev *Evidence) (shift int, ok bool) {
	empty := func(round []*effect) bool { return len(round) == 0 }
	rounds := w.rounds(ev)
	if empty(rounds[0]) {
		return 1, !slices.ContainsFunc(rounds[1:], empty)
	}
	return 0, slices.IndexFunc(rounds, empty) == len(rounds)-1
}

// guessDecides reports whether sources that are not exact could select the wrong commit. The run
// without faults may have swapped the records of a key within a round. That matters if only some of
// them are lost, and a commit passes over only some of their sources.
func (l lostOutput) guessDecides() bool {
	commits := l.commits(l.run)
	for _, round := range l.rounds(l.clean) {
		var records []record
		for _, e := range round {
			records = append(records, e.records...)
		}
		for _, group := range groupBy(records, byKey) {
			splits := func(c *commit) bool {
				return onlySome(group, func(r record) bool { return c.covers(l.sources[r.id]) })
			}
			if onlySome(group, func(r record) bool { return l.lost[r.id] }) && slices.ContainsFunc(commits, splits) {
				return true
			}
		}
	}
	return false
}

func onlySome(records []record, match func(record) bool) bool {
	n := len(filter(records, match))
	return 0 < n && n < len(records)
}
