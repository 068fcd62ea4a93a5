package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/report"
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
	trial func(result)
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

// finished is a job and its result.
type finished struct {
	job
	result
	beside bool // it ran beside others by the search's own choice
	number int  // in the order of starts
}

// flight is the jobs that have started and whose results have not been received.
type flight struct {
	results   chan finished
	all, slow int
	started   int
	byTier    [len(report.TierNames)]int
	since     [len(report.TierNames)]time.Time // when byTier last became positive
}

// dispatch runs the queue until it is empty. All results are handled on the calling goroutine. After
// a failure no job starts until the others have ended, so that the failure is replayed alone.
func (s *search) dispatch(q *queue) {
	f := flight{results: make(chan finished, s.Parallel)}
	var failed []finished
	for !q.empty() || f.all > 0 || len(failed) > 0 {
		var due <-chan time.Time
		switch wait := s.delay(); {
		case len(failed) > 0 && f.all == 0:
			// The first of several equal failures is replayed, so it should be a short one.
			slices.SortFunc(failed, func(a, b finished) int {
				return cmp.Or(cmp.Compare(a.limits.Of(a.faults[0].Kind), b.limits.Of(b.faults[0].Kind)), cmp.Compare(a.number, b.number))
			})
			for _, one := range failed {
				s.settleFailure(one)
			}
			failed = nil
			continue
		case len(failed) > 0:
			s.showWait(len(failed), f.all)
			due = time.After(progressInterval)
		case q.empty() || f.all >= s.Parallel:
		case f.all > 0 && wait > 0 && s.ctx.Err() == nil:
			due = time.After(wait)
		default:
			// Half of the runs stay free for quick jobs, which find most failures.
			s.start(&f, q.take(f.slow < s.Parallel/2), q)
			continue
		}
		select {
		case <-due:
		case one := <-f.results:
			if s.land(&f, one.job); one.Failure != nil && one.trial == nil {
				s.announce(one.result, failed)
				failed = append(failed, one)
			} else {
				s.settle(one.job, one.result)
			}
		}
	}
}

// start runs a job on its own goroutine, or counts it as cut.
func (s *search) start(f *flight, j job, q *queue) {
	if s.stopped(j.tier) {
		s.settle(j, cut)
		return
	}
	s.progress(j.tier, f.started, f.started+1+q.len())
	if f.byTier[j.tier]++; f.byTier[j.tier] == 1 {
		f.since[j.tier] = time.Now()
	}
	if f.all++; j.slow {
		f.slow++
	}
	f.started++
	s.pace.next = time.Now().Add(s.pace.gap)
	s.mu.Lock()
	s.starting++
	s.mu.Unlock()
	beside, number := s.pace.automatic, f.started
	go func() { f.results <- finished{j, s.tryJob(j), beside, number} }()
}

func (s *search) land(f *flight, j job) {
	if f.all--; j.slow {
		f.slow--
	}
	if f.byTier[j.tier]--; f.byTier[j.tier] == 0 {
		s.report.Tiers[j.tier].Elapsed += time.Since(f.since[j.tier])
	}
}

func (s *search) tryJob(j job) result {
	if j.trial != nil {
		return s.try(attempt{faults: j.faults, checkPosition: j.checkpoint, exact: true})
	}
	a := attempt{faults: j.faults, effort: plan.Effort{Full: j.full, Checkpoint: j.checkpoint}}
	if len(j.faults) == 1 || j.tier == report.Core { // its step did occur once, so it deserves a second chance
		a.retries = 1
	}
	return s.try(a)
}

// settle counts the final result of a job.
func (s *search) settle(j job, res result) {
	if j.trial != nil && res.Ending != inject.Cut {
		j.trial(res)
		return
	}
	s.count(&s.report.Tiers[j.tier], j.faults, res)
	if j.optional && res.Ending == inject.Cut {
		s.optionalCut++
	}
	if j.ran != nil {
		*j.ran = res.Ending != inject.Cut
	}
	if j.passed != nil && res.Failure == nil && res.Completes(j.faults) {
		j.passed(res)
	}
}

// settleFailure investigates a failed job while nothing else runs. If the failure was not the
// schedule's doing, another run decides.
func (s *search) settleFailure(one finished) {
	began, res := time.Now(), one.result
	switch {
	case s.pace.startOver:
		return
	case s.enoughFailures() && s.known(res) < 0: // it ran beside the last one that was wanted
		s.settle(one.job, cut)
		s.stopped(one.tier)
		return
	}
	found := s.investigate(res)
	if s.dismiss(&found, res, one.beside) {
		if s.pace.startOver {
			return
		}
		if res = s.tryJob(one.job); res.Failure != nil {
			s.announce(res, nil)
			found = s.investigate(res)
		}
	}
	if len(found.Schedule) > 0 && len(found.Schedule.Faults()) == 0 { // the trial has passed by chance
		res.uncovered = lateInputDiffers
	} else if res.Failure != nil {
		s.file(found)
	}
	s.settle(one.job, res)
	s.report.Tiers[one.tier].Elapsed += time.Since(began)
}
