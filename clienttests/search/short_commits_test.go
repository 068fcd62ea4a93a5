//go:build long

package search

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/cause"
)

const restartAtFirstWrite = "restart:worker/Produce/out#1"

// committingPlus handles each record and then commits its offset plus n, also while it stops.
func committingPlus(n int64, handle handler) worker {
	return batches(func(_ context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		for _, r := range records {
			if err := handle(p, cl, r); err != nil {
				return err
			}
			r.Offset += n - 1 // the client adds 1
			if err := cl.CommitRecords(p.Context(), r); err != nil {
				return err
			}
		}
		return nil
	}, kgo.DisableAutoCommit())
}

// exactlyOnceWithLag does not wait for the last commit.
func exactlyOnceWithLag(w worker) explore.Scenario {
	s := promising(explore.ExactlyOnce)(w)
	s.Test = func(_ testing.TB, k *fakekafka.Cluster) {
		k.Topic("in").Produce(orders...)
		k.Go("worker", w)
	}
	return s
}

// After this crash, neither the right offset nor a transaction is enough by itself.
func TestShortCommitsAndACrashHaveNoSingleRemedy(t *testing.T) {
	line := causeOf(t, exactlyOnceWithLag(committingPlus(0, forward)), "crash-after:worker/Produce/out#3")
	require.Equal(t, "worker wrote 2 records to out again after its restart, and its commits are one short: "+
		"after it had handled all of in-0, the committed offset was 2, not 3", line)
}

func TestShortCommitsRepeatAStep(t *testing.T) {
	var pay payments
	s := pay.scenario(nil)
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		pay.charges = map[string]string{}
		k.Topic("in").Produce(orders...)
		app := k.Go("worker", committingPlus(0, pay.charge(false)))
		time.Sleep(time.Minute)
		app.Stop()
		require.Len(t, pay.charges, len(orders))
	}
	line := causeOf(t, s, "crash-after:worker/OffsetCommit/g#2")
	require.Contains(t, line, "its commits are one short")
	require.Contains(t, line, cause.IdempotentStep)
}

// The committed offset is that of the last record here too, but each commit is right.
func TestMissingLastCommitIsNotOneShort(t *testing.T) {
	for name, handleLast := range map[string]handler{
		"written": forward,
		"ignored": func(*fakekafka.Process, *kgo.Client, *kgo.Record) error { return nil },
	} {
		w := committingPlus(1, func(p *fakekafka.Process, cl *kgo.Client, r *kgo.Record) error {
			if r.Offset < 2 {
				return forward(p, cl, r)
			}
			r.Offset = 1 // repeats the previous commit, as a timer would
			return handleLast(p, cl, r)
		})
		require.Contains(t, causeOf(t, exactlyOnceWithLag(w), "crash-after:worker/Produce/out#1"), cause.UseTransaction, name)
	}
}
