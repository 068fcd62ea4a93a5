package search

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file handles the failures of an application that may have parked a record in a place that the
// scenario does not check.

// excuseParking removes the failure of a run in which the application may have parked a record.
func (s *search) excuseParking(res *result) {
	i := slices.IndexFunc(res.Fired, s.planner.AllowsParking)
	if res.Failure == nil || res.Ending != inject.Finished || i < 0 {
		return
	}
	action := s.parkingAction(res)
	if action == "" || judge.NamesDeadLetters(s.Promises) || slices.ContainsFunc(res.Symptoms, isUnrelatedToParking) {
		return
	}
	kind := res.Fired[i].Kind.Selectable()
	res.Failure, res.Unproven = nil, res.Fired
	res.uncovered = fmt.Sprintf("%s, because %s; to judge such a run, add %[1]s to %[3]s",
		kind, action, s.setting("Scenario.Faults"))
}

// isUnrelatedToParking reports whether a failure is a duplicate or a panic. After a fault, the error of a
// process is no failure.
func isUnrelatedToParking(s symptom.Symptom) bool {
	_, hasPanicked := s.Detail.(*core.ProcessFailure)
	return hasPanicked || (s.Repeated && !s.Missing)
}

// parkingAction says how a failed run may have parked a record, or returns "".
func (s *search) parkingAction(res *result) string {
	if target := s.newTarget(res); target != "" {
		return "the worker then wrote to " + textfmt.Printable(target) + ", where it may have parked the record"
	}
	// A worker that correctly releases a record in each attempt uses up its deliveries.
	isNew := func(records string) bool { return !slices.Contains(s.baseline.Archived, records) }
	if slices.ContainsFunc(res.Baseline.Archived, isNew) {
		return "a share group then archived a record"
	}
	return ""
}

// newTarget returns a topic or call with which a failed run has written, unlike the run without faults.
// It returns "" if there is none.
func (s *search) newTarget(res *result) string {
	for _, topic := range res.Baseline.Written {
		if !slices.Contains(s.baseline.Written, topic) {
			return topic
		}
	}
	return plan.NewCall(res.Visits, s.visits)
}

// impliedFaultNotes says how to omit a fault if a failure needs it, and only the default faults imply it.
// The search cannot see a record that the application parks without a step.
func (s *search) impliedFaultNotes() (lines []string) {
	isUnaffected := func(faults schedule.Schedule) bool { return !slices.ContainsFunc(faults, s.planner.AllowsParking) }
	for _, found := range s.report.Failures {
		if len(s.Replay) == 0 && !isUnaffected(found.Schedule) && !slices.ContainsFunc(found.Similar, isUnaffected) {
			for _, faults := range append([]schedule.Schedule{found.Schedule}, found.Similar...) {
				lines = append(lines, s.impliedFaultNote(faults))
			}
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

func (s *search) impliedFaultNote(faults schedule.Schedule) string {
	tries, kind := "rejects writes to every topic", schedule.PermanentError
	if faults.HasKind(schedule.HTTPError) {
		tries, kind = "tries the status 503", schedule.HTTPError
	}
	remedy := fmt.Sprintf("exclude %s in Scenario.Filter", kind)
	if s.Command != nil {
		remedy = "list the kinds to try in " + s.setting("Scenario.Faults")
	}
	return fmt.Sprintf("by default, the search %s; if the application may drop such a record, or parks it without a step "+
		"or where it also writes without faults, %s", tries, remedy)
}
