// Package report has the model of a search's result. Text and HTML are views of it.
package report

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Report is the result of a search. Package explore documents the fields that it exports.
type Report struct {
	Runs  int
	Steps []schedule.Step
	// Calls has the names of the External steps of all runs.
	Calls    map[string]bool
	Failures []Finding
	// Flaky has the stalls that had no relation to their faults and did not recur. They are no failures.
	Flaky      []Finding
	Tiers      []Tier
	Equivalent int

	Passed, Failed, Cut int
	NotFired            []schedule.Schedule
	Killed              []Killed
	Stopped             string
	Inconclusive        bool
	Inapplicable        []schedule.Kind
	Truncated           bool
	RealTime, Leaked    int
	Elapsed             time.Duration

	Advice      string   // for an inconclusive search
	Serial      string   // why the search stopped executing several runs at once
	ShortFaults string   // lines about faults that ended before the application had reacted
	Obstacles   []string // where and why TakePartitions could move no partition
	Uncovered   []string // what else the runs could not show, and why
	Notes       []string // what the search cannot show with its settings

	PollFailed  bool // an UnreadablePartition has fired
	PollCovered bool // one such run could show a discarded poll
}

// Killed is a schedule whose graceful stop was a kill, because a child on Windows did not handle the
// console break and exit. It has neither passed nor failed.
type Killed struct {
	Tier     string // its name
	Schedule schedule.Schedule
}

// The tiers of the plan, as indexes of Report.Tiers.
const (
	Core = iota
	Long
	Repeats
	Setup
	FollowUps
	Combinations
)

// TierNames has the name of each tier.
var TierNames = [...]string{"core", "long faults", "repeats", "setup requests", "follow-ups", "combinations"}

// Tier is the coverage of one part of the plan.
type Tier struct {
	Name                           string
	Planned, Tried, Cut, Unplanned int
	Elapsed                        time.Duration
}
