package fakekafka_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// requireUnchecked ends a test, which must pass. It must have logged one line about what cannot be
// checked, which contains want, or none if want is empty.
func requireUnchecked(t *testing.T, tb *faketb.TB, want string) {
	t.Helper()
	require.Empty(t, tb.End())
	logs := slices.DeleteFunc(tb.Logs(), func(line string) bool { return !strings.Contains(line, "cannot check") })
	if want == "" {
		require.Empty(t, logs)
		return
	}
	require.Len(t, logs, 1)
	require.Contains(t, logs[0], want)
}

func TestCloseLogsTheShutdownThatItSkips(t *testing.T) {
	t.Parallel()
	const skipped = `NoProcessErrors cannot check the shutdown of process "worker", because Close has crashed it`
	flush := untilStopped(func(context.Context) error { return errors.New("flush failed") })
	for name, c := range map[string]struct {
		service      service
		lax, inScope bool
		before       func(*fk.App)
		want         string
	}{
		"running":   {service: idleApp, want: skipped},
		"error":     {service: flush, want: "after the crash it returned: flush failed"},
		"scope":     {service: flush, inScope: true, want: skipped},
		"no option": {service: flush, lax: true},
		"stopped":   {service: idleApp, before: func(a *fk.App) { a.Stop() }},
		"crashed":   {service: flush, before: (*fk.App).Crash},
		"finished":  {service: returning(nil)},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tb, opts := faketb.New(t), []fk.Option{fk.InMemoryNetwork()}
				if !c.lax {
					opts = append(opts, fk.NoProcessErrors())
				}
				root := fk.Start(tb, opts...)
				k := root
				if c.inScope {
					k = root.Scope(tb)
				}
				app := k.Go("worker", c.service)
				synctest.Wait()
				if c.before != nil {
					c.before(app)
				}
				root.Close()
				requireUnchecked(t, tb, c.want)
			})
		})
	}
}

func TestNoLeaksLogsAClientThatAProcessLeavesOpen(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		lax, closes, crashes bool
		want                 string
	}{
		"open":      {want: `process "worker" has exited with 1 connection still open`},
		"closed":    {closes: true},
		"crashed":   {crashes: true},
		"no option": {lax: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tb, opts := faketb.New(t), []fk.Option{fk.InMemoryNetwork()}
				if !c.lax {
					opts = append(opts, fk.NoLeaks())
				}
				k := fk.Start(tb, opts...)
				app := k.Go("worker", idleApp)
				for range 2 {
					client := dialBroker(t, k, "client", app.Process().Bootstrap())
					client.Do(metadataRequest())
					if c.closes {
						client.Close()
					}
					if c.crashes {
						app.Crash()
					}
					app.Restart()
				}
				requireUnchecked(t, tb, c.want)
			})
		})
	}
}

func TestScopeLogsAGroupThatAwaitIdleIgnores(t *testing.T) {
	t.Parallel()
	for inScope, want := range map[bool]string{false: `AwaitIdle cannot check group "g" of process "worker"`, true: ""} {
		fk.Bubble(t, func(t *testing.T, shared *fk.Cluster) {
			tb, neighbor := faketb.New(t), faketb.New(t)
			k, group := shared.Scope(tb), "g"
			if inScope {
				group = k.Name(group)
			}
			m := joinAsProcess(t, k, k.Go("worker", idleApp), group, nil)
			m.Do(fetchFrom(0, 0, -1, "orders", 0))
			k.AwaitIdle(t)
			k.AwaitIdle(t)
			shared.Scope(neighbor).AwaitIdle(t)
			requireUnchecked(t, neighbor, "")
			requireUnchecked(t, tb, want)
		}, fk.Topic("orders", 1))
	}
}
