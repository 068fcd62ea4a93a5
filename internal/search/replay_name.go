package search

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// nameAsGiven gives the finding of a replay the schedule that the user has asked for. A run names its
// faults by what they have hit, in the order in which they fired. A fault that has hit another step
// keeps that name, and the story says why.
func nameAsGiven(found *report.Finding, given schedule.Schedule) {
	if len(found.Schedule) == 0 {
		return
	}
	var named schedule.Schedule
	var reasons []string
	for i, fired := range pairFaults(given, found.Schedule) {
		f := given[i]
		switch {
		case fired.Kind == "":
			reasons = append(reasons, f.String()+" did not fire")
			continue
		case fired.Step.Process != f.Step.Process:
			reasons = append(reasons, fmt.Sprintf("%s fired in %s, which is in the same group", f, textfmt.Printable(fired.Step.Process)))
			f = fired
		case !hitsSameStep(f, fired):
			reasons = append(reasons, fmt.Sprintf("no call had the content of %s, so its number selected the call", f))
			f = fired
		case fired.Step != f.Step:
			reasons = append(reasons, "the replay selects its call by content, so the number differs from "+f.String())
		}
		named = append(named, f)
	}
	found.Schedule = named
	if len(reasons) > 0 {
		found.Story += " (" + strings.Join(reasons, "; ") + ")"
	}
}

// pairFaults returns, for each given fault, the one that it has become, or zero if it has not fired.
func pairFaults(given, fired schedule.Schedule) schedule.Schedule {
	pairs, left := make(schedule.Schedule, len(given)), slices.Clone(fired)
	for _, matches := range []func(given, fired schedule.Fault) bool{hitsSameStep, mayHaveMoved} {
		for i, f := range given {
			j := slices.IndexFunc(left, func(other schedule.Fault) bool { return f.Kind == other.Kind && matches(f, other) })
			if j >= 0 && pairs[i].Kind == "" {
				pairs[i] = left[j]
				left = slices.Delete(left, j, j+1)
			}
		}
	}
	return pairs
}

func hitsSameStep(given, fired schedule.Fault) bool {
	if given.Call.Nth == 0 {
		return given.Step == fired.Step
	}
	return given.Call == fired.Call && given.Step.Name() == fired.Step.Name()
}

// mayHaveMoved reports whether fired can be the given fault in another process, or at the call that
// replaces one with unknown content.
func mayHaveMoved(given, fired schedule.Fault) bool {
	fired.Step.Process = given.Step.Process
	return hitsSameStep(given, fired) || (given.Call.Nth > 0 && fired.Step.Reaches(given.Step))
}
