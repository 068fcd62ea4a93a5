package servicetest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A subtest plays a workload. The verdict follows in testbed.finish.
type subtest struct {
	name        string
	play        func(*testbed)
	rules       rules
	role        role
	runner      runner
	needs       []need
	cost        cost // of one run
	isLong      bool // go test -short skips it
	isStrict    bool
	isChurn     bool
	follows     []string // it is also skipped if Service.Skip names one of these
	kafkaGoHint string   // for a failure without a cause
	// withCall is a second run, which belongs to HeldCalls. It may be nil.
	withCall *subtest
	// resembles has rounds with its disturbance. The aimed crash plays them to get an early commit again.
	resembles []plan.Round
}

// A role says what the failure of a subtest means for the others.
type role int

const (
	// A disturbance is skipped if it could only find a known loss again.
	disturbance role = iota
	// A baseline is never skipped. If it lacks a result, the other subtests are.
	baseline
	// A special subtest may fail by design, so its failure says nothing about the others.
	special
)

// A runner says on which clusters a subtest runs.
type runner int

const (
	ownCluster runner = iota
	searchClusters
	noCluster
	// A part of other subtests has a name only for Service.Skip. It appears as a subtest if it is skipped.
	otherSubtests
)

// subtests returns all, in the order in which they run in turn.
func subtests() []subtest {
	slowly := func(e plan.Event) []plan.Round {
		return []plan.Round{{Input: plan.Stream, Condition: plan.SlowWork, Event: e}}
	}
	failingWrites := plan.Round{Input: plan.Stream, Condition: plan.FailingWrites}
	failingCalls := plan.Round{Input: plan.Stream, Condition: plan.FailingCalls}
	return []subtest{{
		name: "Backlog", play: backlog, role: baseline, cost: cost{2 * time.Second, 2},
		rules: undisturbedRules,
	}, {
		name: "Trickle", play: trickle, role: baseline, cost: cost{2 * time.Second, 5},
		rules: undisturbedRules, needs: []need{needsMembers},
	}, {
		name: "ScaleOut", play: scaleOut, role: disturbance, cost: cost{5 * time.Second, 4},
		rules: deploymentRules, needs: []need{needsMembers, needsTwoPartitions},
		withCall:  &subtest{play: rebalanceDuringCall, rules: heldCallRules},
		resembles: slowly(plan.Start),
	}, {
		name: rollingRestartName, play: rollingRestart, role: disturbance, cost: cost{5 * time.Second, 8},
		rules: deploymentRules, needs: []need{needsMembers},
		withCall:  &subtest{play: stopDuringCall, rules: heldCallRules},
		resembles: slowly(plan.Stop),
	}, {
		name: "Zombie", play: zombie, role: disturbance, cost: cost{4 * time.Second, 6},
		rules: incidentRules, needs: []need{needsMembers},
		resembles: slowly(plan.Expiry),
	}, {
		name: "BrokerRestart", play: brokerRestart, role: disturbance, cost: cost{12 * time.Second, 5},
		rules:     incidentRules,
		resembles: slowly(plan.Restart),
	}, {
		name: "BrokenWrites", play: brokenWrites, role: disturbance, cost: cost{5 * time.Second, 6},
		rules: uncertainWriteRules, needs: []need{needsWrites},
		resembles: []plan.Round{failingWrites},
	}, {
		name: "Faults", play: inWaves, role: disturbance, runner: searchClusters, cost: cost{4 * time.Second, 2},
		rules:     incidentRules, // see also faultSearch.rulesOf
		resembles: []plan.Round{failingWrites, failingCalls},
	}, {
		name: "BusyJoin", play: busyJoin, role: disturbance, isLong: true, cost: cost{25 * time.Second, 8},
		rules: roundsRules, needs: []need{needsMembers}, follows: []string{"ScaleOut"},
	}, {
		name: "Idle", play: idle, role: disturbance, isLong: true, cost: cost{12 * time.Second, 10},
		rules: rules{duplicates: excused, restarts: afterAnyEnd, childPanicsFail: true},
	}, {
		name: "OddInput", play: oddInput, role: special, isLong: true, cost: cost{time.Second, 12},
		rules: rules{duplicates: ignored, ignoresWrongResults: true, ignoresCommits: true, ignoresRemovals: true},
	}, {
		name: "AbortedInput", play: abortedInput, role: special, isStrict: true, cost: cost{time.Second, 4},
		kafkaGoHint: "kafka-go cannot discard aborted records; " + report.SkipAbortedInput,
		rules:       undisturbedRules,
	}, {
		name: "NewGroup", play: newGroup, role: special, isStrict: true, cost: cost{time.Second, 2},
		rules: rules{requiresEarlyInput: true},
	}, {
		name: cleanStopName, play: cleanStop, role: special, isStrict: true, cost: cost{2 * time.Second, 6},
		rules:     rules{whyOnce: "although its instance had finished it before a clean stop", waitsLong: true},
		resembles: slowly(plan.Stop),
	}, {
		name: "StopWithoutStore", play: stopWithoutStore, role: disturbance, isStrict: true, cost: cost{5 * time.Second, 3},
		rules: storeOutageRules, needs: []need{needsCalls}, follows: []string{moreFaultsName},
		resembles: []plan.Round{failingCalls},
	}, {
		name: "LongOutage", play: longOutage, role: disturbance, isLong: true, cost: cost{longOutageTime + 5*time.Second, 5},
		rules: rules{duplicates: excused, restarts: afterError, timesStop: true}, follows: []string{"BrokerRestart"},
		resembles: slowly(plan.Restart),
	}, {
		name: "Acks", runner: noCluster, role: baseline, isLong: true,
	}, {
		name: "Churn", play: shortChurn, role: disturbance, isLong: true, isChurn: true, cost: cost{time.Minute, 30},
		rules: roundsRules,
	}, {
		name: "LongChurn", play: longChurn, role: disturbance, isLong: true, isChurn: true, needs: []need{needsVirtualTime},
		rules: rules{duplicates: excused, restarts: afterError, childPanicsFail: true, allowsExpiry: true},
	}, {
		name: moreFaultsName, runner: otherSubtests, isLong: true, follows: []string{"Faults"},
	}, {
		name: longBrokenWritesName, runner: otherSubtests, isLong: true, follows: []string{"BrokenWrites"},
	}, {
		name: heldCallsName, runner: otherSubtests, isLong: true,
	}, {
		name: aimedCrashName, runner: otherSubtests, isLong: true, follows: []string{"Faults"},
	}, {
		name: stopInOutageName, runner: otherSubtests, isStrict: true,
	}}
}

