package fakekafka

import (
	"context"
	"errors"
	"fmt"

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
		Env: c.Env, Journal: c.Journal, Meta: c.Meta, Servers: c.Servers, Shares: c.Shares, Authorizer: c.Authorizer,
		Groups: c.Groups, Txns: c.Txns, Faults: c.Faults, Processes: c.Processes, ClientTraces: c.ClientTraces,
	}
	return diagnose.Cluster{
		Broker: b, InMemory: k.InMemory(), Scope: k.core.Prefix,
		Searching: k.core.Options.Search != nil || k.core.Options.Harness != nil,
	}
}

// diagnoseWait adds what the test knows to diagnose. only limits the lag to some topics.
func (k *Cluster) diagnoseWait(w diagnose.Wait, only ledger.Topics) diagnose.Cluster {
	test := diagnose.Test{
		Real: k.IsReal(), Closed: k.core.Backend.CheckOpen() != nil, ScopeStart: k.scopeStart, Processes: k.processes(),
		SharedPause: k.sharedPauseHint(), RegistryFaults: k.registryFaults(), Unencoded: k.unencodedInput,
		Lag: func(group string) (lag diagnose.Lag) {
			k.core.Backend.Look(func() { lag = k.progress().Only(only).Lag(group, progress.Exact).Explain() })
			return lag
		},
	}
	if test.Real {
		return diagnose.Cluster{Test: test}
	}
	if w.Group != "" {
		for _, s := range k.embedded().Scripts.Stopped(w.Group) {
			test.StoppedMembers = append(test.StoppedMembers, "scripted member "+s)
		}
	}
	test.Blocks = k.activeBlocks()
	d := k.diagnose()
	d.Test = test
	return d
}

// withCauses adds the causes and the state of the instances to an error. Every wait and assertion calls
// it once. It returns nil for nil.
func (k *Cluster) withCauses(err error, w diagnose.Wait, only ledger.Topics) error {
	if err == nil {
		return nil
	}
	hasExpired := errors.Is(err, context.DeadlineExceeded)
	w.VirtualTimeout = hasExpired && bubble.Active()
	if hasExpired && !w.VirtualTimeout {
		w.RealTimers = k.began.RealTimers()
	}
	w.Unfinished = hasExpired || errors.Is(err, context.Canceled)
	first, rest, state := k.diagnoseWait(w, only).Explain(w)
	return wait.WithSuffix(wait.WithCauses(err, first, rest), state.String)
}

// explainWait completes the error of a call that is not about a group. It returns nil for nil.
func (k *Cluster) explainWait(err error, w diagnose.Wait) error {
	if err == nil {
		return nil
	}
	return k.withCauses(fmt.Errorf("fakekafka: %w", err), w, nil)
}

// explain is explainWait for an error that only the end of a process can explain.
func (k *Cluster) explain(err error) error {
	return k.explainWait(err, diagnose.Wait{For: diagnose.ProcessesOnly})
}

// explainBlocked is explainWait with the call's own hints and the causes that concern every wait.
func (k *Cluster) explainBlocked(err error, hints ...string) error {
	return k.explainWait(err, diagnose.Wait{Hints: hints})
}

// explain adds the group's name, the call's own hints, the causes and the timeline to err. It returns
// nil for nil.
func (g *Group) explain(err error, w diagnose.Wait, hints ...string) error {
	if err == nil {
		return nil
	}
	w.Group, w.Hints = g.id, hints
	name := "fakekafka: group " + display.Name(g.id)
	if g.k.IsReal() || g.k.core.Options.Harness != nil {
		return g.k.withCauses(fmt.Errorf("%s: %w", name, err), w, g.topics())
	}
	if w.For != diagnose.General && g.k.core.Backend.CheckOpen() == nil {
		if unmet := g.k.diagnose().Group(g.id).UnmetExpectation(); unmet != "" {
			name += ": " + unmet
		}
	}
	err = g.k.withCauses(fmt.Errorf("%s: %w", name, err), w, g.topics())
	events := g.k.embedded().Journal.HistoryAround(g.id)
	recent := g.recentTimeline(events, 0)
	err = wait.WithSuffix(err, func() string { return "\n" + recent })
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
