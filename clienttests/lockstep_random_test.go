package clienttests

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// A seed gives a script: a deployment, and a list of steps in lockstep. This file plays each script
// several times with random delays in the clients, and compares the runs.
//
//	CGO_ENABLED=0 go test -tags faketime ./clienttests -run TestRandomLockstep -lockstep-seed 7 -lockstep-scripts 1

var (
	firstScript  = flag.Int("lockstep-seed", 1, "the seed of the first random script")
	scriptCount  = flag.Int("lockstep-scripts", 80, "the number of random scripts")
	runsOfScript = flag.Int("lockstep-script-runs", 2, "the runs of each random script; the first has no delays")
	longestDelay = flag.Duration("lockstep-delay", time.Second, "the longest random delay of a client")
)

func TestRandomLockstep(t *testing.T) {
	if !faketime.Enabled {
		t.Skip("it needs virtual time")
	}
	for seed := *firstScript; seed < *firstScript+*scriptCount; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Logf("-lockstep-seed %d: %s", seed, drawDeployment(seed))
			var first []checkpoint
			for number := 0; number < *runsOfScript && !t.Failed(); number++ {
				t.Run(fmt.Sprint("run ", number), func(t *testing.T) {
					got := playScript(t, seed, newDelays(seed, number))
					if number == 0 {
						first = got
					}
					if text := firstDifference(first, got); text != "" {
						t.Error(text)
					}
				})
			}
		})
	}
}

// checkpoint is what a run has seen after one of its waits.
type checkpoint struct {
	step     string // the number and the name of the step
	result   string // what must be the same in every run
	timeline string // its rows since the start of the step
}

// firstDifference describes the first checkpoint at which two runs differ, or returns "".
func firstDifference(want, got []checkpoint) string {
	for i := range min(len(want), len(got)) {
		if want[i].result != got[i].result {
			return fmt.Sprintf("the runs differ at step %s\nfirst run: %s\nthis run:  %s\n\nfirst run:\n%s\n\nthis run:\n%s",
				got[i].step, want[i].result, got[i].result, want[i].timeline, got[i].timeline)
		}
	}
	if len(want) != len(got) {
		return fmt.Sprintf("the first run has %d checkpoints, and this run has %d", len(want), len(got))
	}
	return ""
}

func TestFirstDifferenceNamesTheStepAndBothTimelines(t *testing.T) {
	same := checkpoint{"1, start", "a", "same rows"}
	first := []checkpoint{same, {"2, stop", "b", "rows of one run"}, {"3, evict", "c", ""}}
	other := []checkpoint{same, {"2, stop", "x", "rows of the other"}, {"3, evict", "y", ""}}
	require.Empty(t, firstDifference(first, first))
	require.Regexp(t, `(?s)^the runs differ at step 2, stop.*rows of one run.*rows of the other$`, firstDifference(first, other))
	require.NotEmpty(t, firstDifference(first, first[:2]))
}

// An exclusion is a cause of different results that the scripts avoid. Its value is part of its row in the docs.
type exclusion string

const (
	stickyWithSeveralTopics exclusion = "franz-go, `cooperative-sticky` with several topics"
	faultBeforeOffsets      exclusion = "if the coordinator fails before they have fetched their offsets"
	timeoutsEndTogether     exclusion = "its session ends within seconds of the rebalance timeout"
	returnAfterRound        exclusion = "returns after a round has ended without it"
	slowRejoin              exclusion = "needs more than 6 s to rejoin"
	slowReconnect           exclusion = "needs more than 6 s to reconnect"
	rejoinWhileClosing      exclusion = "can rejoin while it closes"
)

// applies reports whether a script must avoid the cause.
func (e exclusion) applies(d deployment) bool {
	switch e {
	case stickyWithSeveralTopics:
		return d.client.name == "franz-go cooperative-sticky"
	case timeoutsEndTogether:
		return d.session > d.rebalance && d.session < d.rebalance+30*time.Second
	case slowReconnect:
		return true
	case returnAfterRound:
		return d.static
	case faultBeforeOffsets:
		return d.client.name == "sarama" || d.client.name == "kafka-go"
	}
	return d.client.name == "kafka-go"
}

func TestExclusionsOfRandomScriptsAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../docs/rebalances.md")
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(page), "### What can still vary")
	section, _, _ = strings.Cut(section, "\n#")
	for _, e := range []exclusion{
		stickyWithSeveralTopics, faultBeforeOffsets, timeoutsEndTogether, returnAfterRound, slowRejoin, slowReconnect, rejoinWhileClosing,
	} {
		require.Contains(t, section, string(e))
	}
}
