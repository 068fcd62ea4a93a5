package fakekafka_test

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// statefulWorker is a member of "billing" that subscribes to "orders" and "changelog". Each topic
// has two records.
type statefulWorker struct {
	*fk.ScriptedMember
	t    *testing.T
	k    *fk.Cluster
	g    *fk.Group
	conn *raw
}

func startStatefulWorker(t *testing.T, k *fk.Cluster) statefulWorker {
	for _, topic := range []string{"orders", "changelog", "other"} {
		k.Topic(topic).Create(1)
		k.Topic(topic).Produce(fk.V("a"), fk.V("b"))
	}
	m := k.Join("billing", fk.Member{ClientID: "worker", Topics: []string{"orders", "changelog"}})
	k.Group("billing").AwaitStable(t, 1)
	return statefulWorker{m, t, k, k.Group("billing"), dialRaw(t, k, "worker")}
}

// fetch sends one request for these topics, from the offset on.
func (w statefulWorker) fetch(offset int64, topics ...string) {
	req := fetchFrom(0, 0, -1, "")
	for _, topic := range topics {
		req.Topics = append(req.Topics, fetchFrom(0, 0, -1, w.k.Name(topic), 0).Topics[0])
		req.Topics[len(req.Topics)-1].Partitions[0].FetchOffset = offset
	}
	w.conn.Do(req)
}

func (w statefulWorker) commit(topic string, offset int64) {
	require.Equal(w.t, fk.NoError, w.Commit(topic, 0, offset))
}

func TestOnlyLimitsLagAndFetching(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *fk.Cluster{
		"cluster": func(t *testing.T) *fk.Cluster { return fk.Start(t) },
		"scope":   func(t *testing.T) *fk.Cluster { return fk.Start(t).Scope(t) },
	} {
		t.Run(name, func(t *testing.T) {
			w := startStatefulWorker(t, start(t))
			orders := w.g.Only("orders", "orders")
			require.Error(t, checkNow(orders.Fetching))
			w.fetch(0, "orders")
			orders.AwaitFetching(t)
			orders.RequireLag(t, 2)
			require.NotContains(t, canceledMessage(t, caughtUp(orders)), "Only(")

			w.commit("orders", 2)
			orders.AwaitLag(t, 0)
			require.Equal(t, []fk.PartitionLag{{Topic: w.k.Name("orders"), Committed: 2, EndOffset: 2}}, orders.LagByPartition())
			require.EqualValues(t, 2, w.g.Lag(), "the original handle has no limit")
			require.EqualValues(t, 2, orders.Only("changelog").Lag(), "a second limit replaces the first")
			require.Error(t, checkNow(orders.Only("changelog").Fetching))
			require.Equal(t, w.g.Assignment(), orders.Assignment())

			for _, wait := range []func(context.Context) error{caughtUp(w.g), w.g.Fetching, w.k.Idle} {
				text := canceledMessage(t, wait)
				require.Contains(t, text, "does not fetch "+w.k.Name("changelog"))
				require.Contains(t, text, `with Only("orders")`)
			}
		})
	}
}

func TestOnlyIsNotAdvisedForOrdinaryLag(t *testing.T) {
	t.Parallel()
	w := startStatefulWorker(t, fk.Start(t))
	require.NotContains(t, canceledMessage(t, caughtUp(w.g)), "Only(", "nothing is fetched")
	require.NotContains(t, canceledMessage(t, w.g.Fetching), "Only(")
	w.fetch(0, "orders", "changelog")
	w.commit("orders", 2)
	require.NotContains(t, canceledMessage(t, caughtUp(w.g)), "Only(", "everything is fetched")
}

func TestOnlyIsAdvisedInAnyLanguage(t *testing.T) {
	t.Parallel()
	w := startStatefulWorker(t, fk.Start(t, core.Set(func(o *core.Options) { o.Broker.Audience = textfmt.ForAnyLanguage })))
	w.fetch(0, "orders")
	text := canceledMessage(t, caughtUp(w.g))
	require.Contains(t, text, "`only` set to \"orders\"")
	require.NotContains(t, text, "Only")
}

func TestOnlyLimitsDeliveryChecks(t *testing.T) {
	t.Parallel()
	w := startStatefulWorker(t, fk.Start(t))
	w.fetch(0, "orders")
	w.g.MarkHandled("orders", 0, 0)
	w.commit("orders", 1)
	w.fetch(1, "changelog")
	w.commit("changelog", 9)

	check := func() {
		t.Helper()
		orders, changelog := w.g.Only("orders"), w.g.Only("changelog")
		for _, assert := range []func(*fk.Group, testing.TB){
			(*fk.Group).RequireNothingSkipped, (*fk.Group).RequireSafeCommits, (*fk.Group).RequireHandled, (*fk.Group).RequireHandledOnce,
		} {
			assert(orders, t)
			require.Contains(t, fatalMessage(t, func(tb testing.TB) { assert(changelog, tb) }), "changelog-0")
		}
		require.Empty(t, append(orders.Skipped(), orders.UnsafeCommits()...))
		require.Len(t, changelog.Skipped(), 1)
		require.Len(t, changelog.UnsafeCommits(), 1)
	}
	check()
	require.NoError(t, w.k.Topic("changelog").Delete())
	check()
}

func TestOnlyNeedsReportsOfItsOwnTopics(t *testing.T) {
	t.Parallel()
	w := startStatefulWorker(t, fk.Start(t))
	w.fetch(0, "orders", "changelog")
	w.g.MarkHandled("changelog", 0, 0)
	w.g.MarkHandled("changelog", 0, 0)
	require.Contains(t, fatalMessage(t, w.g.Only("orders").RequireHandledOnce), "cannot check orders-0")
	w.g.MarkHandled("orders", 0, 0)
	w.g.Only("orders").RequireHandledOnce(t)
	require.Contains(t, fatalMessage(t, w.g.Only("changelog").RequireHandledOnce), "handled more than once")
}

func TestOnlyRejectsTopicsThatTheGroupDoesNotRead(t *testing.T) {
	t.Parallel()
	w := startStatefulWorker(t, fk.Start(t))
	w.fetch(0, "orders")
	w.commit("orders", 2)
	for want, g := range map[string]*fk.Group{
		`Only names no topic`: w.g.Only(),
		`Only names the topic "ordres", which does not exist`:         w.g.Only("orders", "ordres"),
		`Only names the topic "", which does not exist`:               w.g.Only(""),
		`Only names the topic "other", which the group does not read`: w.g.Only("other"),
	} {
		require.EqualValues(t, -1, g.Lag())
		g.RequireNoDoubleOwner(t) // ignores the limit
		texts := []string{
			canceledMessage(t, caughtUp(g)), canceledMessage(t, g.Fetching),
			strings.Join(g.Skipped(), ""), strings.Join(g.UnsafeCommits(), ""),
			fatalMessage(t, func(tb testing.TB) { g.RequireLag(tb, g.Lag()) }),
		}
		for _, assert := range []func(testing.TB){g.RequireNothingSkipped, g.RequireSafeCommits, g.RequireHandled, g.RequireHandledOnce} {
			texts = append(texts, fatalMessage(t, assert))
		}
		for _, text := range texts {
			require.Contains(t, text, want)
		}
	}
}

func TestGroupIsComparable(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	first, second := k.Group("billing"), k.Group("billing")
	require.True(t, *first == *second)
	require.False(t, *first == *second.Only("orders"))
}
