//go:build unix

package fakekafka_test

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// The children are shells, so the test sends their requests.
func TestFailureNamesAStopOnlyIfItHasKilledTheChild(t *testing.T) {
	t.Parallel()
	const idles = "echo >&4; read _ <&3"
	type client int
	const (
		none client = iota
		connects
		joins
		joinsAsStatic
		leaves
		expires
	)
	for name, c := range map[string]struct {
		script string
		client client
		want   string
	}{
		"no handler":                              {idles, joins, "SIGTERM (signal: terminated)"},
		"no handler and no group":                 {idles, connects, "SIGTERM (signal: terminated)"},
		"no handler in a static member":           {idles, joinsAsStatic, "SIGTERM (signal: terminated)"},
		"no handler after its member has expired": {idles, expires, "SIGTERM (signal: terminated)"},
		"a JVM without a shutdown hook":           {"trap 'exit 143' TERM; " + idles, joins, "SIGTERM (exit status 143)"},
		"a JVM with a static member":              {"trap 'exit 143' TERM; " + idles, joinsAsStatic, ""},
		"a JVM without a group":                   {"trap 'exit 143' TERM; " + idles, connects, ""},
		"a handler that does not leave":           {"trap 'exit 0' TERM; " + idles, joins, ""},
		"a handler that raises it again":          {idles, leaves, ""},
		"a stop before the child has started":     {idles, none, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k, terminal := fk.Start(t, fk.Topic("orders", 1)), newTerminal(t)
			app := k.Exec("child", terminal.script(c.script, ""))
			terminal.line()
			if c.client != none {
				conn := dialBroker(t, k, "client", app.Process().Bootstrap())
				conn.Do(metadataOf("orders"))
				conn.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
				heartbeat := kmsg.NewPtrConsumerGroupHeartbeatRequest()
				heartbeat.Version, heartbeat.Group, heartbeat.MemberID, heartbeat.RebalanceTimeoutMillis = 1, "g", "m", 60_000
				heartbeat.SubscribedTopicNames, heartbeat.Topics = []string{"orders"}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
				if c.client == joinsAsStatic {
					heartbeat.InstanceID = new("i")
				}
				if c.client >= joins {
					require.Zero(t, conn.Do(heartbeat).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
				}
				if heartbeat.MemberEpoch = -1; c.client == leaves {
					require.Zero(t, conn.Do(heartbeat).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
				}
			}
			if c.client == expires {
				k.FastForward(time.Minute)
			}
			app.Stop()
			texts := []string{timeoutMessage(t, stableWith(k.Group("g"), 2)), k.Timeline()}
			if c.client != leaves {
				texts = append(texts, faketb.FatalMessage(t, func(tb testing.TB) { k.Group("g").RequireLeft(tb, "child") }))
			}
			require.Contains(t, timeoutMessage(t, stableWith(k.Group("other"), 1)), "no client has asked for this group")
			for _, text := range texts {
				require.Equal(t, c.want != "", strings.Contains(text, "was ended by "+c.want), text)
			}
		})
	}
}

// signalEcho prints the signal that stops it.
const signalEcho = `trap 'echo TERM >&4; exit 0' TERM; trap 'echo USR1 >&4; exit 0' USR1; echo ready >&4; read _ <&3`

func TestStopSignal(t *testing.T) {
	t.Parallel()
	tb, terminal := faketb.New(t), newTerminal(t)
	app := fk.Start(tb).Exec("child", terminal.script(signalEcho, ""))
	end := func(want string, stop func()) {
		require.Equal(t, "ready", terminal.line())
		stop()
		require.Equal(t, want, terminal.line())
	}
	end("TERM", func() { app.Restart() })
	require.Same(t, app, app.StopSignal(syscall.SIGUSR1))
	end("USR1", func() { app.Restart() })
	end("USR1", func() { require.Empty(t, tb.End()) })
}

func TestOnlyTheChosenSignalMayEndAChild(t *testing.T) {
	t.Parallel()
	for trap, want := range map[string]string{"-": "", "exit 143": "exit status 143"} {
		tb, terminal := faketb.New(t), newTerminal(t)
		fk.Start(tb).Exec("child", terminal.script(`trap "$0" USR1; echo >&4; read _ <&3`, trap)).StopSignal(syscall.SIGUSR1)
		terminal.line()
		failures := tb.End()
		require.Contains(t, failures, want)
		require.Equal(t, want == "", failures == "", failures)
	}
}

func TestInvalidStopSignal(t *testing.T) {
	t.Parallel()
	tb := faketb.New(t)
	k := fk.Start(tb)
	child := k.Exec("child", func(*fk.Process) *exec.Cmd { return exec.Command("true") })
	for _, signal := range []os.Signal{nil, syscall.Signal(0), syscall.Signal(999)} {
		child.StopSignal(signal)
		require.Contains(t, tb.TakeErrors(), "is not a signal of this system")
	}
	child.StopSignal(os.Kill)
	require.Contains(t, tb.TakeErrors(), "use Crash")
	k.Go("function", func(context.Context, *fk.Process) error { return nil }).StopSignal(os.Interrupt)
	require.Contains(t, tb.TakeErrors(), "the function of Go gets no signal")
}

// replicatingSearch is a search without faults that passes on the controls of each incarnation.
type replicatingSearch struct {
	core.Run
	started chan core.Controls
}

func (s replicatingSearch) Started(_ core.Process, c core.Controls) { s.started <- c }
func (replicatingSearch) HasFaults() bool                           { return false }
func (replicatingSearch) Limit(d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), d)
}

func TestSecondInstanceOfASearchGetsTheStopSignal(t *testing.T) {
	t.Parallel()
	search, terminal := replicatingSearch{started: make(chan core.Controls, 2)}, newTerminal(t)
	k := fk.Start(t, core.Set(func(o *core.Options) { o.Search = search }))
	app := k.Exec("child", terminal.script(signalEcho, "")).StopSignal(syscall.SIGUSR1)
	require.Equal(t, "child.2", (<-search.started).Replicate())
	require.Equal(t, "ready ready", terminal.line()+" "+terminal.line())
	app.Stop()
	require.Equal(t, "USR1 USR1", terminal.line()+" "+terminal.line())
}
