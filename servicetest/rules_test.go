package servicetest

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/run/supervisor"
	searchreport "github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/servicetest/internal/plan"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

func TestReferenceHasTheRules(t *testing.T) {
	var order []string
	names := map[string][]string{} // by their cells
	add := func(name string, r rules) {
		failsUnless := map[bool]string{false: "Fails", true: "Allowed"}
		cells := strings.Join([]string{
			[]string{forbidden: "Fails", excused: "Fails with `ExactlyOnce`", tolerated: "Fails with `ExactlyOnce`", ignored: "Allowed"}[r.duplicates],
			failsUnless[r.ignoresWrongResults], failsUnless[r.ignoresCommits],
			[]string{noRestart: "Fails", afterError: "Restarts after an error", afterAnyEnd: "Restarts"}[r.restarts],
		}, " | ")
		if names[cells] == nil {
			order = append(order, cells)
		}
		if !slices.Contains(names[cells], name) {
			names[cells] = append(names[cells], name)
		}
	}
	for _, sub := range subtests() {
		if sub.play != nil && !sub.isChurn && sub.name != "BusyJoin" {
			add("`"+sub.name+"`", sub.rules)
		}
		if sub.withCall != nil {
			add("`HeldCalls`", sub.withCall.rules)
		}
		if sub.runner == searchClusters {
			f := faultSearch{suite: new(suite), subtest: sub}
			add("`MoreFaults`", f.rulesOf(schedule.Schedule{{Kind: schedule.LoseResponse}}, knowledge{}))
		}
	}
	add("`AimedCrash`", aimedCrashRules)
	add("a round with only input", rulesOfRound(plan.Round{}))
	add("a round without input", rulesOfRound(plan.Round{Event: plan.Quiet}))
	add("a round with a failure or the outage", rulesOfRound(plan.Round{Condition: plan.FailingWrites}))
	add("a round with a failure or the outage", rulesOfRound(plan.Round{Event: plan.Outage}))
	add("a round with a held call", rulesOfRound(plan.Round{Event: plan.HungCall}))
	add("any other round", rulesOfRound(plan.Round{Event: plan.Crash}))

	table := "|---|\n"
	for _, cells := range order {
		runs := strings.Join(names[cells], ", ")
		table += "| " + strings.ToUpper(runs[:1]) + runs[1:] + " | " + cells + " |\n"
	}
	reference, err := os.ReadFile("../docs/reference/servicetest.md")
	require.NoError(t, err)
	require.True(t, strings.Contains(string(reference), table+"\n"), "the reference needs these rows:\n%s", table)
}

func TestSeverityOfADuplicateAfterALostResponse(t *testing.T) {
	severityFor := func(s Service) severity { return uncertainWriteRules.severityOf(verdict.Duplicate, &s) }
	require.Equal(t, harmless, severityFor(Service{Strict: true}))
	require.Equal(t, failing, severityFor(Service{ExactlyOnce: true}))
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
		verdict.Duplicate: {failing, failing, failing, harmless},
		verdict.Reordered: {failing, harmless, harmless, harmless},
	} {
		for i, round := range rounds {
			require.Equal(t, want[i], b.severityOf(verdict.Finding{Kind: kind, Input: &verdict.Input{Number: i}}), "%s: %s", kind, round)
		}
	}
}

func setShort(t *testing.T, short bool) {
	isShort = func() bool { return short }
	t.Cleanup(func() { isShort = testing.Short })
}

func TestWhatRuns(t *testing.T) {
	running := func(s Service) string {
		return strings.Join(slices.DeleteFunc(subtestNames(), func(name string) bool { return !s.runs(name) }), " ")
	}
	const short = "Backlog Trickle ScaleOut RollingRestart Zombie BrokerRestart BrokenWrites Faults"
	setShort(t, true)
	require.Equal(t, short, running(Service{}))
	require.Equal(t, short, running(Service{Strict: true, Churn: true}))
	require.Len(t, (&Service{Strict: true, Churn: true}).subtests(), len(subtests()), "the rest is reported as skipped")

	setShort(t, false)
	for _, name := range []string{"OddInput", "LongOutage", "Acks", "Churn", "MoreFaults", "LongBrokenWrites", "HeldCalls", "BusyJoin", "Idle", "AimedCrash"} {
		require.True(t, new(Service).runs(name), name)
		require.False(t, (&Service{Skip: []string{name}}).runs(name), name)
	}
	for _, name := range []string{"AbortedInput", "NewGroup", "CleanStop", "StopWithoutStore", "StopInOutage"} {
		require.False(t, new(Service).runs(name), name)
		require.True(t, (&Service{Strict: true}).runs(name), name)
		require.False(t, (&Service{Strict: true, Skip: []string{name}}).runs(name), name)
	}
	require.False(t, (&Service{Skip: []string{"BrokerRestart"}}).runs("LongOutage"))
	require.False(t, (&Service{Skip: []string{"ScaleOut"}}).runs("BusyJoin"))
	require.False(t, (&Service{Skip: []string{"Faults"}}).runs("AimedCrash"))
}

func TestChurnNeedsItsFieldAndFollowsSkip(t *testing.T) {
	setShort(t, false)
	s := Service{Churn: true, Out: "out", Skip: []string{"Faults", "Zombie", "LongOutage"}}
	require.Len(t, s.subtests(), len(new(Service).subtests())+3) // LongChurn, and MoreFaults and AimedCrash as skipped
	c := (&testbed{conditions: conditions{service: s, profile: profile{joins: true}}}).choices()
	require.Equal(t, []plan.Condition{plan.SlowCommits, plan.SlowWrites, plan.FailingWrites}, c.Conditions)
	require.Equal(t, []plan.Event{plan.Start, plan.Stop, plan.Election, plan.Restart, plan.Quiet, plan.NewPartitions}, c.Events)
}

func TestRoundsFailNoWorkOfAServiceThatParksOutOfSight(t *testing.T) {
	setShort(t, false)
	s := Service{Out: "out", Skip: []string{"MoreFaults", "LongBrokenWrites", "HeldCalls"}}
	c := (&testbed{conditions: conditions{service: s, profile: profile{joins: true, calls: httpCalls}}}).choices()
	require.ElementsMatch(t, []plan.Condition{plan.SlowCommits, plan.FailingCommits, plan.SlowWrites, plan.SlowCalls}, c.Conditions)
	require.True(t, c.NoStalls)
}

func TestAnotherCauseHasAHeadlineAndAReplay(t *testing.T) {
	other := searchreport.Finding{Schedule: schedule.Schedule{{Kind: schedule.CrashAfter}}, Cause: "it committed first"}
	p := problemOfOtherCause(searchreport.Finding{Test: "TestBilling/Faults", Message: "lost"}, other)
	require.NotEmpty(t, p.Headline)
	require.Equal(t, "it committed first", p.Cause)
	require.Contains(t, p.Replay[0], "TestBilling")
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
