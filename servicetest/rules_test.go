package servicetest

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/run/supervisor"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

func TestReferenceHasTheRules(t *testing.T) {
	rows := []string{}
	add := func(name string, r rules) {
		failsUnless := map[bool]string{false: "Fails", true: "Allowed"}
		cells := []string{
			name,
			[]string{forbidden: "Fails", excused: "Fails with `ExactlyOnce`", tolerated: "Fails with `ExactlyOnce` and `Strict`", ignored: "Allowed"}[r.duplicates],
			failsUnless[r.ignoresWrongResults], failsUnless[r.ignoresCommits],
			[]string{noRestart: "Fails", afterError: "Restarts after an error", afterAnyEnd: "Restarts"}[r.restarts],
		}
		rows = append(rows, "| "+strings.Join(cells, " | ")+" |\n")
	}
	for _, sub := range subtests {
		name := "`" + sub.name + "`"
		if sub.runner != noCluster && !sub.isChurn {
			add(name, sub.rules)
		}
		if sub.withCall != nil {
			add(name+", with a held call", sub.withCall.rules)
		}
		if sub.runner == searchClusters {
			f := faultSearch{suite: new(suite), subtest: sub}
			add(name+", with a fault of `Strict`", f.rulesOf(schedule.Schedule{{Kind: schedule.LoseResponse}}, knowledge{}))
		}
	}
	reference, err := os.ReadFile("../docs/reference/servicetest.md")
	require.NoError(t, err)
	requireTable := func() {
		table := "|---|\n" + strings.Join(rows, "") + "\n"
		require.True(t, strings.Contains(string(reference), table), "the reference needs these rows:\n%s", table)
	}
	requireTable()

	rows = nil
	add("Only input", rulesOfRound(plan.Round{}))
	add("No input", rulesOfRound(plan.Round{Event: plan.Quiet}))
	add("Failing commits, writes or calls", rulesOfRound(plan.Round{Condition: plan.FailingWrites}))
	add("The outage", rulesOfRound(plan.Round{Event: plan.Outage}))
	add("A call that is held or hangs", rulesOfRound(plan.Round{Event: plan.HungCall}))
	add("Anything else", rulesOfRound(plan.Round{Event: plan.Crash}))
	requireTable()
}

func TestSeverityOfADuplicateAfterALostResponse(t *testing.T) {
	severityFor := func(s Service) severity { return uncertainWriteRules.severityOf(verdict.Duplicate, &s) }
	require.Equal(t, harmless, severityFor(Service{Strict: true}))
	require.Equal(t, risky, severityFor(Service{ExactlyOnce: true}))
	require.Equal(t, failing, severityFor(Service{ExactlyOnce: true, Strict: true}))
}

func TestALateFindingHasTheRulesOfItsRound(t *testing.T) {
	b := testbed{conditions: conditions{service: Service{ExactlyOnce: true}, rules: incidentRules}}
	rounds := []plan.Round{{Event: plan.Crash}, {Event: plan.Election}, {Condition: plan.FailingWrites}, {Condition: plan.SlowCalls, IsStall: true}}
	for i, round := range rounds {
		b.past = append(b.past, pastRules{rulesOfRound(round), i + 1})
	}
	for kind, want := range map[verdict.Kind][]severity{
		verdict.Lost:      {failing, failing, failing, failing},
		verdict.Duplicate: {failing, failing, risky, harmless},
		verdict.Reordered: {failing, harmless, harmless, harmless},
	} {
		for i, round := range rounds {
			require.Equal(t, want[i], b.severityOf(verdict.Finding{Kind: kind, Input: &verdict.Input{Number: i}}), "%s: %s", kind, round)
		}
	}
}

func TestChurnNeedsItsFieldAndFollowsSkip(t *testing.T) {
	s := Service{Churn: true, Out: "out", Skip: []string{"Faults", "Zombie", "LongOutage"}}
	require.Len(t, s.subtests(), len(new(Service).subtests())+2)
	c := (&testbed{conditions: conditions{service: s, profile: profile{joins: true}}}).choices()
	require.Equal(t, []plan.Condition{plan.SlowCommits, plan.SlowWrites, plan.FailingWrites}, c.Conditions)
	require.Equal(t, []plan.Event{plan.Start, plan.Stop, plan.Election, plan.Restart, plan.Quiet, plan.NewPartitions}, c.Events)
}

func TestOnlyAnInstanceThatStillFailsIsACause(t *testing.T) {
	failed := func(name string, ago time.Duration) diagnose.Process {
		return diagnose.Process{Name: name, Ends: supervisor.Ends{Failures: 9, LastFailure: "no broker", LastFailureAt: time.Now().Add(-ago)}}
	}
	all, why := []diagnose.Process{failed("a", time.Hour), failed("b", time.Second)}, &giveUp{waited: time.Hour}
	require.Empty(t, failureLoop(all[:1], "", why))
	require.Empty(t, failureLoop(all, "a", why))
	require.Contains(t, failureLoop(all, "", why), `process "b" has failed 9 times`)
}
