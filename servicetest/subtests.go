package servicetest

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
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
	isStrict    bool
	isChurn     bool
	kafkaGoHint string // for a failure without a cause
	// withCall is a second run, for Strict and a service that calls another system. It may be nil.
	withCall *subtest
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
)

// subtests is in the order in which they run in turn.
var subtests = []subtest{{
	name: "Backlog", play: backlog, role: baseline, cost: cost{2 * time.Second, 2},
	rules: undisturbedRules,
}, {
	name: "Trickle", play: trickle, role: baseline, cost: cost{2 * time.Second, 5},
	rules: undisturbedRules, needs: []need{needsMembers},
}, {
	name: "ScaleOut", play: scaleOut, role: disturbance, cost: cost{5 * time.Second, 4},
	rules: deploymentRules, needs: []need{needsMembers, needsTwoPartitions},
	withCall: &subtest{play: rebalanceDuringCall, rules: heldCallRules},
}, {
	name: rollingRestartName, play: rollingRestart, role: disturbance, cost: cost{5 * time.Second, 8},
	rules: deploymentRules, needs: []need{needsMembers},
	withCall: &subtest{play: stopDuringCall, rules: heldCallRules},
}, {
	name: "Zombie", play: zombie, role: disturbance, cost: cost{4 * time.Second, 6},
	rules: incidentRules, needs: []need{needsMembers},
}, {
	name: "BrokerRestart", play: brokerRestart, role: disturbance, cost: cost{12 * time.Second, 5},
	rules: incidentRules,
}, {
	name: "BrokenWrites", play: brokenWrites, role: disturbance, cost: cost{5 * time.Second, 6},
	rules: uncertainWriteRules, needs: []need{needsWrites},
}, {
	name: "Faults", play: inWaves, role: disturbance, runner: searchClusters, cost: cost{4 * time.Second, 2},
	rules: incidentRules, // see also faultSearch.rulesOf
}, {
	name: "OddInput", play: oddInput, role: special, isStrict: true, cost: cost{time.Second, 12},
	rules: rules{duplicates: ignored, ignoresWrongResults: true, ignoresCommits: true, ignoresRemovals: true},
}, {
	name: "AbortedInput", play: abortedInput, role: special, isStrict: true, cost: cost{time.Second, 4},
	kafkaGoHint: "kafka-go cannot discard aborted records; " + report.SkipAbortedInput,
	rules:       undisturbedRules,
}, {
	name: "NewGroup", play: newGroup, role: special, isStrict: true, cost: cost{time.Second, 2},
	rules: rules{requiresEarlyInput: true},
}, {
	name: "CleanStop", play: cleanStop, role: special, isStrict: true, cost: cost{2 * time.Second, 6},
	rules: rules{whyOnce: "although its instance had finished it before a clean stop", waitsLong: true},
}, {
	name: "LongOutage", play: longOutage, role: disturbance, isStrict: true, cost: cost{longOutageTime + 5*time.Second, 5},
	rules: rules{duplicates: excused, restarts: afterError, timesStop: true},
}, {
	name: "Acks", runner: noCluster, role: baseline, isStrict: true,
}, {
	name: "Churn", play: shortChurn, role: disturbance, isChurn: true, cost: cost{time.Minute, 30},
	rules: rules{duplicates: excused, restarts: afterError, childPanicsFail: true}, // see also rulesOfRound
}, {
	name: "LongChurn", play: longChurn, role: disturbance, isChurn: true, needs: []need{needsVirtualTime},
	rules: rules{duplicates: excused, restarts: afterError, childPanicsFail: true, allowsExpiry: true},
}}

const rollingRestartName = "RollingRestart"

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

func needsVirtualTime(*suite) string {
	if faketime.Enabled {
		return ""
	}
	return "it needs virtual time, which works with k.Go on Linux: CGO_ENABLED=0 go test -tags faketime"
}

// whySkipped returns why a subtest does not run, or "".
func (s *suite) whySkipped(sub subtest) string {
	if slices.Contains(s.service.Skip, sub.name) {
		return "Service.Skip names it"
	}
	for _, need := range sub.needs {
		if why := need(s); why != "" {
			return why
		}
	}
	return ""
}

func subtestNames() (names []string) {
	for _, sub := range subtests {
		names = append(names, sub.name)
	}
	return names
}

// subtests returns those that apply with the service's settings of Strict and Churn. It includes the
// skipped ones.
func (s *Service) subtests() []subtest {
	return slices.DeleteFunc(slices.Clone(subtests), func(sub subtest) bool {
		return (sub.isStrict && !s.Strict) || (sub.isChurn && !s.Churn)
	})
}

// holdsCalls reports whether a subtest has its second run.
func (s *suite) holdsCalls(sub subtest) bool {
	return sub.withCall != nil && s.service.Strict && s.profile.calls != 0
}
