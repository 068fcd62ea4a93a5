//go:build long

package programs

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// The remedy is a build tag, so the test that follows it is in a package of its own.
func TestAdviceOnTheMutexesOfFranzGo(t *testing.T) {
	binary.UseGo(t)
	t.Parallel()
	run := func(tags string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "go", "test", "-count=1", "-vet=off", "-timeout=2m", "-tags="+tags, "./testdata/synctests")
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	out, err := run("")
	require.Error(t, err)
	require.Contains(t, out, "Run go test with -tags synctests")
	out, err = run("synctests")
	require.NoError(t, err, out)
}
