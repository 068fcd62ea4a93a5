package fakekafka_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestReadCommitted(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("receipts", 1))
	log := k.Topic("receipts")
	committed := log.ReadCommitted()
	a, b := dialRaw(t, k, "a").transaction("a"), dialRaw(t, k, "b").transaction("b")

	a.add("receipts", 0)
	a.produce("receipts", 0, "lost")
	a.end(false)
	require.NoError(t, log.Produce(fakekafka.V("plain")))
	committed.AwaitRecords(t, fakekafka.InOrder(fakekafka.V("plain"))) // blocked until the abort marker is written
	committed.RequireNoMore(t)

	b.add("receipts", 0)
	b.produce("receipts", 0, "open")
	require.NoError(t, log.Produce(fakekafka.V("behind")))
	committed.RequireNoMore(t)
	require.Len(t, committed.Records(), 1)
	require.Len(t, log.Records(), 4)
	text := fatalMessage(t, func(tb testing.TB) { log.RequireNoMore(tb) })
	require.Contains(t, text, `null="lost"   (partition 0 offset 0, aborted)`)
	require.Contains(t, text, `null="open"   (partition 0 offset 3, in an open transaction)`)
	require.Contains(t, text, `null="behind"   (partition 0 offset 4, behind an open transaction)`)

	done := make(chan struct{})
	go func() {
		defer close(done)
		b.end(true)
	}()
	committed.AwaitRecords(t, fakekafka.InOrder(fakekafka.V("open"), fakekafka.V("behind"))) // woken by the marker
	<-done
	committed.RequireNoMore(t)
	log.RequireRecords(t, fakekafka.InOrder(fakekafka.V("lost"))) // the handles share their marks; only this record is unmatched
	log.RequireNoMore(t)
	require.Contains(t, fatalMessage(t, func(tb testing.TB) { committed.RequireRecords(tb, fakekafka.InOrder(fakekafka.V("lost"))) }),
		"wanted topic receipts, read committed, to hold, in order, 1 record; got:\n  - null=\"lost\"   (missing)")
}

// Produce stamps records with the brokers' time, so that retention follows the manual clock.
func TestProduceUsesManualClock(t *testing.T) {
	t.Parallel()
	start := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	k := fakekafka.Start(t, fakekafka.ManualClock(start), fakekafka.Topic("events", 1, fakekafka.With("retention.ms", "60000"), fakekafka.With("segment.ms", "10000")))
	events := k.Topic("events")
	require.NoError(t, events.Produce(fakekafka.V("old")))
	events.RequireRecords(t, fakekafka.InOrder(fakekafka.V("old").At(start)))
	require.NoError(t, k.FastForward(50*time.Second))
	require.NoError(t, events.Produce(fakekafka.V("new")))
	require.NoError(t, k.FastForward(30*time.Second))
	require.NoError(t, events.ApplyRetention())
	require.EqualValues(t, 1, events.LogStart(0))
	require.Equal(t, 1, len(events.Records()))
}

// Without ReadCommitted, an aborted record matches. The log reports that once, and so does each
// later failure.
func TestFailureMentionsAbortedMatches(t *testing.T) {
	t.Parallel()
	rec := faketb.New(t)
	k := fakekafka.Start(rec, fakekafka.Topic("receipts", 1), fakekafka.Topic("refunds", 1))
	log, refunds := k.Topic("receipts"), k.Topic("refunds")
	a, b := dialRaw(t, k, "a").transaction("a"), dialRaw(t, k, "b").transaction("b")
	a.add("receipts", 0)
	a.produce("receipts", 0, "1")
	b.add("refunds", 0)
	b.produce("refunds", 0, "3")
	log.AwaitRecords(rec, fakekafka.InOrder(fakekafka.V("1")))
	refunds.RequireRecords(rec, fakekafka.InOrder(fakekafka.V("3")))
	require.Empty(t, rec.Logs(), "they may yet be committed")
	open := fatalMessage(t, func(tb testing.TB) { log.RequireRecords(tb, fakekafka.InOrder(fakekafka.V("1"))) })
	require.Contains(t, open, "\n    1 of the records matched before belongs to an open transaction (null=\"1\" at partition 0 offset 0); did you mean ReadCommitted()?")
	a.end(false)
	a.add("receipts", 0)
	a.produce("receipts", 0, "2")
	a.end(false)
	require.NoError(t, log.Produce(fakekafka.V("1"), fakekafka.V("2")))

	log.AwaitRecords(rec, fakekafka.AnyOrder(fakekafka.V("1")))
	require.Empty(t, rec.Logs(), "the record is not transactional")
	log.RequireRecords(rec, fakekafka.InOrder(fakekafka.V("2")))
	require.Empty(t, rec.Logs(), "a failure has already reported it")
	const both = "2 of the records matched before belong to aborted transactions (the first is null=\"1\" at partition 0 offset 0); did you mean ReadCommitted()?"
	text := fatalMessage(t, func(tb testing.TB) { log.RequireNoMore(tb) })
	require.Contains(t, text, "got 1 record:\n")
	require.Contains(t, text, "\n    "+both)
	require.Contains(t, timeoutMessage(t, func(ctx context.Context) error {
		return log.Has(ctx, fakekafka.InOrder(fakekafka.V("2"), fakekafka.V("3")))
	}), both)
	require.NotContains(t, fatalMessage(t, func(tb testing.TB) { log.ReadCommitted().RequireRecords(tb, fakekafka.InOrder(fakekafka.V("1"))) }), "did you mean ReadCommitted()?")

	b.end(false)
	rec.Error("something else")
	rec.End()
	logs := strings.Join(rec.Logs(), "\n")
	require.Contains(t, logs, "fakekafka: topic refunds: 1 of the records matched before belongs to an aborted transaction (null=\"3\" at partition 0 offset 0); did you mean ReadCommitted()?")
	require.NotContains(t, logs, "topic receipts")
}

func TestAbortedMatchIsLoggedOnce(t *testing.T) {
	t.Parallel()
	rec := faketb.New(t)
	k := fakekafka.Start(rec, fakekafka.Topic("receipts", 1))
	log := k.Topic("receipts")
	a := dialRaw(t, k, "a").transaction("a")
	a.add("receipts", 0)
	a.produce("receipts", 0, "1")
	a.produce("receipts", 0, "2")
	a.end(false)
	log.AwaitRecords(rec, fakekafka.InOrder(fakekafka.V("1")))
	const once = `fakekafka: 1 of the matched records of topic receipts belongs to an aborted transaction (null="1" at partition 0 offset 0); did you mean ReadCommitted()?`
	require.Equal(t, []string{once}, rec.Logs())
	log.RequireRecords(rec, fakekafka.InOrder(fakekafka.V("2")))
	rec.Error("something else")
	rec.End()
	require.Equal(t, 1, strings.Count(strings.Join(rec.Logs(), "\n"), "did you mean ReadCommitted()?"), "%q", rec.Logs())
}
