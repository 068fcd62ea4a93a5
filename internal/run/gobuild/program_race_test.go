// The linters check the plain build, with the tag lint.

//go:build (race || lint) && unix

package gobuild_test

import (
	"io"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestRaceInAProgramFailsTheTest(t *testing.T) {
	needsGo(t)
	const report = `(?s)process "worker": the race detector has found a data race at main.go:\d+:\nWARNING: DATA RACE.*racy/main.go:\d+.*Previous.*created at`
	continues := func(cmd *exec.Cmd) { cmd.Env = append(cmd.Env, "GORACE=") }
	for name, c := range map[string]struct {
		when    string
		change  func(*exec.Cmd)
		env     string
		crashes bool
		want    string
	}{
		"none":                    {when: "never"},
		"none before a crash":     {when: "never", crashes: true},
		"at the start":            {when: "start", want: report},
		"at the stop":             {when: "stop", want: report},
		"before a crash":          {when: "start", crashes: true, want: report},
		"long before a crash":     {when: "start", change: continues, crashes: true, want: report},
		"before another failure":  {when: "start, then fail", change: continues, want: report + `.*then failed: exit status 3; .*no database`},
		"with the user's options": {when: "start", env: "GORACE=exitcode=0 log_path=" + t.TempDir() + "/log", want: report},
		"with the test's Stderr":  {when: "start", change: func(cmd *exec.Cmd) { cmd.Stderr = io.Discard }, want: "its report went to the command's Stderr"},
	} {
		for policy, option := range map[string]fk.Option{"default": fk.NoProcessErrors(), "RestartOnError": fk.RestartOnError()} {
			t.Run(name+"/"+policy, func(t *testing.T) {
				t.Parallel()
				tb, racy := faketb.New(t), fk.Build(t, "testdata/programs/racy")
				if c.env != "" {
					racy = racy.Env(c.env)
				}
				app := fk.Start(tb, option, fk.WaitLimit(time.Minute)).Exec("worker", func(*fk.Process) *exec.Cmd {
					cmd := racy.Command(c.when)
					if c.change != nil {
						c.change(cmd)
					}
					return cmd
				})
				hasBegun := func() bool { return tb.Failed() || slices.Contains(tb.Logs(), "worker: ready\n") }
				require.Eventually(t, hasBegun, time.Minute, time.Millisecond)
				if c.crashes {
					app.Crash()
				}
				failures := tb.End()
				require.Equal(t, 1, app.Process().Incarnation())
				if c.want == "" {
					require.Empty(t, failures)
					return
				}
				require.Regexp(t, c.want, failures)
				require.Equal(t, 1, strings.Count(failures, "has found a data race"))
				require.NotContains(t, failures, "RestartOnError")
			})
		}
	}
}

func TestRaceInAClusterFromNewFailsTheTestOfBuild(t *testing.T) {
	needsGo(t)
	tb := faketb.New(t)
	racy := fk.Build(tb, "testdata/programs/racy")
	k, err := fk.New()
	require.NoError(t, err)
	defer k.Close()
	app := k.Exec("worker", func(*fk.Process) *exec.Cmd { return racy.Command("start") })
	require.Eventually(t, func() bool { return app.Process().Incarnation() > 2 }, time.Minute, time.Millisecond)
	require.ErrorContains(t, app.Err(), "DATA RACE")
	require.Equal(t, 1, strings.Count(tb.End(), "has found a data race"))
}

func TestOwnStatusOfAProgramIsNoRace(t *testing.T) {
	needsGo(t)
	tb, echo := faketb.New(t), fk.Build(t, echoFolder)
	_ = fk.Start(tb).Exec("worker", func(*fk.Process) *exec.Cmd { return echo.Command("fail") }).Exited(t.Context())
	failures := tb.End()
	require.Contains(t, failures, "exit status 66")
	require.NotContains(t, failures, "data race")
}
