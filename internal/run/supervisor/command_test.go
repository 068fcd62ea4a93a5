//go:build unix || windows

package supervisor

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// roleVariable makes the test binary act as a child. Its value is a key of roles.
const roleVariable = "SUPERVISOR_TEST_ROLE"

// Each role prints a line when it is ready.
var roles = map[string]func(){
	"handles": func() { awaitRequest() },
	"handles and fails": func() {
		awaitRequest()
		os.Exit(3)
	},
	"ignores": func() {
		awaitRequest()
		time.Sleep(time.Hour)
	},
	"has no handler": dieOfRequest,
}

func TestMain(m *testing.M) {
	if role := roles[os.Getenv(roleVariable)]; role != nil {
		role()
		return
	}
	os.Exit(m.Run())
}

func self(role string) *exec.Cmd {
	path, _ := os.Executable()
	cmd := exec.Command(path)
	cmd.Env = append(os.Environ(), roleVariable+"="+role)
	return cmd
}

// supervised is a command under a supervisor.
type supervised struct {
	*Supervisor
	first  *Incarnation
	output *bufio.Reader

	mu    sync.Mutex
	notes []string
}

// supervise returns when the command is ready. It replaces the system's grace period, so that the
// rules for Windows are tested on every system.
func supervise(cmd *exec.Cmd, grace, stopLimit time.Duration) *supervised {
	r, w := io.Pipe()
	cmd.Stdout = w
	s := &supervised{output: bufio.NewReader(r)}
	s.Supervisor = New(Config{
		Open: func(in *Incarnation) (Program, error) {
			s.first = in
			run := func(ctx context.Context) error { return in.RunCommand(ctx, cmd) }
			return Program{Run: run, Drain: func() {}, CutOff: func() {}, Returned: func() { w.Close() }, Replaced: func() {}}, nil
		},
		Note: func(_ EventKind, event string, _ error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.notes = append(s.notes, event)
		},
		Fail: func(err error) { panic(err) }, Ended: func() {}, Ending: func() bool { return false },
		StopLimit: stopLimit,
		Limit: func(d time.Duration) (context.Context, context.CancelFunc) {
			return context.WithTimeout(context.Background(), d)
		},
	})
	s.cfg.stopGrace = grace
	if err := s.Restart(); err != nil {
		panic(err)
	}
	if line, err := s.output.ReadString('\n'); line != "ready\n" {
		panic(fmt.Sprintf("the child printed %q: %v", line, err))
	}
	go func() { _, _ = io.Copy(io.Discard, s.output) }()
	return s
}

// killReason returns the reason that the timeline gives for a kill, or "".
func (s *supervised) killReason() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	const prefix = "was killed, because "
	if i := slices.IndexFunc(s.notes, func(note string) bool { return strings.HasPrefix(note, prefix) }); i >= 0 {
		return strings.TrimPrefix(s.notes[i], prefix)
	}
	return ""
}

func TestStopIsMissedUnlessTheChildHandlesItAndExits(t *testing.T) {
	for _, c := range []struct {
		role   string
		grace  time.Duration
		missed bool
		killed string
	}{
		{"handles", time.Hour, false, ""},
		{"handles and fails", time.Hour, false, ""},
		{"has no handler", time.Hour, true, ""},
		{"ignores", 10 * time.Millisecond, true, "it did not exit within 10ms of the console break"},
	} {
		for name, wrap := range map[string]func(*exec.Cmd) *exec.Cmd{"directly": func(cmd *exec.Cmd) *exec.Cmd { return cmd }, "behind a shell": behindShell} {
			t.Run(c.role+" "+name, func(t *testing.T) {
				deliverRequests(t)
				s := supervise(wrap(self(c.role)), c.grace, time.Minute)
				require.NoError(t, s.Stop())
				require.Equal(t, c.missed, s.first.MissedStop())
				require.Equal(t, c.killed, s.killReason())
				require.False(t, s.first.Crashed())
				if c.missed {
					require.Contains(t, s.first.UnknownStatus(), "on Windows")
				}
				if c.role == "handles" && name == "directly" {
					require.Empty(t, s.first.UnknownStatus())
				}
				if c.role != "handles and fails" {
					require.NoError(t, s.Err())
				}
			})
		}
	}
}

func TestKillAfterTheGracePeriodIsNoErrorUnderAShorterLimit(t *testing.T) {
	deliverRequests(t)
	s := supervise(self("ignores"), 50*time.Millisecond, time.Nanosecond)
	require.NoError(t, s.Stop())
	require.NoError(t, s.Err())
	require.True(t, s.first.MissedStop())
}

func TestChildThatIgnoresTheRequestIsStuckWithoutAGracePeriod(t *testing.T) {
	deliverRequests(t)
	s := supervise(self("ignores"), 0, 10*time.Millisecond)
	require.ErrorContains(t, s.Stop(), "the process is stuck")
	require.False(t, s.first.MissedStop())
}

func TestCrashSendsNoRequest(t *testing.T) {
	deliverRequests(t)
	s := supervise(self("handles"), time.Hour, time.Minute)
	s.Crash()
	require.True(t, s.first.MissedStop())
	require.Empty(t, s.killReason())
}

func init() {
	// The child inherits the standard error, which therefore ends only when both have exited.
	roles["is interrupted"] = func() {
		cmd := self("ignores")
		cmd.Stderr = os.Stderr
		supervise(cmd, stopGrace, time.Minute)
		fmt.Println("ready")
		pressCtrlC()
		time.Sleep(time.Hour)
	}
}

func TestCtrlCEndsTheChildren(t *testing.T) {
	out, _ := onOwnTerminal(self("is interrupted")).CombinedOutput()
	require.Equal(t, "ready\n", string(out))
}

func TestContextOfACommand(t *testing.T) {
	require.Same(t, t.Context(), contextOf(exec.CommandContext(t.Context(), "worker")))
	require.Nil(t, contextOf(exec.Command("worker")))
}
