package eventloop

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/timerheap"
)

// scheduler runs periodic tasks on the control loop, by the broker's clock.
type scheduler struct {
	Clock *clock
	tasks []*task
	once  timerheap.Heap[*onceTask]
}

// task is something the brokers do from time to time, such as looking for segments that are past their retention.
type task struct {
	name  string
	At    time.Time // when it is next due
	every func() time.Duration
	run   func(now time.Time)
	// Idle reports whether a run at any time up to an instant would find nothing to do, if nothing else happens before; nil: it may always find something.
	Idle func(until time.Time) bool
}

// Schedule adds a task, due first after the given time. On the loop, or before it runs.
func (s *scheduler) Schedule(name string, first time.Duration, every func() time.Duration, run func(now time.Time)) *task {
	t := &task{name: name, At: s.Clock.Now().Add(first), every: every, run: run}
	if s.tasks == nil {
		s.tasks = make([]*task, 0, 5)
	}
	s.tasks = append(s.tasks, t)
	return t
}

// interval is how often a task is due.
func (s *scheduler) interval(t *task) time.Duration {
	return max(t.every(), time.Millisecond)
}

// NextTaskWithWork is the first task that may find something to do up to an instant; those that will not are moved on to their last occasion
// before it. So a leap over days doesn't stop every few seconds for tasks that only look.
func (s *scheduler) NextTaskWithWork(until time.Time) *task {
	var next *task
	var idle []*task
	for _, t := range s.tasks {
		switch {
		case t.At.Before(until) && t.Idle != nil && t.Idle(until):
			idle = append(idle, t)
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

// NextTask is the one that is due first; nil where there is none.
func (s *scheduler) NextTask() *task {
	var next *task
	for _, t := range s.tasks {
		if next == nil || t.At.Before(next.At) {
			next = t
		}
	}
	return s.orEarlierOnce(next)
}

// RunTasks runs what is due.
func (s *scheduler) RunTasks(now time.Time) {
	for {
		t := s.NextTask()
		if t == nil || t.At.After(now) {
			return
		}
		t.At = now.Add(s.interval(t))
		t.run(now)
	}
}
