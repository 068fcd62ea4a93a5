package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// Kafka's response to such an error has the session ID 0, and it rejects each repeat of the request.
func TestInjectedErrorOfAFetchSessionIsFinal(t *testing.T) {
	t.Parallel()
	for code, repeated := range map[fk.ErrorCode]fk.ErrorCode{
		fk.InvalidFetchSessionEpoch: fk.InvalidFetchSessionEpoch,
		fk.FetchSessionIDNotFound:   fk.FetchSessionIDNotFound,
		fk.FetchSessionTopicIDError: fk.FetchSessionIDNotFound,
	} {
		k := startRaw(t)
		c, rule := dialRaw(t, k, "c"), k.On(fk.Fetch).Times(1).Fail(code)
		id := c.openSession("orders", 0)
		require.Zero(t, rule.Count(), "a full fetch cannot get %s", code)
		for _, want := range []fk.ErrorCode{code, repeated, repeated} {
			resp := c.Do(fetchFrom(0, id, 1, "orders")).(*kmsg.FetchResponse)
			require.Equal(t, want, fk.ErrorCode(resp.ErrorCode))
			require.Zero(t, resp.SessionID)
		}
		stats := k.FetchSessions().Stats().Clients["c"]
		require.EqualValues(t, 3, stats.NotFound+stats.InvalidEpoch+stats.TopicIDMismatch)
		require.Zero(t, c.Do(fetchFrom(0, c.openSession("orders", 0), 1, "orders")).(*kmsg.FetchResponse).ErrorCode)
	}
}

func TestInjectedErrorOfAShareSessionIsFinal(t *testing.T) {
	t.Parallel()
	for _, code := range []fk.ErrorCode{fk.InvalidShareSessionEpoch, fk.ShareSessionNotFound} {
		k := startRaw(t)
		c := dialRaw(t, k, "c")
		k.On(fk.ShareFetch).Times(1).Fail(code)
		for i, step := range []struct {
			epoch int32
			want  fk.ErrorCode
		}{{0, 0}, {1, code}, {1, code}, {0, 0}, {1, 0}} {
			resp := c.Do(&kmsg.ShareFetchRequest{Version: 1, GroupID: new("g"), MemberID: new("m"), ShareSessionEpoch: step.epoch})
			require.Equal(t, step.want, fk.ErrorCode(resp.(*kmsg.ShareFetchResponse).ErrorCode), "request %d", i)
		}
	}
}

func TestSessionErrorForAClientWithoutSessionsNeedsForced(t *testing.T) {
	t.Parallel()
	run := func(on func(*fk.Cluster) *fk.FaultRule) (failures string, code int16) {
		failures = faketb.Run(t, func(tb testing.TB) {
			k := fk.Start(tb, fk.Topic("orders", 1))
			on(k).Fail(fk.FetchSessionIDNotFound)
			code = dialRaw(t, k, "c").Do(fetchFrom(0, 0, -1, "orders", 0)).(*kmsg.FetchResponse).ErrorCode
		})
		return failures, code
	}
	failures, code := run(func(k *fk.Cluster) *fk.FaultRule { return k.On(fk.Fetch) })
	require.Contains(t, failures, "only to a request that continues a session")
	require.Zero(t, code)
	failures, code = run(func(k *fk.Cluster) *fk.FaultRule { return k.On(fk.Fetch).Forced() })
	require.Empty(t, failures)
	require.EqualValues(t, fk.FetchSessionIDNotFound, code)
}

func TestRuleSelectsTheFetchOfAnEvictedSession(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	scope := k.Scope(t, fk.Topic("orders", 1), fk.Topic("refunds", 1))
	c := dialRaw(t, k, "c")
	id := c.openSession(scope.Name("orders"), 0)
	scope.FetchSessions().EvictAll()
	observe := func(rule *fk.FaultRule) *fk.FaultRule { return rule.Optional().Observe(func(*fk.Call) {}) }
	ofScope, ofTopic, ofOther := observe(scope.On(fk.Fetch)), observe(scope.On(fk.Fetch).Topic("orders")), observe(scope.On(fk.Fetch).Topic("refunds"))
	require.EqualValues(t, fk.FetchSessionIDNotFound, c.Do(fetchFrom(0, id, 1, "")).(*kmsg.FetchResponse).ErrorCode)
	require.Equal(t, []int{1, 1, 0}, []int{ofScope.Count(), ofTopic.Count(), ofOther.Count()})
}
