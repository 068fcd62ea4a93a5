package controls

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// lastTakesAll is a cooperative balancer that gives the first n partitions to the last member.
type lastTakesAll struct {
	kgo.GroupBalancer
	n         int32
	withholds bool // it moves a partition in two rounds, as KIP-429 requires
}

func balancer(n int32, withholds bool) kgo.Opt {
	return kgo.Balancers(lastTakesAll{kgo.CooperativeStickyBalancer(), n, withholds})
}

func (lastTakesAll) ProtocolName() string { return "last" }

func (l lastTakesAll) MemberBalancer(members []kmsg.JoinGroupResponseMember) (kgo.GroupMemberBalancer, map[string]struct{}, error) {
	b, err := kgo.NewConsumerBalancer(l, members)
	return b, b.MemberTopics(), err
}

func (l lastTakesAll) Balance(b *kgo.ConsumerBalancer, _ map[string]int32) kgo.IntoSyncAssignment {
	plan, members := b.NewPlan(), b.Members()
	for p := range l.n {
		plan.AddPartition(&members[len(members)-1], "orders", p)
	}
	if l.withholds {
		plan.AdjustCooperative(b)
	}
	return plan
}

func TestMoveInOneRoundIsOneDoubleOwnerInEitherOrder(t *testing.T) {
	for _, late := range []struct {
		client string
		api    fk.API
	}{{"a", fk.JoinGroup}, {"b", fk.SyncGroup}} {
		for withholds, want := range map[bool]int{false: 1, true: 0} {
			t.Run(fmt.Sprint("late ", late.api, ", two rounds ", withholds), func(t *testing.T) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					g := k.Group("g")
					k.On(late.api).From(late.client).Delay(time.Second)
					for i, id := range []string{"a", "b"} {
						connect(t, k, id, memberOf("g", balancer(1, withholds))...)
						g.AwaitStable(t, i+1)
					}
					g.RequireOwner(t, "orders", 0, "b")
					require.Len(t, g.DoubleOwners(), want)
				}, orders)
			})
		}
	}
}

func TestAwaitBalancedNeedsAnOwnerForEachPartition(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		connect(t, k, "a", memberOf("g", balancer(4, true))...)
		g.AwaitStable(t, 1)
		g.RequireBalanced(t)
		require.Contains(t, faketb.FatalMessage(t, func(tb testing.TB) { g.AwaitBalanced(tb) }), "gives orders 4 5 to no member")
	}, sixOrders)
}

func TestAwaitBalancedWaitsForAStartingInstance(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		poll(k, "a", memberOf("g", cooperative)...)
		g.AwaitBalanced(t)
		poll(k, "b", memberOf("g", cooperative)...)
		g.AwaitBalanced(t, "orders")
		require.Len(t, g.Assignment()["b"]["orders"], 3)
	}, sixOrders)
}

// Kafka's consumer group accepts the former ID of a classic member, and its classic group does not.
func TestEvictedClassicMemberKeepsItsIDHoweverLongItWaits(t *testing.T) {
	for _, wait := range []time.Duration{0, 10 * time.Second} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g := k.Group("g")
			g.Lockstep()
			poll(k, "a", memberOf("g", classic)...)
			g.AwaitStable(t, 1)
			poll(k, "z", memberOf("g", kip848)...)
			g.AwaitStable(t, 2)
			before, _ := g.Member("a").State()
			g.Member("a").Evict()
			g.AwaitStable(t, 1)
			time.Sleep(wait)
			g.AwaitStable(t, 2)
			after, _ := g.Member("a").State()
			require.Equal(t, before.ID, after.ID)
		}, sixOrders)
	}
}

func TestChecksOfAGroupThatOnlyTheTestHasCreated(t *testing.T) {
	for name, use := range map[string]func(*kgo.Client) error{
		"unused": nil,
		"a client has fetched its offsets": func(cl *kgo.Client) error {
			_, err := (&kmsg.OffsetFetchRequest{Group: "g"}).RequestWith(t.Context(), cl)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, orders)
			g := k.Group("g")
			g.SetCommitted("orders", map[int32]int64{0: 0})
			g.ReloadCoordinator()
			if use != nil {
				require.NoError(t, use(connect(t, k, "reader")))
			}
			for _, check := range []func(testing.TB){
				g.RequireNothingSkipped, g.RequireSafeCommits, g.RequireHandled, g.RequireHandledOnce, g.RequireNoDoubleOwner, g.RequireSticky,
			} {
				if use == nil {
					require.Contains(t, faketb.FatalMessage(t, check), "no client has used it")
				} else {
					check(t)
				}
			}
		})
	}
}
