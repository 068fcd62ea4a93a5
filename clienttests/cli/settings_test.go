//go:build long || e2e

package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

func TestImageEnvironments(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]struct {
		node            int32
		cluster, logged string
	}{
		"apache":              {1, "", "KAFKA_CONTROLLER_QUORUM_VOTERS, KAFKA_PROCESS_ROLES"},
		"confluent-kraft":     {1, "MkU3OEVBNTcwNTJENDM2Qk", "KAFKA_LOG_DIRS is not used for storage; use -data-dir"},
		"confluent-zookeeper": {2, "", "KAFKA_ZOOKEEPER_CONNECT"},
		"confluent-sasl":      {1, "", "no effect in fakekafka: KAFKA_OPTS"},
		"bitnami":             {0, "abcdefghijklmnopqrstuv", "KAFKA_ENABLE_KRAFT"},
		"bitnami-sasl":        {0, "", "KAFKA_CONTROLLER_PASSWORD"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			env, err := os.ReadFile("testdata/" + name + ".env")
			require.NoError(t, err)
			p := startChild(t, strings.Split(string(env)+"KAFKA_CREATE_TOPICS=orders:2:1", "\n"), "-env", "-log-level", "info")
			require.True(t, strings.HasPrefix(p.addr, "127.0.0.1:"), p.addr)
			var login []kgo.Opt
			if strings.HasSuffix(name, "sasl") {
				login = append(login, kgo.SASL(plain.Auth{User: "alice", Pass: "s3cret"}.AsMechanism()))
			}
			m := p.metadata(login...)
			require.Equal(t, want.node, m.Brokers[0].NodeID)
			if want.cluster != "" {
				require.Equal(t, want.cluster, m.Cluster)
			}
			require.NoError(t, produce(t, p.client(login...), "orders", "one"))
			consumeUntil(t, p.client(member("worker", "billing", "orders", login...)...), "one")
			require.Zero(t, p.exitChild(0))
			require.Equal(t, 1, strings.Count(p.log(), want.logged))
			require.NotContains(t, p.log(), "s3cret")
			require.NotContains(t, p.log(), "no broker config")
		})
	}
}

func TestAdvertisedListenersNeedEnvFlag(t *testing.T) {
	t.Parallel()
	env := []string{"KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:29092"}
	require.Equal(t, "kafka:29092", launch(t, command(t, env, "-http", "off", "-port", "0", "-env")).addr)
	startChild(t, env).await("read only with -env")
}

func TestSettingPrecedence(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "server.properties", "\ufefflog.retention.ms = 1000 \r\nmessage.max.bytes=1000\r\nlog.retention.bytes=1000\r\n"+
		"num.partitons=2\r\nzookeeper.connect=${ZK}\r\nnum.io.threads=8\r\ndefault.replication.factor=3\r\n")
	p := startChild(t, []string{"KAFKA_MESSAGE_MAX_BYTES=2000", "KAFKA_CFG_LOG_RETENTION_BYTES=2000"},
		"-config", "log.retention.bytes=3000", "-env", "-config-file", file, "-topic", "orders", "-log-level", "info")
	require.Subset(t, p.topicConfigs("orders"), []string{"retention.ms=1000", "max.message.bytes=2000", "retention.bytes=3000"})
	p.await("INFO", "ignored", "num.io.threads")
	p.await("INFO", "zookeeper.connect is set")
	p.await("ignored", "did you mean num.partitions?")
	p.await("use -brokers 3")
}

func TestBadConfigFiles(t *testing.T) {
	t.Parallel()
	for content, message := range map[string]string{
		"num.partitions=many":      "server.properties: config num.partitions=many",
		"KAFKA_NUM_PARTITIONS=3":   "use -env",
		"a=1\nb=\\u12":             "Line 2",
		"\x00\x01":                 "not text",
		strings.Repeat("#", 2<<20): "1 MiB",
	} {
		fails(t, 2, message, "-config-file", writeFile(t, "server.properties", content))
	}
}
