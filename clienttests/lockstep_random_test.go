package clienttests

import (
	"flag"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// A seed gives a script: a deployment, and a list of steps in lockstep. This file plays each script
// several times with random delays in the clients, and compares the runs. The Go clients play in
// virtual time. librdkafka and Java, the native clients, play in real time while records flow.
//
//	CGO_ENABLED=0 go test -tags faketime ./clienttests -run TestRandomLockstep -lockstep-seed 7 -lockstep-scripts 1
//	FAKEKAFKA_ALL_CLIENTS=1 go test -v -tags long ./clienttests -run TestRandomLockstep -lockstep-natives librdkafka,Java -lockstep-scripts 1

var (
	firstScript  = flag.Int("lockstep-seed", 1, "the seed of the first random script")
	scriptCount  = flag.Int("lockstep-scripts", 20, "the number of random scripts for the Go clients, or for each native client")
	runsOfScript = flag.Int("lockstep-script-runs", 2, "the runs of each random script; the first has no delays")
	longestDelay = flag.Duration("lockstep-delay", time.Second, "the longest random delay of a client; a native client gets a fifth")
	nativeNames  = flag.String("lockstep-natives", "", "play the random scripts in real time, with these clients: librdkafka,Java")
	scriptSeats  = flag.Int("lockstep-seats", 24, "the most random scripts that play at the same time in real time")
)

func TestRandomLockstep(t *testing.T) {
	if *nativeNames != "" {
		playNatives(t, strings.Split(*nativeNames, ","))
		return
	}
	if !faketime.Enabled {
		t.Skip("it needs virtual time")
	}
	for seed := *firstScript; seed < *firstScript+*scriptCount; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { compareRuns(t, drawDeployment(seed, goMatrixClients())) })
	}
}

// playNatives plays several scripts at a time, because they mostly wait. It logs each library's score.
func playNatives(t *testing.T, libraries []string) {
	require.False(t, faketime.Enabled, "-lockstep-natives needs real time")
	require.Positive(t, *scriptSeats, "-lockstep-seats")
	clients, scores := map[string][]matrixClient{}, map[string]*scriptScore{}
	for _, library := range libraries {
		clients[library], scores[library] = nativeClients(t, library), &scriptScore{}
	}
	var playing sync.WaitGroup
	seats := make(chan struct{}, *scriptSeats)
	for seed := *firstScript; seed < *firstScript+*scriptCount; seed++ {
		for _, library := range libraries {
			for len(seats) > 0 && isShortOfCPU() {
				time.Sleep(5 * time.Second)
			}
			seats <- struct{}{}
			playing.Go(func() {
				defer func() { <-seats }()
				t.Run(fmt.Sprint(library, "/", seed), func(t *testing.T) {
					d := drawDeployment(seed, clients[library])
					scores[library].add(d, compareRuns(t, d))
				})
			})
		}
	}
	playing.Wait()
	for _, library := range libraries {
		t.Logf("score of %s from seed %d: %s", library, *firstScript, scores[library])
	}
}

// isShortOfCPU measures for two seconds whether this process wakes up late. More scripts would then
// starve each other's clients until their waits fail.
func isShortOfCPU() bool {
	const naps, nap = 200, 10 * time.Millisecond
	began := time.Now()
	for range naps {
		time.Sleep(nap)
	}
	return time.Since(began) > naps*nap*7/4
}

func nativeClients(t *testing.T, library string) []matrixClient {
	if library == javaLibrary {
		require.True(t, allClients(), "Java needs FAKEKAFKA_ALL_CLIENTS=1")
		return javaScriptClients(t)
	}
	require.Equal(t, librdkafkaLibrary, library, "-lockstep-natives takes librdkafka and Java")
	clients := librdkafkaScriptClients()
	require.NotEmpty(t, clients, "librdkafka needs -tags long, and cgo")
	return clients
}

// scriptVerdict is the result of all runs of a script.
type scriptVerdict struct {
	failed, varied bool
	foundBug       bool // a broken twin has done harm, and an assertion has reported it
}

// compareRuns plays the runs of a script until one fails or differs from the first.
func compareRuns(t *testing.T, d deployment) (v scriptVerdict) {
	t.Logf("-lockstep-seed %d: %s", d.seed, d)
	var first []checkpoint
	for number := 0; number < *runsOfScript && !t.Failed(); number++ {
		t.Run(fmt.Sprint("run ", number), func(t *testing.T) {
			r := newScriptRun(t, d, newDelays(d, number))
			r.play()
			if number == 0 {
				first = r.checkpoints
			}
			v.foundBug = v.foundBug || r.foundBug
			if text := firstDifference(first, r.checkpoints); text != "" {
				v.varied = true
				t.Error(text)
			}
		})
	}
	v.failed = t.Failed()
	return v
}

// scriptScore counts the scripts of one library.
type scriptScore struct {
	mu                                sync.Mutex
	scripts, varied, failedCorrect    int
	twins, found, harmless, misjudged int
}

func (s *scriptScore) add(d deployment, v scriptVerdict) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.scripts++
	isTwin := d.bug != noBug
	if isTwin {
		s.twins++
	}
	switch {
	case v.varied:
		s.varied++
	case v.failed && isTwin:
		s.misjudged++
	case v.failed:
		s.failedCorrect++
	case v.foundBug:
		s.found++
	case isTwin:
		s.harmless++
	}
}

func (s *scriptScore) String() string {
	return fmt.Sprintf("%d scripts, %d varied, %d failed a correct consumer; %d broken twins, %d found, %d did no harm, %d missed or failed otherwise",
		s.scripts, s.varied, s.failedCorrect, s.twins, s.found, s.harmless, s.misjudged)
}

func TestScoreCountsEachScriptOnce(t *testing.T) {
	var s scriptScore
	correct, twin := deployment{}, deployment{application: application{bug: dropsRecords}}
	s.add(correct, scriptVerdict{})
	s.add(correct, scriptVerdict{failed: true})
	s.add(correct, scriptVerdict{failed: true, varied: true})
	s.add(twin, scriptVerdict{foundBug: true})
	s.add(twin, scriptVerdict{foundBug: true, failed: true})
	s.add(twin, scriptVerdict{})
	require.Equal(t, "6 scripts, 1 varied, 1 failed a correct consumer; 3 broken twins, 1 found, 1 did no harm, 1 missed or failed otherwise", s.String())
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
