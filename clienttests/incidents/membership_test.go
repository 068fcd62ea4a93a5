//go:build long || e2e

package incidents

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"testing"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// changeBrokers moves the leader to a new address, then to a new broker, and then removes that
// broker. It calls check at the start and after each change.
func (c *cluster) changeBrokers(check func(letter string)) {
	require.NoError(c.t, c.topic.MoveLeader(0, 2))
	check("a")
	require.NoError(c.t, c.Broker(2).RestartAtNewAddress())
	require.NoError(c.t, c.topic.MoveLeader(0, 2))
	check("b")
	added, err := c.AddBroker()
	require.NoError(c.t, err)
	require.NoError(c.t, c.topic.MoveLeader(0, added.ID()))
	check("c")
	require.NoError(c.t, added.Remove())
	check("d")
}

func TestProcessFollowsBrokerChanges(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		app := c.Go("w", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil })
		p := app.Process()
		cl := c.client(kgo.SeedBrokers(p.Addrs()...), kgo.ConsumeTopics("t"), kgo.ConsumerGroup("g"))
		c.changeBrokers(func(letter string) {
			require.NoError(t, c.produce(cl, letter))
			require.NoError(t, c.expect(cl, letter))
			require.NoError(t, cl.CommitUncommittedOffsets(c.ctx))
			require.NoError(t, c.Group("g").MoveCoordinator(c.leader().ID()))
			require.Len(t, p.Addrs(), len(c.Addrs()))
		})
		c.Group("g").RequireCommitted(t, "t", 0, 4)
		c.Group("g").RequireNothingSkipped(t)
		require.Equal(t, c.Requests(fakekafka.Produce).Count(), c.Requests(fakekafka.Produce).From("w").Count())
	})
}

func TestSaramaAndKafkaGoFollowBrokerChanges(t *testing.T) {
	long.Only(t)
	t.Parallel()
	c := start(t)
	p, err := sarama.NewSyncProducer(c.Addrs(), nil)
	require.NoError(t, err)
	defer p.Close()
	r := kafka.NewReader(kafka.ReaderConfig{Brokers: c.Addrs(), Topic: "t"})
	defer r.Close()
	c.changeBrokers(func(letter string) {
		_, _, err := p.SendMessage(&sarama.ProducerMessage{Topic: "t", Value: sarama.StringEncoder(letter)})
		require.NoError(t, err)
		m, err := r.ReadMessage(c.ctx)
		require.NoError(t, err)
		require.Equal(t, letter, string(m.Value))
	})
}

func TestEveryListenerFollowsBrokerChanges(t *testing.T) {
	inBubble(t, func(t *testing.T, c *cluster) {
		configs := func(id int32) (all string) {
			described, err := kadm.NewClient(c.client()).DescribeBrokerConfigs(c.ctx, id)
			require.NoError(t, err)
			for _, config := range described[0].Configs {
				all += config.Key + "=" + config.MaybeValue() + "\n"
			}
			return all
		}
		before := c.Listeners()
		require.Contains(t, configs(3), c.Broker(3).Addr())
		require.NoError(t, c.Broker(3).Kill())
		require.NoError(t, c.Broker(3).RestartAtNewAddress())
		require.Contains(t, configs(3), c.Broker(3).Addr())
		_, err := c.AddBrokerInRack("east")
		require.NoError(t, err)
		require.Contains(t, configs(4), "broker.rack=east")
		require.NoError(t, c.Broker(2).Remove())
		require.Equal(t, []int{1, 3, 4}, c.NodeIDs())
		require.ElementsMatch(t, c.NodeIDs(), c.topic.ISR(0))
		require.ErrorContains(t, c.Broker(2).Start(), "node ids are [1 3 4]")

		for i, l := range c.Listeners() {
			brokers, err := kadm.NewClient(c.client(kgo.SeedBrokers(l.Addrs[2]))).ListBrokers(c.ctx)
			require.NoError(t, err)
			var addrs []string
			for _, b := range brokers {
				addrs = append(addrs, net.JoinHostPort(b.Host, fmt.Sprint(b.Port)))
			}
			require.Equal(t, l.Addrs, addrs)
			for _, old := range before[i].Addrs[1:] {
				_, err := c.DialContext(c.ctx, "tcp", old)
				require.Error(t, err)
			}
		}
	}, fakekafka.Listener("A", fakekafka.ListenerConfig{}), fakekafka.Listener("B", fakekafka.ListenerConfig{}))
}

func TestUnsafeBrokerChangesAreRejected(t *testing.T) {
	c := start(t, fakekafka.InMemoryNetwork(), fakekafka.Advertise("kafka.invalid:19092"))
	leader, followers := c.leader(), c.topic.Followers(0)
	require.ErrorContains(t, leader.RestartAtNewAddress(), "advertises a fixed port")
	require.NoError(t, errors.Join(c.follower(0).DropFromISR(), c.follower(1).DropFromISR()))
	c.seed("a")
	require.ErrorContains(t, leader.Remove(), "no other replica has all its records")
	require.NoError(t, leader.Stop())
	require.ErrorContains(t, leader.Remove(), "no leader to copy from")
	require.NoError(t, errors.Join(leader.Start(), c.Broker(followers[0]).Remove(), c.Broker(followers[1]).Remove()))
	require.ErrorContains(t, leader.Remove(), "no other broker")
	require.Equal(t, "a", c.log())
	c.Close()
	_, err := c.AddBroker()
	require.ErrorContains(t, err, "closed")
}

func TestConcurrentBrokerChanges(t *testing.T) {
	c := start(t, fakekafka.InMemoryNetwork())
	var wg sync.WaitGroup
	for i := range 8 {
		wg.Go(func() {
			b, err := c.AddBroker()
			c.Go(fmt.Sprint("w", i), func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil })
			assert.NoError(t, errors.Join(err, b.RestartAtNewAddress(), c.topic.MoveLeader(0, b.ID()), c.topic.Produce(fakekafka.V("a")), b.Remove()))
		})
	}
	wg.Wait()
	require.ElementsMatch(t, []int{1, 2, 3}, c.topic.ISR(0))
	require.Len(t, c.log(), 8)
}

func TestRestartNeedsEveryBrokerWithAReplica(t *testing.T) {
	dir := fakekafka.DataDir(t.TempDir())
	c := start(t, dir)
	c.seed("a")
	_, err := c.AddBroker()
	require.NoError(t, errors.Join(err, c.Broker(1).Remove()))
	c.Close()
	_, err = fakekafka.New(dir, fakekafka.Brokers(3))
	require.ErrorContains(t, err, "enough brokers to include those IDs")
	c = start(t, dir, fakekafka.Brokers(4))
	require.ElementsMatch(t, []int{2, 3, 4}, c.topic.ISR(0))
	require.Equal(t, "a", c.log())
}
