package fakekafka

import (
	"errors"
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// Only returns a handle of the same group whose lag, fetching and delivery checks cover only these
// topics. Use it if the application subscribes to a topic that it never reads, such as a changelog.
// It does not change g, and it replaces a limit that g has. The limit applies to
//   - Lag, LagByPartition, LagAtMost, AwaitLag and RequireLag,
//   - Fetching, AwaitFetching, Balanced and AwaitBalanced, which still wait until the whole group is stable,
//   - Skipped, RequireNothingSkipped, UnsafeCommits and RequireSafeCommits,
//   - RequireHandled and RequireHandledOnce, and
//   - ArchivedRecords and RequireNothingArchived.
//
// All other methods ignore it, and so does [Cluster.AwaitIdle].
//
// These checks do not pass if there is no topic, or if the group does not read one of the topics: a
// wait keeps waiting, an assertion fails, a list of findings says "cannot check", and Lag returns -1.
func (g *Group) Only(topics ...string) *Group {
	only := append(ledger.Topics{}, slices.Compact(sorted.Copy(g.k.scopedNames(topics)))...) // nil means all
	limited := *g
	limited.only = &only
	return &limited
}

// topics returns the topics that the lag, fetching and delivery checks cover.
func (g *Group) topics() ledger.Topics {
	if g.only == nil {
		return nil
	}
	return *g.only
}

// limitedProgress returns the checker for a check that begins now and follows [Group.Only].
func (g *Group) limitedProgress() *progress.Checker { return g.k.progress().Only(g.topics()) }

// limitFindings returns a finding if the limit names a topic that the group has never read.
func (g *Group) limitFindings() (texts []string) {
	g.k.core.Backend.Look(func() {
		if text := g.limitedProgress().NeverRead(g.id); text != "" {
			texts = []string{"cannot check: " + text}
		}
	})
	return texts
}

// checkLimit returns an error if the limit names a topic that the group has never read.
func (g *Group) checkLimit() error {
	if texts := g.limitFindings(); len(texts) > 0 {
		return g.wrapError(errors.New(texts[0]))
	}
	return nil
}
