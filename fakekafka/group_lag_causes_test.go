package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

const (
	skipHint    = "the lag of orders-0 includes skipped records"
	shortHint   = "commits may be one short: in orders-0"
	droppedHint = "no member subscribes to"
	commitHint  = "no commit yet"
)

// requireLagHint requires that a failed wait for the group has the hint, and none of the others.
func requireLagHint(t *testing.T, g *fk.Group, want string) {
	t.Helper()
	text := canceledMessage(t, caughtUp(g))
	require.Contains(t, text, want)
	for _, hint := range []string{skipHint, shortHint, droppedHint, commitHint} {
		if hint != want {
			require.NotContains(t, text, hint)
		}
	}
}

func TestLagNamesItsCause(t *testing.T) {
	t.Parallel()
	fetch := func(m *rawMember, offset int64) {
		req := fetchFrom(0, 0, -1, "orders", 0)
		req.Topics[0].Partitions[0].FetchOffset = offset
		m.Do(req)
	}
	for name, c := range map[string]struct {
		consume func(*fk.Cluster, *rawMember) // the log has three records
		want    string
	}{
		"starts at the end": {func(_ *fk.Cluster, m *rawMember) { fetch(m, 3) }, skipHint},
		"never commits":     {func(_ *fk.Cluster, m *rawMember) { fetch(m, 0) }, commitHint},
		"has committed past a skip": {func(k *fk.Cluster, m *rawMember) {
			fetch(m, 3)
			m.Do(m.commit(3))
			k.Topic("orders").Produce(fk.V("d"))
		}, ""},
		"commits the record's offset": {func(_ *fk.Cluster, m *rawMember) { fetch(m, 0); m.Do(m.commit(2)) }, shortHint},
		"is two records behind":       {func(_ *fk.Cluster, m *rawMember) { fetch(m, 0); m.Do(m.commit(1)) }, ""},
		"has not fetched the record":  {func(_ *fk.Cluster, m *rawMember) { m.Do(m.commit(2)) }, ""},
		"has gone after a short commit": {func(k *fk.Cluster, m *rawMember) {
			fetch(m, 0)
			m.Do(m.commit(2))
			k.Group("billing").Member("worker-1").Evict()
		}, shortHint},
		"is stuck in a later record": {func(k *fk.Cluster, m *rawMember) {
			fetch(m, 0)
			m.Do(m.commit(3))
			k.Topic("orders").Produce(fk.V("d"))
			fetch(m, 3)
			m.Do(m.commit(3))
		}, ""},
		"has its last commit held": {func(k *fk.Cluster, m *rawMember) {
			fetch(m, 0)
			m.Do(m.commit(2))
			hold := k.On(fk.OffsetCommit).Hold()
			m.Send(m.commit(3))
			m.t.Cleanup(func() { hold.Release() })
			hold.Await(m.t)
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, fk.Topic("orders", 1))
			k.Topic("orders").Produce(fk.V("a"), fk.V("b"), fk.V("c"))
			c.consume(k, joinRaw(t, k, "billing", "worker-1"))
			requireLagHint(t, k.Group("billing"), c.want)
		})
	}
}

func TestLagNamesATopicThatARedeployDropped(t *testing.T) {
	eachStrategy(t, func(t *testing.T, _ string, g scriptedGroup) {
		g.k.Topic("refunds").Produce(fk.V("a"), fk.V("b"), fk.V("c"))
		old := g.add("old", "orders", "refunds")
		require.Equal(t, fk.NoError, old.Commit("refunds", 0, 1))
		requireLagHint(t, g.Group, "")
		require.Equal(t, fk.NoError, old.Leave())
		requireLagHint(t, g.Group, "")
		g.add("new", "orders")
		requireLagHint(t, g.Group, droppedHint)
		require.Contains(t, failure(t, func(tb testing.TB) { g.RequireLag(tb, 0) }),
			"no member subscribes to refunds, which counts because the group has committed offsets for it")
	}, fk.Topic("orders", 1), fk.Topic("refunds", 1))
}
