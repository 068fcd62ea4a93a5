//go:build long || e2e

package cli

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func composeDir(name string) string { return filepath.Join("testdata", "compose", name) }

// startup returns the rest of the text that a broker prints when it starts.
func (p *process) startup() string {
	p.t.Helper()
	var text strings.Builder
	for !strings.Contains(text.String(), "Press Ctrl-C") {
		line, err := p.stdout.ReadString('\n')
		require.NoError(p.t, err)
		text.WriteString(line)
	}
	return text.String()
}

func submatch(t *testing.T, pattern, text string) string {
	t.Helper()
	require.Regexp(t, pattern, text)
	return regexp.MustCompile(pattern).FindStringSubmatch(text)[1]
}

// roundTrip produces a record to the topic orders, and consumes it in a group.
func (p *process) roundTrip(opts ...kgo.Opt) {
	p.t.Helper()
	require.NoError(p.t, produce(p.t, p.client(append(opts, kgo.AllowAutoTopicCreation())...), "orders", "hello"))
	consumer := p.client(append(opts, kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("billing"))...)
	require.Equal(p.t, []string{"hello"}, consumeUntil(p.t, consumer, "hello"))
}

func TestComposeFiles(t *testing.T) {
	t.Parallel()
	asPlain, asSCRAM := plain.Auth{User: "app", Pass: "example"}.AsMechanism(), scram.Auth{User: "app", Pass: "example"}
	for name, c := range map[string]struct {
		login                sasl.Mechanism
		ids                  []int32
		partitions, replicas int // of the topic orders
		note                 string
	}{
		"apache-default":        {nil, []int32{1}, 1, 1, ""},
		"apache-three":          {nil, []int32{10, 20, 30}, 6, 3, ""},
		"apache-properties":     {nil, []int32{7}, 5, 1, "listener CLIENTS advertises 192.168.1.20:9092"},
		"apache-scram":          {asSCRAM.AsSha512Mechanism(), []int32{1}, 1, 1, ""},
		"confluent-registry":    {nil, []int32{1}, 3, 1, ""},
		"confluent-sasl":        {asPlain, []int32{1001}, 1, 1, ""},
		"confluent-local":       {nil, []int32{1}, 1, 1, ""},
		"bitnami-kraft":         {nil, []int32{0}, 4, 1, "its profile messaging is enabled"},
		"bitnami-sasl":          {asPlain, []int32{0}, 1, 1, "advertises kafka:9092"},
		"wurstmeister-v1":       {nil, []int32{1001}, 2, 1, "has a random port"},
		"wurstmeister-replicas": {nil, []int32{1001, 1002}, 4, 2, "advertises _{HOSTNAME_COMMAND}"},
		"redpanda-registry":     {nil, []int32{0}, 3, 1, ""},
		"redpanda-sasl":         {asSCRAM.AsSha256Mechanism(), []int32{0, 1, 2}, 1, 3, ""},
		"two-clusters":          {nil, []int32{1}, 2, 1, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, "-compose", composeDir(name))
			var opts []kgo.Opt
			if c.login != nil {
				opts = append(opts, kgo.SASL(c.login))
				require.Error(t, p.client(kgo.RequestRetries(0)).Ping(limited(t)), "a client without a login")
			}
			p.requireResolved(composeDir(name), opts...)
			p.roundTrip(opts...)
			m := p.metadata(opts...)
			require.Equal(t, c.ids, m.Brokers.NodeIDs())
			require.Len(t, m.Topics["orders"].Partitions, c.partitions)
			require.Equal(t, c.replicas, m.Topics["orders"].Partitions.NumReplicas())
			for _, b := range m.Brokers {
				require.Equal(t, "localhost", b.Host)
			}
			if c.note != "" {
				p.await("INFO", c.note)
			}
			log := p.log()
			if name == "bitnami-kraft" { // only this file has an application
				warning := p.await("WARN  service app", "add -compose-containers")
				log = strings.Replace(p.log(), warning, "", 1)
			}
			require.NotRegexp(t, "WARN  (service|ignored|KAFKA_)", log)
		})
	}
}

func TestComposeWithMutualTLS(t *testing.T) {
	t.Parallel()
	dir, err := filepath.Abs(stores())
	require.NoError(t, err)
	for _, name := range []string{"apache-mtls", "redpanda-mtls"} {
		args := []string{"-compose", composeDir(name), "-http", "off", "-port", "0", "-data-dir", t.TempDir()}
		p := launch(t, command(t, []string{"STORES=" + dir}, args...))
		p.requireResolved(composeDir(name), kgo.DialTLSConfig(trustingTestCA(t, "alice")))
		p.roundTrip(kgo.DialTLSConfig(trustingTestCA(t, "alice")))
		require.Error(t, p.client(kgo.DialTLSConfig(trustingTestCA(t)), kgo.RequestRetries(0)).Ping(limited(t)), "no certificate")
		p.await("sent no TLS certificate")
	}
	cmd := command(t, []string{"STORES=" + t.TempDir()}, "-compose", composeDir("apache-mtls"))
	out, err := cmd.CombinedOutput()
	require.Error(t, err)
	require.Regexp(t, "service kafka-1: .*keystore.jks", string(out))
}

