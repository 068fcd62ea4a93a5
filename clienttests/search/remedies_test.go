//go:build long

package search

import (
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/cause"
)

// orders has two records of one key, and one of another.
var orders = []fakekafka.Record{fakekafka.KV("a", "1"), fakekafka.KV("a", "2"), fakekafka.KV("b", "3")}

// promising returns the scenarios of a relay with a guarantee for "out".
func promising(g explore.Guarantee) func(worker) explore.Scenario {
	return func(w worker) explore.Scenario {
		s := relay(nil, fakekafka.InMemoryNetwork(), fakekafka.Topic("dlq", 1), fakekafka.Topic("changelog", 1))
		s.Promises[0].Guarantee = g
		s.Test = func(t testing.TB, k *fakekafka.Cluster) {
			k.Topic("in").Produce(orders...)
			k.Go("worker", w)
			k.Group("g").AwaitLag(t, 0)
		}
		return s
	}
}

// scenario requires that each order is charged once.
func (s *payments) scenario(w worker) explore.Scenario {
	scenario := relay(nil, fakekafka.InMemoryNetwork())
	scenario.Promises, scenario.Test = nil, func(t testing.TB, k *fakekafka.Cluster) {
		s.charges = map[string]string{}
		k.Topic("in").Produce(orders...)
		app := k.Go("worker", w)
		k.Group("g").AwaitLag(t, 0)
		app.Stop()
		require.Equal(t, []string{"1", "2", "3"}, slices.Sorted(maps.Values(s.charges)))
	}
	return scenario
}

var causeLine = regexp.MustCompile(`(?m)^\s*cause: (.*)$`)

// causeOf requires that a scenario fails under a schedule, and returns the cause in its report.
func causeOf(t *testing.T, s explore.Scenario, schedule string) string {
	t.Setenv("FAKEKAFKA_REPLAY", schedule)
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1, r)
	match := causeLine.FindStringSubmatch(r.Failures[0].String())
	require.NotNil(t, match, r)
	return match[1]
}

