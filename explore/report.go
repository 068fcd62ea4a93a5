package explore

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/search/report"
)

// Report is the result of a search. Each schedule counts in one of Passed, Failed, NotFired and Cut.
type Report struct {
	// Runs counts all calls of the test, including the clean run, shrinking and replays.
	Runs int
	// Steps are the steps of the clean run.
	Steps []Step
	// Failures has one entry per cause: per assertion that failed, panic or hang.
	Failures []Failure

	// Tiers has the coverage of each part of the plan, the core first. It is empty for a replay.
	Tiers []Tier
	// Equivalent counts the schedules that were left out because the application could not tell them
	// from another one.
	Equivalent int

	// Passed counts the schedules whose faults all fired and whose test passed.
	Passed int
	// Failed counts the schedules whose test failed.
	Failed int
	// NotFired lists the schedules with a fault that never fired, because its step did not occur or
	// it had no effect there, and those whose test skipped. On Windows it also lists those in which a
	// child process did not handle the console break of a Restart and exit. They are not passes.
	NotFired []Schedule
	// Cut counts the planned schedules that did not run to their end. They are not passes.
	Cut int
	// Stopped names the limit that ended the search early, if any.
	Stopped string
	// Inconclusive reports that the test's deadline ended the search before its core was complete.
	Inconclusive bool
	// Inapplicable lists the selected kinds that apply to no step, such as MoveLeader on one broker.
	Inapplicable []Kind
	// Truncated reports that the clean run had more than 10,000 steps. Later ones were not searched.
	Truncated bool

	// RealTime counts the runs that had no bubble despite InMemoryNetwork, because the application
	// waits for a mutex in a way that stops a bubble's time.
	RealTime int
	// Leaked counts the runs that left goroutines in their bubble. Their memory is never freed.
	Leaked  int
	Elapsed time.Duration

	model *report.Report // has what the fields above do not; may be nil
}

// Tier is the coverage of one part of the plan.
type Tier struct {
	// Name is "core", "long faults", "repeats", "setup requests", "follow-ups" or "combinations".
	Name string
	// Planned counts its schedules. Those that are neither Tried nor Cut had a fault that never fired.
	Planned int
	// Tried counts the schedules that passed or failed.
	Tried int
	// Cut counts the schedules that the budget or the deadline cut.
	Cut int
	// Unplanned counts what could not be planned, because single faults were cut: for follow-ups,
	// those faults, and for combinations, the number that the scenario asks for.
	Unplanned int
	Elapsed   time.Duration
}

// Failure is one way in which the test fails.
type Failure struct {
	// Schedule is the smallest schedule found. It is empty if the test also fails without a fault.
	Schedule Schedule
	// Confirmed reports that three replays failed in the same way.
	Confirmed bool
	// Site is the file and line of the failed assertion, if it is known.
	Site string
	// Message is the run's first failure.
	Message string
	// Timeline shows the steps around the faults.
	Timeline string
	// Log holds the lines that the run logged around its faults and before it failed. Lines that
	// start with "---" mark the faults and restarts.
	Log []string
	// Similar lists other schedules that fail in the same way. They are not shrunk or confirmed.
	Similar []Schedule

	model *report.Finding // has what the fields above do not; may be nil
}

// String returns the totals, each failure, and what was not covered.
func (r *Report) String() string { return r.internal().String() }

// String returns the faults in a sentence, the cause if the evidence shows it, the failed assertion,
// the timeline, the log and how to replay it.
func (f Failure) String() string { return f.internal().String() }
