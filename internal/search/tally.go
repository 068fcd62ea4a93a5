package search

import (
	"hash/fnv"
	"slices"

	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// outcome is what is known about a schedule.
type outcome int

const (
	claimed outcome = iota + 1
	passed
	failed
)

// count adds the outcome of a schedule to the report.
func (s *search) count(tier *report.Tier, faults schedule.Schedule, res result) {
	if res.uncovered != "" {
		s.noteUncovered(res.uncovered)
		return
	}
	tier.Planned++
	if res.Ending == inject.Finished {
		s.noteFailedWrite(res)
	}
	s.noteObstacles(res.Obstacles)
	if res.Fired.HasKind(schedule.UnreadablePartition) {
		s.report.PollFailed = true
		s.report.PollCovered = s.report.PollCovered || res.PollFollowed || res.Failure != nil
	}
	switch {
	case res.Failure != nil:
		s.tried[hash(faults)] = failed
		s.shortFaults[hash(faults)] = shortFault{full: res.effort.Full}
		s.report.Failed++
		tier.Tried++
	case res.Ending == inject.Cut:
		s.report.Cut++
		tier.Cut++
	case res.Ending == inject.Killed:
		s.report.Killed = append(s.report.Killed, report.Killed{Tier: tier.Name, Schedule: faults})
	case res.Completes(faults):
		s.tried[hash(faults)] = passed
		s.report.Passed++
		tier.Tried++
		s.noteShortFaults(faults, res)
	default:
		s.report.NotFired = append(s.report.NotFired, faults)
	}
}

// noteObstacles adds the reasons why TakePartitions has moved nothing to the report, once each.
func (s *search) noteObstacles(obstacles []string) {
	for _, text := range obstacles {
		if !slices.Contains(s.report.Obstacles, text) {
			s.report.Obstacles = append(s.report.Obstacles, text)
		}
	}
}

// claim reports whether a schedule is new and has no fault that already fails by itself.
func (s *search) claim(faults schedule.Schedule) bool {
	if s.tried[hash(faults)] != 0 || slices.ContainsFunc(faults, func(f schedule.Fault) bool { return s.tried[hash(schedule.Schedule{f})] == failed }) {
		return false
	}
	s.tried[hash(faults)] = claimed
	return true
}

func hash(s schedule.Schedule) uint64 {
	h := fnv.New64a()
	h.Write([]byte(s.Key()))
	return h.Sum64()
}

// resetTally forgets the outcomes of all schedules.
func (s *search) resetTally() {
	r := &s.report
	r.Passed, r.Failed, r.Cut, r.NotFired, r.Stopped, r.Inconclusive, r.Tiers = 0, 0, 0, nil, "", false, nil
	r.Killed, r.Uncovered, s.optionalCut = nil, nil, 0
	for _, name := range report.TierNames {
		r.Tiers = append(r.Tiers, report.Tier{Name: name})
	}
	s.isLateInputUnreliable = false
	clear(s.tried)
	clear(s.followed)
	clear(s.shortFaults)
}

func (s *search) countCut(tier, n int) {
	s.report.Cut += n
	s.report.Tiers[tier].Cut += n
	s.report.Tiers[tier].Planned += n
}
