//go:build unix

package cli

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRunForwardsSignalsAndKeepsServing(t *testing.T) {
	t.Parallel()
	p := startChild(t, nil, "-topic", "orders")
	for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		require.NoError(t, p.cmd.Process.Signal(sig))
		p.await("child received " + sig.String())
		require.NoError(t, produce(t, p.client(), "orders", "one"))
	}
	require.Zero(t, p.exitChild(0))
}

func TestRunUsesShellExitCodes(t *testing.T) {
	t.Parallel()
	fails(t, 137, "does the command read KAFKA_BOOTSTRAP_SERVERS?", "run", "sh", "-c", "kill -9 $$")
	fails(t, 126, "permission denied", "run", writeFile(t, "script", ""))
}
