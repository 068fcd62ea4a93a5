//go:build (long || e2e) && unix

package cli

import (
	"os"
	"strings"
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

// Ctrl-C is a signal to the whole process group.
func TestRunDoesNotRepeatASignalToItsGroup(t *testing.T) {
	t.Parallel()
	cmd := command(t, nil, "run", "-topic", "orders", "--", os.Args[0], "child")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	p := launch(t, cmd)
	// The broker is suspended meanwhile, or the kernel could merge a repetition with the original.
	require.NoError(t, cmd.Process.Signal(syscall.SIGSTOP))
	require.NoError(t, syscall.Kill(-cmd.Process.Pid, syscall.SIGINT))
	p.await("child received interrupt")
	require.NoError(t, cmd.Process.Signal(syscall.SIGCONT))
	require.NoError(t, produce(t, p.client(), "orders", "one"))
	require.NoError(t, cmd.Process.Signal(syscall.SIGTERM))
	p.await("child received terminated")
	require.Zero(t, p.exitChild(0))
	require.Equal(t, 1, strings.Count(p.log(), "child received interrupt"))
}

func TestRunWithCompose(t *testing.T) {
	t.Parallel()
	const script = `echo "fakekafka ready on $FAKEKAFKA_BOOTSTRAP_BACKUP_SITE"; echo "$KAFKA_BOOTSTRAP_SERVERS"; read code; exit $code`
	backup := launch(t, command(t, nil, "run", "-compose", composeDir("two-clusters"), "-port", "0", "--", "sh", "-c", script))
	addr, err := backup.stdout.ReadString('\n')
	require.NoError(t, err)
	source := &process{t: t, addr: strings.TrimSpace(addr)}
	require.Equal(t, []string{"orders"}, source.metadata().Topics.Names())
	require.Equal(t, []string{"copies"}, backup.metadata().Topics.Names())
	backup.await("init", "replaced", "topic orders, topic copies")
	require.Equal(t, 7, backup.exitChild(7))
	backup.await("service backup-site: the command exited with code 7")
}
