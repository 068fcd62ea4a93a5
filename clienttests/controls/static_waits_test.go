package controls

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/saramatest"
	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// requireLastsAfterWait waits for a stable group, and requires that no client joins again after that.
func requireLastsAfterWait(t *testing.T, k *fk.Cluster, members int) {
	t.Helper()
	k.Group("g").AwaitStable(t, members)
	joins := k.Requests(fk.JoinGroup).Count()
	time.Sleep(20 * time.Second)
	require.Equal(t, joins, k.Requests(fk.JoinGroup).Count(), k.Group("g").Timeline())
	require.NotContains(t, k.Timeline(), "time limit")
}

func TestAwaitStableWaitsForEachStaticMemberOfARestart(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		a := pollAll(k, "a", 2*time.Second, static("a-0", classic), static("a-1", classic))
		k.Group("g").AwaitStable(t, 2)
		a.Restart()
		requireLastsAfterWait(t, k, 2)
		require.Equal(t, 2, countEvents(k.Group("g"), groups.EventReplaced))
	}, sixOrders)
}

func TestAwaitStableLimitsItsWaitForAStaticMemberThatDoesNotReturn(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		a := k.Go("a", func(ctx context.Context, p *fk.Process) error {
			if p.Incarnation() == 1 {
				go pollUntilDone(ctx, p, static("a-1", classic))
			}
			return pollUntilDone(ctx, p, static("a-0", classic))
		})
		g.AwaitStable(t, 2)
		a.Restart()
		g.AwaitStable(t, 2)
		require.Regexp(t, `time limit.*instance a-1\) belongs to an earlier incarnation`, k.Timeline())
	}, sixOrders)
}

// b joins first, so it leads, and its share is not the one that it computes after its restart.
func TestAwaitStableWaitsForARestartedStaticLeader(t *testing.T) {
	for name, c := range map[string]struct {
		protocol   kgo.Opt
		others     []string
		rebalances bool
	}{
		"cooperative": {cooperative, []string{"a", "c"}, true},
		"alone":       {cooperative, nil, false},
		"range":       {classic, []string{"a", "c"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				slowRevoke := kgo.OnPartitionsRevoked(func(context.Context, *kgo.Client, map[string][]int32) { time.Sleep(2 * time.Second) })
				leader := poll(k, "b", append(static("b", c.protocol), slowRevoke)...)
				g.AwaitStable(t, 1)
				for i, name := range c.others {
					poll(k, name, static(name, c.protocol)...)
					g.AwaitStable(t, i+2)
				}
				before := countEvents(g, groups.EventRebalance)
				// The leader's decision to rejoin races with this request. If it loses, the leader fetches and
				// heartbeats during its slow callback, so that no broker can tell that it will rejoin.
				k.On(fk.OffsetFetch).From("b").Optional().Delay(time.Millisecond)
				leader.Restart()
				if began := time.Now(); !c.rebalances {
					g.AwaitStable(t, 1+len(c.others))
					require.Less(t, time.Since(began), 100*time.Millisecond, "on the bubble's clock")
				}
				requireLastsAfterWait(t, k, 1+len(c.others))
				require.Equal(t, c.rebalances, countEvents(g, groups.EventRebalance) > before)
			}, sixOrders)
		})
	}
}

// An eager leader that rejoins does not fetch, so the wait need not last until its first heartbeat.
func TestAwaitStableEndsWhenARestartedEagerLeaderFetches(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g, sticky := k.Group("g"), kgo.Balancers(kgo.StickyBalancer())
		a := poll(k, "a", static("a", sticky)...)
		g.AwaitStable(t, 1)
		poll(k, "b", append(static("b", sticky), kgo.ConsumeTopics("refunds"))...)
		g.AwaitStable(t, 2)
		a.Restart()
		require.Less(t, timeOf(func() { g.AwaitStable(t, 2) }), time.Second)
		requireLastsAfterWait(t, k, 2)
	}, sixOrders, fk.Topic("refunds", 2))
}

