package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Short names for the formatting that most failure messages use.
var (
	count          = textfmt.Count
	few            = textfmt.Few
	lines          = textfmt.Lines
	partitionsText = timeline.Partitions
	samePartitions = groupstate.SamePartitions
	unsettled      = groupstate.Unsettled
)

const maxHints = textfmt.MaxItems

func (k *Cluster) diagnose() diagnose.Cluster {
	c := k.embedded()
	b := diagnose.Broker{
		Env: c.Env, Journal: c.Journal, Meta: c.Meta, Servers: c.Servers, Shares: c.Shares,
		Groups: c.Groups, Txns: c.Txns, Faults: c.Faults, Processes: c.Processes, ClientTraces: c.ClientTraces,
	}
	return diagnose.Cluster{
		Broker: b, InMemory: k.InMemory(), Scope: k.core.Prefix, Unrelated: k.namesOtherScope,
		Searching: k.core.Options.Search != nil || k.core.Options.NoLockstep,
	}
}

// causes returns the causes of a failed wait, starting with the test's own pauses and holds. only
// limits the lag to some topics.
func (k *Cluster) causes(w diagnose.Wait, only ledger.Topics) []diagnose.Cause {
	if k.core.Backend.CheckOpen() != nil {
		return nil
	}
	lag := func(group string) diagnose.Lag { return k.progress().Only(only).Lag(group, progress.Exact).Explain() }
	all := []diagnose.Cause{diagnose.Certain.Of("faults of the schema registry", k.registryFaults()...)}
	if k.IsReal() {
		if w.AcceptsOnly {
			k.core.Backend.Look(func() { all = append(all, lag(w.Group).Causes()...) })
		}
		return all
	}
	all = append(all, diagnose.Certain.Of("pauses, holds or brokers", k.activeBlocks()...), diagnose.Possible.Of("", k.sharedPauseHint()...))
	if w.For == diagnose.Commits || w.For == diagnose.Records {
		all = append(all, diagnose.Possible.Of("topics", k.unencodedInput(w.Topic)...))
	}
	d := k.diagnose()
	d.Processes, d.Lag = k.processes(), lag
	return append(all, d.Causes(w)...)
}

// withCauses adds the lines of causes to an error. Every wait and assertion calls it once. The
// processes that have failed or finished go directly below the first line. It returns nil for nil.
func (k *Cluster) withCauses(err error, causes ...diagnose.Cause) error {
	if err == nil {
		return nil
	}
	ends := diagnose.Ends(k.processes())
	if errors.Is(err, context.DeadlineExceeded) && bubble.Active() {
		text := "the wait ran in a synctest bubble, so its time was virtual and passed as soon as all goroutines were blocked"
		if !diagnose.AnyCertain(ends) && !diagnose.AnyCertain(causes...) {
			text += "; if the application sleeps or backs off for longer, raise WaitLimit, or the timeout of the context that you passed"
		}
		causes = append(causes, diagnose.Background.Of("", text))
	}
	first, rest := diagnose.Lines(ends, causes)
	return fmt.Errorf("%w%s", wait.WithCauses(err, first...), lines(rest))
}

// explain completes the error of a call that is not about a group. It returns nil for nil.
func (k *Cluster) explain(err error, causes ...diagnose.Cause) error {
	if err == nil {
		return nil
	}
	return k.withCauses(fmt.Errorf("fakekafka: %w", err), causes...)
}

// explainBlocked is explain with the call's own hints and the causes that concern every wait.
func (k *Cluster) explainBlocked(err error, hints ...string) error {
	return k.explain(err, slices.Insert(k.causes(diagnose.Wait{}, nil), 0, diagnose.Possible.Of("reasons", hints...))...)
}

// explain adds the group's name, the call's own hints, the causes and the timeline to err. It returns
// nil for nil.
func (g *Group) explain(err error, w diagnose.Wait, hints ...string) error {
	if err == nil {
		return nil
	}
	w.Group = g.id
	name, causes := "group "+display.Name(g.id), g.k.causes(w, g.topics())
	if g.k.IsReal() {
		return g.k.explain(fmt.Errorf("%s: %w", name, err), causes...)
	}
	if w.For != diagnose.Other && g.k.core.Backend.CheckOpen() == nil {
		if unmet := g.k.diagnose().Group(g.id).UnmetExpectation(); unmet != "" {
			name += ": " + unmet
		}
	}
	var stopped []string
	for _, s := range g.k.embedded().Scripts.Stopped(g.id) {
		stopped = append(stopped, "scripted member "+s)
	}
	causes = slices.Insert(causes, 0, diagnose.Certain.Of("reasons", hints...), diagnose.Certain.Of("scripted members", stopped...))
	events := g.k.embedded().Journal.HistoryAround(g.id)
	err = fmt.Errorf("%w\n%s", g.k.explain(fmt.Errorf("%s: %w", name, err), causes...), g.recentTimeline(events, 0))
	return &groupError{g: g, error: err, events: len(events)}
}

// wrapError is explain for a call that waits for neither members nor commits.
func (g *Group) wrapError(err error, hints ...string) error {
	return g.explain(err, diagnose.Wait{}, hints...)
}

// explainMembers is explain for a call that needs at least n members, including the named ones.
func (g *Group) explainMembers(err error, n int, named ...string) error {
	return g.explain(err, diagnose.Wait{For: diagnose.Members, Size: n, Named: named})
}

// explainCommit is explain for a call that needs a commit or an acknowledgement.
func (g *Group) explainCommit(err error) error {
	return g.explain(err, diagnose.Wait{For: diagnose.Commits, Size: 1})
}

// explainLag is explain for a check of the lag.
func (g *Group) explainLag(err error) error {
	return g.explain(err, diagnose.Wait{For: diagnose.Commits, Size: 1, AcceptsOnly: true})
}

// reportUnassigned logs the first few topics that these groups subscribe to and will not read.
func (k *Cluster) reportUnassigned(ids []string) {
	k.tb.Helper()
	var messages []string
	for _, id := range ids {
		for _, f := range k.diagnose().Group(id).Unassigned() {
			messages = append(messages, f.Message)
		}
	}
	for _, text := range few(messages, "unassigned topics") {
		k.tb.Log("fakekafka: " + text)
	}
}
