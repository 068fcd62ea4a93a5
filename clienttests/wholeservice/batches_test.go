//go:build long

package wholeservice

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

// batchRuns check that Faults rejects each outer partition at each end of a response.
var batchRuns = []run{
	{name: "checks all results", only: "Faults", change: batcher{check: kgo.ProduceResults.FirstErr}.replace, not: `reverse order`},
	lostBatch("checks the first result, and loses the lowest partition", batcher{noticed: 1, check: firstResult}),
	lostBatch("checks the first result, and loses the highest partition", batcher{noticed: 0, check: firstResult}),
	lostBatch("checks the last result, and loses the lowest partition", batcher{noticed: 1, check: lastResult}),
	lostBatch("checks the last result, and loses the highest partition", batcher{noticed: 0, check: lastResult}),
	{name: "replays the reverse order", only: "Faults", fails: true, change: batcher{noticed: 1, check: firstResult}.replace,
		env: "FAKEKAFKA_REPLAY=rejected-partition:a/Produce/out#1", want: []string{`committed past it`}},
	{name: "fails in the second run without faults", only: "Faults", fails: true, panics: true, change: failsAfterRejection,
		env: "FAKEKAFKA_REPLAY=rejected-partition:a/Produce/out#1", want: []string{`a rare panic`}},
	{name: "writes to one partition in the reverse order", only: "Faults", change: narrowsAfterRejection,
		env: "FAKEKAFKA_REPLAY=rejected-partition:a/Produce/out#1", want: []string{`not covered: 1 schedule with a fault that never fired`}},
	{name: "writes to one partition before the reverse order", only: "Faults", change: narrowsAfterRejection,
		want: []string{`not covered: .*reverse order, because the second run without faults had no such write`}},
}

var (
	failsAfterRejection   = afterRejection(func(context.Context, *fakekafka.Process) error { panic("a rare panic") })
	narrowsAfterRejection = afterRejection(batcher{check: kgo.ProduceResults.FirstErr, usesOnePartition: true}.run)
)

// afterRejection runs later on each cluster after the first one that has rejected a write. In a replay,
// the next cluster has the run without faults that precedes the reverse order.
func afterRejection(later func(context.Context, *fakekafka.Process) error) func(*testing.T, *servicetest.Service) {
	return func(_ *testing.T, s *servicetest.Service) {
		var wasRejected atomic.Bool
		b := batcher{noticed: -1, check: func(results kgo.ProduceResults) error {
			if errors.Is(results.FirstErr(), kerr.InvalidRecord) {
				wasRejected.Store(true)
			}
			return results.FirstErr()
		}}
		s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			if wasRejected.Load() {
				return k.Go(name, later)
			}
			return k.Go(name, b.run)
		}
	}
}

func lostBatch(name string, b batcher) run {
	return run{name: name, only: "Faults", fails: true, change: b.replace,
		want: []string{anInput + `has no output; instance "a" committed past it`, `replay: .*rejected-(last-)?partition`}, not: `not confirmed|Rewrite`}
}

func firstResult(results kgo.ProduceResults) error { return results[0].Err }
func lastResult(results kgo.ProduceResults) error  { return results[len(results)-1].Err }

// A batcher is a relay that writes each poll in one call, to both partitions of "out".
type batcher struct {
	noticed int32 // it checks all results of this partition
	check   func(kgo.ProduceResults) error

	usesOnePartition bool
}

func (b batcher) replace(t *testing.T, s *servicetest.Service) { withFunction(b.run)(t, s) }

func (b batcher) run(ctx context.Context, p *fakekafka.Process) error {
	cl, err := kgo.NewClient(append(relay{}.options(p, nil), kgo.RecordPartitioner(kgo.ManualPartitioner()))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for {
		records := cl.PollFetches(ctx).Records()
		if ctx.Err() != nil {
			return nil
		}
		if err := b.write(p.Context(), cl, records); err != nil {
			return err
		}
		_ = cl.CommitRecords(p.Context(), records...) // the next commit covers a failed one
	}
}

func (b batcher) write(ctx context.Context, cl *kgo.Client, records []*kgo.Record) error {
	if len(records) == 0 {
		return nil
	}
	var outputs []*kgo.Record
	for _, in := range records {
		output := outputOf(in)
		if !b.usesOnePartition {
			output.Partition = in.Partition % 2
		}
		outputs = append(outputs, output)
	}
	results := cl.ProduceSync(ctx, outputs...)
	for _, result := range results {
		if result.Err != nil && result.Record.Partition == b.noticed {
			return result.Err
		}
	}
	return b.check(results)
}
