package eventloop

import (
	"slices"
	"time"
)

// Once runs fn on the loop after d on the broker's clock. Once and cancel must be called on the loop.
func (s *scheduler) Once(name string, d time.Duration, fn func()) (cancel func()) {
	t := s.Schedule(name, d, func() time.Duration { return d }, func(time.Time) {
		cancel()
		fn()
	})
	return func() { s.tasks = slices.DeleteFunc(s.tasks, func(other *task) bool { return other == t }) }
}