// unusedPorts returns ports below the range from which the system gives out free ones.
func unusedPorts(t *testing.T, n int) (ports []int) {
	for port := 10_000 + rand.IntN(9000); len(ports) < n; port += 7 {
		if l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port)); err == nil {
			require.NoError(t, l.Close())
			ports = append(ports, port)
		}
	}
	return ports
}

func TestComposeServesPublishedPorts(t *testing.T) {
	ports := unusedPorts(t, 5)
	env := strings.Fields(fmt.Sprintf("WEST_PORT=%d NORTH_PORT=%d EAST_PORT=%d KAFKA_PORT=%d REGISTRY_PORT=%d", ports[2], ports[0], ports[1], ports[3], ports[4]))
	p := launch(t, command(t, env, "-http", "off", "-compose", composeDir("apache-three")))
	m := p.metadata()
	var brokers []string
	for _, b := range m.Brokers {
		brokers = append(brokers, fmt.Sprint(b.NodeID, " ", *b.Rack, " ", b.Port))
	}
	require.Equal(t, []string{fmt.Sprint("10 west ", ports[2]), fmt.Sprint("20 north ", ports[0]), fmt.Sprint("30 east ", ports[1])}, brokers)
	require.Equal(t, "q1Sh-9_ISia_zwGINzRvyQ", m.Cluster)

	out, err := command(t, env, "-http", "off", "-compose", composeDir("apache-three")).CombinedOutput()
	require.Error(t, err)
	require.Regexp(t, "service east: .*another program has this port", string(out))

	p = launch(t, command(t, env, "-http", "off", "-compose", filepath.Join(composeDir("confluent-registry"), "docker-compose.yml")))
	require.Equal(t, fmt.Sprint("localhost:", ports[3]), p.addr)
	require.Contains(t, p.startup(), fmt.Sprintf(`
zookeeper  not needed   ZooKeeper
kafka      replaced     broker 1 on localhost:%d, as Kafka 3.4
registry   replaced     schema registry on http://127.0.0.1:%d
init       replaced     topic orders, topic users
ui         not needed   the web page shows topics and groups
db         left to you  postgres:17
`, ports[3], ports[4]))
	resp, err := http.Get(fmt.Sprintf("http://localhost:%d/config", ports[4]))
	require.NoError(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	require.JSONEq(t, `{"compatibilityLevel":"FULL"}`, string(body))
	configs, err := p.admin().DescribeTopicConfigs(limited(t), "users")
	require.NoError(t, err)
	values := map[string]string{}
	for _, c := range configs[0].Configs {
		values[c.Key] = c.MaybeValue()
	}
	require.Equal(t, "compact", values["cleanup.policy"])
}

func TestComposeClustersKeepTheirOwnData(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	source := start(t, "-compose", composeDir("two-clusters"), "-data-dir", dir)
	backup := &process{t: t, addr: submatch(t, `cluster backup-site ready on (\S+)`, source.startup())}
	require.Equal(t, []string{"orders"}, source.metadata().Topics.Names())
	require.Equal(t, []string{"copies"}, backup.metadata().Topics.Names())
	id := backup.metadata().Cluster
	require.NotEqual(t, source.metadata().Cluster, id)
	require.NoError(t, produce(t, backup.client(), "copies", "kept"))
	source.kill()

	alone := start(t, "-compose", composeDir("two-clusters"), "-data-dir", dir, "-compose-service", "backup-site")
	require.Regexp(t, `source +left to you +not selected`, alone.startup())
	require.Equal(t, id, alone.metadata().Cluster)
	require.Equal(t, []string{"kept"}, consumeUntil(t, alone.client(kgo.ConsumeTopics("copies")), "kept"))
	fails(t, 2, "is itself a data directory", "-compose", composeDir("two-clusters"), "-data-dir", filepath.Join(dir, "source"))
}

// Kafka 2.8 accepts version 1 of CreateTopics, and Kafka 4 does not.
func TestComposeUsesTheImagesRelease(t *testing.T) {
	t.Parallel()
	create := func(args ...string) error {
		config := sarama.NewConfig()
		config.Version, config.Admin.Retry.Max = sarama.V0_10_2_0, 1
		admin, err := sarama.NewClusterAdmin([]string{start(t, append(args, "-compose", composeDir("wurstmeister-v1"))...).addr}, config)
		if err != nil {
			return err
		}
		defer admin.Close()
		return admin.CreateTopic("refunds", &sarama.TopicDetail{NumPartitions: 1, ReplicationFactor: 1}, false)
	}
	require.NoError(t, create())
	require.Error(t, create("-kafka-version", "4.3"))
}

func TestStartupLineSaysWhenTagNamesAnotherRelease(t *testing.T) {
	t.Parallel()
	const note = " names another release, and -kafka-version selects the one to serve"
	for _, c := range []struct{ image, flag, want string }{
		{"apache/kafka", "", "4.3.1"},
		{"apache/kafka:latest", "", "4.3.1"},
		{"apache/kafka:latest", "4.4", "4.4"},
		{"apache/kafka:4.4.0", "", "4.4"},
		{"confluentinc/confluent-local:8.4.0", "", "4.4"},
		{"apache/kafka:4.5.0", "", "4.3.1; the tag 4.5.0" + note},
		{"apache/kafka:4.4.0", "3.9", "3.9; the tag 4.4.0" + note},
	} {
		file := writeFile(t, "compose.yaml", fmt.Sprintf(`services: {k: {image: %q}}`, c.image))
		require.Contains(t, start(t, "-compose", file, "-kafka-version="+c.flag).startup(), ", as Kafka "+c.want+"\n", c)
	}
}

// The codes are those of Apache Kafka 3.9.1 with ZooKeeper, and of 4.3.1.
func TestAutoCreationWithZooKeeper(t *testing.T) {
	t.Parallel()
	ask := func(p *process) error {
		req := &kmsg.MetadataRequest{AllowAutoTopicCreation: true, Topics: []kmsg.MetadataRequestTopic{{Topic: new("new")}}}
		resp, err := req.RequestWith(limited(t), p.client().SeedBrokers()[0])
		require.NoError(t, err)
		return kerr.ErrorForCode(resp.Topics[0].ErrorCode)
	}
	file := writeFile(t, "compose.yaml", `services: {k: {image: "bitnami/kafka:3.9", environment: {KAFKA_CFG_ZOOKEEPER_CONNECT: "zk:2181"}}}`)
	require.Equal(t, kerr.LeaderNotAvailable, ask(start(t, "-compose", file)))
	require.Equal(t, kerr.LeaderNotAvailable, ask(startChild(t, []string{"KAFKA_ZOOKEEPER_CONNECT=zk:2181"}, "-env")))
	require.Equal(t, kerr.UnknownTopicOrPartition, ask(start(t, "-compose", file, "-kafka-version", "4.3")))
	require.Equal(t, kerr.UnknownTopicOrPartition, ask(start(t, "-compose", composeDir("apache-three"), "-kafka-version", "3.2")))
}

func TestComposeOnAnotherAddress(t *testing.T) {
	t.Parallel()
	host := "127.0.0.1"
	if runtime.GOOS == "linux" { // where every 127.x address is local
		host = "127.0.0.2"
	}
	p := start(t, "-compose", composeDir("confluent-registry"), "-listen", host)
	require.Equal(t, host, p.metadata().Brokers[0].Host)
	require.Contains(t, p.startup(), "schema registry on http://"+host+":")
	p.roundTrip()
}

func TestFlagsOverrideCompose(t *testing.T) {
	t.Parallel()
	seed := writeFile(t, "orders.jsonl", `{"value":"seeded"}`)
	p := start(t, "-compose", composeDir("confluent-registry"), "-topic", "orders:2", "-config", "num.partitions=7", "-load", seed, "-advertise", "127.0.0.1")
	m := p.metadata()
	require.Equal(t, "127.0.0.1", m.Brokers[0].Host)
	require.Len(t, m.Topics["orders"].Partitions, 2)
	require.Len(t, m.Topics["users"].Partitions, 7)
	require.Equal(t, []string{"seeded"}, consumeUntil(t, p.client(kgo.ConsumeTopics("orders")), "seeded"))

	for message, args := range map[string][]string{
		"cannot be combined with -brokers":              {"-brokers", "3"},
		"cannot be combined with the setting listeners": {"-config", "listeners=PLAINTEXT://:1"},
		"takes the ports from the file":                 {"-listen", "localhost:1"},
		`there is no service "kafka"`:                   {"-compose-service", "kafka"},
	} {
		fails(t, 2, message, append(args, "-compose", composeDir("apache-default"))...)
	}
	fails(t, 2, "-compose-service needs -compose", "-compose-service", "kafka")
	fails(t, 2, "has none of compose.yaml", "-compose", t.TempDir())
}
