package clienttests

import (
	"context"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// In these tests, members join, leave, crash and restart one by one, and the coordinator moves,
// while a producer sends records. No partition may ever have two owners, and every record must
// reach a member.

// lifeKind starts members with one client library and protocol. A topic that begins with ^ is a
// regular expression.
type lifeKind struct {
	name     string
	protocol fakekafka.Protocol
	start    func(addr, group, topic, clientID, instanceID string) (*worker, error)
}

func lifeKinds() []lifeKind {
	return append([]lifeKind{
		{"franz-go cooperative-sticky", fakekafka.Classic, franzLife(kgo.Balancers(kgo.CooperativeStickyBalancer()))},
		{"franz-go KIP-848", fakekafka.Consumer, franzLife(kgo.Balancers(kgo.StickyBalancer()), kgo.ServerSideBalancer())},
	}, confluentLifeKinds()...)
}

func franzLife(opts ...kgo.Opt) func(addr, group, topic, clientID, instanceID string) (*worker, error) {
	return func(addr, group, topic, clientID, instanceID string) (*worker, error) {
		all := append(slices.Clone(opts), kgo.ClientID(clientID))
		if instanceID != "" {
			all = append(all, kgo.InstanceID(instanceID))
		}
		if topic[0] == '^' { // the client finds new topics when it refreshes its metadata
			all = append(all, kgo.ConsumeRegex(), kgo.MetadataMinAge(50*time.Millisecond), kgo.MetadataMaxAge(100*time.Millisecond))
		}
		return franzWorker(all...)(addr, group, topic)
	}
}

// life is the fixture of a lifecycle test: a cluster, a group and the group's members.
type life struct {
	*testing.T
	ctx     context.Context
	kind    lifeKind
	k       *fakekafka.Cluster
	g       *fakekafka.Group
	topic   string
	members map[string]*worker // by client ID
	gone    []*worker
	static  bool
	zombie  string // a member that may commit partitions that it has lost
}

func newLife(t *testing.T, kind lifeKind, topic string) *life {
	if os.Getenv("FAKEKAFKA_BOOTSTRAP") != "" {
		t.Skip("a real broker can't be steered")
	}
	t.Parallel()
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	t.Cleanup(cancel)
	opts := []fakekafka.Option{fakekafka.Brokers(3), fakekafka.Topic("orders-eu", 6), fakekafka.WaitLimit(40 * time.Second)}
	if kind.name == "librdkafka KIP-848" { // at Kafka's intervals, each step would take 5 s
		opts = append(opts, fakekafka.Config("group.consumer.heartbeat.interval.ms", "200"), fakekafka.Config("group.consumer.assignment.interval.ms", "0"))
	}
	k := fakekafka.Start(t, opts...)
	l := &life{T: t, ctx: ctx, kind: kind, k: k, g: k.Group("billing"), topic: topic, members: map[string]*worker{}}
	t.Cleanup(func() {
		for _, w := range l.members {
			_ = w.close()
		}
	})
	return l
}

// join starts members and waits until the group has settled.
func (l *life) join(names ...string) {
	l.Helper()
	for _, name := range names {
		instance := ""
		if l.static {
			instance = "instance-of-" + name
		}
		w, err := l.kind.start(l.k.Bootstrap(), l.g.ID(), l.topic, name, instance)
		require.NoError(l, err)
		l.members[name] = w
	}
	l.settled(len(l.members))
}

// leave closes a member.
func (l *life) leave(name string) {
	l.Helper()
	require.NoError(l, l.members[name].close())
	l.gone = append(l.gone, l.members[name])
	delete(l.members, name)
}

func (l *life) settled(n int) {
	l.Helper()
	l.g.AwaitStable(l, n)
	l.g.AwaitFetching(l)
	l.g.RequireBalanced(l)
}

// during runs a scenario while a producer sends records. It then checks that none was lost.
func (l *life) during(story func()) {
	l.Helper()
	stop := make(chan struct{})
	sent := produceSteadily(l.ctx, l.k.Bootstrap(), "orders-eu", stop)
	story()
	close(stop)
	<-sent.done
	require.NoError(l, sent.err)
	require.NotEmpty(l, sent.values)
	missing := func() (lost []string) {
		for _, v := range sent.values {
			n := 0
			for _, w := range l.gone {
				n += w.received(v)
			}
			for _, w := range l.members {
				n += w.received(v)
			}
			if n == 0 {
				lost = append(lost, v)
			}
		}
		return lost
	}
	ctx, cancel := context.WithTimeout(l.ctx, 20*time.Second)
	defer cancel()
	require.NoError(l, (&env{}).until(ctx, func() error {
		if lost := missing(); len(lost) > 0 {
			return fmt.Errorf("%d of %d records reached nobody: %v", len(lost), len(sent.values), lost)
		}
		return nil
	}), "%s", l.g.Timeline())
	l.g.RequireNoDoubleOwner(l)
	l.g.RequireNothingSkipped(l)
	for _, finding := range l.g.UnsafeCommits() {
		require.NotEmpty(l, l.zombie, "%s\n%s", finding, l.g.Timeline())
		require.Regexp(l, l.zombie+`: committed .* while .* owned it`, finding)
	}
}

func TestGroupLife(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, kind := range lifeKinds() {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			t.Run("scale", func(t *testing.T) { scale(newLife(t, kind, "orders-eu")) })
			t.Run("crash", func(t *testing.T) { crash(newLife(t, kind, "orders-eu")) })
			t.Run("rolling restart", func(t *testing.T) { rollingRestart(newLife(t, kind, "orders-eu")) })
			t.Run("rolling restart of static members", func(t *testing.T) { staticRestart(newLife(t, kind, "orders-eu")) })
			// This client's heartbeat times out after one second. The others wait at least ten.
			if kind.name == "librdkafka KIP-848" {
				t.Run("late answer", func(t *testing.T) { lateAnswer(newLife(t, kind, "orders-eu")) })
			}
			t.Run("regular expression", func(t *testing.T) { regularExpression(newLife(t, kind, "^orders-.*")) })
			t.Run("coordinator", func(t *testing.T) { coordinatorMoves(newLife(t, kind, "orders-eu")) })
		})
	}
}

