package judge

import (
	"errors"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file finds out in the first run whether the lag shows the end of a run.

// learn notes what the first run shows about the applications. Before the latest poll, they had been
// at rest for so long.
func (w *watch) learn(rest time.Duration) {
	w.in.Visited(func(v schedule.Visit) bool {
		if _, known := w.pace.steps[v.Step]; !known {
			w.pace.steps[v.Step] = timing{rest, w.caughtUp > 0}
		}
		return false
	})
	w.pace.groups = len(w.usage.groups)
	if w.behind == nil {
		w.pace.late = w.pace.late || w.pace.groups == 0
		return
	}
	if len(w.lags) == 0 || w.rest() < w.shortestQuiet() {
		return
	}
	if !slices.ContainsFunc(w.lags, func(l lag) bool { return l.groupCommits }) {
		_ = w.unfinished(false) // it measures how long the check takes to pass
		return
	}
	b := w.baseline()
	changelogs := !slices.ContainsFunc(w.lags, func(l lag) bool {
		return !l.groupCommits || l.topicCommits || !w.in.Used(fakekafka.Produce, l.Topic) || w.in.Used(fakekafka.Fetch, l.Topic)
	})
	if changelogs && w.rest() >= b.Outlasting() && w.assigned() {
		for _, l := range w.lags {
			if !slices.Contains(w.pace.uncommitted, l.Topic) {
				w.pace.uncommitted = append(w.pace.uncommitted, l.Topic)
			}
		}
	}
}

// neverCommitted reports whether all lag is in topics of which the group has committed nothing. A
// group without members and commits has no known lag.
func (w *watch) neverCommitted() bool {
	if len(w.lags) == 0 {
		return len(w.usage.groups) > 0 && !w.in.Visited(func(v schedule.Visit) bool { return v.Advances })
	}
	return !slices.ContainsFunc(w.lags, func(l lag) bool { return l.topicCommits })
}

// mayStoreOffsetsElsewhere reports whether workers that have not caught up look finished.
func (w *watch) mayStoreOffsetsElsewhere() bool {
	return w.workload != nil && w.neverCommitted() && w.rest() >= w.shortestQuiet() && w.fetchedAll() && w.unfinished(true) == nil
}

// tryRestart tells workers that keep their offsets elsewhere from those that are stuck or never store
// any. Only the former write nothing more after a restart. A worker that commits when it stops may have
// a commit timer that no fault would outlast. The steps of the restart are not part of the run.
func (w *watch) tryRestart() ending {
	w.forget = w.in.Mark()
	behind, first, lag := w.behind, w.pace, w.state.lag
	w.pace.consumers = w.usage.consumers
	w.workload.Restart()
	written, restarted := w.written(), w.in.Elapsed()
	for w.poll() {
		switch {
		case w.state.lag < lag && !w.neverCommitted():
			w.behind = errors.New("it committed only when it was stopped; if it commits on a slower timer, raise " + w.setting("WaitLimit"))
			return stalled
		case w.state.written != written || w.now-restarted >= w.limit()+startupFactor*w.baseline().Startup:
			w.behind = behind
			return stalled
		case w.fetchedAll() && w.rest() >= max(w.shortestQuiet(), first.gap*3/2):
			w.pace = first
			return byResult
		}
	}
	return abandoned
}
