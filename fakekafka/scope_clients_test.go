package fakekafka_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// tenant is a scope with one client, which is a member of its group "g" and has a fetch session.
// The clients of all tenants have the same name.
type tenant struct {
	*fk.Cluster
	failures *faketb.TB
	app      *fk.App
	client   *raw
	session  int32
}

const tenantClient = "worker"

func newTenant(t *testing.T, k *fk.Cluster, supervised bool, opts ...fk.Option) *tenant {
	s := &tenant{failures: faketb.New(t)}
	s.Cluster = k.Scope(s.failures, append(opts, fk.Topic("o", 1))...)
	t.Cleanup(func() { require.Empty(t, s.failures.End()) })
	if supervised {
		s.app = s.Go(tenantClient, func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil })
		s.client = dialBroker(t, k, "default", s.app.Process().Bootstrap())
	} else {
		s.client = dialRaw(t, k, tenantClient)
	}
	s.client.Do(&kmsg.ApiVersionsRequest{})
	s.client.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: s.Name("g")})
	require.Zero(t, s.client.Do(s.heartbeat(0)).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	s.session = s.client.openSession(s.Name("o"), 0)
	return s
}

func (s *tenant) heartbeat(epoch int32) kmsg.Request {
	req := versioned(kmsg.NewPtrConsumerGroupHeartbeatRequest(), 1)
	req.Group, req.MemberID, req.MemberEpoch, req.RebalanceTimeoutMillis = s.Name("g"), "id", epoch, 60000
	req.SubscribedTopicNames, req.Topics = []string{s.Name("o")}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	return req
}

// requireServed fails if the client is blocked or disconnected.
func (s *tenant) requireServed() { s.client.Do(&kmsg.ApiVersionsRequest{}) }

// requireBlocked sends a request, and returns a function that receives its response.
func (s *tenant) requireBlocked(t *testing.T) (receive func()) {
	req := &kmsg.ListGroupsRequest{}
	s.client.Send(req)
	awaitBacklog(t, s.Cluster, "ListGroups")
	return func() {
		_, err := s.client.TryReceive(req)
		require.NoError(t, err)
	}
}

func twoTenants(t *testing.T, supervised bool, opts ...fk.Option) (mine, other *tenant) {
	k := fk.Start(t, append(opts, fk.ManualClock(startTime))...)
	return newTenant(t, k, supervised), newTenant(t, k, supervised)
}

func TestScopesWithTheSameClientName(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(t *testing.T, mine, other *tenant){
		"DropConnections": func(t *testing.T, mine, other *tenant) {
			require.Equal(t, 1, mine.DropConnections(tenantClient))
			mine.client.requireDisconnect(&kmsg.ApiVersionsRequest{})
			other.requireServed()
		},
		"Requests": func(t *testing.T, mine, other *tenant) {
			other.requireServed()
			mine.client.Do(fetchFrom(0, mine.session, 1, ""))
			require.Equal(t, 1, mine.Requests(fk.ApiVersions).Count())
			require.Equal(t, 2, mine.Requests(fk.Fetch).From(tenantClient).Count())
			require.Equal(t, 2, other.Requests(fk.ApiVersions).From(tenantClient).Count())
			require.Len(t, other.Requests(fk.Fetch).List(), 1)
		},
		"From": func(t *testing.T, mine, other *tenant) {
			rule := mine.On(fk.Produce).From(tenantClient).Fail(fk.NotLeaderOrFollower)
			require.Equal(t, fk.NoError, producedCodes(other.client.Do(produceTo(t, other.Name("o"), 0)))[0])
			require.Equal(t, fk.NotLeaderOrFollower, producedCodes(mine.client.Do(produceTo(t, mine.Name("o"), 0)))[0])
			require.Equal(t, 1, rule.Count())
		},
		"FetchSessions": func(t *testing.T, mine, other *tenant) {
			require.Error(t, mine.FetchSessions().Evict(other.session))
			require.Contains(t, mine.failures.TakeErrors(), "there is no fetch session")
			require.Len(t, mine.FetchSessions().List(), 1)
			require.Equal(t, 1, mine.FetchSessions().EvictAll())
			require.Equal(t, other.session, other.FetchSessions().List()[0].ID)
			other.client.openSession(other.Name("o"), 0)
			require.ErrorContains(t, checkNow(mine.FetchSessions().Reopened), "has not replaced")
			require.ErrorContains(t, checkNow(other.FetchSessions().Reopened), "no session was evicted")
			mine.client.openSession(mine.Name("o"), 0)
			mine.FetchSessions().AwaitReopened(t)
		},
		"Evict": func(t *testing.T, mine, other *tenant) {
			mine.Group("g").Member(tenantClient).Evict()
			require.Empty(t, mine.Group("g").State().Members)
			other.Group("g").RequireOwner(t, "o", 0, tenantClient)
		},
		"Transaction": func(t *testing.T, mine, other *tenant) {
			for _, s := range []*tenant{mine, other} {
				s.client.transaction(s.Name("x")).add(s.Name("o"), 0)
			}
			mine.Transaction("x").Abort()
			mine.Transaction("x").AwaitState(t, "CompleteAbort")
			require.Equal(t, "Ongoing", other.Transaction("x").State().State)
		},
		"Regex": func(t *testing.T, mine, other *tenant) {
			for _, regex := range []string{".*", "^o$", "x|o", mine.Name("o")} {
				m := mine.Join("h", fk.Member{Protocol: fk.Consumer, Regex: regex})
				m.AwaitOwned(t, map[string][]int32{"o": {0}})
				m.Leave()
			}
		},
	} {
		for kind, supervised := range map[string]bool{"client": false, "process": true} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				mine, other := twoTenants(t, supervised)
				test(t, mine, other)
			})
		}
	}
}