func scale(l *life) {
	l.during(func() {
		l.join("worker-1")
		l.join("worker-2")
		l.join("worker-3")
		l.g.RequireSticky(l)
		l.leave("worker-2")
		l.settled(2)
		l.join("worker-4", "worker-5")
		l.leave("worker-1")
		l.leave("worker-3")
		l.settled(2)
	})
}

// lateAnswer holds the heartbeat response that revokes a member's partitions until the client times
// out, as can happen on a busy machine. The member must learn of the revocation from its next
// heartbeat, which uses a new connection.
func lateAnswer(l *life) {
	l.during(func() {
		l.join("worker-1")
		require.NoError(l, l.g.Member("worker-1").Pause(fakekafka.GroupTraffic))
		w, err := l.kind.start(l.k.Bootstrap(), l.g.ID(), l.topic, "worker-2", "")
		require.NoError(l, err)
		l.members["worker-2"] = w
		beats := l.k.Requests(fakekafka.ConsumerGroupHeartbeat)
		beats.From("worker-2").AwaitCount(l, 1)
		late := l.k.On(fakekafka.ConsumerGroupHeartbeat).From("worker-1").Times(1).HoldReply()
		require.NoError(l, l.g.Member("worker-1").Resume())
		late.Await(l)
		beats = l.k.Requests(fakekafka.ConsumerGroupHeartbeat).From("worker-1")
		beats.AwaitCount(l, beats.Count()+1)
		late.Release()
		l.settled(2)
	})
}

// crash pauses a member until its session has expired, and then resumes it.
func crash(l *life) {
	// If a commit is the first to fail, cooperative franz-go keeps its partitions until it has
	// rejoined, and then commits them.
	if l.kind.name == "franz-go cooperative-sticky" {
		l.zombie = "worker-2"
	}
	l.during(func() {
		l.join("worker-1", "worker-2", "worker-3")
		require.NoError(l, l.g.Member("worker-2").Pause())
		require.NoError(l, l.k.FastForward(46*time.Second))
		l.settled(2)
		require.NoError(l, l.g.Member("worker-2").Resume())
		l.settled(3)
	})
}

func rollingRestart(l *life) {
	l.during(func() {
		l.join("worker-1", "worker-2", "worker-3")
		for i := range 3 {
			name := fmt.Sprintf("worker-%d", i+1)
			l.leave(name)
			l.settled(2)
			l.join(name)
		}
	})
}

// staticRestart restarts static members one by one. Each must get its partitions back without a
// rebalance.
func staticRestart(l *life) {
	l.static = true
	if l.kind.protocol == fakekafka.Classic {
		// A restarted franz-go leader computes the assignment again and forces a rebalance if its
		// own share differs. The result is the same only if all members joined owning nothing.
		l.g.ExpectMembers(3)
	}
	l.during(func() {
		l.join("worker-1", "worker-2", "worker-3")
		had, epoch := l.g.Assignment(), l.g.State().Epoch
		for i := range 3 {
			name := fmt.Sprintf("worker-%d", i+1)
			l.leave(name)
			l.join(name)
			// A static classic member sends no LeaveGroup, so the broker may see the restart only
			// now.
			l.g.AwaitAssignment(l, had)
		}
		require.Equal(l, epoch, l.g.State().Epoch, "no rebalance\n%s", l.g.Timeline())
	})
}

func regularExpression(l *life) {
	l.during(func() {
		l.join("worker-1", "worker-2")
		require.NoError(l, l.k.Topic("orders-us").Create(4))
		l.g.AwaitOwner(l, "orders-us", 0, l.ownerOf("orders-us", 0))
		l.settled(2)
	})
}

// ownerOf waits until a partition has an owner, and returns that owner.
func (l *life) ownerOf(topic string, partition int32) (owner string) {
	l.Helper()
	require.NoError(l, (&env{}).until(l.ctx, func() error {
		var ok bool
		if owner, ok = l.g.Owner(topic, partition); !ok {
			return fmt.Errorf("nobody owns %s-%d\n%s", topic, partition, l.g.Timeline())
		}
		return nil
	}))
	return owner
}

// coordinatorMoves reloads, moves and restarts the coordinator. The members must keep their epoch.
func coordinatorMoves(l *life) {
	l.during(func() {
		l.join("worker-1", "worker-2", "worker-3")
		had, epoch := l.g.Assignment(), l.g.State().Epoch
		same := func() {
			l.Helper()
			l.settled(3)
			l.g.RequireAssignment(l, had)
			require.Equal(l, epoch, l.g.State().Epoch, "no rebalance\n%s", l.g.Timeline())
		}
		require.NoError(l, l.g.ReloadCoordinator())
		same()
		for b := range 3 {
			require.NoError(l, l.g.MoveCoordinator(b+1))
			same()
		}
		require.NoError(l, l.k.Broker(3).Restart())
		same()
	})
}
