// Package explore finds the crash, outage, deployment or rebalance that breaks a Kafka application.
//
// Write the test of the happy path once and start the application with [fakekafka.Cluster.Go] or
// [fakekafka.Cluster.Exec]. [Run] runs the test without faults and records the steps of those
// processes: their requests and their calls of [fakekafka.Process.Step]. It then reruns the test on
// a new cluster for each fault at each step, and reports the smallest schedule that fails. A small
// core with the most productive faults comes first. [Replay] pins a schedule as a regression test.
//
// With [fakekafka.InMemoryNetwork], each run has its own testing/synctest bubble, where timeouts
// and backoffs take no time. Otherwise runs use TCP, which works with every client.
//
// See docs/explore.md for the guide.
package explore

import (
	"os"
	"testing"

	"github.com/fakekafka/fakekafka/explore/internal/report"
	"github.com/fakekafka/fakekafka/explore/internal/schedule"
	"github.com/fakekafka/fakekafka/internal/core"
)

// Run searches the scenario and fails the test if any schedule fails. It also fails the test if no
// fault could be tried, or if the test's deadline came before the end of the core. The summary, with
// what was not covered, goes to the test's log.
//
// If the environment variable FAKEKAFKA_REPLAY holds a schedule, Run tries only that one.
func Run(t testing.TB, s Scenario) {
	t.Helper()
	requirePass(t, Search(t, s))
}

// Search is like [Run] but returns the report and does not fail the test for what it finds.
// It still fails the test if the scenario is invalid or fails without any fault.
func Search(t testing.TB, s Scenario) *Report {
	caller, text := core.Caller(t), os.Getenv(report.ReplayVariable)
	if t == nil {
		console := s.console()
		caller, text = console, console.Schedule()
	}
	caller.Helper()
	if text != "" {
		return replay(caller, s, text)
	}
	return newSearch(caller, s).explore()
}

// console returns the command, which runs a search without a test.
func (s Scenario) console() core.Console {
	var o core.Options
	if len(s.Options) == 0 || core.Apply(s.Options[0], &o) != nil || o.Console == nil {
		panic("explore: Search needs a test, but t is nil")
	}
	return o.Console
}

// Replay runs the scenario with one schedule, in the form that a failure prints. It fails the test
// if the scenario fails, or if a fault never fires because the application no longer has that step.
func Replay(t testing.TB, s Scenario, schedule string) {
	t.Helper()
	requirePass(t, replay(t, s, schedule))
}

func replay(t core.Caller, s Scenario, text string) *Report {
	t.Helper()
	faults, err := schedule.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return newSearch(t, s).replay(faults)
}

func requirePass(t testing.TB, r *Report) {
	t.Helper()
	switch {
	case len(r.Failures) > 0 || r.Inconclusive:
		t.Error(r)
	case r.Passed == 0:
		t.Errorf("explore: no schedule ran with all of its faults, so nothing was tested\n%s", r)
	default:
		t.Log(r)
	}
}
