package clienttests

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// sarama and kafka-go hold a mutex while they wait for a response. If a second goroutine wants it,
// the time of a bubble stops. These tests withhold responses from both clients.

// lockingMember counts what the application of a member has seen.
type lockingMember struct{ records, errors atomic.Int32 }

func (*lockingMember) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*lockingMember) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (m *lockingMember) ConsumeClaim(s sarama.ConsumerGroupSession, c sarama.ConsumerGroupClaim) error {
	for record := range c.Messages() {
		m.records.Add(1)
		s.MarkMessage(record, "")
	}
	return nil
}

func startLockingSarama(t *testing.T, k *fakekafka.Cluster, name string) *lockingMember {
	m, config := new(lockingMember), sarama.NewConfig()
	config.Consumer.Offsets.Initial, config.Consumer.Return.Errors = sarama.OffsetOldest, true
	group, err := sarama.NewConsumerGroup(saramatest.Configure(k, name, config), "billing", config)
	require.NoError(t, err)
	go func() {
		for range group.Errors() {
			m.errors.Add(1)
		}
	}()
	untilTestEnds(t, func(ctx context.Context) { _ = group.Consume(ctx, []string{"orders"}, m) }, group.Close)
	return m
}

func startLockingKafkaGo(t *testing.T, k *fakekafka.Cluster, name string) *lockingMember {
	m, config := new(lockingMember), kafka.ReaderConfig{GroupID: "billing", Topic: "orders"}
	kafkagotest.ConfigureReader(k, name, &config)
	r := kafka.NewReader(config)
	untilTestEnds(t, func(ctx context.Context) {
		record, err := r.FetchMessage(ctx)
		if err == nil {
			m.records.Add(1)
			time.Sleep(200 * time.Millisecond) // a test can pause the member before it commits
			err = r.CommitMessages(ctx, record)
		}
		if err != nil {
			m.errors.Add(1)
		}
	}, r.Close)
	return m
}

// lockingPair is a stable group in a bubble, in which w1 and w2 own one partition each.
type lockingPair struct {
	*testing.T
	k  *fakekafka.Cluster
	g  *fakekafka.Group
	w2 *lockingMember
}

func eachLockingClient(t *testing.T, test func(lockingPair)) {
	clients := map[string]func(*testing.T, *fakekafka.Cluster, string) *lockingMember{
		"sarama": startLockingSarama, "kafka-go": startLockingKafkaGo,
	}
	for client, start := range clients {
		for cluster, brokers := range map[string]int{"one broker": 1, "three brokers": 3} {
			t.Run(client+", "+cluster, func(t *testing.T) {
				fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
					g := k.Group("billing")
					g.ExpectMembers(2)
					start(t, k, "w1")
					w2 := start(t, k, "w2")
					g.AwaitStable(t, 2)
					test(lockingPair{t, k, g, w2})
				}, fakekafka.Brokers(brokers), fakekafka.Topic("orders", 2), fakekafka.WaitLimit(time.Minute))
			})
		}
	}
}

// produce writes one record to each partition.
func (p lockingPair) produce() {
	p.k.Topic("orders").Produce(fakekafka.V("a").On(0), fakekafka.V("b").On(1))
}

// expireAndResume lets w1 take over from the paused w2, which then returns.
func (p lockingPair) expireAndResume() {
	p.k.FastForward(46 * time.Second)
	p.g.AwaitStable(p.T, 1)
	p.g.AwaitLag(p.T, 0)
	p.g.Member("w2").Resume()
	p.g.AwaitStable(p.T, 2)
	p.produce()
	p.g.AwaitLag(p.T, 0)
}

func TestBubblePauseOfIdleMember(t *testing.T) {
	eachLockingClient(t, func(p lockingPair) {
		p.g.AwaitFetching(p.T)
		p.g.Member("w2").Pause()
		p.produce()
		time.Sleep(3 * time.Second) // shorter than the timeouts of both clients
		require.Zero(p, p.w2.records.Load())
		require.Zero(p, p.w2.errors.Load())
		p.expireAndResume()
	})
}

func TestBubblePauseBeforeFirstFetch(t *testing.T) {
	eachLockingClient(t, func(p lockingPair) {
		p.g.Member("w2").Pause()
		p.expireAndResume()
	})
}

func TestBubblePauseOfGroupTraffic(t *testing.T) {
	eachLockingClient(t, func(p lockingPair) {
		p.g.AwaitFetching(p.T)
		p.g.Member("w2").Pause(fakekafka.GroupTraffic)
		p.produce()
		time.Sleep(3 * time.Second)
		p.expireAndResume()
	})
}

func TestBubblePauseBeforeCommit(t *testing.T) {
	eachLockingClient(t, func(p lockingPair) {
		p.produce()
		for p.w2.records.Load() == 0 {
			time.Sleep(time.Millisecond)
		}
		p.g.Member("w2").Pause()
		time.Sleep(3 * time.Second)
		p.g.RequireLag(p.T, 1)
		p.expireAndResume()
	})
}

func TestBubblePauseUntilSessionExpires(t *testing.T) {
	eachLockingClient(t, func(p lockingPair) {
		p.g.AwaitFetching(p.T)
		p.g.Member("w2").Pause()
		p.g.AwaitStable(p.T, 1)
	})
}

func TestBubbleHeldCommit(t *testing.T) {
	eachLockingClient(t, func(p lockingPair) {
		hold := p.k.On(fakekafka.OffsetCommit).From("w2").Hold()
		p.produce()
		hold.Await(p.T)
		time.Sleep(2 * time.Second) // heartbeats and fetches are due meanwhile
		p.g.Member("w2").Evict()
		p.g.AwaitStable(p.T, 1)
		hold.Release()
		p.g.AwaitStable(p.T, 2)
		p.g.AwaitLag(p.T, 0)
	})
}