// A held fetch shows as much as one that the broker handles.
func TestAwaitStableEndsWhenTheFetchOfARestartedLeaderIsHeld(t *testing.T) {
	for name, protocol := range map[string]kgo.Opt{"eager": kgo.Balancers(kgo.StickyBalancer()), "cooperative": cooperative} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				a := poll(k, "a", static("a", protocol)...)
				g.AwaitStable(t, 1)
				poll(k, "b", append(static("b", protocol), kgo.ConsumeTopics("refunds"))...)
				g.AwaitStable(t, 2)
				a.Stop()
				hold := k.On(fk.Fetch).From("a").Hold()
				defer hold.Release()
				a.Restart()
				require.Less(t, timeOf(func() { g.AwaitStable(t, 2) }), time.Second)
				requireLastsAfterWait(t, k, 2)
			}, sixOrders, fk.Topic("refunds", 2))
		})
	}
}

// The leader does not fetch, while the test holds the fetches of other clients.
func TestHeldFetchOfAnotherClientSaysNothingAboutARestartedLeader(t *testing.T) {
	for name, c := range map[string]struct{ client, topic string }{
		"with its partitions": {"other", "orders"},
		"with its client ID":  {"a", "refunds"},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g, sticky := k.Group("g"), kgo.Balancers(kgo.StickyBalancer())
				first := connect(t, k, "a", static("a", sticky)...)
				g.AwaitStable(t, 1)
				connect(t, k, "b", append(static("b", sticky), kgo.ConsumeTopics("refunds"))...)
				g.AwaitStable(t, 2)
				first.Close()
				lookup, fetch := k.On(fk.ListOffsets).Topic("orders").From("a").Hold(), k.On(fk.Fetch).From(c.client).Hold()
				defer lookup.Release()
				defer fetch.Release()
				connect(t, k, "a", static("a", sticky)...)
				lookup.Await(t)
				connect(t, k, c.client, kgo.ConsumeTopics(c.topic))
				fetch.Await(t)
				g.AwaitStable(t, 2)
				require.Regexp(t, `time limit.*has restarted as the leader`, k.Timeline())
			}, sixOrders, fk.Topic("refunds", 2))
		})
	}
}

func TestHeldFetchBesideAGroupThatHasAdmittedNobody(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		g.Lockstep()
		poll(k, "a", memberOf("g", classic)...)
		time.Sleep(time.Second)
		fetch := k.On(fk.Fetch).Hold()
		defer fetch.Release()
		connect(t, k, "reader", kgo.ConsumeTopics("orders"))
		fetch.Await(t)
		g.AwaitStable(t, 1)
	}, orders)
}

// The instance starts its second consumer only when the leader has its partitions.
func TestLockstepDelaysNoLeaderThatItsSiblingWaitsFor(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		g.Lockstep()
		a := k.Go("a", func(ctx context.Context, p *fk.Process) error {
			var second sync.WaitGroup
			defer second.Wait()
			start := sync.OnceFunc(func() {
				second.Go(func() { time.Sleep(time.Second); _ = pollUntilDone(ctx, p, static("a-1", cooperative)) })
			})
			assigned := kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { start() })
			return pollUntilDone(ctx, p, append(static("a-0", cooperative), assigned))
		})
		g.AwaitStable(t, 1)
		g.AwaitStable(t, 2)
		a.Restart()
		require.Less(t, timeOf(func() { g.AwaitStable(t, 2) }), 3*time.Second)
		require.Equal(t, 2, countEvents(g, groups.EventReplaced))
	}, sixOrders)
}

func TestLockstepDelaysARestartedLeaderOnlyForItsRunningInstance(t *testing.T) {
	// start runs static members, of which only the first n return after a restart.
	start := func(k *fk.Cluster, name string, n int, ids ...string) *fk.App {
		return k.Go(name, func(ctx context.Context, p *fk.Process) error {
			var members sync.WaitGroup
			for i, id := range ids {
				if p.Incarnation() == 1 || i < n {
					members.Go(func() { _ = pollUntilDone(ctx, p, static(id, cooperative)) })
				}
			}
			members.Wait()
			<-ctx.Done()
			return nil
		})
	}
	replaced := func(g *fk.Group) int {
		time.Sleep(time.Second)
		return countEvents(g, groups.EventReplaced)
	}
	t.Run("another instance", func(t *testing.T) {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g := k.Group("g")
			g.Lockstep()
			a, b := start(k, "a", 1, "a"), start(k, "b", 0, "b")
			g.AwaitStable(t, 2)
			b.Restart()
			a.Restart()
			require.Equal(t, 1, replaced(g))
			b.Stop()
			k.FastForward(2 * longSession) // or a would wait in its join
		}, sixOrders)
	})
	t.Run("stopping", func(t *testing.T) {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			g := k.Group("g")
			g.Lockstep()
			a := start(k, "a", 1, "a-0", "a-1")
			g.AwaitStable(t, 2)
			a.Restart()
			require.Zero(t, replaced(g))
			require.Less(t, timeOf(func() { a.Stop() }), time.Second)
		}, sixOrders)
	})
}

