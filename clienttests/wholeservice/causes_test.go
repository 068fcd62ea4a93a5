//go:build long

package wholeservice

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

// causeRuns check that the first lines of a report name the cause.
var causeRuns = []run{
	{name: "blocks at an invalid input", only: "Backlog", fails: true, change: scribe{invalid: 17, blocksAt: 17}.replace,
		want: []string{`servicetest: input 17 .* blocks its partition; .*\n +cause: .* filtered or invalid input: "key-2"="17"\n`,
			`log:\n +cannot decode "17"\n +statistics: .* such lines\)\n`}},
	{name: "blocks at a valid input", only: "Backlog", fails: true, change: scribe{blocksAt: 52}.replace,
		want: []string{`servicetest: input 52 .* has no output; it was fetched`}, not: `cause:`},
	{name: "blocks at a tombstone", only: "OddInput", fails: true, change: scribe{blocksAtTombstone: true}.replace,
		want: []string{`blocks its partition; .*\n +cause: .*"key-\d"=null\n`}},
	{name: "commits its output", only: "none", fails: true, change: scribe{commitsTo: "out"}.replace,
		want: []string{`is not committed; .*\n +cause: instance "a" commits offsets of the topic "out", which it does not read`}},
	{name: "commits a missing topic", only: "none", fails: true, change: scribe{commitsTo: "inn"}.replace,
		want: []string{`is not committed; .*\n +cause: instance "a" commits offsets of the topic "inn"`}},
	{name: "pauses a partition before it is idle", only: "Trickle", fails: true, change: scribe{pausesAt: 5}.replace,
		want: []string{`servicetest: wanted a stable group .*; a is not fetching in 0; in-0 was fetched earlier`}},
	{name: "never resumes a partition", only: "BrokenWrites", fails: true, change: scribe{pausesAt: 10}.replace,
		want: []string{`has no output; .*\n +cause: instance "a" has stopped fetching in-0, but still sends other fetches`}},
	{name: "drops a rejected record", only: "Faults", fails: true, change: scribe{dropsRejected: true, hasOwnRule: true}.replace,
		env: "FAKEKAFKA_REPLAY=rejected-write:a/Produce/out#1", not: `On\(Produce`,
		want: []string{`caused by an injected fault`, `On\(SyncGroup\)\.Delay\(1ms\) has acted`, `the commit: instance "a" committed offset \d+ of in-\d at `,
			`log:\n +the write has failed: INVALID_RECORD`}},
	{name: "has two losses", only: "BrokenWrites|Faults", fails: true, bugs: 2, change: scribe{dropsRejected: true, dropsUnsent: true}.replace,
		want: []string{`2 problems:\n( +(BrokenWrites|Faults): .* committed past it\n){2}`}, not: `the same problem`},
}

// A scribe is a relay that writes one record at a time. Its zero value is correct.
type scribe struct {
	invalid    int  // the input that has no output, unless it is 0
	hasOwnRule bool // its test adds a fault rule

	// The bugs.
	blocksAt          int // the input that it never finishes, unless it is 0
	blocksAtTombstone bool
	commitsTo         string // the topic, instead of "in"
	pausesAt          int    // the input after which it pauses that partition, unless it is 0
	dropsRejected     bool
	dropsUnsent       bool
}

func (w scribe) replace(_ *testing.T, s *servicetest.Service) {
	output := s.Output
	s.DeadLetter = ""
	s.Output = func(i int) []fakekafka.Record {
		if i == w.invalid && i > 0 {
			return nil
		}
		return output(i)
	}
	s.Start = func(t testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
		if w.hasOwnRule {
			k.On(fakekafka.SyncGroup).Delay(time.Millisecond)
		}
		return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error { return w.run(ctx, t, p) })
	}
}

func (w scribe) run(ctx context.Context, t testing.TB, p *fakekafka.Process) error {
	cl, err := kgo.NewClient(append(relay{}.options(p, nil), kgo.DisableIdempotentWrite(), kgo.RecordRetries(1))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		records := cl.PollFetches(ctx).Records()
		for _, r := range records {
			if err := w.handle(p.Context(), t, cl, r); err != nil {
				return err
			}
			if w.commitsTo != "" {
				r.Topic = w.commitsTo
			}
		}
		_ = cl.CommitRecords(p.Context(), records...) // the next commit makes up for a failure
	}
	return nil
}

// logWithNoise logs more lines after an error than a report shows.
func logWithNoise(t testing.TB, format string, args ...any) {
	t.Logf(format, args...)
	for n := range 5 {
		t.Logf("statistics: ticks=%d errors=0", n)
	}
}

func (w scribe) handle(ctx context.Context, t testing.TB, cl *kgo.Client, r *kgo.Record) error {
	n, err := strconv.Atoi(string(r.Value))
	switch {
	case (n > 0 && n == w.blocksAt) || (r.Value == nil && w.blocksAtTombstone):
		logWithNoise(t, "cannot decode %q", r.Value)
		<-ctx.Done()
		return nil
	case err != nil || (n > 0 && n == w.invalid):
		return nil
	case n > 0 && n == w.pausesAt:
		cl.PauseFetchPartitions(map[string][]int32{"in": {r.Partition}})
	}
	err = cl.ProduceSync(ctx, outputOf(r)).FirstErr()
	if err == nil {
		return nil
	}
	logWithNoise(t, "the write has failed: %v", err)
	isRejected := errors.As(err, new(*kerr.Error))
	if (isRejected && w.dropsRejected) || (!isRejected && w.dropsUnsent) {
		return nil
	}
	return err
}
