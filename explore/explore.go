// Package explore finds the crash, rebalance or network fault that breaks a Kafka application.
//
// Write the test of the happy path once and start the application with [fakekafka.Cluster.Go] or
// [fakekafka.Cluster.Exec]. [Run] runs the test without faults and records the requests of those
// processes. It then reruns the test on a new cluster for every fault at every request, for faults
// during the recovery from another fault, and for random combinations. It reports the smallest
// schedule that fails. [Replay] pins a schedule as a regression test.
//
// With [fakekafka.InMemoryNetwork], each run has its own testing/synctest bubble, where timeouts
// and backoffs take no time. Otherwise runs use TCP, which works with every client.
//
// See docs/explore.md for the guide.
package explore

import (
	"os"
	"testing"
)

// replayEnv names the environment variable that makes Run and Search run a single schedule.
const replayEnv = "FAKEKAFKA_REPLAY"

// Run searches the scenario and fails the test if any schedule fails. It also fails the test if no
// fault could be tried. The summary, with what was not covered, goes to the test's log.
//
// If the environment variable FAKEKAFKA_REPLAY holds a schedule, Run tries only that one.
func Run(t testing.TB, s Scenario) {
	t.Helper()
	judge(t, Search(t, s))
}

// Search is like [Run] but returns the report and does not fail the test for what it finds.
// It still fails the test if the scenario is invalid or fails without any fault.
func Search(t testing.TB, s Scenario) *Report {
	t.Helper()
	if schedule := os.Getenv(replayEnv); schedule != "" {
		return replay(t, s, schedule)
	}
	return newSearch(t, s).explore()
}

// Replay runs the scenario with one schedule, in the form that a failure prints. It fails the test
// if the scenario fails, or if a fault never fires because the application no longer has that step.
func Replay(t testing.TB, s Scenario, schedule string) {
	t.Helper()
	judge(t, replay(t, s, schedule))
}

func replay(t testing.TB, s Scenario, text string) *Report {
	t.Helper()
	schedule, err := ParseSchedule(text)
	if err != nil {
		t.Fatal(err)
	}
	return newSearch(t, s).replay(schedule)
}

func judge(t testing.TB, r *Report) {
	t.Helper()
	switch {
	case len(r.Failures) > 0:
		t.Error(r)
	case r.Passed == 0:
		t.Errorf("explore: no schedule ran with all of its faults, so nothing was tested\n%s", r)
	default:
		t.Log(r)
	}
}
