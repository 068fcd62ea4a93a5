//go:build long && unix

package programs

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func startAlerts(t testing.TB, k *fk.Cluster, name string) *fk.App {
	alerts := fk.Build(t, "alerts")
	return k.Exec(name, func(p *fk.Process) *exec.Cmd { return alerts.Command("-brokers", p.Bootstrap()) })
}

func startScoring(t testing.TB, k *fk.Cluster, group, topic string) *fk.App {
	scoring, file := fk.Build(t, "scoring"), filepath.Join(t.TempDir(), "config.json")
	return k.Exec("worker", func(p *fk.Process) *exec.Cmd {
		config := fmt.Sprintf(`{"brokers":[%q],"group":%q,"input_topic":%q,"output_topic":"scores"}`, p.Bootstrap(), group, topic)
		if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
			t.Error(err)
		}
		return scoring.Command("-config", file)
	})
}

// A short limit only ends the waits that must fail.
const short = 200 * time.Millisecond

// The program handles only SIGINT.
func TestStopThatKillsAProgram(t *testing.T) {
	t.Parallel()
	const killed = `process "a" was ended by SIGTERM (signal: terminated); it must handle that signal`
	for name, isFatal := range map[string]bool{"SIGTERM": true, "the advised StopSignal": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := fk.Start(t, fk.Topic("readings", 2), fk.Topic("alerts", 1), fk.WaitLimit(time.Minute))
			g, alerts := k.Group("alerts"), k.Topic("alerts")
			g.Lockstep()
			a := startAlerts(t, k, "a")
			if !isFatal {
				a.StopSignal(os.Interrupt)
			}
			startAlerts(t, k, "b").StopSignal(os.Interrupt)
			g.AwaitStable(t, 2)
			a.Stop()
			if !isFatal {
				g.RequireLeft(t, "a")
				g.AwaitStable(t, 1)
				require.NotContains(t, expired(t, func(ctx context.Context) error { return g.Stable(ctx, 3) }), "was ended by")
				return
			}
			k.Topic("readings").Produce(fk.V("s-0 1").On(0), fk.V("s-1 1").On(1))
			for call, text := range map[string]string{
				"Stable":      expired(t, func(ctx context.Context) error { return g.Stable(ctx, 1) }),
				"Idle":        expired(t, k.Idle),
				"RequireLeft": faketb.FatalMessage(t, func(tb testing.TB) { g.RequireLeft(tb, "a") }),
				"RequireLag":  faketb.FatalMessage(t, func(tb testing.TB) { g.RequireLag(tb, 0) }),
				"records":     expired(t, func(ctx context.Context) error { return alerts.Has(ctx, fk.InOrder(fk.V("?"))) }),
			} {
				require.Equal(t, 1, strings.Count(text, killed), "%s: %s", call, text)
				require.Contains(t, text, "choose that with StopSignal", call)
				require.NotContains(t, text, "FastForward", call)
			}
			require.Contains(t, k.Timeline(), "was ended by SIGTERM (signal: terminated)")

			// A restart removes the member. The records that it has not committed are then repeated.
			a.StopSignal(os.Interrupt).Restart()
			g.AwaitStable(t, 2)
			g.AwaitLag(t, 0)
			require.Contains(t, faketb.FatalMessage(t, func(tb testing.TB) { alerts.RequireNoMore(tb) }), killed)
		})
	}
}

func expired(t *testing.T, wait func(context.Context) error) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), short)
	defer cancel()
	err := wait(ctx)
	require.Error(t, err)
	return err.Error()
}

func TestFailureNamesTheProgramsGroupAndTopic(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ group, topic, want string }{
		"group":            {"ranking", "signups", "ranking"},
		"topic":            {"scoring", "registrations", "registrations"},
		"the output topic": {"scoring", "scores", `(owns|read only \[")\W*scores`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := fk.Start(t, fk.Topic("signups", 1), fk.Topic("registrations", 1), fk.Topic("scores", 1), fk.WaitLimit(time.Minute))
			startScoring(t, k, c.group, c.topic)
			k.Group(c.group).AwaitFetching(t)
			k.Topic("signups").Produce(fk.V("{}"))
			g := k.Group("scoring")
			for call, wait := range map[string]func(context.Context) error{
				"Owned":       func(ctx context.Context) error { return g.Owned(ctx, "signups", 0, "worker") },
				"CommittedAt": func(ctx context.Context) error { return g.CommittedAt(ctx, "signups", 0, 1) },
				"Has":         func(ctx context.Context) error { return k.Topic("scores").Has(ctx, fk.InOrder(fk.V("?"))) },
			} {
				text, _, _ := strings.Cut(expired(t, wait), "\ngroup ") // without the timeline
				require.Regexp(t, c.want, text, call)
			}
		})
	}
}

// The cluster's address stands for one that the program has built in.
func TestStopThatKillsAProgramWithAFixedAddress(t *testing.T) {
	t.Parallel()
	k, alerts := fk.Start(t, fk.Topic("readings", 1), fk.WaitLimit(time.Minute)), fk.Build(t, "alerts")
	app := k.Exec("a", func(*fk.Process) *exec.Cmd { return alerts.Command("-brokers", k.Bootstrap()) })
	g := k.Group("alerts")
	g.AwaitStable(t, 1)
	app.Stop()
	k.Join("alerts", fk.Member{ClientID: "b", Topics: []string{"readings"}})
	text := expired(t, func(ctx context.Context) error { return g.Stable(ctx, 1) })
	require.Contains(t, text, `process "a" was ended by SIGTERM`)
	require.NotContains(t, text, "FastForward")
	require.NotContains(t, text, "has not connected")
}
