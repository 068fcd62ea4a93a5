package inject

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// A worker that keeps its offsets in a database reads them again after the judge has restarted it.
func TestMarkRemovesLaterEffects(t *testing.T) {
	var app *fakekafka.App
	config := &Config{
		TB:      t,
		Options: []fakekafka.Option{fakekafka.InMemoryNetwork()}, InMemory: true, Bubble: true, RunTimeout: time.Minute,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			app = k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
				return p.Step("read offsets", func() error { return nil })
			})
			app.AwaitExit(t)
		},
		Finish: func(in *Run) {
			defer in.Mark()()
			_ = app.Restart() // an error fails the run
			app.AwaitExit(in.t)
		},
	}
	res := config.Execute(t.Context())
	require.Nil(t, res.Failure)
	require.Equal(t, 2, res.Baseline.Starts)
	require.Len(t, res.Visits, 1)
}
