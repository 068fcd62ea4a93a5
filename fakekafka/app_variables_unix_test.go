//go:build unix

package fakekafka_test

import (
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// The test runs itself again, with the variables of an outer "fakekafka run".
func TestChildDoesNotInheritTheVariablesOfAnotherBroker(t *testing.T) {
	if os.Getenv("FAKEKAFKA_HTTP_URL") != "outer" {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "FAKEKAFKA_HTTP_URL=outer", "FAKEKAFKA_HTTP_TOKEN=outer", "FAKEKAFKA_TLS_DIR=outer")
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return
	}
	t.Setenv("FAKEKAFKA_TLS_DIR", "own")
	terminal := newTerminal(t)
	fk.Start(t).Exec("worker", terminal.script(`echo "$FAKEKAFKA_HTTP_URL,$FAKEKAFKA_HTTP_TOKEN,$FAKEKAFKA_TLS_DIR" >&4`, "sh")).AwaitExit(t)
	require.Equal(t, ",,own", terminal.line())
}
