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
	"testing"

	"github.com/fakekafka/fakekafka/internal/search"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Run searches the scenario and fails the test if any schedule fails. It also fails the test if no
// fault could be tried, or if the test's deadline came before the end of the core. The summary, with
// what was not covered, goes to the test's log. If no schedule passed because Windows could not stop
// a child process gracefully, Run marks the test as skipped.
//
// If the environment variable FAKEKAFKA_REPLAY holds a schedule, Run tries only that one.
func Run(t testing.TB, s Scenario) {
	t.Helper()
	search.RequirePass(t, search.InTest(s.internal(t)))
}

// Search is like [Run] but returns the report and does not fail the test for what it finds.
// It still fails the test if the scenario is invalid or fails without any fault.
func Search(t testing.TB, s Scenario) *Report {
	t.Helper()
	return publicReport(search.InTest(s.internal(t)))
}

// Replay runs the scenario with one schedule, in the form that a failure prints. It fails the test
// if the scenario fails, or if a fault never fires because the application no longer has that step.
func Replay(t testing.TB, s Scenario, schedule string) {
	t.Helper()
	c := s.internal(t)
	c.Replay = mustParse(t, schedule)
	search.RequirePass(t, search.InTest(c))
}

func mustParse(t testing.TB, text string) schedule.Schedule {
	t.Helper()
	faults, err := schedule.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return faults
}
