//go:build unix

package fakekafka_test

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// terminal is the input and output of a test's child processes.
type terminal struct {
	t                 *testing.T
	childIn, childOut *os.File
	in                *os.File
	out               *bufio.Reader
}

func newTerminal(t *testing.T) *terminal {
	pipe := func() (r, w *os.File) {
		r, w, err := os.Pipe()
		require.NoError(t, err)
		t.Cleanup(func() { r.Close(); w.Close() })
		return r, w
	}
	childIn, in := pipe()
	out, childOut := pipe()
	require.NoError(t, out.SetDeadline(time.Now().Add(time.Minute)))
	return &terminal{t, childIn, childOut, in, bufio.NewReader(out)}
}

// connect gives the command the terminal as its file descriptors 3 and 4.
func (c *terminal) connect(cmd *exec.Cmd) *exec.Cmd {
	cmd.ExtraFiles = []*os.File{c.childIn, c.childOut}
	return cmd
}

// script runs a start script, in which `sh -c "$0"` runs the worker.
func (c *terminal) script(wrapper, worker string) func(*fakekafka.Process) *exec.Cmd {
	return func(*fakekafka.Process) *exec.Cmd { return c.connect(exec.Command("sh", "-c", wrapper, worker)) }
}

func (c *terminal) line() string {
	c.t.Helper()
	line, err := c.out.ReadString('\n')
	require.NoError(c.t, err)
	return strings.TrimSpace(line)
}

// rest returns the remaining output once every process that has the terminal has exited.
func (c *terminal) rest() string {
	c.t.Helper()
	c.childOut.Close()
	rest, err := io.ReadAll(c.out)
	require.NoError(c.t, err, "a process is still running")
	return string(rest)
}

func requireStillRunning(t *testing.T, app *fakekafka.App) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 700*time.Millisecond)
	defer cancel()
	require.Error(t, app.Exited(ctx))
}

var wrappers = map[string]string{
	"waits":          `sh -c "$0"; exit $?`,
	"exits at once":  `sh -c "$0" &`,
	"fails on TERM":  `trap 'exit 1' TERM; sh -c "$0" & wait`,
	"holds no pipes": `sh -c "$0" >/dev/null 2>&1; exit $?`,
}

func TestStopWaitsForTheWorkerBehindAScript(t *testing.T) {
	t.Parallel()
	const worker = `trap 'echo stopping >&4; read _ <&3; echo log; echo flushed >&4; exit' TERM; echo ready >&4; while :; do sleep 0.05; done`
	for name, wrapper := range wrappers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newTerminal(t)
			k := fakekafka.Start(t, fakekafka.WaitLimit(time.Minute), fakekafka.RestartOnError()) // one script fails on SIGTERM
			app := k.Exec("worker", c.script(wrapper, worker))
			require.Equal(t, "ready", c.line())
			stopped := make(chan error)
			go func() { stopped <- app.Stop() }()
			require.Equal(t, "stopping", c.line())
			requireStillRunning(t, app)
			fmt.Fprintln(c.in)
			require.NoError(t, <-stopped)
			require.Equal(t, "flushed\n", c.rest())
			require.Equal(t, 1, app.Process().Incarnation())
		})
	}
}

const stubbornWorker = `trap '' TERM; echo ready >&4; read _ <&3`

func TestStopReportsAWorkerThatItHadToKill(t *testing.T) {
	t.Parallel()
	for name, wrapper := range wrappers {
		k, err := fakekafka.New(fakekafka.WaitLimit(50 * time.Millisecond))
		require.NoError(t, err)
		defer k.Close()
		c := newTerminal(t)
		app := k.Exec("worker", c.script(wrapper, stubbornWorker))
		c.line()
		require.ErrorContains(t, app.Stop(), "stuck", name)
		require.Empty(t, c.rest())
	}
}

