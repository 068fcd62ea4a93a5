//go:build unix

package supervisor

import (
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

func deliverRequests(*testing.T) {}

func awaitRequest() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	fmt.Println("ready")
	<-signals
}

func dieOfRequest() {
	fmt.Println("ready")
	time.Sleep(time.Hour)
}

// behindShell returns a script that waits for the command and passes on its status.
func behindShell(cmd *exec.Cmd) *exec.Cmd {
	shell := exec.Command("/bin/sh", "-c", `trap : TERM; "$0"; exit $?`, cmd.Path)
	shell.Env = cmd.Env
	return shell
}

func onOwnTerminal(cmd *exec.Cmd) *exec.Cmd {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return cmd
}

func pressCtrlC() {
	if signal.Ignored(os.Interrupt) { // a background job of a shell
		os.Exit(1)
	}
	_ = syscall.Kill(0, syscall.SIGINT)
}

// stopAfterExit is an output that cancels the command once its process group has exited.
type stopAfterExit struct{ in *Incarnation }

func (s stopAfterExit) Write(p []byte) (int, error) {
	for exited := false; !exited; time.Sleep(time.Millisecond) {
		if c := concurrent.Load(&s.in.child); c != nil {
			c.mu.Lock()
			exited = c.group == nil
			c.mu.Unlock()
		}
	}
	s.in.cancelRun()
	return len(p), nil
}

func TestStopAfterAFailureKeepsTheError(t *testing.T) {
	in := newIncarnation(1, newTerm(), &New(Config{Ending: func() bool { return false }}).cfg)
	cmd := exec.Command("/bin/sh", "-c", "echo fatal; exit 3")
	cmd.Stdout = stopAfterExit{in}
	require.ErrorContains(t, in.RunCommand(in.running, cmd), "exit status 3")
}
