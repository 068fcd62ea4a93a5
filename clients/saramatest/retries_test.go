package saramatest_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/fakekafka/fakekafka/clients/saramatest"
	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/adaptertest"
)

// member is a group member whose test starts each session.
type member struct {
	sarama.ConsumerGroup
	addrs  []string
	config *sarama.Config
}

func newMember(t *testing.T, k *fk.Cluster, opts ...fk.ClientOption) member {
	m := member{config: sarama.NewConfig()}
	m.config.Consumer.Offsets.Initial = sarama.OffsetOldest
	m.config.Producer.Return.Successes, m.config.Producer.Partitioner = true, sarama.NewManualPartitioner
	m.addrs = saramatest.Configure(k, "worker", m.config, opts...)
	var err error
	m.ConsumerGroup, err = sarama.NewConsumerGroup(m.addrs, "billing", m.config)
	adaptertest.Must(t, err)
	t.Cleanup(func() { m.Close() })
	return m
}

func (m member) consume(ctx context.Context) error {
	return m.Consume(ctx, []string{"orders"}, handler(func(string) {}))
}

// start runs one session, and returns when it is fetching. stop returns when it has ended.
func (m member) start(t *testing.T, k *fk.Cluster) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() { defer close(ended); m.consume(ctx) }()
	stop = func() { cancel(); <-ended }
	t.Cleanup(stop)
	k.Group("billing").AwaitFetching(t)
	return stop
}

func timeOf(call func()) time.Duration {
	began := time.Now()
	call()
	return time.Since(began)
}

// Each scenario reaches a caller of Metadata.Retry.BackoffFunc, and returns the time that it retried.
func TestRetriesEndAsSoonAsAtDefaults(t *testing.T) {
	for name, scenario := range map[string]func(*testing.T, *fk.Cluster, member) time.Duration{
		"final commit": func(t *testing.T, k *fk.Cluster, m member) time.Duration {
			rule := k.On(fk.OffsetCommit).Fail(fk.CoordinatorLoadInProgress)
			k.Topic("orders").Produce(fk.V("a"))
			stop := m.start(t, k)
			rule.AwaitCount(t, 1)
			return timeOf(stop)
		},
		"OffsetFetch": func(t *testing.T, k *fk.Cluster, m member) time.Duration {
			k.On(fk.OffsetFetch).Fail(fk.CoordinatorLoadInProgress)
			return timeOf(func() { m.consume(t.Context()) })
		},
		"start of a claim": func(t *testing.T, k *fk.Cluster, m member) time.Duration {
			k.On(fk.ListOffsets).Fail(fk.NotLeaderOrFollower)
			return timeOf(func() { m.consume(t.Context()) })
		},
		"first session, with an unknown topic": func(t *testing.T, k *fk.Cluster, m member) time.Duration {
			k.On(fk.Metadata).Topic("orders").Fail(fk.UnknownTopicOrPartition)
			return timeOf(func() { m.consume(t.Context()) })
		},
		"another client with the same Config, in an outage": func(t *testing.T, k *fk.Cluster, m member) time.Duration {
			m.start(t, k)()
			other, err := sarama.NewClient(m.addrs, m.config)
			adaptertest.Must(t, err)
			defer other.Close()
			k.Broker(1).Stop()
			defer k.Broker(1).Start()
			return timeOf(func() { other.RefreshMetadata("orders") })
		},
	} {
		t.Run(name, func(t *testing.T) {
			retries := func(opts ...fk.ClientOption) (took time.Duration) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					took = scenario(t, k, newMember(t, k, opts...))
				}, fk.Topic("orders", 1), fk.WaitLimit(time.Minute))
				return took
			}
			// The end of a session also waits for its fetch.
			if short, own := retries(), retries(fk.KeepTimers()); (short - own).Abs() > 500*time.Millisecond {
				t.Errorf("gave up after %v, and with KeepTimers after %v", short, own)
			}
		})
	}
}

// docs/clients.md lists this difference.
func TestNextSessionFailsLaterForAnUnknownTopic(t *testing.T) {
	const retries, saved = 750 * time.Millisecond, 2500 * time.Millisecond
	for want, opts := range map[time.Duration][]fk.ClientOption{retries: {fk.KeepTimers()}, retries + saved: nil} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			m := newMember(t, k, opts...)
			m.start(t, k)()
			k.On(fk.Metadata).Topic("orders").Fail(fk.UnknownTopicOrPartition)
			var err error
			took := timeOf(func() { err = m.consume(t.Context()) })
			if !errors.Is(err, sarama.ErrUnknownTopicOrPartition) || took != want {
				t.Errorf("Consume returned %v after %v, want an unknown topic after %v", err, took, want)
			}
		}, fk.Topic("orders", 1))
	}
}

// At its defaults, a member notices an outage within 3 s, and Consume then retries for 750 ms.
func TestConsumeFailsOnlyIfAnOutageOutlastsItsOwnHeartbeatInterval(t *testing.T) {
	for name, c := range map[string]struct {
		brokers     int
		hasProducer bool
	}{
		"alone":                           {1, false},
		"a producer with the same Config": {3, true},
	} {
		t.Run(name, func(t *testing.T) {
			for outage, fails := range map[time.Duration]bool{2900 * time.Millisecond: false, 4 * time.Second: true} {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					m := newMember(t, k)
					if c.hasProducer {
						m.writeToEach(t, "receipts", c.brokers)
					}
					if err := m.consumeThrough(t, k, c.brokers, outage); (err != nil) != fails {
						t.Errorf("after an outage of %v, Consume returned %v", outage, err)
					}
				}, fk.Brokers(c.brokers), fk.Topic("orders", 1), fk.Topic("receipts", c.brokers))
			}
		})
	}
}

// writeToEach leaves a producer with an idle connection to the leader of each partition.
func (m member) writeToEach(t *testing.T, topic string, partitions int) {
	producer, err := sarama.NewSyncProducer(m.addrs, m.config)
	adaptertest.Must(t, err)
	t.Cleanup(func() { producer.Close() })
	for p := range int32(partitions) {
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Partition: p, Value: sarama.StringEncoder("a")})
		adaptertest.Must(t, err)
	}
}

// consumeThrough calls Consume in a loop while all brokers stop and start, and returns its first error.
func (m member) consumeThrough(t *testing.T, k *fk.Cluster, brokers int, outage time.Duration) (err error) {
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	time.AfterFunc(time.Second, func() {
		for i := range brokers {
			k.Broker(i + 1).Stop()
		}
		time.Sleep(outage)
		for i := range brokers {
			k.Broker(i + 1).Start()
		}
	})
	for ctx.Err() == nil && err == nil {
		err = m.consume(ctx)
	}
	<-ctx.Done()
	return err
}

func TestInvalidHeartbeatIntervalStaysInvalid(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		interval, session time.Duration
		isValid           bool
	}{
		{10 * time.Second, 10 * time.Second, false},
		{9 * time.Second, 10 * time.Second, true},
		{3 * time.Second, time.Second, true}, // the test has shortened only the session
		{10 * time.Second, 2 * time.Second, true},
		{6 * time.Second, 6 * time.Second, false},
	} {
		config := sarama.NewConfig()
		config.Consumer.Group.Heartbeat.Interval, config.Consumer.Group.Session.Timeout = c.interval, c.session
		saramatest.Configure(adaptertest.Fixed{ShortTimers: true}, "worker", config)
		if err := config.Validate(); (err == nil) != c.isValid {
			t.Errorf("an interval of %v in a session of %v: %v", c.interval, c.session, err)
		}
	}
}