func TestWorkerInTheBackgroundStaysConnected(t *testing.T) {
	t.Parallel()
	c, k := newTerminal(t), fakekafka.Start(t)
	var output bytes.Buffer
	app := k.Exec("worker", func(p *fakekafka.Process) *exec.Cmd {
		cmd := c.script(`sh -c "$0" &`, `read _ <&3; echo out; echo err >&2`)(p)
		cmd.Stdout, cmd.Stderr = &output, &output
		return cmd
	})
	requireStillRunning(t, app)
	require.NoError(t, app.Process().Context().Err())
	fmt.Fprintln(c.in)
	app.AwaitExit(t)
	require.Equal(t, "out\nerr\n", output.String())
}

func TestNoWorkerSurvivesIntoTheNextIncarnation(t *testing.T) {
	t.Parallel()
	for wrapper, end := range map[string]func(*fakekafka.App, *terminal){
		`sh -c "$0" &`:                    func(app *fakekafka.App, _ *terminal) { app.Process().Crash() },
		`sh -c "$0" & read _ <&3; exit 1`: func(_ *fakekafka.App, c *terminal) { fmt.Fprintln(c.in) },
	} {
		c := newTerminal(t)
		app := fakekafka.Start(t, fakekafka.RestartOnError()).Exec("worker", func(p *fakekafka.Process) *exec.Cmd {
			if p.Incarnation() > 1 {
				return exec.Command("true")
			}
			return c.script(wrapper, `trap '' TERM; echo ready >&4; exec sleep 1000`)(p)
		})
		c.line()
		end(app, c)
		app.AwaitExit(t)
		require.Equal(t, 2, app.Process().Incarnation())
		require.Empty(t, c.rest())
	}
}

// The test is the parent of a process in the child's group, and reaps it only afterwards.
func TestStopDoesNotWaitForZombies(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("only a Linux container has orphans that nothing reaps")
	}
	c := newTerminal(t)
	app := fakekafka.Start(t).Exec("worker", c.script(`echo $$ >&4; read _ <&3`, ""))
	zombie := exec.Command("sleep", "1000")
	zombie.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	_, err := fmt.Sscan(c.line(), &zombie.SysProcAttr.Pgid)
	require.NoError(t, err)
	require.NoError(t, zombie.Start())
	require.NoError(t, app.Stop())
	require.ErrorContains(t, zombie.Wait(), "terminated")
}

func TestPipesOutsideTheGroupDoNotBlockTheExit(t *testing.T) {
	t.Parallel()
	input, typed := io.Pipe()
	defer typed.Close()
	go fmt.Fprintln(typed, "hello")
	var output bytes.Buffer
	c := newTerminal(t)
	app := fakekafka.Start(t).Exec("worker", func(*fakekafka.Process) *exec.Cmd {
		cmd := c.connect(exec.Command(os.Args[0], "-test.run=^TestChildRole$"))
		cmd.Env, cmd.Stdin, cmd.Stdout = append(cmd.Environ(), "FAKEKAFKA_TEST_ROLE=daemon"), input, &output
		return cmd
	})
	app.AwaitExit(t)
	require.Equal(t, "hello\n", output.String())
	fmt.Fprintln(c.in)
	require.Empty(t, c.rest())
}

// TestChildRole is a child process of the other tests in this file.
func TestChildRole(t *testing.T) {
	switch os.Getenv("FAKEKAFKA_TEST_ROLE") {
	case "daemon":
		line, _ := bufio.NewReader(os.Stdin).ReadString('\n')
		fmt.Print(line)
		cmd := exec.Command("sh", "-c", "read _ <&3")
		cmd.Stdout, cmd.SysProcAttr = os.Stdout, &syscall.SysProcAttr{Setsid: true}
		cmd.ExtraFiles = []*os.File{os.NewFile(3, "in"), os.NewFile(4, "out")}
		require.NoError(t, cmd.Start())
		syscall.Exit(0)
	case "test":
		c := &terminal{childIn: os.NewFile(3, "in"), childOut: os.NewFile(4, "out")}
		app := fakekafka.Start(t, fakekafka.WaitLimit(time.Hour)).Exec("worker", c.script(`trap : TERM; sh -c "$0"; exit $?`,
			`trap 'trap "" TERM; echo stopping >&4; read _ <&3; exit' TERM; echo ready >&4; while :; do sleep 0.05; done`))
		_, _ = os.Stdin.Read(make([]byte, 1))
		go app.Stop()
		_, _ = io.Copy(io.Discard, os.Stdin)
		go panic("as go test does at its timeout")
		select {}
	}
}

