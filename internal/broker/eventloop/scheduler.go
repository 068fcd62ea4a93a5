package eventloop

import (
	"sort"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/timerheap"
)

// scheduler runs periodic tasks on the control loop, according to the broker's clock.
type scheduler struct {
	Clock *clock
	tasks []*task
	once  timerheap.Heap // of *onceTask
}

// task is periodic work of the brokers, such as deleting segments that exceed their retention.
type task struct {
	name  string
	At    time.Time // when it is next due
	every func() time.Duration
	run   func(now time.Time)
	// Idle reports whether every run up to until would find nothing to do, provided that nothing
	// else changes. It is then also true for each earlier time. If it is nil, every run may find work.
	Idle func(until time.Time) bool
	// KeepsPhase reports whether the task stays on its schedule after a late run, such as the one
	// that ends an idle period. Otherwise, or if it is nil, the next interval starts with that run.
	KeepsPhase func() bool
}

func (t *task) keepsPhase() bool { return t.KeepsPhase != nil && t.KeepsPhase() }

// Schedule adds a task whose first run is due after first. It runs on the loop, or before the loop
// starts.
func (s *scheduler) Schedule(name string, first time.Duration, every func() time.Duration, run func(now time.Time)) *task {
	t := &task{name: name, At: s.Clock.Now().Add(first), every: every, run: run}
	if s.tasks == nil {
		s.tasks = make([]*task, 0, 5)
	}
	s.tasks = append(s.tasks, t)
	return t
}

// interval returns the time between two runs of a task.
func (s *scheduler) interval(t *task) time.Duration {
	return max(t.every(), time.Millisecond)
}

// NextWork returns the time of the first run that may have work to do, or until if that is earlier. So
// skipping several days does not stop every few seconds for a task with nothing to do.
func (s *scheduler) NextWork(until time.Time) time.Time {
	if once := s.orEarlierOnce(nil); once != nil && once.At.Before(until) {
		until = once.At
	}
	for _, t := range s.tasks {
		if !t.At.Before(until) || (t.Idle != nil && t.Idle(until)) {
			continue
		}
		every := s.interval(t)
		runAt := func(n int) time.Time { return t.At.Add(time.Duration(n) * every) }
		idleRuns := 0
		if t.Idle != nil && t.Idle(t.At) {
			idleRuns = sort.Search(int(until.Sub(t.At)/every)+1, func(n int) bool { return !t.Idle(runAt(n)) })
		}
		if at := runAt(idleRuns); at.Before(until) {
			until = at
		}
	}
	return until
}

// PassIdleRuns omits the runs before a time, which must be no later than NextWork. A task that is idle until
// end and keeps no phase is left with its last such run, which is then late.
func (s *scheduler) PassIdleRuns(to, end time.Time) {
	for _, t := range s.tasks {
		if !t.At.Before(to) || t.Idle == nil {
			continue
		}
		every := s.interval(t)
		t.At = t.At.Add(to.Sub(t.At) / every * every)
		if t.At.Before(to) && (t.keepsPhase() || !t.Idle(end)) {
			t.At = t.At.Add(every)
		}
	}
}

// NextTask returns the task that is due first, or nil.
func (s *scheduler) NextTask() *task {
	var next *task
	for _, t := range s.tasks {
		if next == nil || t.At.Before(next.At) {
			next = t
		}
	}
	return s.orEarlierOnce(next)
}

// RunTasks runs the tasks that are due.
func (s *scheduler) RunTasks(now time.Time) {
	for {
		t := s.NextTask()
		if t == nil || t.At.After(now) {
			return
		}
		every, late := s.interval(t), time.Duration(0)
		if t.keepsPhase() {
			late = now.Sub(t.At) % every
		}
		t.At = now.Add(every - late)
		t.run(now)
	}
}
