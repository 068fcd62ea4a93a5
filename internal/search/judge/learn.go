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
// idle for so long.
func (w *watch) learn(idle time.Duration) {
	w.in.Visited(func(v schedule.Visit) bool {
		if _, known := w.pace.steps[v.Step]; !known {
			w.pace.steps[v.Step] = timing{idle, w.caughtUpAt > 0}
		}
		return false
	})
	w.pace.groups = len(w.usage.groups)
	if w.behind == nil {
		w.pace.late = w.pace.late || w.pace.groups == 0
		return
	}
	if len(w.lags) == 0 || w.idleTime() < w.minQuietPeriod() {
		return
	}
	if !slices.ContainsFunc(w.lags, func(l lag) bool { return l.groupCommits }) {
		w.checkResult(false) // it measures how long the check takes to pass
		return
	}
	changelogs := !slices.ContainsFunc(w.lags, func(l lag) bool {
		return !l.groupCommits || l.topicCommits || !w.in.Used(fakekafka.Produce, l.Topic) || w.in.Used(fakekafka.Fetch, l.Topic)
	})
	if changelogs && w.idleTime() >= w.observed.CommitWindow() && w.assigned {
		for _, l := range w.lags {
			if !slices.Contains(w.pace.uncommitted, l.Topic) {
				w.pace.uncommitted = append(w.pace.uncommitted, l.Topic)
			}
		}
	}
}

// mayStoreOffsetsElsewhere reports whether workers that have not caught up look finished.
func (w *watch) mayStoreOffsetsElsewhere() bool {
	return w.command && w.neverCommitted() && w.idleTime() >= w.minQuietPeriod() && w.fetchedAll && w.checkResult(true) == complete
}

// tryRestart tells workers that keep their offsets elsewhere from those that are stuck or never store
// any. Only the former write nothing more after a restart. A worker that commits when it stops may have
// a commit timer that is longer than any fault. The steps of the restart are not part of the run.
func (w *watch) tryRestart() decision {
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
		case w.state.written != written || w.now-restarted >= w.limit()+startupFactor*w.observed.Startup:
			w.behind = behind
			return stalled
		case w.fetchedAll && w.idleTime() >= max(w.minQuietPeriod(), first.gap*3/2):
			w.pace = first
			return byResult
		}
	}
	return abandoned
}
