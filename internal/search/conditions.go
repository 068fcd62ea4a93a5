package search

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// This file plans the schedules with conditions. A trial, which is a run without faults, first shows
// whether a condition suits the application.

// lateInputDiffers is the report's line for a worker whose output depends on when its input arrives.
const lateInputDiffers = "input that arrives after a fault, because late input changes the result without any fault"

// addConditions queues the trials. Each adds its variants of the core's schedules when it has passed.
// The variants of singles.AfterInput go to last, so that they do not take the budget of the others.
func (s *search) addConditions(q, last *queue, singles plan.Singles) {
	add := func(schedules []schedule.Schedule, checkpoint time.Duration) {
		for _, faults := range schedules {
			to := q
			if slices.ContainsFunc(singles.AfterInput, func(single schedule.Schedule) bool { return single[0] == faults[0] }) {
				to = last
			}
			if s.claim(faults) {
				to.add(job{tier: report.Core, faults: faults, checkpoint: checkpoint, optional: true})
			}
		}
	}
	addLate := func(checkpoint time.Duration) {
		late := singles.WithLateInput()
		if s.StartLate == nil || len(late) == 0 {
			return
		}
		for i, faults := range late {
			if checkpoint > 0 && faults[0].Kind.RestartsIdle() {
				late[i] = faults.With(schedule.Checkpoint)
			}
		}
		q.add(s.lateInputTrial(func() { add(late, checkpoint) }))
	}
	delayed := singles.AtCheckpoint()
	if len(delayed) == 0 || !s.judge.KeepsOwnPosition() {
		addLate(0)
		return
	}
	s.crashesInTrial = slices.Concat(delayed...).HasKind(schedule.CrashBefore)
	q.add(s.checkpointTrial(q, s.timing.CheckpointWaits(), func(checkpoint time.Duration) {
		if checkpoint > 0 {
			add(delayed, checkpoint)
		}
		addLate(checkpoint)
	}))
}

// lateInputTrial calls passed if late input gives the output of the first run.
func (s *search) lateInputTrial(passed func()) job {
	return job{faults: schedule.Schedule{{Kind: schedule.LateInput}}, optional: true, trial: func(res result) {
		if res.Failure != nil || res.Ending != inject.Finished || s.judge.Compare(res.judged) != nil {
			s.noteLateInputDiffers()
			return
		}
		passed()
	}}
}

// distrustsLateInput takes the schedule of a failure, and reports whether late input may be its only
// cause. That is so once a run has failed with nothing else, because the trial then passed by chance.
func (s *search) distrustsLateInput(failed schedule.Schedule) bool {
	if !failed.HasKind(schedule.LateInput) {
		return false
	}
	if len(failed.Faults()) == 0 {
		s.noteLateInputDiffers()
	}
	return s.isLateInputUnreliable
}

func (s *search) noteLateInputDiffers() {
	s.isLateInputUnreliable = true
	s.noteUncovered(lateInputDiffers)
}

// checkpointTrial tries the waits in turn. It calls done with the time within which the application
// saves its position, or with 0.
func (s *search) checkpointTrial(q *queue, waits []time.Duration, done func(time.Duration)) job {
	return job{checkpoint: waits[0], optional: true, trial: func(res result) {
		switch position := res.judged.Position(); {
		case position == judge.Saved:
			done(s.baseline.Took + waits[0]) // the wait followed all work, and a fault may precede it
		case position == judge.NoTimer:
			done(0)
		case len(waits) > 1:
			q.add(s.checkpointTrial(q, waits[1:], done))
		default:
			s.noteUncovered(fmt.Sprintf("a loss behind a checkpoint, because the application saved no position within %s; "+
				"if it saves one later, set %s above that interval", waits[0], s.setting("Scenario.StallLimit")))
			done(0)
		}
	}}
}

// tryConditions runs the trials for a replay. It returns the time for a checkpoint, and reports
// whether the conditions suit the application.
func (s *search) tryConditions(faults schedule.Schedule) (checkpoint time.Duration, ok bool) {
	var q queue
	ok = !faults.HasKind(schedule.LateInput)
	if !ok {
		q.add(s.lateInputTrial(func() { ok = true }))
	}
	// A pinned schedule must still run after the application has moved its position to Kafka.
	if faults.HasKind(schedule.Checkpoint) && s.judge.KeepsOwnPosition() {
		s.crashesInTrial = faults.HasKind(schedule.CrashBefore)
		q.add(s.checkpointTrial(&q, s.timing.CheckpointWaits(), func(d time.Duration) { checkpoint = d }))
	}
	for !q.empty() {
		j := q.take(false)
		if res := s.tryJob(j); res.Ending != inject.Cut {
			j.trial(res)
		}
	}
	return checkpoint, ok
}
