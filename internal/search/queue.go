package search

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// job is a schedule that waits for its run.
type job struct {
	tier       int
	faults     schedule.Schedule
	full       bool          // its faults have their full length
	slow       bool          // it mostly waits for its fault to end, or may be followed by others
	optional   bool          // see plan.Singles.Optional
	checkpoint time.Duration // see plan.Effort; in a trial, the time to wait for one
	// trial, if set, gets the result of a run without faults, which counts as a schedule only if it is cut.
	trial     func(result)
	interrupt <-chan struct{} // see attempt
	// If set, ran becomes true unless the job is cut, and passed is called if all of its faults fire
	// and the test passes.
	ran    *bool
	passed func(result)
}

// then makes the job also call fn when it passes.
func (j *job) then(fn func(result)) {
	first := j.passed
	j.passed = func(res result) {
		if first != nil {
			first(res)
		}
		fn(res)
	}
}

// queue has the jobs that have not started. Jobs may add others when they pass.
type queue struct{ quick, slow, optional []job }

func (q *queue) add(j job) {
	switch {
	case j.optional:
		q.optional = append(q.optional, j)
	case j.slow:
		q.slow = append(q.slow, j)
	default:
		q.quick = append(q.quick, j)
	}
}

func (q *queue) len() int    { return len(q.quick) + len(q.slow) + len(q.optional) }
func (q *queue) empty() bool { return q.len() == 0 }

func (q *queue) take(preferSlow bool) (j job) {
	from := &q.quick
	if len(q.slow) > 0 && (preferSlow || len(q.quick) == 0) {
		from = &q.slow
	} else if len(q.quick) == 0 {
		from = &q.optional
	}
	j, *from = (*from)[0], (*from)[1:]
	return j
}