type idleHandler struct{}

func (idleHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (idleHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (idleHandler) ConsumeClaim(s sarama.ConsumerGroupSession, _ sarama.ConsumerGroupClaim) error {
	<-s.Context().Done()
	return nil
}

func staticSarama(ctx context.Context, p *fk.Process) error {
	config := sarama.NewConfig()
	config.Consumer.Group.InstanceId = "a"
	group, err := sarama.NewConsumerGroup(saramatest.Configure(p, "a", config), "g", config)
	if err != nil {
		return err
	}
	for ctx.Err() == nil {
		_ = group.Consume(ctx, []string{"orders"}, idleHandler{}) // an application calls it again after an error
		time.Sleep(100 * time.Millisecond)
	}
	return group.Close()
}

func TestAwaitStableWaitsForAFencedStaticMember(t *testing.T) {
	for name, start := range map[string]func(*fk.Cluster){
		"franz-go": func(k *fk.Cluster) { poll(k, "a", static("a", classic)...) },
		"sarama":   func(k *fk.Cluster) { k.Go("a", staticSarama) },
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				start(k)
				g.AwaitFetching(t)
				g.Member("a").Fence()
				requireLastsAfterWait(t, k, 1)
				require.Equal(t, 1, countEvents(g, groups.EventRejoined))
			}, orders)
		})
	}
}

func TestFencedStaticKIP848MemberIsNamed(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		a := poll(k, "a", static("a", kip848)...)
		g.AwaitFetching(t)
		g.Member("a").Fence()
		time.Sleep(time.Second)
		k.Topic("orders").Produce(fk.V("unread"))
		const cause = "a was fenced, and a static KIP-848 member cannot rejoin"
		require.Contains(t, faketb.FatalMessage(t, func(tb testing.TB) { g.AwaitStable(tb, 1) }), cause)
		require.Contains(t, faketb.FatalMessage(t, func(tb testing.TB) { g.AwaitLag(tb, 0) }), cause)
		a.Restart()
		g.AwaitFetching(t)
	}, orders)
}

// Kafka renews no session for a rejected heartbeat.
func TestFastForwardExpiresAFencedStaticKIP848Member(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("g")
		poll(k, "a", static("a", kip848)...)
		g.AwaitFetching(t)
		g.Member("a").Fence()
		time.Sleep(time.Second)
		k.FastForward(time.Minute)
		require.Equal(t, 1, countEvents(g, groups.EventExpired))
		g.AwaitFetching(t)
	}, orders)
}

// franz-go's Close can return before it has closed the connection of its last fetch.
func TestAwaitFetchingSeesAnUnreadCloseOfAStaticMember(t *testing.T) {
	k := fk.Start(t, orders, fk.MaxFetchWait(0))
	g := k.Group("g")
	for range 20 {
		latest := make(chan net.Conn, 100)
		dial := func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := k.DialContext(ctx, network, addr)
			return &joinSpy{Conn: conn, joins: latest}, err
		}
		cl, err := kgo.NewClient(append(static("a", classic), kgo.SeedBrokers(k.Addrs()...), kgo.ClientID("a"), kgo.Dialer(dial))...)
		require.NoError(t, err)
		group := <-latest
		g.AwaitFetching(t)
		group.Close()
		require.Error(t, g.Fetching(within(t, 0)))
		cl.Close()
	}
}

// joinSpy reports its connection when it carries a JoinGroup request.
type joinSpy struct {
	net.Conn
	joins chan<- net.Conn
}

func (s *joinSpy) Write(frame []byte) (int, error) {
	if key := int16(frame[4])<<8 | int16(frame[5]); key == int16(fk.JoinGroup) {
		s.joins <- s.Conn
	}
	return s.Conn.Write(frame)
}
