package fakekafka_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// forEachNameOfAClient runs a test with both forms of the name of each kind of client. dial connects
// that client of a scope.
func forEachNameOfAClient(t *testing.T, test func(t *testing.T, shared, s *fk.Cluster, name string, dial func(*fk.Cluster) *raw)) {
	t.Parallel()
	for _, kind := range []string{"process", "ID from Name", "plain ID", "long ID from Name"} {
		for _, form := range []string{"short", "full"} {
			t.Run(kind+"/"+form, func(t *testing.T) {
				fk.Bubble(t, func(t *testing.T, shared *fk.Cluster) {
					short := "api"
					if kind == "long ID from Name" {
						short = strings.Repeat(short, 100)
					}
					dial := func(s *fk.Cluster) *raw {
						switch kind {
						case "process":
							return dialBroker(t, s, "default", s.Go(short, runUntilStopped).Process().Bootstrap())
						case "plain ID":
							return dialRaw(t, s, short)
						}
						return dialRaw(t, s, s.Name(short))
					}
					s := shared.Scope(t, fk.Topic("o", 1))
					test(t, shared, s, map[string]string{"short": short, "full": s.Name(short)}[form], dial)
				})
			})
		}
	}
}

func TestScopeSelectsRequestsByEitherName(t *testing.T) {
	forEachNameOfAClient(t, func(t *testing.T, shared, s *fk.Cluster, name string, dial func(*fk.Cluster) *raw) {
		other := shared.Scope(t, fk.Topic("o", 1))
		rule := s.On(fk.AnyAPI).From(name).Observe(func(*fk.Call) {})
		mine, theirs := dial(s), dial(other)
		theirs.Do(&kmsg.ApiVersionsRequest{})
		theirs.Do(produceTo(t, other.Name("o"), 0))
		dialRaw(t, s, s.Name("second")).Do(produceTo(t, s.Name("o"), 0))
		mine.Do(produceTo(t, s.Name("o"), 0))

		require.Equal(t, 1, rule.Count())
		require.Equal(t, 1, s.Requests(fk.AnyAPI).From(name).Count())
		require.Len(t, s.Requests(fk.AnyAPI).From(name).List(), 1)
		require.NotContains(t, timeoutMessage(t, func(ctx context.Context) error {
			return s.Requests(fk.Fetch).From(name).Counted(ctx, 1)
		}), "has sent nothing")
		require.Equal(t, 1, s.DropConnections(name))
		require.Empty(t, mine.AwaitClosed())
		theirs.Do(&kmsg.ApiVersionsRequest{})
	})
}

func TestScopeSelectsMembersByEitherName(t *testing.T) {
	forEachNameOfAClient(t, func(t *testing.T, _, s *fk.Cluster, name string, dial func(*fk.Cluster) *raw) {
		g, member := s.Group("g"), &tenant{Cluster: s, client: dial(s)}
		g.Lockstep()
		s.Join("g", fk.Member{ClientID: "a", Protocol: fk.Consumer, Topics: []string{"o"}})
		member.client.Do(findGroup(g.ID()))
		member.client.Do(member.heartbeat(0))
		g.Admit(name)
		g.ExpectMembers(1)
		member.client.Do(member.heartbeat(0))

		g.AwaitOwner(t, "o", 0, name)
		g.RequireAssignment(t, fk.Assignment{name: {"o": {0}}})
		state, err := g.Member(name).State()
		require.NoError(t, err)
		require.Equal(t, "id", state.ID)
		require.Contains(t, failure(t, func(tb testing.TB) { g.RequireLeft(tb, name) }), "it still has 1 member")
		member.client.Do(member.heartbeat(-1))
		g.RequireLeft(t, name)
	})
}

func TestRuleOfAScriptedMemberAcceptsItsShortName(t *testing.T) {
	t.Parallel()
	s := fk.Start(t).Scope(t, fk.Topic("o", 1))
	rule := s.On(fk.ConsumerGroupHeartbeat).From("member-1").Observe(func(*fk.Call) {})
	s.Join("g", fk.Member{Protocol: fk.Consumer, Topics: []string{"o"}})
	require.NotZero(t, rule.Count())
}

func TestScopeDoesNotWarnAboutEitherName(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	shared := fk.Start(t, fk.Logger(slog.New(slog.NewTextHandler(&log, nil))))
	tb := faketb.New(t)
	s := shared.Scope(tb)
	dialBroker(t, s, "default", s.Go("job", runUntilStopped).Process().Bootstrap()).Do(&kmsg.ApiVersionsRequest{})
	require.Equal(t, 1, s.DropConnections("job"))
	for _, name := range []string{"job", s.Name("job")} {
		require.Zero(t, s.DropConnections(name))
		s.Broker(1).Isolate(name)
		s.Broker(1).Heal()
	}
	s.DropConnections("absent")
	require.Regexp(t, `^[^\n]*"absent"\) did nothing.*correct the name, or remove the call\s*$`, tb.End())
	shared.Close() // flushes the log
	require.Equal(t, 1, strings.Count(log.String(), "did nothing"), log.String())
	require.Contains(t, log.String(), "absent")
}

// A request that names the topics of all scopes meets the rules of its sender's scope, and those of
// the scopes around and inside it.
func TestRuleLeavesTheClientsOfOtherScopesAlone(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	outer := k.Scope(t, fk.Topic("o", 1))
	own := outer.Scope(t, fk.Topic("o", 1))
	inner, sibling := own.Scope(t, fk.Topic("o", 1)), outer.Scope(t, fk.Topic("o", 1))
	req, want := metadataRequest(), map[*fk.FaultRule]int{}
	for s, n := range map[*fk.Cluster]int{outer: 2, own: 2, inner: 2, sibling: 0} {
		req.Topics = append(req.Topics, metadataOf(s.Name("o")).Topics...)
		want[s.On(fk.Metadata).Optional().Observe(func(*fk.Call) {})] = n
	}
	process := dialBroker(t, k, "default", own.Go("job", runUntilStopped).Process().Bootstrap())
	for _, c := range []*raw{process, dialRaw(t, k, own.Name("api"))} {
		c.Do(req)
		c.Do(&kmsg.OffsetFetchRequest{Version: 2, Group: sibling.Name("g")})
		c.Close()
	}
	for rule, n := range want {
		require.Equal(t, n, rule.Count())
	}
	require.Zero(t, sibling.Requests(fk.AnyAPI).Count())
	require.Equal(t, 4, own.Requests(fk.AnyAPI).Count())
}

func TestScopeSeesAnotherScopesClientThatUsesItsTopicOrGroup(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	own, other := k.Scope(t, fk.Topic("orders", 1)), k.Scope(t)
	own.On(fk.Produce).Times(1).Fail(fk.NotEnoughReplicas)
	c := dialRaw(t, k, other.Name("api"))
	require.Equal(t, codes{0: fk.NotEnoughReplicas}, producedCodes(c.Do(produceTo(t, own.Name("orders"), 0))))
	c.Do((&rawMember{group: own.Name("g"), generation: -1}).commit(1))
	require.Equal(t, 1, own.Requests(fk.OffsetCommit).Group("g").Count())
}
