package servicetest

import (
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// rules say what a run accepts. Only a round of Churn changes them. The zero value accepts the least,
// and no rule accepts a missing result.
type rules struct {
	duplicates      duplicateRule
	restarts        restartRule
	childPanicsFail bool   // even though an error causes a restart
	whyOnce         string // see report.Evidence

	ignoresWrongResults bool // any order, unknown outputs, unwanted effects and wrong offsets
	ignoresOrder        bool
	ignoresCommits      bool // the run may end with missing ones
	ignoresRemovals     bool // the results are not checked again after the last stop
	allowsExpiry        bool // they are checked again only for duplicates, because a store may expire them
	requiresEarlyInput  bool // see verdict.Contract

	waitsLong     bool // all waits have the long limit, because instances restart without a disturbance
	timesStop     bool // the workload applies its own limit to a stop
	endsWithCrash bool
}

type duplicateRule int

const (
	forbidden duplicateRule = iota
	excused                 // after a disturbance, unless ExactlyOnce is set
	tolerated               // also without a disturbance, unless ExactlyOnce is set
	ignored
)

// A restartRule says when an instance is started again. Any other end fails the run.
type restartRule int

const (
	noRestart restartRule = iota
	afterError
	afterAnyEnd
)

// The rules that several runs share.
var (
	undisturbedRules = rules{}
	deploymentRules  = rules{duplicates: excused}
	incidentRules    = rules{duplicates: excused, restarts: afterError}
	// roundsRules apply before and after the rounds of a subtest. See also rulesOfRound.
	roundsRules = rules{duplicates: excused, restarts: afterError, childPanicsFail: true}
	// uncertainWriteRules apply if the service may not know whether its write has taken effect.
	uncertainWriteRules = rules{duplicates: tolerated, restarts: afterAnyEnd, ignoresWrongResults: true, ignoresCommits: true}
	storeOutageRules    = rules{duplicates: tolerated, restarts: afterAnyEnd, ignoresWrongResults: true, ignoresCommits: true, timesStop: true}
	// heldCallRules accept whatever follows if the service's own timeout ends the call, except a loss or a
	// panic.
	heldCallRules = rules{
		duplicates: ignored, restarts: afterAnyEnd, childPanicsFail: true,
		ignoresWrongResults: true, ignoresCommits: true,
	}
	// aimedCrashRules accept whatever follows an aimed crash, except a loss or a panic.
	aimedCrashRules = rules{
		duplicates: ignored, restarts: afterAnyEnd, childPanicsFail: true,
		ignoresWrongResults: true, ignoresCommits: true,
	}
)

// rulesOfRound returns the rules of the subtests that have the condition and the event of a round.
// Unlike those, each disturbance lets an instance end, and requires the commits of the input after it.
func rulesOfRound(round plan.Round) rules {
	r := incidentRules
	switch {
	case round.IsSteady():
		return undisturbedRules
	case round.Event == plan.Quiet: // the brokers close idle connections
		return deploymentRules
	case round.IsStall, round.Event == plan.HungCall:
		r = heldCallRules
	case round.Condition.IsFailure(), round.Event == plan.Outage:
		r = uncertainWriteRules
	}
	r.restarts, r.ignoresCommits = afterAnyEnd, false
	r.ignoresOrder = round.Event == plan.Election // the former leader rejects writes
	return r
}

// A severity is what a finding means for its run.
type severity int

const (
	harmless severity = iota
	failing
)

// severityOf applies the rules to a finding. The checker itself omits the duplicates that are excused.
func (r rules) severityOf(kind verdict.Kind, s *Service) severity {
	switch kind {
	case verdict.Lost, verdict.Stuck:
		return failing
	case verdict.Duplicate:
		return r.duplicates.severity(s)
	}
	if r.ignoresWrongResults || (r.ignoresOrder && kind == verdict.Reordered) {
		return harmless
	}
	return failing
}

func (d duplicateRule) severity(s *Service) severity {
	if d == ignored || (d == tolerated && !s.ExactlyOnce) {
		return harmless
	}
	return failing
}
