package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/core"
)

const initialDelayConfig = "group.initial.rebalance.delay.ms"

// optionsOf returns the options of the first cluster that a command line would start.
func optionsOf(t *testing.T, args ...string) []fakekafka.Option {
	t.Helper()
	mode := cmdline.Serve
	if len(args) > 0 && args[0] == "explore" {
		mode = cmdline.Search
	}
	c := configOf(t, mode, args...)
	if mode == cmdline.Search {
		return c.ClusterOptions()
	}
	return c.Options()
}

func configOf(tb testing.TB, mode cmdline.Mode, args ...string) server.Config {
	tb.Helper()
	f := new(cmdline.Flags)
	_, err := parse(f, args)
	require.NoError(tb, err)
	clusters, _, err := f.Clusters(mode, slog.New(slog.DiscardHandler))
	require.NoError(tb, err)
	return clusters[0]
}

func inBubble(t *testing.T, opts []fakekafka.Option, test func(*testing.T, *fakekafka.Cluster)) {
	t.Helper()
	withoutAddresses := core.Set(func(o *core.Options) {
		o.Broker.Listen, o.Broker.Nodes, o.Broker.Ports, o.Broker.Mirrors = "", nil, nil, nil
	})
	synctest.Test(t, func(t *testing.T) {
		own := []fakekafka.Option{withoutAddresses, fakekafka.InMemoryNetwork(), fakekafka.Topic("orders", 2)}
		test(t, fakekafka.Start(t, slices.Concat(opts, own)...))
	})
}

// timeToForm joins two members to a new classic group, gap apart. It returns the time from the
// second join until the group is stable.
func timeToForm(t *testing.T, k *fakekafka.Cluster, gap time.Duration) time.Duration {
	t.Helper()
	member := fakekafka.Member{Topics: []string{"orders"}, Protocol: fakekafka.Classic}
	k.Join("billing", member)
	time.Sleep(gap)
	began := time.Now()
	k.Join("billing", member)
	k.Group("billing").AwaitStable(t, 2)
	require.EqualValues(t, 1, k.Group("billing").State().Epoch, "the members share the first generation")
	return time.Since(began)
}

func TestInitialDelay(t *testing.T) {
	file := func(name, text string) string {
		path := filepath.Join(t.TempDir(), name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
		return path
	}
	const service = "services:\n  kafka:\n    image: apache/kafka:4.3.1\n    ports: ['9092:9092']\n"
	const variable = "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS"
	compose := file("compose.yaml", service)
	composeWithDelay := file("compose.yaml", service+"    environment:\n      "+variable+": 20\n")
	t.Setenv(variable, "20")

	// On Kafka, a member that joins during the delay adds a second one.
	const ms, kafkaDefault, kafkaAt20ms = time.Millisecond, 2 * 3 * time.Second, 2 * 20 * time.Millisecond
	for name, tc := range map[string]struct {
		args      []string
		gap, want time.Duration
	}{
		"default":              {nil, 299 * ms, 300 * ms},
		"run":                  {[]string{"run", "worker"}, 299 * ms, 300 * ms},
		"Compose":              {[]string{"-compose", compose}, 299 * ms, 300 * ms},
		"explore":              {[]string{"explore", "worker"}, 19 * ms, 20 * ms},
		"explore with Compose": {[]string{"explore", "-compose", compose, "worker"}, 19 * ms, 20 * ms},
		"Kafka's timings":      {[]string{"-kafka-timings"}, 0, kafkaDefault},
		"set by a flag":        {[]string{"-config", initialDelayConfig + "=20"}, 0, kafkaAt20ms},
		"set in a file":        {[]string{"-config-file", file("server.properties", initialDelayConfig+"=20")}, 0, kafkaAt20ms},
		"set by a variable":    {[]string{"-env"}, 0, kafkaAt20ms},
		"set in Compose":       {[]string{"-compose", composeWithDelay}, 0, kafkaAt20ms},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, optionsOf(t, tc.args...), func(t *testing.T, k *fakekafka.Cluster) {
				require.Equal(t, tc.want, timeToForm(t, k, tc.gap))
			})
		})
	}
}

func TestExpectedMembersEndInitialDelay(t *testing.T) {
	t.Parallel()
	inBubble(t, optionsOf(t), func(t *testing.T, k *fakekafka.Cluster) {
		require.NoError(t, k.Group("billing").ExpectMembers(2))
		require.Zero(t, timeToForm(t, k, 0))
	})
}

func TestNoInitialDelayAtZeroOrOnManualClock(t *testing.T) {
	t.Parallel()
	for _, opts := range [][]fakekafka.Option{
		optionsOf(t, "-config", initialDelayConfig+"=0"),
		append(optionsOf(t), fakekafka.ManualClock(time.Unix(1e9, 0))),
	} {
		inBubble(t, opts, func(t *testing.T, k *fakekafka.Cluster) {
			began := time.Now()
			k.Join("billing", fakekafka.Member{Topics: []string{"orders"}, Protocol: fakekafka.Classic})
			k.Group("billing").AwaitStable(t, 1)
			require.Zero(t, time.Since(began))
		})
	}
}

func TestDescribeConfigsReportsInitialDelay(t *testing.T) {
	t.Parallel()
	describe := func(opts ...fakekafka.Option) string {
		req := kmsg.NewPtrDescribeConfigsRequest()
		req.Version, req.IncludeSynonyms = 4, true
		req.Resources = []kmsg.DescribeConfigsRequestResource{
			{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: "1", ConfigNames: []string{initialDelayConfig}},
		}
		client := brokertest.Dial(t, core.Of(fakekafka.Start(t, opts...)).Embedded())
		configs := client.Do(req).(*kmsg.DescribeConfigsResponse).Resources[0].Configs
		require.Len(t, configs, 1)
		return *configs[0].Value
	}
	require.Equal(t, "20", describe())
	require.Equal(t, "300", describe(optionsOf(t, "-port", "0")...))
}
