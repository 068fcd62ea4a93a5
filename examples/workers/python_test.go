//go:build unix

package workers_test

import (
	"os"
	"os/exec"
	"testing"

	"github.com/fakekafka/fakekafka/examples/workers"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

func TestPythonWorker(t *testing.T) {
	if os.Getenv("FAKEKAFKA_ALL_CLIENTS") == "" {
		t.Skip("needs python3; set FAKEKAFKA_ALL_CLIENTS=1 to run it")
	}
	testcache.Disable(t)
	t.Parallel()
	lib := t.TempDir()
	install := exec.CommandContext(t.Context(), "python3", "-m", "pip", "install", "-q", "--target", lib, "-r", "python/requirements.txt")
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("this test needs python3, pip and kafka-python: %v\n%s", err, out)
	}
	python := func(args ...string) explore.Scenario {
		return scenario(overTCP, 1, func(k *fakekafka.Cluster, name string, _ *workers.Table) *fakekafka.App {
			return k.Exec(name, func(*fakekafka.Process) *exec.Cmd {
				cmd := exec.Command("python3", args...)
				cmd.Env = append(cmd.Environ(), "PYTHONPATH="+lib)
				return cmd
			})
		}, atLeastOnce)
	}
	t.Run("CommitWithoutFlush", func(t *testing.T) { requireFound(t, python("python/worker.py")) })
	t.Run("FlushThenCommit", func(t *testing.T) {
		s := python("python/worker.py", "--flush")
		s.MaxRuns = 3 // examples/command searches a Python worker further
		explore.Run(t, s)
	})
}
