package judge

import (
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// facts are the input of the decision to end a run. A watch collects them. Their methods, in
// decide.go and periods.go, read nothing else and change nothing.
type facts struct {
	// These are fixed for the run.
	firstRun         bool // it has no faults, and there is no reference yet
	command          bool // the command runs the applications, as a Workload
	bubble, inMemory bool
	guarantees       []Guarantee
	faults           int           // the length of the schedule
	waitLimit        time.Duration // of the cluster
	shortWait        time.Duration // if not zero, the limit of a run that repeats a known failure
	settle           time.Duration // how long the applications may work after their last commit
	baseline         plan.Baseline // of the first run; zero during that run

	pace pace // of the first run, which fills it in as it goes

	// These times are on the run's clock, which stops during faults.
	now        time.Duration // of the latest poll
	began      time.Duration // when the test returned
	active     time.Duration // when a process last started, joined, got records, wrote or committed
	caughtUpAt time.Duration // when the applications first caught up; 0 until then

	// The latest poll has seen these.
	observed        plan.Baseline     // of this run so far
	pending         schedule.Schedule // the faults whose step has not occurred
	usage           usage
	lags            []lag
	behind          error // why the applications have not caught up, or nil
	exited          bool  // no application runs or will be restarted
	starting        bool  // a consumer of the first run has yet to begin
	assigned        bool  // each group that a process has joined is stable, or all have exited
	fetchedAll      bool  // the current incarnations have received all uncommitted input
	committed       bool  // a step has committed progress
	callsOut        bool  // the applications use an external system, which could hold an outbox
	calledWhileIdle bool  // an external step has followed the latest activity
}

// lag is a partition with records that a group has not committed.
type lag struct {
	fakekafka.PartitionLag
	// groupCommits and topicCommits report whether the group has committed any partition, and any of
	// this topic.
	groupCommits, topicCommits bool
}

// pace is how the applications ended the first run.
type pace struct {
	groups    int
	consumers map[string]bool // the names of the processes that consume

	// uncommitted has the topics that a group is assigned but never commits, although it commits its
	// input: the changelogs of Quix Streams.
	uncommitted []string
	// byResult is set if the lag never reached 0, so that only the result shows the end of a run.
	byResult    bool
	fetchedAll  bool // in that case, the applications did receive all of their input
	ownPosition bool // see Judge.KeepsOwnPosition
	lags        bool // a group had input that it had not committed

	late bool          // the result changed after the applications had caught up, or they have no group
	gap  time.Duration // the longest idle time before a change of the result
	took time.Duration // from the end of the test to the last activity

	steps map[schedule.Step]timing
}

// timing is when a step came.
type timing struct {
	idle time.Duration // since the last activity
	late bool          // the applications had caught up
}

// result is the state of the output, and of the user's check if the command has one. It is not among
// the facts, because a check can be expensive: decide asks for it when it matters.
type result int

const (
	unknown    result = iota
	complete          // no record is missing, and the check passes
	incomplete        // records are missing; the comparison at the end of the run says which
	failing           // the check fails, but may pass later
	failed            // the check fails, and repeating it would not help
)
