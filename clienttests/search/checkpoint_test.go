//go:build long

package search

import (
	"cmp"
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

type write = func(*fakekafka.Process, *kgo.Client, *kgo.Record) error

// checkpointing is the scenario of a worker without a group, which saves its position on a timer.
func checkpointing(interval time.Duration, send write, faults ...explore.Kind) explore.Scenario {
	s := relay(nil, fakekafka.InMemoryNetwork())
	s.Faults, s.Test = faults, func(t testing.TB, k *fakekafka.Cluster) {
		var saved atomic.Int64
		k.Topic("in").Produce(fakekafka.V("1"), fakekafka.V("2"))
		k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
			next := saved.Load()
			cl, err := kgo.NewClient(append(kgotest.Opts(p, "worker", fakekafka.KeepTimers()), kgo.DefaultProduceTopic("out"),
				kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"in": {0: kgo.NewOffset().At(next)}}))...)
			if err != nil {
				return err
			}
			defer cl.Close()
			for err == nil {
				saved.Store(next)
				epoch, cancel := context.WithTimeout(ctx, interval)
				for epoch.Err() == nil && err == nil {
					for _, r := range cl.PollRecords(epoch, 1).Records() {
						next, err = r.Offset+1, send(p, cl, r)
					}
				}
				cancel()
				err = cmp.Or(err, ctx.Err())
			}
			return err
		})
	}
	return s
}

func sendAndForget(p *fakekafka.Process, cl *kgo.Client, r *kgo.Record) error {
	cl.Produce(p.Context(), &kgo.Record{Value: r.Value}, nil)
	return nil
}

func TestLossBehindACheckpointIsFound(t *testing.T) {
	t.Parallel()
	for _, interval := range []time.Duration{10 * time.Second, 30 * time.Second} {
		s := checkpointing(interval, sendAndForget, explore.RejectedWrite)
		explore.Replay(t, s, rejectedWrite) // the restart comes first
		requireFinding(t, s, rejectedWrite+",checkpoint")
	}
	requireFinding(t, checkpointing(10*time.Second, sendAndForget, explore.Stall, explore.CrashBefore), "crash-before:worker/Produce/out#1,checkpoint")

	s := checkpointing(10*time.Second, forward, explore.RejectedWrite, explore.Stall, explore.CrashBefore)
	explore.Run(t, s)
	explore.Replay(t, s, rejectedWrite+",checkpoint")
}

func TestCheckpointBeyondTheLimitIsNotCovered(t *testing.T) {
	t.Parallel()
	s := checkpointing(time.Minute, sendAndForget, explore.RejectedWrite)
	r := explore.Search(t, s)
	require.Empty(t, r.Failures)
	require.Contains(t, r.String(), "not covered: a loss behind a checkpoint, because the application saved no position within 33s")

	s.StallLimit = 70 * time.Second
	requireFinding(t, s, rejectedWrite)
}

func TestCauseOfALossBehindACheckpoint(t *testing.T) {
	s := checkpointing(10*time.Second, sendAndForget)
	require.Contains(t, causeOf(t, s, rejectedWrite+",checkpoint"), "did not send 2 records again after its Produce to out had failed")
	require.Contains(t, causeOf(t, s, "crash-before:worker/Produce/out#1,checkpoint"), "crashed while 2 records were not yet written to out")
}
