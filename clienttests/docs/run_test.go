package docs

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

const (
	runVariable   = "FAKEKAFKA_DOCS_RUN"        // the index of the run that a child process executes
	limitVariable = "FAKEKAFKA_DOCS_WAIT_LIMIT" // replaces its WaitLimit

	manyProcessors = "GOMAXPROCS=16" // two would hide most faults of the tag faketime

	concurrentRuns = 16 // runs mostly wait, so -parallel would be too low
)

// compiled holds the code of each run. It is empty except in the binary that build returns.
var compiled []func(*testing.T, *fixture)

// TestDocumentedTests runs every test in the snippet pages. It must pass as written, and fail
// for the expected reason with each breakage that examples lists. Each run is a child process.
func TestDocumentedTests(t *testing.T) {
	if compiled == nil { // the child's build does not inherit a -tags flag
		long.Only(t)
	}
	runs, err := plan(readBlocks(t), examples)
	require.NoError(t, err)
	if compiled != nil {
		runInChild(t, runs)
		return
	}
	t.Parallel()
	checkRuns(t, build(t, runs), runs)
}

type subtest struct {
	name string
	run  func(*testing.T)
}

// runConcurrently runs up to concurrentRuns of the subtests at once, and waits for all.
func runConcurrently(t *testing.T, subtests []subtest) {
	slots := make(chan struct{}, concurrentRuns)
	var wg sync.WaitGroup
	for _, s := range subtests {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			t.Run(s.name, s.run)
		})
	}
	wg.Wait()
}

// checkRuns executes each run in a subtest, and requires that it passes or fails as expected.
func checkRuns(t *testing.T, binary string, runs []run) {
	var subtests []subtest
	for i, r := range runs {
		name, check := r.name, requireFails
		if r.want == "" {
			name, check = "as written", requirePasses
		}
		subtests = append(subtests, subtest{r.page + "/" + r.contains + "/" + name, func(t *testing.T) { check(t, binary, i, r) }})
	}
	runConcurrently(t, subtests)
}

func requirePasses(t *testing.T, binary string, i int, r run) {
	out, err := execute(t, binary, i, max(r.repeat, 1), 0)
	require.NoError(t, err, "%s does not pass:\n%s", r.block, out)
	out = strings.ReplaceAll(out, "--- SKIP: TestDocumentedTests/StopWithoutStore", "") // the guide's service has no store
	require.NotContains(t, out, "--- SKIP", r.block)
}

func requireFails(t *testing.T, binary string, i int, r run) {
	// The failure must come from a line of the page, and not from the fixture.
	want := regexp.MustCompile(`(?s)` + regexp.QuoteMeta(r.page) + `:\d+.*?(?-s:` + r.want + `)`)
	// On a busy machine, the short limit can end an earlier wait. The default limit then decides.
	for _, limit := range []time.Duration{2 * time.Second, 10 * time.Second} {
		out, err := execute(t, binary, i, 1, limit)
		require.Error(t, err, "%s still passes:\n%s", r.block, out)
		t.Logf("with WaitLimit(%s):\n%s", limit, out)
		if want.MatchString(out) {
			return
		}
	}
	t.Errorf("%s fails, but not with %q", r.block, r.want)
}

// execute runs runs[i] count times and returns the output. A zero limit keeps the test's WaitLimit.
func execute(t *testing.T, binary string, i, count int, limit time.Duration, flags ...string) (string, error) {
	cmd := exec.CommandContext(t.Context(), binary, "-test.run=^TestDocumentedTests$", "-test.v",
		"-test.timeout=5m", fmt.Sprint("-test.count=", count))
	cmd.Args = append(cmd.Args, flags...)
	cmd.Env = append(os.Environ(), fmt.Sprint(runVariable, "=", i), fmt.Sprint(limitVariable, "=", limit))
	if *virtualTime {
		cmd.Env = append(cmd.Env, manyProcessors)
	}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func runInChild(t *testing.T, runs []run) {
	i, err := strconv.Atoi(os.Getenv(runVariable))
	require.NoError(t, err)
	limit, err := time.ParseDuration(os.Getenv(limitVariable))
	require.NoError(t, err)
	f := &fixture{t: t, run: runs[i], waitLimit: limit}
	if f.before != nil {
		f.before(f)
	}
	compiled[i](t, f)
}
