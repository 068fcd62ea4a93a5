package fakekafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// MarkHandled reports that the application has finished the record at this offset, for
// [Group.RequireHandled] and [Group.RequireHandledOnce]. Call it from the handler after the record's
// last side effect, and also for a record that the handler skips on purpose. Pass the record's own
// offset, not the next one.
//
// It is safe for concurrent use, and does nothing on a real cluster.
func (g *Group) MarkHandled(topic string, partition int32, offset int64) {
	if !g.k.IsReal() {
		tp := ledger.TopicPartition{Topic: g.k.Name(topic), Partition: partition}
		g.k.embeddedNow().Groups.Ledger().MarkHandled(g.id, tp, offset)
	}
}

// RequireHandled fails the test if the group has committed past a record that [Group.MarkHandled]
// had not reported by then. A transactional commit counts when its transaction commits. For a share
// group it checks the accepted records. It also fails if no client has used the group, or if
// MarkHandled named a partition that did not exist.
//
// Transaction markers, records that were aborted, compacted or deleted before the commit, and
// records before the group's start position need no report. Commits from outside the group, such as
// [Group.SetCommitted], are not checked. Uncommitted records are not checked either, so call
// [Group.AwaitLag] first.
//
// An abort does not withdraw a report. A consumer that assigns partitions itself is checked only if
// it commits in a transaction. A data directory does not store reports, so after it is reopened,
// older records need one only if the group fetches them again.
func (g *Group) RequireHandled(tb testing.TB) {
	tb.Helper()
	wanted := g.k.pick("wanted MarkHandled for every record before its commit",
		"wanted every record marked as handled before its commit")
	g.requireReports(tb, wanted, (*ledger.Group).Unhandled)
}

// RequireHandledOnce is [Group.RequireHandled], and also fails if [Group.MarkHandled] has reported a
// record more than once. That happens, for example, if a removed member and its successor both
// handle the record. If the group was sent records and MarkHandled was never called, it fails with
// "cannot check". Records that a share group has archived need no report.
//
// It counts every report, even one in a transaction that aborts or after an offset reset. A handler
// that ignores duplicates should therefore report a record only when it applies the record's effect.
// Stop the application first, because a handler that is still running has not reported its record.
func (g *Group) RequireHandledOnce(tb testing.TB) {
	tb.Helper()
	wanted := g.k.pick("wanted one MarkHandled for every record, before its commit",
		"wanted every record marked as handled once, before its commit")
	g.requireReports(tb, wanted, func(lg *ledger.Group) []ledger.Finding {
		return lg.NotHandledOnce(g.k.embedded().Shares.Undecided(g.id)...)
	})
}

func (g *Group) requireReports(tb testing.TB, wanted string, read func(*ledger.Group) []ledger.Finding) {
	tb.Helper()
	g.k.skipIfReal(tb)
	fatalIfError(tb, g.checkUsed())
	fatalIfError(tb, g.checkLimit())
	if invalid := readLedger(g, (*ledger.Group).InvalidReports); len(invalid) > 0 {
		format := g.k.pick("MarkHandled was called with %s", "a record was marked as handled with %s")
		fatalIfError(tb, g.wrapError(fmt.Errorf(format, strings.Join(few(invalid, "calls"), "; "))))
	}
	all := readLedger(g, read)
	repeated := slices.ContainsFunc(all, func(f ledger.Finding) bool { return f.Repeat })
	if repeated && g.k.core.Options.Search == nil { // a search explains a failure itself
		all = append(all, readLedger(g, (*ledger.Group).Resent)...)
	}
	fatalIfError(tb, symptom.Attach(g.findingsError(wanted, "found", all), symptom.Symptom{Missing: !repeated, Repeated: repeated}))
}
