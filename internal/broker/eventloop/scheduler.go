package eventloop

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/timerheap"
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
	// else changes. If it is nil, every run may find work.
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

// NextTaskWithWork returns the earliest task that may have work to do by until. It reschedules the
// idle tasks to their last run before that task or until, whichever is earlier. So skipping several
// days does not stop every few seconds for a task with nothing to do.
func (s *scheduler) NextTaskWithWork(until time.Time) *task {
	var next *task
	var idle []*task
	for _, t := range s.tasks {
		switch {
		case t.At.Before(until) && t.Idle != nil && t.Idle(until):
			if !t.keepsPhase() { // RunTasks finds its next run, wherever the skip stops
				idle = append(idle, t)
			}
		case next == nil || t.At.Before(next.At):
			next = t
		}
	}
	if next = s.orEarlierOnce(next); next != nil && next.At.Before(until) {
		until = next.At
	}
	for _, t := range idle {
		if every := s.interval(t); t.At.Before(until) {
			t.At = t.At.Add(until.Sub(t.At) / every * every)
		}
	}
	return next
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
