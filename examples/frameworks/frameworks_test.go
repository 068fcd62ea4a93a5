//go:build unix && soak

package frameworks_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

const (
	maven = "mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib && javac -proc:none -cp 'lib/*' -d classes *.java"
	npm   = "npm install --silent --no-audit --no-fund"

	// Only pyenv and uv read .python-version, so the command names the release.
	pip = `"python$(cat .python-version)" -m venv venv && venv/bin/python -m pip install -q -r requirements.txt`

	// The first two options save CPU time at each start. RocksDB unpacks its library into the
	// temporary directory, and a crash leaves it there.
	java   = "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djava.io.tmpdir={dir} -cp classes:lib/* "
	python = "venv/bin/python "
)

// framework describes the worker in the folder of that name.
type framework struct {
	name    string
	install string // a shell command
	command string // arguments, separated by spaces
	promise string
	failure string // part of the buggy worker's report
}

var frameworks = []framework{
	{"spring", maven, java + "shipping.Shipping", "at-least-once", "records are missing"},
	{"kafkastreams", maven, java + "OrderCounts", "last-per-key", "breaks the promise last-per-key"},
	{"kafkajs", npm, "node worker.js", "at-least-once", "records are missing"},
	{"faststream", pip, python + "worker.py", "at-least-once", "records are missing"},
	{"quixstreams", pip, python + "worker.py", "exactly-once", "too many records"},
}

// TestFrameworks runs one search at a time, so that each has the whole machine and its time can be
// compared. It sets no limit, because the defaults must suit these frameworks.
func TestFrameworks(t *testing.T) {
	path := binary.Path(t)
	for _, f := range frameworks {
		t.Run(f.name, func(t *testing.T) {
			dir := f.prepare(t)
			command := strings.Fields(f.command)
			search := []string{path, "explore", "-load", "in=../orders.jsonl", "-out", "out", "-promise", f.promise}
			t.Run("buggy", func(t *testing.T) {
				report := explore(t, dir, 1, slices.Concat(search, []string{"-max-failures", "1", "--"}, command))
				require.Contains(t, report, f.failure)
			})
			t.Run("correct", func(t *testing.T) {
				explore(t, dir, 0, slices.Concat(search, []string{"-core", "--"}, command, []string{"--fixed"}))
			})
		})
	}
}

// prepare installs a copy of the worker and returns its directory.
func (f framework) prepare(t *testing.T) string {
	testcache.Disable(t)
	root := t.TempDir()
	dir := filepath.Join(root, f.name)
	require.NoError(t, os.CopyFS(dir, os.DirFS(f.name)))
	copyInto(t, root, "orders.jsonl")
	if _, err := os.Stat(filepath.Join(dir, ".python-version")); err != nil { // only Quix Streams has its own
		copyInto(t, dir, "../../.python-version")
	}

	cmd := exec.CommandContext(t.Context(), "sh", "-c", f.install)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s: %s", f.install, out)
	return dir
}

func copyInto(t *testing.T, dir, file string) {
	t.Helper()
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, filepath.Base(file)), data, 0o600))
}

// explore runs a search, logs its verdict and time, requires its exit code and returns its report.
func explore(t *testing.T, dir string, want int, args []string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Dir, cmd.Stderr = dir, t.Output()
	start := time.Now()
	report, err := cmd.Output()
	require.NotNil(t, cmd.ProcessState, "%v", err)
	code := cmd.ProcessState.ExitCode()
	t.Logf("%s", report)
	t.Logf("verdict of %s: exit code %d, want %d, in %v", t.Name(), code, want, time.Since(start).Round(time.Second))
	require.Equal(t, want, code)
	return string(report)
}
