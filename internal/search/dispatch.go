package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/report"
)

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
	interrupt chan struct{} // closed when a failure waits for its replays
	all, slow int
	started   int
	byTier    [len(report.TierNames)]int
	since     [len(report.TierNames)]time.Time // when byTier last became positive
}

// dispatch runs the queue until it is empty. All results are handled on the calling goroutine. After
// a new failure no job starts until the others have ended, so that its first replay runs alone.
func (s *search) dispatch(q *queue) {
	f := flight{results: make(chan finished, s.Parallel), interrupt: make(chan struct{})}
	var failed []finished
	for !q.empty() || f.all > 0 || len(failed) > 0 {
		var due <-chan time.Time
		switch wait := s.delay(); {
		case len(failed) > 0 && f.all == 0:
			slices.SortFunc(failed, compareFailures)
			for _, one := range failed {
				s.settleFailure(one)
			}
			failed, f.interrupt = nil, make(chan struct{})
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
			s.land(&f, one.job)
			switch {
			case one.Ending == inject.Cut && concurrent.Closed(one.interrupt):
				q.add(one.job)
			case one.trial == nil && one.Failure != nil && s.distrustsLateInput(one.Fired):
				// The report already says that late input is not covered.
			case one.Failure == nil || one.trial != nil:
				s.settle(one.job, one.result)
			case !s.needsReplays(one.result):
				s.settleFailure(one)
			default:
				if len(failed) == 0 {
					close(f.interrupt)
				}
				s.announce(one.result, failed)
				failed = append(failed, one)
			}
		}
	}
}

// compareFailures puts likely and short faults first. The first of several equal failures is replayed,
// and leads the report.
func compareFailures(a, b finished) int {
	return cmp.Or(
		cmp.Compare(a.Fired.Rarity(), b.Fired.Rarity()),
		cmp.Compare(a.limits.Of(a.faults[0].Kind), b.limits.Of(b.faults[0].Kind)),
		cmp.Compare(a.number, b.number),
	)
}

// givesWay reports whether a job is interrupted for the replays of a failure, and runs again after
// them. Only the command can end a run at any time. A long fault gives way only if that failure may end
// the search, because its second run would otherwise cost more than the wait.
func (s *search) givesWay(j job) bool {
	mayBeLast := s.confirmed+1 == s.MaxFailures
	return s.Command != nil && s.MaxRuns == 0 && (j.optional || (j.tier == report.Long && mayBeLast))
}

// start runs a job on its own goroutine, or counts it as cut.
func (s *search) start(f *flight, j job, q *queue) {
	if s.stopped(j.tier) {
		s.settle(j, cut)
		return
	}
	s.progress(j.tier, f.started, f.started+1+q.len())
	if f.byTier[j.tier]++; f.byTier[j.tier] == 1 {
		f.since[j.tier] = faketime.RealNow()
	}
	if f.all++; j.slow {
		f.slow++
	}
	f.started++
	j.interrupt = nil
	if s.givesWay(j) {
		j.interrupt = f.interrupt
	}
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
		s.report.Tiers[j.tier].Elapsed += faketime.RealSince(f.since[j.tier])
	}
}

func (s *search) tryJob(j job) result {
	if j.trial != nil {
		return s.try(attempt{faults: j.faults, checkPosition: j.checkpoint, interrupt: j.interrupt, exact: true})
	}
	a := attempt{faults: j.faults, effort: plan.Effort{Full: j.full, Checkpoint: j.checkpoint}, interrupt: j.interrupt}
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

// settleFailure investigates a failed job. Nothing else may run if it needs replays. If the failure
// was not the schedule's doing, another run decides.
func (s *search) settleFailure(one finished) {
	began, res := faketime.RealNow(), one.result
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
		one.interrupt = nil
		res = s.tryJob(one.job)
		if res.Failure != nil {
			s.announce(res, nil)
			found = s.investigate(res)
		}
	}
	if res.Failure != nil && s.distrustsLateInput(found.Schedule) {
		res.uncovered = lateInputDiffers
	} else if res.Failure != nil {
		s.file(found)
	}
	s.settle(one.job, res)
	s.report.Tiers[one.tier].Elapsed += faketime.RealSince(began)
}