func TestScopePausesItsOwnProcess(t *testing.T) {
	t.Parallel()
	// The members send one heartbeat. At the short interval, the next would be overdue after 400 ms.
	mine, other := twoTenants(t, true, fk.Config("group.consumer.heartbeat.interval.ms", "15000"))
	require.NoError(t, mine.Group("g").Member(tenantClient).Pause())
	receive := mine.requireBlocked(t)
	other.requireServed()
	require.Equal(t, []string{tenantClient}, mine.PausedClients())
	require.Empty(t, other.PausedClients())
	require.Contains(t, mine.Group("g").Timeline(), "paused")
	require.NotContains(t, other.Timeline()+other.Group("g").Timeline(), "paused")
	require.NotContains(t, checkNow(other.Group("g").Hold(fk.Leave).Reached).Error(), "pause")

	mine.FastForward(time.Minute)
	require.Empty(t, mine.Group("g").State().Members)
	require.Len(t, other.Group("g").State().Members, 1)

	require.Error(t, other.Group("g").Member(tenantClient).Resume())
	require.Contains(t, other.failures.TakeErrors(), "is not paused")
	other.ReleaseAll()
	other.app.Restart()
	require.Len(t, mine.PausedClients(), 1)
	require.NoError(t, mine.Group("g").Member(tenantClient).Resume())
	receive()
}

func TestScopeIsolatesItsOwnProcess(t *testing.T) {
	t.Parallel()
	mine, other := twoTenants(t, true)
	require.NoError(t, mine.Broker(1).Isolate(tenantClient))
	receive := mine.requireBlocked(t)
	other.requireServed()
	require.NoError(t, other.Broker(1).Isolate(tenantClient))
	other.requireBlocked(t)
	require.NoError(t, other.Broker(1).Heal())
	require.NoError(t, mine.Broker(1).Heal(), "the other scope has healed this one")
	receive()

	require.Error(t, mine.Broker(1).Isolate("default"))
	require.Contains(t, mine.failures.TakeErrors(), "in all scopes")
}

func TestScopeControlsItsOwnProcess(t *testing.T) {
	t.Parallel()
	mine, other := twoTenants(t, true)
	rule := mine.On(fk.ApiVersions).From(tenantClient).Before(func(*fk.Call) {})
	mine.requireServed()
	other.requireServed()
	require.Equal(t, 1, rule.Count(), "a request of the process needs no scoped name")

	for _, s := range []*tenant{mine, other} {
		s.client.transaction(s.Name("x")).add(s.Name("o"), 0)
	}
	mine.app.Crash()
	mine.app.Process().Expire()
	require.Empty(t, mine.Group("g").State().Members)
	mine.Transaction("x").AwaitState(t, "CompleteAbort")
	other.requireServed()
	other.Group("g").RequireOwner(t, "o", 0, tenantClient)
	require.Equal(t, "Ongoing", other.Transaction("x").State().State)
}
