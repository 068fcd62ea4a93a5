package fakekafka_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// startWithReplacedMember starts a group in which the client "two" has replaced "one" as the static
// member "pod-1". The group also has the member "other".
func startWithReplacedMember(t *testing.T, m fakekafka.Member) (*fakekafka.Cluster, *fakekafka.Group) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.ManualClock(startTime), fakekafka.WaitLimit(5*time.Second))
	g := k.Group("billing")
	m.ClientID, m.InstanceID = "one", "pod-1"
	other := m
	other.ClientID, other.InstanceID = "other", ""
	one := k.JoinAll("billing", m, other)[0]
	g.AwaitStable(t, 2)
	if m.Protocol == fakekafka.Consumer {
		require.Equal(t, fakekafka.NoError, one.LeaveForAWhile())
	} else {
		require.NoError(t, one.FallSilent())
	}
	m.ClientID = "two"
	k.Join("billing", m)
	g.AwaitStable(t, 2)
	return k, g
}

// describedClientID returns the client ID that DescribeGroups shows for the static member of a
// classic group.
func describedClientID(t *testing.T, k *fakekafka.Cluster) string {
	req := kmsg.NewPtrDescribeGroupsRequest()
	req.Version, req.Groups = 5, []string{"billing"}
	for _, m := range dialRaw(t, k, "admin").Do(req).(*kmsg.DescribeGroupsResponse).Groups[0].Members {
		if m.InstanceID != nil {
			return m.ClientID
		}
	}
	return ""
}

func TestMemberUsesCurrentClientID(t *testing.T) {
	t.Parallel()
	for kind, m := range memberKinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			k, g := startWithReplacedMember(t, m)
			s, err := g.Member("two").State()
			require.NoError(t, err)
			require.Equal(t, "two", s.ClientID)
			require.Equal(t, "pod-1", s.InstanceID)
			if m.Protocol == fakekafka.Classic {
				require.Equal(t, "one", s.DescribedClientID)
				require.Equal(t, "one", describedClientID(t, k))
			} else {
				require.Equal(t, "two", s.DescribedClientID)
			}
			found := ""
			for p := range int32(2) {
				if owner, _ := g.Owner("orders", p); owner == "two" {
					found = owner
					g.RequireOwner(t, "orders", p, "two")
					g.RequireOwner(t, "orders", p, "pod-1")
					msg := failure(t, func(tb testing.TB) { g.RequireOwner(tb, "orders", p, "one") })
					require.Contains(t, msg, "got: two (instance pod-1) owns it")
					headline, below, _ := strings.Cut(msg, "\n")
					require.NotContains(t, headline, "replaced")
					require.Contains(t, headline, "two (instance pod-1) owns it: Stable, ")
					require.NotContains(t, msg, "no member is named")
					require.Regexp(t, `\n    client "one" has been out of the group since .*; client "two" has replaced it: use the name "two"\n`, below)
					require.Equal(t, 1, strings.Count(msg, "use the name"), msg)
				}
			}
			require.Equal(t, "two", found, "%s", g.Timeline())
			msg := failure(t, func(tb testing.TB) {
				g.RequireAssignment(tb, fakekafka.Assignment{"one": s.Owned, "other": g.Assignment()["other"]})
			})
			require.Regexp(t, `\n    client "one" has been out of the group since .*; client "two" has replaced it: use the name "two"\n`, msg)
			require.Equal(t, 1, strings.Count(msg, "use the name"), msg)
			g.RequireAssignment(t, fakekafka.Assignment{"pod-1": s.Owned, "other": g.Assignment()["other"]})
			require.Contains(t, g.Assignment(), "two")

			require.NoError(t, g.ReloadCoordinator())
			again, err := g.Member("two").State()
			require.NoError(t, err, "the current client survives a reload, although the log has only the first")
			require.Equal(t, s.DescribedClientID, again.DescribedClientID)

			require.NoError(t, g.Member("pod-1").Pause())
			require.NoError(t, k.FastForward(46*time.Second))
			g.AwaitStable(t, 1) // two was paused
			require.NoError(t, g.Member("pod-1").Resume(), "Resume accepts the name given to Pause, even after the member is gone")
			g.AwaitStable(t, 2)
			require.NoError(t, g.Member("two").Evict())
			g.AwaitStable(t, 2)
		})
	}
}

