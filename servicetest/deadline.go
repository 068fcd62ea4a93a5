package servicetest

import (
	"fmt"
	"strconv"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file reports a Run that the deadline of go test has ended.

func outOfTime() *report.Problem {
	return &report.Problem{Kind: verdict.OutOfTime, Headline: "inconclusive: the time of go test -timeout is over"}
}

// A tally counts runs. Each has a cluster of its own.
type tally struct {
	done, left int
	isEstimate bool // Faults has not planned its runs
}

func (t *tally) add(other tally) {
	t.done += other.done
	t.left += other.left
	t.isEstimate = t.isEstimate || other.isEstimate
}

// runsOf returns the tally of a subtest that has not begun.
func (s *suite) runsOf(sub subtest) tally {
	switch {
	case sub.runner == noCluster, s.service.whyLeftOut(sub) != "":
		return tally{}
	case sub.runner == searchClusters:
		return tally{left: 1 + usualFaults, isEstimate: true}
	case s.holdsCalls(sub):
		return tally{left: 2}
	}
	return tally{left: 1}
}

// explainDeadline says how far the subtests have come, and which timeout they need.
func (s *suite) explainDeadline() string {
	const unit = 10 * time.Second
	used := faketime.RealSince(s.realStart)
	needed := max(used*3/2, used*time.Duration(s.runs.done+s.runs.left)/time.Duration(max(s.runs.done, 1)))
	if !faketime.Enabled && (s.runs.isEstimate || s.runs.done <= 1) { // too little has run for a rate
		needed = max(used*3/2, s.expectedTime())
	}
	needed += unit

	left := strconv.Itoa(s.runs.left)
	if s.runs.isEstimate {
		left = "about " + left
	}
	timeout := (faketime.RealSince(programStart) + needed - used).Truncate(unit) + unit // other tests may have used a part
	remedies := fmt.Sprint("try go test -timeout ", timeout)
	if !isShort() {
		remedies += ", or -short for fewer subtests"
	}
	if s.service.Reset != nil || s.service.Stored != nil {
		remedies += ", or give each cluster its own store in Service.Setup"
	}
	return fmt.Sprintf("%s done and %s left after %s; %s%s",
		textfmt.Count(s.runs.done, "run"), left, used.Round(time.Second), remedies, textfmt.Lines(s.explainTime(needed)))
}

var programStart = faketime.RealNow()
