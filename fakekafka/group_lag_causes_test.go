package fakekafka_test

import (
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestLagFailureNamesItsCause(t *testing.T) {
	file := newFailureFile(t)
	const shortHint = "commits may be one short"
	fetch := func(m *rawMember, offset int64) {
		req := fetchFrom(0, 0, -1, "orders", 0)
		req.Topics[0].Partitions[0].FetchOffset = offset
		m.Do(req)
	}
	for name, c := range map[string]struct {
		consume func(*fk.Cluster, *rawMember) // the log has three records
		want    string
	}{
		"starts at the end": {func(_ *fk.Cluster, m *rawMember) { fetchOffsets(m); fetch(m, 3) }, "includes skipped records"},
		"never commits":     {func(_ *fk.Cluster, m *rawMember) { fetch(m, 0) }, "no commit yet"},
		"has committed past a skip": {func(k *fk.Cluster, m *rawMember) {
			fetch(m, 3)
			m.Do(m.commit(3))
			k.Topic("orders").Produce(fk.V("d"))
		}, "has not fetched"},
		"commits the record's offset": {func(_ *fk.Cluster, m *rawMember) { fetch(m, 0); m.Do(m.commit(2)) }, shortHint},
		"is two records behind":       {func(_ *fk.Cluster, m *rawMember) { fetch(m, 0); m.Do(m.commit(1)) }, "not committed 2 records"},
		"has not fetched the record":  {func(_ *fk.Cluster, m *rawMember) { m.Do(m.commit(2)) }, "has not fetched"},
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
		}, "not committed 1 record"},
		"has its last commit held": {func(k *fk.Cluster, m *rawMember) {
			fetch(m, 0)
			m.Do(m.commit(2))
			hold := k.On(fk.OffsetCommit).Hold()
			m.Send(m.commit(3))
			m.t.Cleanup(func() { hold.Release() })
			hold.Await(m.t)
		}, "holds OffsetCommit"},
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				k.Topic("orders").Produce(fk.V("a"), fk.V("b"), fk.V("c"))
				c.consume(k, joinRaw(t, k, "billing", "worker-1"))
				f.canceled(path.Base(t.Name()), c.want, caughtUp(k.Group("billing")))
			}, fk.Topic("orders", 1))
		})
	}
}

func TestLagFailureNamesATopicThatARedeployDropped(t *testing.T) {
	file := newFailureFile(t)
	for name, m := range strategies {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				g := scriptedGroup{k.Group("billing"), t, k, m}
				g.k.Topic("refunds").Produce(fk.V("a"), fk.V("b"), fk.V("c"))
				old := g.add("old", "orders", "refunds")
				require.Equal(t, fk.NoError, old.Commit("refunds", 0, 1))
				f.canceled("subscribed", "owned by old", caughtUp(g.Group))
				require.Equal(t, fk.NoError, old.Leave())
				f.canceled("no-member/"+protocolOf(m), `"old" has been out of the group`, caughtUp(g.Group))
				g.add("new", "orders")
				const dropped = "no member subscribes to refunds"
				f.canceled("dropped", dropped, caughtUp(g.Group))
				f.assertion("require-dropped", dropped, func(tb testing.TB) { g.RequireLag(tb, 0) })
			}, fk.Topic("orders", 1), fk.Topic("refunds", 1))
		})
	}
}
