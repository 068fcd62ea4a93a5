package judge

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

const pollInterval = 100 * time.Millisecond

// watch collects the facts of a run whose test has returned.
type watch struct {
	*Run
	facts
	pause     time.Duration        // between polls
	processes []*fakekafka.Process // the current incarnation of each application
	state     state
	calls     int // the external steps up to the latest activity
	checked   cachedResult
}

// state changes with each activity.
type state struct {
	starts, events int
	lag, written   int64
}

func newWatch(r *Run) *watch {
	in := r.in
	f := facts{
		firstRun: r.learning(), command: r.workload != nil, bubble: in.Bubble, inMemory: in.InMemory,
		faults: len(in.Schedule), baseline: in.Baseline, pace: r.first.pace,
		waitLimit: core.Of(in.Cluster()).Options.WaitLimit, shortWait: in.Limits.Wait,
		began: in.Elapsed(), behind: errors.New("it has not started"),
	}
	f.active, f.settle = f.began, f.waitLimit/settleShare
	if f.command {
		f.settle = r.workload.Settle()
	}
	if f.firstRun {
		f.pace.steps = map[schedule.Step]timing{}
	}
	for _, p := range r.promises {
		f.guarantees = append(f.guarantees, p.Guarantee)
	}
	return &watch{Run: r, facts: f, state: state{written: r.written()}}
}

// poll waits for a moment and updates the facts. It reports false if the run has been abandoned.
func (w *watch) poll() bool {
	if w.command && concurrent.Closed(w.Interrupt) {
		w.interrupted.Store(true)
		w.workload.Fail(errors.New("the run was interrupted"))
	}
	longest := pollInterval
	if w.bubble {
		longest = 5 * time.Second
	}
	w.pause = min(max(2*w.pause, time.Millisecond), longest)
	if w.behind == nil && concurrent.ClosedWithin(w.in.Done(), w.pause) {
		return false
	}
	// These come first, so that the other facts are at least as new.
	w.exited, w.processes = len(w.in.Running()) == 0, w.in.Processes()
	behind := w.awaitIdle()
	w.usage = w.traffic.usage(w.processes)
	w.lags = w.readLags()
	w.starting, w.assigned = w.missingConsumers() > 0, w.readAssigned()
	w.now = w.in.Elapsed()
	// Requests come and go, so an idle cluster counts as idle until the next activity.
	before := w.state
	if changed := w.noteActivity(); changed || w.behind != nil {
		w.behind = w.stillBehind(behind, w.state.lag > before.lag)
	}
	if w.behind != nil && behind == nil { // awaitIdle has not waited
		concurrent.ClosedWithin(w.in.Done(), w.pause)
		w.assigned = w.readAssigned()
	}
	w.fetchedAll = w.readFetchedAll()
	w.readSteps()
	return !concurrent.Closed(w.in.Done())
}

// readSteps updates the facts that come from the recorded steps.
func (w *watch) readSteps() {
	w.observed, w.pending = w.in.Observed(), w.in.Pending()
	w.committed = w.in.Visited(func(v schedule.Visit) bool { return v.Advances })
	w.callsOut = w.in.Visited(func(v schedule.Visit) bool {
		return v.API == fakekafka.External && !strings.HasPrefix(v.Resource, schemas.StepPrefix)
	})
	w.calledWhileIdle = w.in.Calls() > w.calls
}

// missingConsumers counts the consumers of the first run that have yet to begin. A process that did not
// consume in that run replaces one of them, as a standby does.
func (w *watch) missingConsumers() (n int) {
	for _, c := range w.in.Running() {
		p := c.App.(*fakekafka.App).Process()
		if w.pace.consumers[p.Name()] {
			n++
		}
		if slices.Contains(w.processes, p) && w.usage.consuming[p.Name()] && !ended(p) {
			n--
		}
	}
	return n
}

