package clienttests

import (
	"context"
	"net"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/rcrowley/go-metrics"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	"github.com/fakekafka/fakekafka/clients/saramatest"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// A bubbleClient connects until the test ends. Unless it follows the advice, it freezes the bubble.
// outside is the address of a cluster with real sockets.
type bubbleClient func(t *testing.T, k *fakekafka.Cluster, outside string, follows bool)

var bubbleRemedies = map[string]bubbleClient{
	"or kgo.Dialer(k.DialContext)": func(t *testing.T, k *fakekafka.Cluster, outside string, follows bool) {
		opts := []kgo.Opt{kgo.SeedBrokers(outside)}
		if follows {
			opts = []kgo.Opt{kgo.SeedBrokers(k.Addrs()...), kgo.Dialer(k.DialContext)}
		}
		cl, err := kgo.NewClient(append(opts, kgo.ConsumeTopics("orders"), kgo.FetchMaxWait(time.Minute))...)
		require.NoError(t, err)
		t.Cleanup(cl.Close)
	},
	"do not replace config.Net.Proxy afterwards": func(t *testing.T, k *fakekafka.Cluster, outside string, follows bool) {
		config := sarama.NewConfig()
		addrs := saramatest.Configure(k, "worker", config)
		if !follows {
			addrs, config.Net.Proxy.Dialer = []string{outside}, new(net.Dialer)
			config.Consumer.MaxWaitTime, config.Net.ReadTimeout = time.Minute, time.Hour
		}
		consumeOrdersWithSarama(t, addrs, config)
	},
	"set metrics.UseNilMetrics = true before creating a client": func(t *testing.T, k *fakekafka.Cluster, _ string, follows bool) {
		metrics.UseNilMetrics = follows
		config := sarama.NewConfig()
		config.Net.Proxy.Enable, config.Net.Proxy.Dialer = true, clusterDialer{k}
		consumeOrdersWithSarama(t, k.Addrs(), config)
	},
	"set Dialer.DialFunc and Transport.Dial to k.DialContext": func(t *testing.T, k *fakekafka.Cluster, outside string, follows bool) {
		config := kafkago.ReaderConfig{Brokers: []string{outside}, Topic: "orders", MaxWait: time.Minute}
		if follows {
			config.Brokers, config.Dialer = k.Addrs(), &kafkago.Dialer{DialFunc: k.DialContext}
		}
		r := kafkago.NewReader(config)
		t.Cleanup(func() { r.Close() })
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := r.FetchMessage(ctx)
		require.ErrorIs(t, err, context.DeadlineExceeded)
	},
	"Call saramatest.Configure after all other settings": func(t *testing.T, k *fakekafka.Cluster, _ string, follows bool) {
		config := sarama.NewConfig()
		addrs := saramatest.Configure(k, "worker", config)
		config.Consumer.MaxWaitTime = time.Second // a heartbeat then waits for the lock of a waiting fetch
		if follows {
			addrs = saramatest.Configure(k, "worker", config)
		}
		group, err := sarama.NewConsumerGroup(addrs, "billing", config)
		require.NoError(t, err)
		untilTestEnds(t, func(ctx context.Context) { _ = group.Consume(ctx, []string{"orders"}, new(lockingMember)) }, group.Close)
	},
	"Call kafkagotest.ConfigureReader, which keeps heartbeats and commits apart": func(t *testing.T, k *fakekafka.Cluster, _ string, follows bool) {
		config := kafkago.ReaderConfig{GroupID: "billing", Topic: "orders", HeartbeatInterval: time.Second}
		if follows {
			kafkagotest.ConfigureReader(k, "worker", &config)
		} else {
			config.Brokers, config.Dialer = k.Addrs(), &kafkago.Dialer{DialFunc: k.DialContext}
		}
		r := kafkago.NewReader(config)
		t.Cleanup(func() { r.Close() })
		k.Topic("orders").Produce(fakekafka.V("hello"))
		k.On(fakekafka.OffsetCommit).Delay(2 * time.Second) // a heartbeat is due meanwhile
		_, err := r.ReadMessage(t.Context())
		require.NoError(t, err)
	},
	saramaPoolAdvice: func(t *testing.T, k *fakekafka.Cluster, _ string, follows bool) {
		config := sarama.NewConfig()
		config.Producer.Flush.Frequency = time.Second // SendMessage then waits for time
		if follows {
			saramatest.Configure(k, "worker", config)
		} else {
			config.Net.Proxy.Enable, config.Net.Proxy.Dialer = true, clusterDialer{k}
		}
		producePaymentsWithSarama(t, k.Addrs(), config)
		consumeOrdersWithSarama(t, k.Addrs(), config)
	},
}

const saramaPoolAdvice = "Call saramatest.Configure(k, name, config), and do not run sarama in parallel tests"

// fillSaramasPool leaves channels in the global pool, as an earlier test without a bubble does.
func fillSaramasPool(t *testing.T, addr string) {
	metrics.UseNilMetrics = true // the meters would freeze the bubble first
	debug.SetGCPercent(-1)       // a collection would empty the pool
	runtime.GOMAXPROCS(1)        // each processor has its own part of the pool
	producePaymentsWithSarama(t, []string{addr}, sarama.NewConfig())
}

// producePaymentsWithSarama sends many records, because the race detector drops some items of a pool.
func producePaymentsWithSarama(t *testing.T, addrs []string, config *sarama.Config) {
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer(addrs, config)
	require.NoError(t, err)
	defer producer.Close()
	records := make([]*sarama.ProducerMessage, 50)
	for i := range records {
		records[i] = &sarama.ProducerMessage{Topic: "payments", Value: sarama.StringEncoder("hello")}
	}
	require.NoError(t, producer.SendMessages(records))
}

func consumeOrdersWithSarama(t *testing.T, addrs []string, config *sarama.Config) {
	consumer, err := sarama.NewConsumer(addrs, config)
	require.NoError(t, err)
	t.Cleanup(func() { consumer.Close() })
	partition, err := consumer.ConsumePartition("orders", 0, sarama.OffsetOldest)
	require.NoError(t, err)
	t.Cleanup(func() { partition.Close() })
}

// Each run has a process of its own, because a frozen bubble fails its test and never ends.
func TestAdviceOnFrozenBubbles(t *testing.T) {
	const adviceVariable, followsVariable, outsideVariable = "BUBBLE_ADVICE", "BUBBLE_FOLLOWS", "BUBBLE_OUTSIDE"
	if connect := bubbleRemedies[os.Getenv(adviceVariable)]; connect != nil {
		if os.Getenv(adviceVariable) == saramaPoolAdvice {
			fillSaramasPool(t, os.Getenv(outsideVariable))
		}
		fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			connect(t, k, os.Getenv(outsideVariable), os.Getenv(followsVariable) != "")
			time.Sleep(10 * time.Second)
			require.NotZero(t, k.Requests(fakekafka.Fetch).Count())
		}, fakekafka.Topic("orders", 1), fakekafka.Topic("payments", 1))
		return
	}
	long.Only(t)
	t.Parallel()
	test := t.Name()
	outside := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.Topic("payments", 1), fakekafka.KafkaTimings())
	for advice := range bubbleRemedies {
		t.Run(advice, func(t *testing.T) {
			t.Parallel()
			run := func(follows string) (string, error) {
				cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+test+"$", "-test.timeout=2m")
				cmd.Env = append(os.Environ(), adviceVariable+"="+advice, followsVariable+"="+follows, outsideVariable+"="+outside.Bootstrap())
				out, err := cmd.CombinedOutput()
				return string(out), err
			}
			out, err := run("")
			require.Error(t, err)
			require.Contains(t, out, advice)
			out, err = run("1")
			require.NoError(t, err, out)
		})
	}
}