const (
	rollingRestartName   = "RollingRestart"
	cleanStopName        = "CleanStop"
	moreFaultsName       = "MoreFaults"
	longBrokenWritesName = "LongBrokenWrites"
	heldCallsName        = "HeldCalls"
	aimedCrashName       = "AimedCrash"
	stopInOutageName     = "StopInOutage"
)

// A need returns why a subtest cannot apply to the service, or "".
type need func(*suite) string

func needsMembers(s *suite) string {
	if s.profile.joins {
		return ""
	}
	return fmt.Sprintf("the service commits to group %s, but does not join it", s.service.Group)
}

func needsTwoPartitions(s *suite) string {
	if s.profile.partitions >= 2 {
		return ""
	}
	return fmt.Sprintf("the input is in only one partition of %s, so a second instance would have no work", s.service.In)
}

func needsWrites(s *suite) string {
	if s.service.writes(s.known) {
		return ""
	}
	return "the service writes to no topic"
}

func needsCalls(s *suite) string {
	if s.profile.calls != 0 {
		return ""
	}
	return "the service makes no call through package external or Process.Step"
}

func needsVirtualTime(*suite) string {
	if faketime.Enabled {
		return ""
	}
	return "it needs virtual time, which works with k.Go on Linux: CGO_ENABLED=0 go test -tags faketime"
}

// whySkipped returns why a subtest does not run, or "".
func (s *suite) whySkipped(sub subtest) string {
	if why := s.service.whyLeftOut(sub); why != "" {
		return why
	}
	for _, need := range sub.needs {
		if why := need(s); why != "" {
			return why
		}
	}
	return ""
}

func subtestNames() (names []string) {
	for _, sub := range subtests() {
		names = append(names, sub.name)
	}
	return names
}

// isShort is testing.Short, which tests replace.
var isShort = testing.Short

// whyLeftOut returns why the user has chosen not to run a subtest, or "".
func (s *Service) whyLeftOut(sub subtest) string {
	isSkipped := func(name string) bool { return slices.Contains(s.Skip, name) }
	switch followed := slices.IndexFunc(sub.follows, isSkipped); {
	case isSkipped(sub.name):
		return "Service.Skip names it"
	case followed >= 0:
		return "Service.Skip names " + sub.follows[followed]
	case (sub.isLong || sub.isStrict) && isShort():
		return "go test -short leaves it out"
	}
	return ""
}

// selects reports whether the service's settings of Strict and Churn include a subtest.
func (s *Service) selects(sub subtest) bool {
	return (!sub.isStrict || s.Strict) && (sub.name != "LongChurn" || s.Churn)
}

// runs reports whether the user's choices include the subtest with a name.
func (s *Service) runs(name string) bool {
	return slices.ContainsFunc(subtests(), func(sub subtest) bool { return sub.name == name && s.selects(sub) && s.whyLeftOut(sub) == "" })
}

// subtests returns those that Run reports. It includes the skipped ones.
func (s *Service) subtests() []subtest {
	return slices.DeleteFunc(subtests(), func(sub subtest) bool {
		return !s.selects(sub) || (sub.runner == otherSubtests && s.runs(sub.name))
	})
}

// holdsCalls reports whether a subtest has its second run.
func (s *suite) holdsCalls(sub subtest) bool {
	return sub.withCall != nil && s.service.runs(heldCallsName) && s.profile.calls != 0
}

// adviseSkip names the entry of Service.Skip that accepts the problems of a subtest or a part. A
// problem keeps its first advice, which is the most specific.
func adviseSkip(name string, problems ...*report.Problem) {
	advice := fmt.Sprintf("to accept this, add %q to Service.Skip", name)
	if slices.Contains([]string{moreFaultsName, longBrokenWritesName, heldCallsName}, name) {
		advice = fmt.Sprintf("if the service parks records where the test cannot see them, add %q to Service.Skip", name)
	}
	for _, p := range problems {
		if p.Kind != verdict.OutOfTime && p.Kind != verdict.Misuse && !p.NamesSkip {
			p.Facts, p.NamesSkip = append(p.Facts, advice), true
		}
	}
}