func (w *watch) awaitIdle() error {
	wait := w.pause
	if w.exited { // a job that only seems to be behind would be started again
		wait = max(wait, pollInterval)
	}
	ctx, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	// The command has its own rules for the steps that follow a commit.
	err := core.Of(w.in.Cluster()).Test.IdleInSearch(ctx, !w.command)
	if w.command {
		// Idle ignores a group without members, such as that of a job that has exited.
		for _, id := range w.traffic.usage(nil).groups {
			if err == nil {
				err = w.in.Cluster().Group(id).LagAtMost(ctx, 0)
			}
		}
	}
	if err == nil && w.in.Disturbing() {
		err = errors.New("the search is moving its partitions")
	}
	if err != nil {
		<-ctx.Done()
	}
	return err
}

// readLags leaves out the topics that the applications are known not to commit.
func (w *watch) readLags() (all []lag) {
	for _, id := range w.usage.groups {
		partitions := w.in.Cluster().Group(id).LagByPartition()
		commits := map[string]bool{}
		for _, p := range partitions {
			if p.Committed >= 0 {
				commits[p.Topic] = true
			}
		}
		for _, p := range partitions {
			if p.Lag > 0 && !slices.Contains(w.pace.uncommitted, p.Topic) {
				all = append(all, lag{p, len(commits) > 0, commits[p.Topic]})
			}
		}
	}
	return all
}

func (w *watch) noteActivity() (changed bool) {
	now := state{events: w.usage.events, written: w.written()}
	for _, p := range w.processes {
		now.starts += p.Incarnation()
	}
	for _, l := range w.lags {
		now.lag += l.Lag
	}
	if now == w.state && !w.starting {
		return false
	}
	if w.firstRun && now.written != w.state.written {
		w.pace.gap = max(w.pace.gap, w.idleTime())
		w.pace.late = w.pace.late || w.caughtUpAt > 0
	}
	w.state, w.active, w.calls, w.checked = now, w.now, w.in.Calls(), cachedResult{}
	return true
}

// written returns a number that grows when records are committed to a topic of a promise.
func (r *Run) written() (total int64) {
	for _, topic := range r.topics {
		info, _ := r.in.Cluster().Topic(topic).Describe() // it may not exist yet
		for _, p := range info.Partitions {
			total += p.LastStable
		}
	}
	return total
}

// readAssigned reports whether each group that a process has joined is stable.
func (w *watch) readAssigned() bool {
	return w.exited || !slices.ContainsFunc(w.usage.joined, func(id string) bool { return w.in.Cluster().Group(id).State().State != groupstate.Stable })
}

// readFetchedAll reports whether the current incarnations have received all uncommitted input.
// After a restart, they have then begun to replay it.
func (w *watch) readFetchedAll() bool {
	var topic fakekafka.TopicInfo
	var err error
	return !w.starting && w.assigned && !slices.ContainsFunc(w.lags, func(l lag) bool {
		if l.Topic != topic.Name { // a group's lags are sorted by topic
			topic, err = w.in.Cluster().Topic(l.Topic).Describe()
		}
		return err == nil && !w.traffic.reached(w.processes, topic, l.Partition, l.EndOffset)
	})
}

// cachedResult is the latest result since the latest activity.
type cachedResult struct {
	result result
	err    error         // of the user's check
	pause  time.Duration // before the next check; it grows, because a check can be expensive
	next   time.Time
}

// checkResult returns the result of the run. Without new activity, only a failing check can change.
// It is repeated after a pause, or at once if last is set.
func (w *watch) checkResult(last bool) result {
	switch c := &w.checked; {
	case c.result == failing && (last || !time.Now().Before(c.next)):
		c.runCheck(w.workload)
		if c.result == complete && w.firstRun {
			w.pace.gap, w.pace.late = max(w.pace.gap, w.idleTime()), true
		}
	case c.result != unknown:
	case !w.outputComplete():
		c.result = incomplete
	case w.command:
		c.runCheck(w.workload)
	default:
		c.result = complete
	}
	return w.checked.result
}

func (c *cachedResult) runCheck(workload Workload) {
	retry, err := workload.Check()
	switch {
	case err == nil:
		c.result = complete
	case retry:
		c.result = failing
	default:
		c.result = failed
	}
	c.pause = min(max(2*c.pause, pollInterval), time.Second)
	c.err, c.next = err, time.Now().Add(c.pause)
}
