//go:build long

package search

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/shell"
)

// skipsFailedBatch pings an API at its start and for each batch, and saves its position on a timer.
// It loses a failed batch only if a later one moves the position.
func skipsFailedBatch() worker {
	var saved atomic.Int64
	return func(ctx context.Context, p *fakekafka.Process) error {
		api := &http.Client{Transport: external.RoundTripper(p, "api", new(eventStore))}
		ping := func() {
			if resp, err := api.Post("http://api/ping", "", nil); err == nil {
				resp.Body.Close()
			}
		}
		ping()
		next := saved.Load()
		cl, err := kgo.NewClient(append(kgotest.Opts(p, "worker"), kgo.DefaultProduceTopic("out"),
			kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"in": {0: kgo.NewOffset().At(next)}}))...)
		if err != nil {
			return err
		}
		defer cl.Close()
		for ctx.Err() == nil {
			saved.Store(next)
			epoch, cancel := context.WithTimeout(ctx, 10*time.Second)
			for epoch.Err() == nil {
				records := cl.PollFetches(epoch).Records()
				if len(records) == 0 {
					continue
				}
				ping()
				if forwardAll(ctx, p, cl, records) == nil {
					next = records[len(records)-1].Offset + 1
				}
			}
			cancel()
		}
		return nil
	}
}

// skippingCommand runs skipsFailedBatch as "fakekafka explore" would, which alone has late input.
type skippingCommand struct{}

func (skippingCommand) ReplayCommand(string) []shell.Line { return nil }
func (skippingCommand) Setting(name string) string        { return name }
func (skippingCommand) Isolated() (time.Duration, bool)   { return 0, false }
func (skippingCommand) Notes() []string                   { return nil }
func (skippingCommand) Progress(string)                   {}
func (skippingCommand) Notice(string)                     {}

func (skippingCommand) Start(t testing.TB, k *fakekafka.Cluster) judge.Workload {
	k.Topic("in").Produce(fakekafka.V("1"), fakekafka.V("2"))
	return skippingWorkload{t, k, k.Go("worker", skipsFailedBatch())}
}

func (skippingCommand) startLate(t testing.TB, k *fakekafka.Cluster) judge.Workload {
	k.Topic("in").Produce(fakekafka.V("1"))
	return skippingWorkload{t, k, k.Go("worker", skipsFailedBatch())}
}

type skippingWorkload struct {
	t   testing.TB
	k   *fakekafka.Cluster
	app *fakekafka.App
}

func (skippingWorkload) Settle() time.Duration              { return time.Second }
func (skippingWorkload) Check() (bool, error)               { return false, nil }
func (skippingWorkload) KeepsExiting(int) error             { return nil }
func (skippingWorkload) NoOutput([]string) error            { return nil }
func (skippingWorkload) Behind(_ []string, err error) error { return err }
func (skippingWorkload) PrintedError() string               { return "" }
func (w skippingWorkload) LoadRest()                        { w.k.Topic("in").Produce(fakekafka.V("2")) }
func (w skippingWorkload) Restart()                         { _ = w.app.Restart() }
func (w skippingWorkload) Fail(err error)                   { w.t.Fatal(err) }

func TestCheckpointAfterTheStartupGetsTheBudgetAfterLateInput(t *testing.T) {
	t.Parallel()
	var command skippingCommand
	c := search.Config{
		TB: t, Command: command, StartLate: command.startLate, CoreOnly: true,
		Options:  []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("in", 1), fakekafka.Topic("out", 1)},
		Promises: []judge.Promise{{Topic: "out", Guarantee: judge.AtLeastOnce}},
		Faults:   []schedule.Kind{schedule.RejectedWrite, schedule.HTTPError},
		MaxRuns:  9, // four without faults, each fault with and without a checkpoint, and the loss
	}
	for _, c.Parallel = range []int{1, 4} {
		r, err := search.Run(t.Context(), c, command)
		require.NoError(t, err)
		require.Len(t, r.Failures, 1, r)
		require.Equal(t, rejectedWrite+",late-input,checkpoint", r.Failures[0].Schedule.String())
	}

	c.MaxRuns = 0
	r, err := search.Run(t.Context(), c, command)
	require.NoError(t, err)
	require.Equal(t, 9, r.Passed+r.Failed, "each of three faults runs alone, with a checkpoint and with late input")
}