// TestRemedies follows each remedy. The report of a buggy worker must give the remedy, and the
// worker must pass the same schedule once it has that change. In the first row of each remedy, it
// must also pass the core of a search.
func TestRemedies(t *testing.T) {
	var m mailer
	var pay payments
	atLeastOnce, exactlyOnce := promising(explore.AtLeastOnce), promising(explore.ExactlyOnce)
	ordered, lastPerKey := promising(explore.OrderPerKey), promising(explore.LastPerKey)
	parking := func(w worker) explore.Scenario {
		s := atLeastOnce(w)
		s.Promises[0].DeadLetter = "dlq"
		return s
	}
	twoPartitions := func(w worker) explore.Scenario {
		s := exactlyOnce(w)
		test := s.Test
		s.Test = func(t testing.TB, k *fakekafka.Cluster) {
			require.NoError(t, k.Topic("in").AddPartitions(1))
			test(t, k)
		}
		return s
	}
	mails := func(w worker) explore.Scenario { return m.scenario(w, onePartition, explore.DefaultFaults()...) }
	const (
		afterCommit  = "crash-after:worker/OffsetCommit/g#1"
		afterProduce = "crash-after:worker/Produce/out#1"
	)
	var (
		// A request that is held during a transaction of franz-go can freeze a bubble.
		holdNothing = []explore.Kind{explore.CrashAfter, explore.RejectedWrite}
		// Idempotence ends with the producer, so it does not help after a crash.
		keepProducer = []explore.Kind{explore.LoseResponse, explore.DropConnection, explore.RetriableError, explore.OutageAfter}
	)
	rows := []struct {
		name         string
		remedy       cause.Remedy
		scenario     func(worker) explore.Scenario
		buggy, fixed worker
		schedule     string
		core         []explore.Kind // the faults of the fixed worker's core; nil means the defaults
	}{
		{"buffered sends", cause.AwaitSend, atLeastOnce, buffering(false), buffering(true), afterCommit, nil},
		{"mark before the send", cause.AwaitSend, atLeastOnce,
			marking(forward, false), marking(forward, true), "stall:worker/Produce/out#1", nil},
		{"acks=0", cause.RequireAcks, atLeastOnce,
			inOrder(forward, kgo.RequiredAcks(kgo.NoAck()), kgo.DisableIdempotentWrite()), inOrder(forward), "permanent-error:worker/Produce/out#1", holdNothing},
		{"mark before the step", cause.AwaitStep, mails,
			marking(m.handle, false), marking(m.handle, true), "stall:worker/External/mail#1", nil},
		{"pool of sends", cause.AwaitEarlierSends, atLeastOnce,
			pooled(slowFirst(forward), false), pooled(slowFirst(forward), true), afterCommit, nil},
		{"pool of steps", cause.AwaitEarlierSteps, mails,
			pooled(m.handle, false), pooled(m.handle, true), "stall:worker/External/mail#1", nil},
		{"batch left at a restart", cause.CommitHandled, atLeastOnce,
			leaving(false), leaving(true), "restart:worker/Produce/out#1", nil},
		{"whole poll committed after each record", cause.CommitHandled, atLeastOnce,
			committingInLoop(false), committingInLoop(true), afterCommit, nil},
		{"offsets outside the transaction", cause.CommitInside, exactlyOnce,
			commitsBeforeItsTransaction, transactionalRelay, "crash-before:worker/EndTxn#1", holdNothing},
		{"failed send, stop", cause.HandleFailedSend, atLeastOnce,
			inOrder(ignoringErrors(forward)), inOrder(forward), rejectedWrite, nil},
		{"failed send, retry", cause.HandleFailedSend, atLeastOnce,
			inOrder(ignoringErrors(forward)), inOrder(orElse(forward, forward)), rejectedWrite, nil},
		{"failed send, park", cause.HandleFailedSend, parking,
			inOrder(ignoringErrors(forward)), inOrder(orElse(forward, park)), rejectedWrite, nil},
		{"failed step", cause.HandleFailedStep, mails,
			inOrder(ignoringErrors(m.handle)), inOrder(m.handle), "drop-connection:worker/External/mail#1", nil},
		{"discarded poll, continue", cause.HandleFetched, twoWaves,
			franzRelay(discardsRecords), franzRelay(handlesRecords), unreadablePartition, []explore.Kind{explore.UnreadablePartition}},
		{"discarded poll, stop", cause.HandleFetched, twoWaves,
			franzRelay(discardsRecords), franzRelay(returnsError), unreadablePartition, nil},
		{"no rewind without a commit", cause.Rewind, exactlyOnce, rewinding(false), rewinding(true), rejectedWrite, holdNothing},

		{"no transaction", cause.UseTransaction, exactlyOnce, inOrder(forward), transactionalRelay, afterProduce, holdNothing},
		{"no transaction, and a partition moves", cause.UseTransaction, twoPartitions,
			commitsOnlyAsOwner, transactionalRelay, "take-partitions:worker/Produce/out#1", nil},
		{"commits one short", cause.CommitNext, exactlyOnceWithLag,
			committingPlus(0, forward), committingPlus(1, forward), restartAtFirstWrite, []explore.Kind{explore.Restart}},
		{"changelog without a transaction", cause.StateInside, lastPerKey,
			withoutTransaction(restoreCounter), transactional(restoreCounter), afterProduce, holdNothing},
		{"no idempotence", cause.UseIdempotence, exactlyOnce,
			inOrder(forward, kgo.DisableIdempotentWrite()), inOrder(forward), "lose-response:worker/Produce/out#1", keepProducer},
		{"random idempotency key", cause.IdempotentStep, pay.scenario,
			inOrder(pay.charge(false)), inOrder(pay.charge(true)), "crash-after:worker/External/charge#1", nil},

		{"task per record", cause.OneAtATime, ordered, inLanes(false), inLanes(true), "delay:worker/External/lookup#1", nil},
		{"failed step retried last", cause.RetryFirst, ordered,
			requeuing(enrich, false), requeuing(enrich, true), "drop-connection:worker/External/lookup#1", nil},
		{"failed step in a task per record", cause.RetryFirst, ordered,
			inLanes(false), inLanes(true), "drop-connection:worker/External/lookup#1", nil},
	}

	followed := map[cause.Remedy]bool{}
	for _, row := range rows {
		first := !followed[row.remedy]
		followed[row.remedy] = true
		t.Run(row.name, func(t *testing.T) {
			t.Run("buggy", func(t *testing.T) {
				line := causeOf(t, row.scenario(row.buggy), row.schedule)
				require.True(t, strings.HasSuffix(line, "; "+string(row.remedy)), "cause: %s\nwant the remedy: %s", line, row.remedy)
			})
			t.Run("fixed", func(t *testing.T) {
				s := row.scenario(row.fixed)
				explore.Replay(t, s, row.schedule)
				if first { // a core takes most of a row's time
					s.Faults = row.core
					explore.Run(t, s)
				}
			})
		})
	}
	for _, remedy := range cause.Remedies {
		assert.True(t, followed[remedy], "no row follows the remedy %q", remedy)
	}
}

