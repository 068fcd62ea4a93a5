package gobuild

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const childVariable = "GOBUILD_TEST_CHILD"

// This test needs no go command, so it also runs under Wine. clienttests/programs checks the effect on go test.
func TestDisableTestCacheRemovesTheHeader(t *testing.T) {
	if role := os.Getenv(childVariable); role != "" {
		if role == "disables" {
			require.NoError(t, DisableTestCache())
		}
		os.Getenv("A_LATER_INPUT")
		return
	}
	self, err := os.Executable()
	require.NoError(t, err)
	for role, isValid := range map[string]bool{"keeps": true, "disables": false} {
		log := filepath.Join(t.TempDir(), "testlog.txt")
		cmd := exec.Command(self, "-test.run=^"+t.Name()+"$", "-test.testlogfile="+log)
		cmd.Env = append(cmd.Environ(), childVariable+"="+role)
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
		text, err := os.ReadFile(log)
		require.NoError(t, err)
		require.Equal(t, isValid, strings.HasPrefix(string(text), "# test log\n"), role)
	}
}
