package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Skipped describes each time an owner fetched past records that the group had not committed and
// has never received. The usual causes are auto.offset.reset=latest without a committed offset,
// and a seek. Transaction markers and aborted, compacted or deleted records do not count.
//
// A record counts as received if the client fetched on from it or committed past it, or if
// [ClientConfig.Polled] or [Group.MarkHandled] reported it. If it was sent without such evidence,
// the entry says "cannot check".
//
// librdkafka can go on fetching a partition that it has lost. If the partition returns, such a fetch
// gives an entry that says "cannot check", until the client moves to its real position or commits.
//
// Fetches are attributed to members by client ID. If the result depends on a fetch that could be
// another consumer's, the entry says "cannot attribute" and how to fix that.
//
// For a share group it describes the records that share.auto.offset.reset passed over, and those
// that reuse finished offsets after a truncation.
func (g *Group) Skipped() []string {
	texts := g.findingTexts(readLedger(g, (*ledger.Group).Skipped))
	g.k.core.Backend.Look(func() { texts = append(texts, g.k.embedded().Shares.Skipped(g.id, g.topics())...) })
	return append(texts, g.limitFindings()...)
}

// RequireNothingSkipped fails the test if [Group.Skipped] is not empty or no client has used the group.
// If the owner has just been sent the missing records, or is librdkafka and may not have its position
// yet, it first waits for the owner's next fetch.
// Records that are lost through a wrong commit are reported by [Group.RequireSafeCommits].
func (g *Group) RequireNothingSkipped(tb testing.TB) {
	tb.Helper()
	g.k.skipIfReal(tb)
	if g.isShare() {
		g.requireNoRecords(tb, "every record to be offered to a member", g.k.embedded().Shares.Skipped)
		return
	}
	read := (*ledger.Group).Skipped
	if g.awaitEvidence(tb) {
		// A second read could find a new entry that the owner's next fetch would remove.
		read = func(*ledger.Group) []ledger.Finding { return nil }
	}
	fatalIfError(tb, g.checkNoFindings("wanted every record to be offered to an owner", "skipped were", read))
}

// awaitEvidence waits, within the reaction limit, while the result depends on the owner's next
// fetch. It reports whether the wait has ended without a finding.
func (g *Group) awaitEvidence(tb testing.TB) (isClear bool) {
	ctx, cancel := g.k.core.Options.Limit(g.k.core.Options.ReactionLimit())
	defer cancel()
	if limit := core.RemoteOf(tb).Limit; limit != nil {
		defer context.AfterFunc(limit, cancel)()
	}
	// After an error, the findings say what is missing.
	err := g.k.until(ctx, "the owner's next fetch", func() (bool, string) {
		lg, _ := g.k.embedded().Groups.Ledger().Group(g.id)
		all := lg.Only(g.topics()).Skipped()
		isClear = len(all) == 0
		return isClear || slices.ContainsFunc(all, func(f ledger.Finding) bool { return !f.Pending }), ""
	})
	return err == nil && isClear
}

// UnsafeCommits describes each accepted commit in which a member committed
//   - beyond the log end offset,
//   - beyond the records that the group had fetched,
//   - a partition that another member owned, or
//   - backwards.
//
// Commits from outside the group (admin resets), commits of the offset that is already committed,
// and commits in aborted transactions are not reported. A commit may pass over transaction markers,
// aborted records and compaction gaps. After the owner has reset an offset that was beyond the log
// end, its next commit is backwards only if it is below the new position. Entries may say "cannot
// attribute", as in [Group.Skipped].
//
// A transactional commit may name no member, as with sarama's AddMessageToTxn. It counts as a former
// owner's if its producer has that consumer's client ID or supervised process, and the owner has
// another. A library's default client ID proves nothing. Such a commit is safe if the owner then
// starts after its records.
//
// librdkafka sends a commit again after a coordinator's error, even if a newer one has succeeded. A
// repeat with identical offsets is no longer reported once a later commit has restored the offset.
//
// kafka-go's Reader commits a message even if its partition has moved since FetchMessage. That can
// undo the new owner's commit, so it is reported, and the entry names the client.
//
//go:noinline
func (g *Group) UnsafeCommits() []string {
	return unlessGuests(g, func() []string {
		return append(g.findingTexts(readLedger(g, (*ledger.Group).UnsafeCommits)), g.limitFindings()...)
	})
}

// RequireSafeCommits fails the test if [Group.UnsafeCommits] is not empty or no client has used
// the group.
func (g *Group) RequireSafeCommits(tb testing.TB) {
	tb.Helper()
	g.k.skipIfReal(tb)
	fatalIfError(tb, unlessGuests(g, func() error {
		return g.checkNoFindings("wanted only safe commits", "found", (*ledger.Group).UnsafeCommits)
	}))
}

// readLedger calls read on the control loop.
func readLedger[T any](g *Group, read func(*ledger.Group) T) (result T) {
	g.k.core.Backend.Look(func() {
		lg, _ := g.k.embedded().Groups.Ledger().Group(g.id)
		result = read(lg.Only(g.topics()))
	})
	return result
}

// checkKnown is checkUsed for an assertion that does not apply to a share group.
func (g *Group) checkKnown() error {
	if g.isShare() {
		return g.wrapError(errors.New("this assertion does not apply to a share group, whose members share partitions and commit no offsets"))
	}
	return g.checkUsed()
}

// checkUsed returns an error for a group that no client has used, so that a misspelled name cannot pass.
func (g *Group) checkUsed() error {
	var known, used bool
	g.k.core.Backend.Look(func() {
		lg, exists := g.k.embedded().Groups.Ledger().Group(g.id)
		known, used = exists, lg.IsUsed()
	})
	if !known {
		return g.explainMembers(errors.New("wanted a group to check; got: no such group"), 1)
	}
	if !used {
		return g.explainMembers(errors.New("wanted a group to check; got: no client has used it, and only the test has set its offsets"), 1)
	}
	return nil
}

func (g *Group) checkNoFindings(wanted, found string, read func(*ledger.Group) []ledger.Finding) error {
	if err := g.checkKnown(); err != nil {
		return err
	}
	if err := g.checkLimit(); err != nil {
		return err
	}
	return g.findingsError(wanted, found, readLedger(g, read))
}

// findingsError returns nil if there is no finding.
func (g *Group) findingsError(wanted, found string, all []ledger.Finding) error {
	if len(all) == 0 {
		return nil
	}
	if !slices.ContainsFunc(all, func(f ledger.Finding) bool { return !f.Uncertain }) {
		found = "the result is unknown"
	}
	text := strings.Join(few(g.findingTexts(all), "findings"), "\n    ")
	hints := g.k.diagnose().Group(g.id).AutoCommitHints(all)
	return g.wrapError(fmt.Errorf("%s; %s: %s", wanted, found, text), hints...)
}

func (g *Group) findingTexts(all []ledger.Finding) []string {
	var texts []string
	for _, f := range all {
		since := f.At.Sub(g.k.embedded().Journal.StartedAt()).Seconds()
		text := display.OneLine(f.Text)
		if f.Client != "" {
			text = display.Name(f.Client) + ": " + text
		}
		texts = append(texts, fmt.Sprintf("+%.3fs %s", since, text))
	}
	return texts
}