// Each event names the client that the member had at that time.
func TestHistoryKeepsEarlierClientID(t *testing.T) {
	t.Parallel()
	for kind, m := range memberKinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			k, g := startWithReplacedMember(t, m)
			require.NoError(t, g.Member("two").Pause())
			require.NoError(t, k.FastForward(46*time.Second))
			g.AwaitStable(t, 1)
			name := "one"
			for _, e := range g.History() {
				if e.InstanceID != "pod-1" {
					continue
				}
				if e.Kind == groups.EventReplaced {
					name = "two"
				}
				require.Equal(t, name, e.ClientID, "%v\n%s", e, g.Timeline())
			}
			require.Equal(t, "two", name)
			require.Contains(t, g.Timeline(), "paused: pause of two")
		})
	}
}

// A paused client stays paused after it is replaced. The name that paused it also resumes it.
func TestPauseStaysWithReplacedClient(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.ManualClock(startTime))
	g := k.Group("billing")
	m := fakekafka.Member{ClientID: "one", InstanceID: "pod-1", Topics: []string{"orders"}}
	one := k.Join("billing", m)
	g.AwaitStable(t, 1)
	require.NoError(t, g.Member("pod-1").Pause())
	m.ClientID = "two"
	k.Join("billing", m)
	g.AwaitOwner(t, "orders", 0, "two")
	require.NoError(t, one.Err(), "it knows nothing yet")
	require.NoError(t, g.Member("pod-1").Pause(), "pauses the new client")
	require.NoError(t, g.Member("pod-1").Resume(), "resumes both clients")
	require.Error(t, one.Err())
	g.RequireOwner(t, "orders", 0, "two")
	require.NoError(t, g.Member("two").Pause())
	require.NoError(t, g.Member("two").Resume())
}

// The error for an unknown or ambiguous name lists the members and says what to do.
func TestUnknownOrAmbiguousMemberName(t *testing.T) {
	t.Parallel()
	k, g := startWithReplacedMember(t, rangeMember)
	_, err := g.Member("one").State()
	require.ErrorContains(t, err, `has no member "one" by client id, instance id or member id; it has `)
	require.ErrorContains(t, err, `it has other (`)
	require.NotRegexp(t, `[0-9a-f]{12}`, err.Error())
	require.ErrorContains(t, err, `…), two (instance pod-1); client "two" has taken the place of client "one": name it "two"`)

	k.Join("billing", fakekafka.Member{ClientID: "one", Topics: rangeMember.Topics})
	g.AwaitStable(t, 3)
	s, err := g.Member("one").State()
	require.NoError(t, err, "another client can reuse the name")
	require.Empty(t, s.InstanceID)

	k.Join("billing", fakekafka.Member{ClientID: "pod-1", Topics: rangeMember.Topics})
	g.AwaitStable(t, 4)
	_, err = g.Member("pod-1").State()
	require.ErrorContains(t, err, `has 2 members "pod-1": give each client a client.id of its own, or use an instance ID or member ID: `)
	two, _ := g.Member("two").State()
	require.ErrorContains(t, err, two.ID+` (client "two", instance "pod-1")`, "another member has its name")
	for p := range int32(2) {
		if owner, owned := g.Owner("orders", p); owned {
			g.RequireOwner(t, "orders", p, owner)
		}
	}
	g.RequireAssignment(t, g.Assignment())
	require.Contains(t, failure(t, func(tb testing.TB) { g.RequireOwner(tb, "orders", 0, "pod-1") }), `group "billing" has 2 members "pod-1": give each client a client.id of its own, or use an instance ID`)
}

// A consumer group describes a classic static member by its latest client, like any other member.
func TestStaticReplacementInMixedGroup(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 2), fakekafka.ManualClock(startTime))
	g := k.Group("billing")
	m := fakekafka.Member{ClientID: "one", InstanceID: "pod-1", Topics: []string{"orders"}}
	other := k.Join("billing", fakekafka.Member{ClientID: "other", Topics: m.Topics, Protocol: fakekafka.Consumer})
	one := k.Join("billing", m)
	g.AwaitStable(t, 2)
	had := g.Assignment()
	require.NoError(t, one.FallSilent())
	m.ClientID = "two"
	k.Join("billing", m)
	g.AwaitAssignment(t, fakekafka.Assignment{"two": had["one"], "other": had["other"]})
	s, err := g.Member("pod-1").State()
	require.NoError(t, err)
	require.Equal(t, "two", s.ClientID)
	require.Equal(t, "two", s.DescribedClientID)

	// Without its last KIP-848 member the group becomes classic. The remaining member keeps its
	// client.
	require.Equal(t, fakekafka.NoError, other.Leave())
	g.AwaitAssignment(t, fakekafka.Assignment{"two": {"orders": {0, 1}}})
	require.Equal(t, "classic", g.State().Protocol)
	m.ClientID = "three"
	k.Join("billing", m)
	g.AwaitOwner(t, "orders", 0, "three")
	s, err = g.Member("three").State()
	require.NoError(t, err)
	require.Equal(t, "two", s.DescribedClientID)
}
