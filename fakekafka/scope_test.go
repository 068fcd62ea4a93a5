package fakekafka_test

import (
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestParallelScopesUseTheSameShortNames(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	for range 8 {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			s := k.Scope(t, fk.Topic("o", 1))
			require.NoError(t, s.Topic("o").Produce(fk.V(t.Name())))
			member, g := s.Join("g", fk.Member{ClientID: "m", Topics: []string{"o"}}), s.Group("g")
			g.AwaitAssignment(t, fk.Assignment{"m": {"o": {0}}})
			g.RequireOwner(t, "o", 0, "m")
			member.Commit("o", 0, 1)
			g.RequireCommitted(t, "o", 0, 1)
			s.AwaitIdle(t)
			s.Topic(s.Name("o")).RequireRecords(t, fk.InOrder(fk.V(t.Name())))
			s.Topic("o").RequireNoMore(t)
		})
	}
}

func TestScopedRulesMatchOnlyTheirScope(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	mine, other := k.Scope(t, fk.Topic("o", 1)), k.Scope(t, fk.Topic("o", 1))
	rule := mine.On(fk.AnyAPI).Before(func(*fk.Call) {})
	send := func(s *fk.Cluster) {
		c := dialRaw(t, k, "same")
		c.Do(produceTo(t, s.Name("o"), 0))
		session := c.Do(fetchFrom(0, 0, 0, s.Name("o"), 0)).(*kmsg.FetchResponse).SessionID
		incremental := fetchFrom(0, session, 1, "")
		incremental.Topics = nil
		c.Do(incremental)
		c.Do(&kmsg.HeartbeatRequest{Group: s.Name("g")})
		c.Do(&kmsg.EndTxnRequest{TransactionalID: s.Name("x")})
		dialRaw(t, k, s.Name("client")).Do(&kmsg.ApiVersionsRequest{})
	}
	send(other)
	require.Zero(t, rule.Count())
	send(mine)
	require.Equal(t, 6, rule.Count())
}

func TestScopeKeepsItsFailuresAndCleansUp(t *testing.T) {
	t.Parallel()
	k, rec := fk.Start(t), faketb.New(t)
	s, other := k.Scope(rec, fk.Topic("o", 1)), k.Scope(t, fk.Topic("o", 1))
	for _, scope := range []*fk.Cluster{s, other} {
		scope.Join("g", fk.Member{Topics: []string{"o"}})
		scope.Group("g").AwaitStable(t, 1)
		require.NoError(t, scope.Group("g").Member(scope.Name("member-1")).Pause())
	}
	panics := s.On(fk.Produce).Observe(func(*fk.Call) { panic("boom") })
	s.On(fk.Produce).Before(func(*fk.Call) { runtime.Goexit() })
	s.On(fk.Fetch).Drop()
	client := dialRaw(t, k, "c")
	client.Do(produceTo(t, s.Name("o"), 0))
	other.AwaitIdle(t) // although the group of s has lag
	require.Contains(t, timeoutMessage(t, s.Idle), "a lag of 1")
	require.NotContains(t, s.Timeline(), other.Name("g"))
	s.Join("h", fk.Member{ClientID: "common", Topics: []string{"o"}})
	s.Group("h").AwaitStable(t, 1)
	require.ErrorContains(t, s.Group("h").Member("common").Pause(), "in all scopes")
	s.Close()

	failures := rec.End()
	for _, want := range []string{"panicked: boom", "ended its goroutine", "On(Fetch).Drop() never acted", "in all scopes"} {
		require.Contains(t, failures, want)
	}
	require.Zero(t, k.Topic(s.Name("o")).Partitions())
	require.Empty(t, k.Group(s.Name("g")).State().Members)
	client.Do(produceTo(t, s.Name("o"), 0))
	require.Equal(t, 1, panics.Count())
	require.Equal(t, 1, other.Topic("o").Partitions())
	require.NoError(t, other.Group("g").Member(other.Name("member-1")).Resume(), "the other scope's pause continues")
}

func TestScopeRejectsClusterOptions(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	require.Contains(t, fatalMessage(t, func(tb testing.TB) { k.Scope(tb, fk.Brokers(3)) }), "only the options Topic, Partitioner, WaitLimit, RestartOnError and NoProcessErrors")
}

func TestPrefixIsWhatNameAdds(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	require.Empty(t, k.Prefix())
	outer := k.Scope(t)
	prefixes := map[string]bool{"": true}
	for _, s := range []*fk.Cluster{outer, outer.Scope(t), k.Scope(t)} {
		require.NotContains(t, prefixes, s.Prefix())
		prefixes[s.Prefix()] = true
		require.Equal(t, s.Name("orders"), s.Prefix()+"orders")
		require.Empty(t, s.Name(""))
	}
}
