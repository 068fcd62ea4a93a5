package fakekafka

import (
	"cmp"
	"context"
	"testing"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// handle lets core.Of accept the types that embed it. The alias keeps the field unexported.
type handle = core.Handle

// ruleHandle is an alias, so that the field that embeds it is not exported.
type ruleHandle = core.RuleHandle

// newCluster returns the handle of a cluster or a scope. tb is nil outside a test.
func newCluster(c *core.Cluster, tb testing.TB, skipped *skippedTime) *Cluster {
	k := &Cluster{handle: core.NewHandle(c), core: c, tb: tb, helper: noTest{}, skipped: skipped, began: faketime.NewMark()}
	c.Test = clusterTest{k}
	k.waits.Cluster, k.waits.Ended = c, k.endedError
	if tb != nil {
		k.helper = tb
	}
	return k
}

func (k *Cluster) audience() textfmt.Audience { return k.core.Options.Broker.Audience }

// pick is [textfmt.Audience.Pick] for the cluster's messages.
func (k *Cluster) pick(inGo, anyLanguage string) string { return k.audience().Pick(inGo, anyLanguage) }

// clusterTest implements core.Test.
type clusterTest struct{ k *Cluster }

func (t clusterTest) Embedded() *broker.Cluster { return t.k.embeddedNow() }

func (t clusterTest) ClientView(group string) GroupState {
	return (&Group{k: t.k, id: group}).ownedState()
}

func (t clusterTest) CheckMember(group, name string) error {
	_, err := t.k.Group(group).lookUp(name)
	return err
}

func (t clusterTest) Report(call string, err error) error {
	t.k.helper.Helper()
	return t.k.reportError(call, err)
}

func (t clusterTest) Abort() { t.k.abort() }

func (t clusterTest) Within(tb testing.TB, block func(context.Context) error) {
	tb.Helper()
	t.k.await(tb, "", func(ctx context.Context) error {
		return t.k.withCauses(t.k.waits.Run(ctx, func() error { return block(ctx) }), diagnose.Wait{For: diagnose.ProcessesOnly}, nil)
	})
}

func (t clusterTest) IdleInSearch(ctx context.Context, awaitsSteps bool) error {
	if awaitsSteps {
		return t.k.idle(ctx, busyOrInStep)
	}
	return t.k.idle(ctx, (*progress.Checker).Busy)
}

func (t clusterTest) TestContext(tb testing.TB) context.Context {
	tb = cmp.Or(tb, t.k.tb)
	if tb == nil || t.k.noEndSignal || testContext(tb).Err() != nil {
		return context.Background()
	}
	return testContext(tb)
}

func (t clusterTest) Timeline(group string, rows int) string {
	if group == "" {
		return t.k.timeline(rows)
	}
	return t.k.Group(group).timeline(rows)
}

func (t clusterTest) UnusedRules() []string { return t.k.embedded().Faults.UnmatchedIn(t.k.scope) }

func (t clusterTest) Release() (stillHeld []string) {
	for _, h := range concurrent.Values(&t.k.holds) {
		if blocked, what := t.k.blockedBy(h); blocked {
			stillHeld = append(stillHeld, h.unreleasedText(what))
		}
	}
	t.k.ReleaseAll()
	return stillHeld
}

func (t clusterTest) Load(topic string, e schemas.Encoder, next func() (jsonl.Record, error)) error {
	err := core.WithEncoder(t.k.Topic(topic), e).loadRecords(next)
	return t.k.reportWrite(t.k.pick("Load into topic ", "cannot write to topic ")+topic, err)
}

func (clusterTest) Await(tb testing.TB, topic, want any) []*match.Record {
	if n, ok := want.(int); ok {
		return topic.(*TopicHandle).await(tb, match.Expectation{Kind: match.Count, N: n})
	}
	return topic.(*TopicHandle).await(tb, want.(Expectation).internal())
}

func (clusterTest) CompareKeyAsJSON(record any) {
	r := record.(*Record)
	*r = r.withRules(func(rules *match.Rules) { rules.AnyKey, rules.JSONKey = false, true })
}

func (clusterTest) Pattern(record any) match.Pattern { return record.(Record).pattern() }

func (clusterTest) View(topic any) match.Topic { return topic.(*TopicHandle).view() }

func (t clusterTest) Diagnose(w diagnose.Wait, topic string) diagnose.Cluster {
	return t.k.diagnoseWait(w, t.k.Group(w.Group).Only(topic).topics())
}

func (t clusterTest) ProduceInTransaction(topic string, record any, commit bool) error {
	r := record.(Record)
	return t.k.embeddedNow().Meta.ProduceInTransaction(topic, r.Partition, r.logRecord(t.k.Now()), commit)
}

func (clusterTest) Link(incarnation any) core.Link { return incarnation.(*Process).link }

func (clusterTest) Resources(incarnation any) (label goroutines.Label, connections int) {
	p := incarnation.(*Process)
	if !p.in.HasChild() {
		label = p.in.Label
	}
	return label, p.link.OpenConnections() + p.link.IdledOut()
}