func TestGroupDiesWithTheTestBinary(t *testing.T) {
	t.Parallel()
	signals := []syscall.Signal{0, syscall.SIGKILL}
	if !signal.Ignored(os.Interrupt) { // a shell ignores it in background jobs
		signals = append(signals, syscall.SIGINT)
	}
	for _, sig := range signals {
		c := newTerminal(t)
		test := c.connect(exec.Command(os.Args[0], "-test.run=^TestChildRole$"))
		test.Env, test.SysProcAttr = append(test.Environ(), "FAKEKAFKA_TEST_ROLE=test"), &syscall.SysProcAttr{Setpgid: true}
		stdin, err := test.StdinPipe()
		require.NoError(t, err)
		require.NoError(t, test.Start())
		c.line()
		fmt.Fprintln(stdin)
		require.Equal(t, "stopping", c.line(), "the signal shows that Exec has finished starting the child")
		if sig == 0 {
			stdin.Close()
		} else {
			require.NoError(t, syscall.Kill(-test.Process.Pid, sig))
		}
		require.Error(t, test.Wait())
		require.Empty(t, c.rest(), sig)
	}
}

func TestEndOfTestDoesNotFailChildWithRestartOnError(t *testing.T) {
	t.Parallel()
	for script, usesContext := range map[string]bool{
		`echo ready >&4; read _ <&3`:                                       true,
		`trap 'exit 1' TERM; echo ready >&4; while :; do sleep 0.05; done`: false,
	} {
		tb, c := faketb.New(t), newTerminal(t)
		app := fakekafka.Start(tb, fakekafka.RestartOnError()).Exec("worker", func(p *fakekafka.Process) *exec.Cmd {
			if usesContext {
				return c.connect(exec.CommandContext(tb.Context(), "sh", "-c", script))
			}
			return c.script(script, "")(p)
		})
		if usesContext {
			tb.Cleanup(func() { app.AwaitExit(t) })
		}
		c.line()
		require.Empty(t, tb.End())
		require.Empty(t, tb.Logs())
		require.NoError(t, app.Err())
		require.Equal(t, 1, app.Process().Incarnation())
	}
}

func TestChildThatIgnoresTheCancelOfItsCommandIsStuck(t *testing.T) {
	t.Parallel()
	tb, c := faketb.New(t), newTerminal(t)
	ctx, cancel := context.WithCancel(t.Context())
	fakekafka.Start(tb, fakekafka.WaitLimit(100*time.Millisecond)).Exec("worker", func(*fakekafka.Process) *exec.Cmd {
		cmd := exec.CommandContext(ctx, "sh", "-c", `trap 'echo ignored >&4' TERM; echo ready >&4; while :; do sleep 0.02; done`)
		return c.connect(cmd)
	})
	c.line()
	cancel()
	require.Equal(t, "ignored", c.line())
	require.Regexp(t, "the process is stuck: .* to kill the child, use Crash", tb.End())
}

func TestMissingProgramFailsATestThatEndsAtOnce(t *testing.T) {
	t.Parallel()
	tb := faketb.New(t)
	fakekafka.Start(tb).Exec("worker", func(*fakekafka.Process) *exec.Cmd {
		<-tb.Context().Done()
		return exec.Command("fakekafka-no-such-program")
	})
	require.Contains(t, tb.End(), "not found")
}

func BenchmarkExec(b *testing.B) {
	k := fakekafka.Start(b)
	for b.Loop() {
		k.Exec("job", func(*fakekafka.Process) *exec.Cmd { return exec.Command("true") }).AwaitExit(b)
	}
}
