package fakekafka_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestReadCommitted(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("receipts", 1))
	committed := k.Topic("receipts")
	log := committed.ReadUncommitted()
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
	require.Len(t, committed.Records(), 1)
	require.Len(t, log.ReadCommitted().Records(), 1)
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
		"wanted topic receipts to hold, in order, 1 record; got:\n  - null=\"lost\"   (missing)")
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

// absenceChecks must fail if the topic has the value "v" twice, and the first has been matched.
var absenceChecks = map[string]func(testing.TB, *fakekafka.TopicHandle){
	"RequireNoMore": func(tb testing.TB, out *fakekafka.TopicHandle) { out.RequireNoMore(tb) },
	"a count of 0":  func(tb testing.TB, out *fakekafka.TopicHandle) { out.AwaitCount(tb, 0) },
	"RequireRecords": func(tb testing.TB, out *fakekafka.TopicHandle) {
		out.RequireRecords(tb, fakekafka.AtMostOnce(fakekafka.V("v")))
	},
	"AwaitRecords": func(tb testing.TB, out *fakekafka.TopicHandle) {
		out.AwaitRecords(tb, fakekafka.AtMostOnce(fakekafka.V("v")))
	},
}

// openDuplicate is a matched record, and a copy of it in an instance's open transaction.
type openDuplicate struct {
	k   *fakekafka.Cluster
	out *fakekafka.TopicHandle
	app *fakekafka.App
	txn *rawTxn
}

func startOpenDuplicate(t *testing.T) openDuplicate {
	k := fakekafka.Start(t, fakekafka.InMemoryNetwork(), fakekafka.Topic("out", 1))
	out := k.Topic("out")
	out.Produce(fakekafka.V("v"))
	out.AwaitCount(t, 1)
	app := k.Go("worker", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil })
	txn := dialBroker(t, k, "worker", app.Process().Addrs()[0]).transaction("billing")
	txn.add("out", 0)
	txn.produce("out", 0, "v")
	return openDuplicate{k, out, app, txn}
}

// reportStop stops the instance as the HTTP API does.
func (d openDuplicate) reportStop() {
	link := core.Of(d.k).Link(d.app.Process())
	link.BeginStop()
	link.Stopped()
}

// An instance of the HTTP API keeps its addresses after a stop.
func TestAbsenceChecksWaitForATransactionAfterAReportedStop(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := startOpenDuplicate(t)
		d.txn.r.Close()
		d.reportStop()
		d.out.RequireNoMore(t)
		d.k.AwaitIdle(t)

		d.k.Transaction("billing").Abort()
		next := dialBroker(t, d.k, "worker", d.app.Process().Addrs()[0]).transaction("billing")
		next.add("out", 0)
		next.produce("out", 0, "v")
		require.Contains(t, faketb.Run(t, d.out.RequireNoMore), "offset 3 is in an open transaction")
	})
}