// Waiting for the send would not help, because its transaction is still open at the commit.
func TestRemedyForACommitBeforeTheTransactionBegins(t *testing.T) {
	w := batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		if len(records) == 0 {
			return nil
		}
		if err := errors.Join(cl.CommitRecords(ctx, records...), cl.BeginTransaction()); err != nil {
			return err
		}
		if err := forwardAll(ctx, p, cl, records); err != nil {
			return err
		}
		return cl.EndTransaction(p.Context(), kgo.TryCommit)
	}, kgo.DisableAutoCommit(), kgo.TransactionalID("worker"))
	require.Contains(t, causeOf(t, promising(explore.AtLeastOnce)(w), "crash-after:worker/OffsetCommit/g#1"), cause.CommitInside)
}

func TestReportShowsAFailedAttemptToPark(t *testing.T) {
	s := promising(explore.AtLeastOnce)(inOrder(ignoringErrors(orElse(forward, park)), kgo.RecordRetries(1), kgo.DisableIdempotentWrite()))
	s.Promises[0].DeadLetter = "dlq"
	require.Regexp(t, `although its Produce to out had failed with .* \(its Produce to dlq had failed with \w+ too\); `,
		causeOf(t, s, "outage:worker/Produce/out#1"))
	timeline := explore.Search(t, s).Failures[0].Timeline
	require.Equal(t, 1, strings.Count(timeline, "failed in the outage"), timeline)
	require.Regexp(t, `(?s)Produce \(dlq\) failed in the outage.*OffsetCommit`, timeline)
}

// The worker has two bugs. With Restart, the search meets the less likely fault first.
func TestOneFailureShowsEachCauseWithTheLikeliestFaultFirst(t *testing.T) {
	t.Parallel()
	s := promising(explore.AtLeastOnce)(batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
		for _, r := range records {
			if ctx.Err() == nil {
				_ = forward(p, cl, r)
			}
		}
		return cl.CommitRecords(p.Context(), records...)
	}, kgo.DisableAutoCommit()))
	s.Faults, s.MaxFailures = []explore.Kind{explore.PermanentError, explore.RejectedWrite, explore.Restart}, 2
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1)
	require.Zero(t, r.Tiers[0].Cut, "two causes are one failure")
	f := r.Failures[0]
	require.True(t, f.Confirmed)
	require.Equal(t, "restart:worker/Produce/out#1", f.Schedule.String())
	require.Regexp(t, `(?s)\n  cause: .*`+string(cause.CommitHandled)+`.*another cause: .*`+string(cause.HandleFailedSend), f.String())
	require.Equal(t, 1, strings.Count(f.String(), string(cause.HandleFailedSend)))
}
