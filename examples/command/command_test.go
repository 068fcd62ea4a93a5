//go:build long && unix

package command_test

import (
	"bufio"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

var (
	seeds   = flag.Int("seeds", 0, "search each correct worker beyond its core, with this many seeds")
	maxTime = flag.Duration("max-time", 0, "the budget for each seed; by default, each seed after the first samples one kind of fault")
)

// example is a worker that is ready to run in dir.
type example struct {
	binary, dir    string
	env            []string
	flags, command []string
	failure        string // part of the buggy worker's report
	maxRuns        int    // for the correct worker, if its core needs too much CPU for every test run
	// server starts the worker's service, if it has one, and returns the flags for it.
	server func(t *testing.T) []string
}

func TestCommandWorkers(t *testing.T) {
	if os.Getenv("FAKEKAFKA_ALL_CLIENTS") == "" {
		t.Skip("needs Python, Node, Java and Maven; set FAKEKAFKA_ALL_CLIENTS=1 to run it")
	}
	testcache.Disable(t)
	path := binary.Path(t)

	var languages sync.WaitGroup
	defer languages.Wait()
	for name, prepare := range map[string]func(*testing.T, string) example{"python": python, "node": node, "java": java} {
		runAside(t, &languages, name, func(t *testing.T) {
			if chosen := os.Getenv("FAKEKAFKA_WORKER_LANGUAGE"); chosen != "" && chosen != name {
				t.Skip("it runs in .ci/soak, and for other commits; FAKEKAFKA_WORKER_LANGUAGE names another language")
			}
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS(".")))
			e := prepare(t, filepath.Join(dir, name))
			e.binary = path
			var versions sync.WaitGroup
			defer versions.Wait()
			runAside(t, &versions, "buggy", e.testBuggy)
			runAside(t, &versions, "correct", e.testCorrect)
		})
	}
}

// runAside runs a subtest on a goroutine. The searches mostly wait, so -test.parallel should not
// limit them.
func runAside(t *testing.T, wg *sync.WaitGroup, name string, test func(*testing.T)) {
	wg.Go(func() { t.Run(name, test) })
}

func (e example) testBuggy(t *testing.T) {
	require.Contains(t, e.explore(t, 1, "-core", "-max-failures", "1"), e.failure)
}

func (e example) testCorrect(t *testing.T) {
	e.command = append(slices.Clone(e.command), "--fixed")
	switch {
	case *seeds > 0:
	case e.maxRuns > 0:
		require.Regexp(t, `0 failures .*: ([5-9]|\d\d) schedules passed`, e.explore(t, 3, "-parallel", "2", "-max-runs", strconv.Itoa(e.maxRuns)))
	default:
		e.explore(t, 0, "-parallel", "6", "-core")
	}
	for seed := 1; seed <= *seeds; seed++ {
		flags := []string{"-parallel", "4", "-seed", strconv.Itoa(seed)}
		switch {
		case *maxTime > 0:
			flags = append(flags, "-max-time", maxTime.String())
		case seed > 1: // the default budget would be spent on the same core again
			flags = append(flags, "-faults", kinds[seed%len(kinds)], "-max-runs", "12")
		}
		t.Run("seed="+strconv.Itoa(seed), func(t *testing.T) { e.explore(t, 0, flags...) })
	}
}

// kinds are those that apply to all three workers.
var kinds = []string{
	"crash-after", "crash-before", "lose-response", "drop-connection", "retriable-error", "stall", "outage",
	"outage-after", "restart", "delay", "evict", "rebalance", "move-coordinator", "restart-broker",
}

func python(t *testing.T, dir string) example {
	run(t, dir, "python3", "-m", "pip", "install", "-q", "--target", "lib", "-r", "requirements.txt")
	return example{
		dir: dir, env: []string{"PYTHONPATH=lib"},
		flags:   []string{"-out", "out", "-promise", "at-least-once"},
		command: []string{"python3", "worker.py"},
		failure: "records are missing",
	}
}

func node(t *testing.T, dir string) example {
	run(t, dir, "npm", "install", "--omit=dev", "--silent", "--no-audit", "--no-fund")
	return example{
		dir:     dir,
		flags:   []string{"-setup", "node payments.js reset", "-check", "node payments.js check"},
		command: []string{"node", "worker.js", "http://{proxy:payments}/{run}"},
		failure: "took effect 4 times instead of 3", // the order of the partitions decides which charge
		server: func(t *testing.T) []string {
			server := exec.CommandContext(t.Context(), "node", "payments.js", "serve", "0")
			server.Dir, server.Stderr = dir, os.Stderr
			stdout, err := server.StdoutPipe()
			require.NoError(t, err)
			require.NoError(t, server.Start())
			t.Cleanup(func() { _ = server.Wait() })
			addr, err := bufio.NewReader(stdout).ReadString('\n')
			require.NoError(t, err)
			return []string{"-proxy", "payments=" + strings.TrimSpace(addr)}
		},
	}
}

func java(t *testing.T, dir string) example {
	run(t, dir, "mvn", "-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=lib")
	run(t, dir, "javac", "-cp", "lib/*", "Worker.java")
	return example{
		dir:     dir,
		flags:   []string{"-out", "out", "-promise", "exactly-once"},
		command: []string{"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", ".:lib/*", "Worker"},
		failure: "too many records", maxRuns: 9,
	}
}

// explore runs a search, requires its exit code and returns its report.
func (e example) explore(t *testing.T, code int, flags ...string) string {
	t.Helper()
	common := []string{"explore", "-load", "in=../orders.jsonl", "-start-limit", "2m"} // the machine may be busy
	if e.server != nil {
		flags = append(e.server(t), flags...)
	}
	cmd := exec.CommandContext(t.Context(), e.binary, slices.Concat(common, e.flags, flags, []string{"--"}, e.command)...)
	cmd.Dir, cmd.Env, cmd.Stderr = e.dir, append(os.Environ(), e.env...), t.Output()
	report, _ := cmd.Output()
	t.Logf("%s", report)
	require.Equal(t, code, cmd.ProcessState.ExitCode())
	return string(report)
}

func run(t *testing.T, dir string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s: %s", args, out)
}
