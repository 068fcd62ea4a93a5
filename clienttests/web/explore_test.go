package web

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestExploreReportShowsItsChartOffline(t *testing.T) {
	file := filepath.Join(t.TempDir(), "report.html")
	report := explore.Search(t, explore.Scenario{
		Options:    []fakekafka.Option{fakekafka.Topic("orders", 1)},
		HTMLReport: file, Faults: []explore.Kind{explore.CrashAfter}, MaxFailures: 1,
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			k.Topic("orders").Produce(fakekafka.V("one"))
			app := k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
				cl, err := kgo.NewClient(kgo.SeedBrokers(p.Addrs()...), kgo.WithContext(ctx), kgo.ConsumerGroup(markup), kgo.ConsumeTopics("orders"))
				if err != nil {
					return err
				}
				defer cl.Close()
				for cl.PollFetches(ctx); ctx.Err() == nil; cl.PollFetches(ctx) {
					_ = cl.CommitUncommittedOffsets(ctx)
				}
				return nil
			})
			k.AwaitIdle(t)
			if app.Process().Incarnation() > 1 {
				t.Error("restarted " + markup)
			}
		},
	})
	require.Len(t, report.Failures, 1)
	require.FileExists(t, file)

	p := open(t, "file://"+filepath.ToSlash(file))
	p.awaitText("1 failure", "restarted "+markup, "FAULT", report.Failures[0].Schedule.String())
	// The frame's height is set after its chart has been drawn.
	p.await(`document.querySelector("iframe").style.height !== ""`)
	const chart = `document.querySelector("iframe").contentDocument`
	require.Equal(t, markup, eval[string](p, chart+`.querySelector("h1").textContent`))
	require.Positive(t, eval[int](p, chart+`.querySelector("canvas").width`))
	require.Zero(t, eval[int](p, `[document, `+chart+`].reduce((n, d) =>
		n + d.defaultView.performance.getEntriesByType("resource").length + d.querySelectorAll("u").length, 0)`))
	p.screenshot("explore")
}
