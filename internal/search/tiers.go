package search

import (
	"iter"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// successors are the schedules that a single fault leaves for later tiers.
type successors struct {
	urgent, others []schedule.Schedule // follow-ups
	survivor       plan.Survivor
	done           bool // the single fault has run
}

// tryTiers runs the plan in order, as far as the budget allows.
func (s *search) tryTiers(singles plan.Singles) {
	core, frozen := s.tryCore(singles)
	s.report.Inconclusive = s.inconclusive()
	later := slices.Concat(s.trySingles(report.Repeats, s.untried(singles.Repeats)), s.trySingles(report.Setup, singles.Setup))
	if all := slices.Concat(core, later); s.MaxFaults > 1 {
		var q queue
		for _, next := range later {
			s.addNew(&q, report.FollowUps, next.urgent)
		}
		for _, next := range all {
			s.addNew(&q, report.FollowUps, next.others)
		}
		s.dispatch(&q)
		s.combine(all)
	}
	s.tryFrozen(frozen)
}

// untried omits the schedules that the core has added itself, by moving a failure to a later occurrence.
func (s *search) untried(schedules []schedule.Schedule) []schedule.Schedule {
	return slices.DeleteFunc(slices.Clone(schedules), func(faults schedule.Schedule) bool { return s.tried[hash(faults)] != 0 })
}

// tryCore runs the core, with the urgent follow-ups and the full length of each fault that
// reached its limit. It returns the outages that it left short because their bubble froze.
func (s *search) tryCore(singles plan.Singles) (all []successors, frozen []schedule.Schedule) {
	// Long runs and chains of follow-ups decide when the core ends, so they start first if others can
	// run beside them.
	c := coreJobs{search: s, beside: s.Parallel > 1 && !s.bubble && s.MaxRuns == 0}
	endStage := func() {
		if !c.beside || s.ownTime { // the follow-ups of the jobs in progress get the budget first
			s.dispatch(&c.queue)
		}
	}
	c.addSingles(singles.Core, false)
	endStage()
	for _, faults := range singles.Optional {
		c.queue.add(job{tier: report.Core, faults: faults, optional: true})
	}
	var last queue
	s.addConditions(&c.queue, &last, singles)
	endStage()
	c.addSingles(s.untried(singles.AfterInput), true)
	s.dispatch(&c.queue)
	s.dispatch(&last)
	for _, next := range slices.Concat(c.planned, c.moved) {
		all = append(all, *next)
	}
	return all, c.frozen
}

// coreJobs is the state of one call of tryCore.
type coreJobs struct {
	search *search
	queue  queue
	beside bool // slow jobs start first

	planned []*successors // of the single faults in the plan
	moved   []*successors // of the follow-ups that take the place of a repeat
	frozen  []schedule.Schedule
}

// addSingles queues single faults. If they are optional, so are the jobs that they lead to. Optional
// faults are not repeated at their full length, which would make a quick core take minutes.
func (c *coreJobs) addSingles(singles []schedule.Schedule, optional bool) {
	s := c.search
	short, full := s.timing.Limits(plan.Effort{}, &s.baseline), s.timing.Limits(plan.Effort{Full: true}, &s.baseline)
	followUp := func(res result) { c.followUp(res, optional) }
	long := func(faults schedule.Schedule) job {
		return job{tier: report.Long, faults: faults, full: true, slow: true, passed: followUp}
	}
	// Most applications react to a permanent error at once.
	waits := func(k schedule.Kind) bool { return c.beside && k != schedule.PermanentError }
	started := make([]bool, len(singles))
	for i, faults := range singles {
		if k := faults[0].Kind; !optional && waits(k) && short.Of(k) < full.Of(k) {
			started[i] = true
			c.queue.add(long(faults))
		}
	}
	for i, faults := range singles {
		next := new(successors)
		c.planned = append(c.planned, next)
		j := s.single(report.Core, faults, next)
		j.slow, j.optional = waits(faults[0].Kind) && short.Of(faults[0].Kind) > time.Second, optional
		j.then(func(res result) {
			followUp(res)
			switch {
			case optional || started[i] || !s.wasShortened(res):
			case s.bubble:
				c.frozen = append(c.frozen, faults)
			default:
				c.queue.add(long(faults))
			}
		})
		c.queue.add(j)
	}
}

// followUp queues the urgent follow-ups of a run that has passed.
func (c *coreJobs) followUp(res result, optional bool) {
	s := c.search
	urgent, _ := s.planner.FollowUps(res.Fired, res.Visits)
	for _, faults := range urgent {
		if len(faults) > s.MaxFaults || !s.claim(faults) {
			continue
		}
		j := job{tier: report.Core, faults: faults}
		if faults[0].Step != res.Fired[0].Step { // it takes the place of a repeat
			next := new(successors)
			c.moved = append(c.moved, next)
			j = s.single(report.Core, faults, next)
		}
		j.full, j.slow, j.optional = res.effort.Full, c.beside, optional
		j.then(func(res result) { c.followUp(res, optional) })
		c.queue.add(j)
	}
}

// single returns the job for a single fault, which fills next.
func (s *search) single(tier int, faults schedule.Schedule, next *successors) job {
	return job{tier: tier, faults: faults, ran: &next.done, passed: func(res result) {
		next.urgent, next.others = s.planner.FollowUps(res.Fired, res.Visits)
		// A later fault would end a TakePartitions before it has moved anything.
		if f := res.Fired[0]; !f.Kind.IsOutage() && f.Kind != schedule.TakePartitions {
			next.survivor = plan.Survivor{Fault: f, Next: s.planner.Sample(rand.New(rand.NewPCG(s.Seed, hash(faults))), res.Visits)}
		}
	}}
}

func (s *search) trySingles(tier int, singles []schedule.Schedule) []successors {
	var q queue
	all := make([]successors, len(singles))
	for i, faults := range singles {
		q.add(s.single(tier, faults, &all[i]))
	}
	s.dispatch(&q)
	return all
}

// addNew queues the schedules that the search has not planned yet.
func (s *search) addNew(q *queue, tier int, schedules []schedule.Schedule) {
	for _, faults := range schedules {
		if s.claim(faults) {
			q.add(job{tier: tier, faults: faults})
		}
	}
}

func (s *search) combine(singles []successors) {
	var survivors []plan.Survivor
	for _, single := range singles {
		if len(single.survivor.Next) > 0 {
			survivors = append(survivors, single.survivor)
		}
		if !single.done {
			s.report.Tiers[report.FollowUps].Unplanned++
		}
	}
	if s.Combinations > 0 && s.report.Tiers[report.FollowUps].Unplanned > 0 {
		s.report.Tiers[report.Combinations].Unplanned = s.Combinations
		return
	}
	const batch = 1000 // Combinations may be far more than the budget allows
	next, stop := iter.Pull(s.planner.Combine(survivors, s.claim))
	defer stop()
	for left := s.Combinations; left > 0; left -= batch {
		var q queue
		for range batch {
			if faults, ok := next(); ok {
				q.add(job{tier: report.Combinations, faults: faults})
			}
		}
		drawn := len(q.quick)
		if s.dispatch(&q); drawn < batch {
			return
		}
		if s.report.Tiers[report.Combinations].Cut > 0 {
			s.countCut(report.Combinations, left-batch)
			return
		}
	}
}

// tryFrozen repeats outages at the length that they would have had in a bubble. That takes minutes of
// real time, so it is done only if the budget has them left.
func (s *search) tryFrozen(outages []schedule.Schedule) {
	length := s.timing.Limits(plan.Effort{Full: true}, &s.baseline).Outage
	if faketime.Enabled {
		length = 0 // the outage takes no real time
	}
	for _, faults := range outages {
		if !s.stopped(report.Repeats) && faketime.RealSince(s.began)+length <= s.MaxTime {
			s.dispatch(&queue{quick: []job{{tier: report.Long, faults: faults, full: true}}})
		}
	}
}
