//go:build (long || e2e) && unix

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The worker notes its run's number. Unless it is told to be serial, its second start waits for a third.
// With "shared", it fails once in run 2, as if run 1 held its port.
func TestExploreExecutesRunsAtOnceUnlessTheyShareSomething(t *testing.T) {
	t.Parallel()
	const script = `echo {run} >> "$1"
		while test "$2" != serial -a $(wc -l < "$1") = 2; do sleep 0.02; done
		if test "$2" = shared -a {run} = 2 && mkdir {dir}/failed; then echo port in use; echo bye; exit 1; fi
		exec "$0" worker`
	for mode, flags := range map[string]string{"isolated": "", "shared": "", "serial": "-setup true"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			numbers := filepath.Join(t.TempDir(), "numbers")
			flags := strings.Fields("-out out -core -faults crash-before " + flags)
			report, log := ends(t, exploreCommand(t, flags, []string{"--", "sh", "-c", script, os.Args[0], numbers, mode}), 0)
			seen, err := os.ReadFile(numbers)
			require.NoError(t, err)
			require.Equal(t, mode != "serial", strings.Contains(string(seen), "2"))
			require.Equal(t, mode == "shared", strings.Contains(report, "one run at a time"), report)
			require.Equal(t, mode == "shared", strings.Contains(log, "(worker: port in use)"), log)
			beforeRuns, _, _ := strings.Cut(log, "running without faults")
			require.Equal(t, mode == "serial", strings.Contains(beforeRuns, "set -parallel"), log)
		})
	}
}
