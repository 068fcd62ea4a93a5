package eventloop

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/timerheap"
)

// onceTask is a task that runs once. These are in a heap, because each replica can have one.
type onceTask struct {
	timerheap.Entry
	task task
}

// Once runs fn on the loop after d on the broker's clock. Once and cancel must be called on the loop.
func (s *scheduler) Once(name string, d time.Duration, fn func()) (cancel func()) {
	t := &onceTask{}
	t.task = task{name: name, At: s.Clock.Now().Add(d), every: func() time.Duration { return d }, run: func(time.Time) {
		cancel()
		fn()
	}}
	s.once.Start(t, t.task.At)
	return func() { s.once.Stop(t) }
}

// orEarlierOnce returns t or the first task of Once, whichever is due first. t may be nil.
func (s *scheduler) orEarlierOnce(t *task) *task {
	timer, _ := s.once.First(func(timerheap.Timer) bool { return true })
	if first, ok := timer.(*onceTask); ok && (t == nil || first.At().Before(t.At)) {
		return &first.task
	}
	return t
}
