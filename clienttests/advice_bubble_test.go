package clienttests

import (
	"context"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/rcrowley/go-metrics"
	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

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
		fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			connect(t, k, os.Getenv(outsideVariable), os.Getenv(followsVariable) != "")
			time.Sleep(10 * time.Second)
			require.NotZero(t, k.Requests(fakekafka.Fetch).Count())
		}, fakekafka.Topic("orders", 1))
		return
	}
	long.Only(t)
	t.Parallel()
	test := t.Name()
	outside := fakekafka.Start(t, fakekafka.Topic("orders", 1), fakekafka.KafkaTimings())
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