func TestAbsenceChecksWaitForAnOpenTransaction(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		meanwhile func(openDuplicate)
		failure   string // a regular expression, or "" if the check passes
	}{
		"commit":                   {func(d openDuplicate) { d.txn.end(true) }, `null="v" +\(partition 0 offset 1\)`},
		"abort":                    {func(d openDuplicate) { d.txn.end(false) }, ""},
		"Abort":                    {func(d openDuplicate) { d.k.Transaction("billing").Abort() }, ""},
		"crash":                    {func(d openDuplicate) { d.app.Crash() }, ""},
		"crash, copy":              {func(d openDuplicate) { d.out.Produce(fakekafka.V("v")); d.app.Crash() }, "offset 2, behind an open transaction"},
		"stop":                     {func(d openDuplicate) { d.txn.r.Close(); d.app.Stop() }, ""},
		"commit, stop":             {func(d openDuplicate) { d.txn.end(true); d.txn.r.Close(); d.app.Stop() }, `null="v" +\(partition 0 offset 1\)`},
		"reported stop":            {func(d openDuplicate) { d.txn.r.Close(); d.reportStop() }, ""},
		"reported stop, connected": {openDuplicate.reportStop, "cannot check.*Transaction.Abort; Records"},
		"disconnect":               {func(d openDuplicate) { d.txn.r.Close() }, "cannot check.*Transaction.Abort; Records"},
		"it stays open":            {func(openDuplicate) {}, "cannot check.*Transaction.Abort; Records"},
		"another begins": {func(d openDuplicate) {
			next := dialRaw(d.txn.r.t, d.k, "next").transaction("next")
			next.add("out", 0)
			next.produce("out", 0, "v")
			d.txn.end(false)
		}, ""},
	} {
		for checkName, check := range absenceChecks {
			t.Run(name+"/"+checkName, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					d, began := startOpenDuplicate(t), time.Now()
					var wg sync.WaitGroup
					wg.Go(func() { time.Sleep(time.Second); c.meanwhile(d) })
					text := faketb.Run(t, func(tb testing.TB) { check(tb, d.out) })
					wg.Wait()
					if c.failure == "" {
						require.Empty(t, text)
						require.Less(t, time.Since(began), 2*time.Second, "the check must not wait for its limit")
					}
					require.Regexp(t, c.failure, text)
				})
			})
		}
	}
}

func TestAbsenceChecksCountDeletedRecords(t *testing.T) {
	t.Parallel()
	for how, remove := range map[string]func(*fakekafka.Cluster){
		"retention": func(k *fakekafka.Cluster) { k.FastForward(8 * 24 * time.Hour) },
		"instance":  func(k *fakekafka.Cluster) { deleteAsInstance(t, k, "out", 0, -1) },
		"retention, then the test": func(k *fakekafka.Cluster) {
			k.FastForward(8 * 24 * time.Hour)
			k.Topic("out").Produce(fakekafka.V("v"))
			k.Topic("out").DeleteRecords(0, -1)
		},
	} {
		for name, check := range absenceChecks {
			for copies := 1; copies <= 2; copies++ {
				k := fakekafka.Start(t, fakekafka.Topic("out", 1))
				out := k.Topic("out")
				out.Produce(slices.Repeat([]fakekafka.Record{fakekafka.V("v")}, copies)...)
				out.AwaitCount(t, 1)
				remove(k)
				require.Empty(t, out.Records())
				text := faketb.Run(t, func(tb testing.TB) { check(tb, out) })
				if copies == 1 {
					require.Empty(t, text, "%s, %s", how, name)
				} else {
					require.Regexp(t, `offset 1, deleted\)\n +deleted records count too; assert before retention`, text, "%s, %s", how, name)
				}
				k.Close()
			}
		}
	}
}

func TestAbsenceChecksIgnoreWhatTheTestHasDeleted(t *testing.T) {
	t.Parallel()
	for how, remove := range map[string]func(k *fakekafka.Cluster, before int64){
		"DeleteRecords": func(k *fakekafka.Cluster, before int64) { k.Topic("out").DeleteRecords(0, before) },
		"its own client": func(k *fakekafka.Cluster, before int64) {
			dialRaw(t, k, "admin").deleteRecords("out", 0, before)
		},
	} {
		for name, check := range absenceChecks {
			t.Run(how+"/"+name, func(t *testing.T) {
				k, v := fakekafka.Start(t, fakekafka.Topic("out", 1)), fakekafka.V("v")
				out := k.Topic("out")
				out.Produce(v, v, v)
				remove(k, -1)
				check(t, out)

				out.Produce(v)
				out.AwaitCount(t, 1)
				check(t, out)

				out.Produce(v, v)
				remove(k, 4)
				require.Contains(t, faketb.Run(t, func(tb testing.TB) { check(tb, out) }), "(partition 0 offset 5)")
			})
		}
	}
}
