package fakekafka_test

import (
	"runtime"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestCleanupThatDoesNotReturnFailsOnlyItsTest(t *testing.T) {
	t.Parallel()
	for want, cleanup := range map[string]func(){
		"panic in a cleanup: no lock":     func() { panic("no lock") },
		"a cleanup called runtime.Goexit": runtime.Goexit,
	} {
		for name, c := range map[string]struct {
			before, after func(*fk.App) // the registration
			option        fk.Option
		}{
			"end of the test": {},
			"Stop":            {after: func(a *fk.App) { a.Stop() }},
			"Crash":           {after: (*fk.App).Crash},
			"RestartOnError":  {after: func(a *fk.App) { a.Restart() }, option: fk.RestartOnError()},
			"after the end":   {before: (*fk.App).Crash},
		} {
			t.Run(want+"/"+name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					tb, opts := faketb.New(t), []fk.Option{fk.InMemoryNetwork()}
					if c.option != nil {
						opts = append(opts, c.option)
					}
					app := fk.Start(tb, opts...).Go("worker", idleApp)
					if c.before != nil {
						c.before(app)
					}
					others := 0
					for range 2 {
						app.Process().Cleanup(func() { others++ })
						app.Process().Cleanup(cleanup)
					}
					if c.after != nil {
						c.after(app)
					}
					failures := tb.End()
					require.Equal(t, 1, strings.Count(failures, `fakekafka: process "worker": `+want), failures)
					require.Equal(t, 2, others)
					require.ErrorContains(t, app.Err(), want)
				})
			})
		}
	}
}

func TestPanicOfACleanupWithoutATestIsTheErrorOfItsProcess(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k, err := fk.New(fk.InMemoryNetwork())
		require.NoError(t, err)
		defer k.Close()
		app := k.Go("worker", idleApp)
		app.Process().Cleanup(func() { panic("no lock") })
		require.NoError(t, app.Restart())
		require.Equal(t, 2, app.Process().Incarnation())
		require.ErrorContains(t, app.Err(), "process_cleanup_test.go")
		require.Contains(t, k.Timeline(), "panic in a cleanup: no lock")
	})
}
