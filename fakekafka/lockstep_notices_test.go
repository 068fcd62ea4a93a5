package fakekafka_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// Without -v, go test discards the log of a test that it kills.
func TestBlockedJoinIsNamedAtTheDeadline(t *testing.T) {
	t.Parallel()
	const child = "FAKEKAFKA_TEST_BLOCKED_JOIN"
	if os.Getenv(child) != "" {
		k := fk.Start(t, fk.Topic("o", 1))
		k.Group("g").Lockstep()
		k.Join("g", fk.Member{ClientID: "worker", Topics: []string{"o"}})
		time.Sleep(time.Hour)
	}
	var text string
	var killed bool
	for _, timeout := range []string{"3s", "10s", "40s"} { // a busy machine may need longer for the join
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout="+timeout)
		cmd.Env = append(os.Environ(), child+"=1")
		out, _ := cmd.CombinedOutput()
		if text, _, killed = strings.Cut(string(out), "panic: test timed out"); text != "" {
			break
		}
	}
	require.True(t, killed, "the notice neither fails the test nor releases the client")
	require.Contains(t, text, "go test ends this test in 2s; lockstep keeps worker out of group g")
	require.Contains(t, text, "ExpectMembers(1)")
}
