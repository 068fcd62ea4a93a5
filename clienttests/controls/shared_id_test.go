package controls

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

var protocols = map[string]kgo.Opt{"classic": classic, "KIP-848": kip848}

// twoWithOneID starts two members with franz-go's default client ID, and returns the owner of orders-0.
func twoWithOneID(t *testing.T, k *fk.Cluster, protocol kgo.Opt) (owner string) {
	for i := range 2 {
		connect(t, k, "kgo", append(memberOf(k.Name("g"), protocol), kgo.ConsumeTopics(k.Name("orders")))...)
		k.Group("g").AwaitStable(t, i+1)
	}
	owner, _ = k.Group("g").Owner("orders", 0)
	return owner
}

func TestPauseRefusesToBlockAnotherMember(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		failure := faketb.Run(t, func(tb testing.TB) {
			scope := k.Scope(tb, orders)
			_ = scope.Group("g").Member(twoWithOneID(t, scope, classic)).Pause()
			require.Empty(t, k.PausedClients())
		})
		require.Regexp(t, `another member has the client ID "kgo".*its own client.id.*Go or Exec.*Pause\(GroupTraffic\)`, failure)
	})
}

func TestGroupTrafficBlocksOneMemberOfASharedID(t *testing.T) {
	for name, protocol := range protocols {
		for _, inScope := range []bool{false, true} {
			t.Run(name, func(t *testing.T) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					if inScope {
						k = k.Scope(t, orders)
					}
					g, hung := k.Group("g"), twoWithOneID(t, k, protocol)
					g.Member(hung).Pause(fk.GroupTraffic)
					require.Equal(t, []string{"kgo"}, k.PausedClients())
					time.Sleep(50 * time.Second) // the client reconnects, and its session ends
					g.AwaitStable(t, 1)
					require.NotEqual(t, hung, g.State().Members[0].ID)
					require.Equal(t, map[string][]int32{k.Name("orders"): {0}}, g.State().Members[0].Owned)

					g.Member(hung).Resume()
					require.NoError(t, g.Stable(within(t, time.Minute), 2))
				}, orders)
			})
		}
	}
}

func TestResumeEndsThePauseOfOneMember(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		twoWithOneID(t, k, classic)
		g := k.Group("g")
		members := g.State().Members
		for _, m := range members {
			g.Member(m.ID).Pause(fk.GroupTraffic)
		}
		g.Member(members[1].ID).Resume()
		k.FastForward(46 * time.Second)
		g.AwaitStable(t, 1)
		require.Equal(t, members[1].ID, g.State().Members[0].ID)
	}, orders)
}

func TestResumeByClientIDAfterThePausedMemberHasExpired(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		g.Member(twoWithOneID(t, k, classic)).Pause(fk.GroupTraffic)
		k.FastForward(time.Minute)
		g.AwaitStable(t, 1)
		require.NoError(t, g.Member("kgo").Resume())
		require.Empty(t, k.PausedClients())
	}, orders)
}
