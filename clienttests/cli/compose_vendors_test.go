//go:build long || e2e

package cli

import (
	"testing"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
)

// kafka-go's Writer does not retry a Metadata response that lacks the topic.
func TestFirstWriteToNewTopicOfComposeService(t *testing.T) {
	t.Parallel()
	write := func(image string, flags ...string) error {
		p := start(t, append(flags, "-compose", writeFile(t, "compose.yaml", "services: {k: {image: "+image+"}}"))...)
		transport := &kafka.Transport{}
		defer transport.CloseIdleConnections()
		w := &kafka.Writer{Addr: kafka.TCP(p.addr), Topic: "new", AllowAutoTopicCreation: true, BatchSize: 1, Transport: transport}
		defer w.Close()
		return w.WriteMessages(limited(t), kafka.Message{Value: []byte("first")})
	}
	require.NoError(t, write("redpandadata/redpanda"))
	require.NoError(t, write("redpandadata/redpanda", "-kafka-timings", "-data-dir", t.TempDir()))
	require.ErrorIs(t, write("redpandadata/redpanda", "-config", "auto.create.topics.enable=false"), kafka.UnknownTopicOrPartition)
	require.ErrorIs(t, write("apache/kafka"), kafka.UnknownTopicOrPartition)
}

// The directories are those in the start scripts and properties files of the images.
func TestComposeReportsTheImagesLogDirectory(t *testing.T) {
	t.Parallel()
	type dirs = map[int32]string
	const zk = `KAFKA_ZOOKEEPER_CONNECT: "z:1"`
	for name, c := range map[string]struct {
		services string
		want     dirs
		flags    []string
	}{
		"Apache":               {services: `k: {image: apache/kafka, environment: {KAFKA_HEAP_OPTS: -Xmx1g}}`, want: dirs{1: "/tmp/kraft-combined-logs"}},
		"Apache with settings": {services: `k: {image: apache/kafka, environment: {KAFKA_NODE_ID: 1}}`, want: dirs{1: "/tmp/kafka-logs"}},
		"Confluent":            {services: `k: {image: confluentinc/cp-kafka, ports: [9092]}`, want: dirs{1: "/var/lib/kafka/data"}},
		"confluent-local":      {services: `k: {image: confluentinc/confluent-local}`, want: dirs{1: "/tmp/kraft-combined-logs"}},
		"Bitnami":              {services: `k: {image: bitnami/kafka, ports: [9092]}`, want: dirs{1: "/bitnami/kafka/data"}},
		"wurstmeister":         {services: `k: {image: wurstmeister/kafka, hostname: h, environment: {` + zk + `}}`, want: dirs{1001: "/kafka/kafka-logs-h"}},
		"Ubuntu":               {services: `k: {image: ubuntu/kafka}`, want: dirs{0: "/tmp/kafka-logs"}},
		"Redpanda":             {services: `k: {image: redpandadata/redpanda}`, want: dirs{0: "/var/lib/redpanda/data"}},
		"Redpanda's property":  {services: `k: {image: redpandadata/redpanda, command: redpanda start --set redpanda.data_directory=/d}`, want: dirs{0: "/d"}},
		"without the scripts":  {services: `k: {image: bitnami/kafka, command: kafka-server-start.sh /own.properties}`, want: dirs{1: "/tmp/kafka-logs"}},
		"an invalid list":      {services: `k: {image: apache/kafka, environment: {KAFKA_LOG_DIRS: "/a,"}}`, want: dirs{1: "/tmp/kafka-logs"}},
		"a flag":               {`k: {image: redpandadata/redpanda}`, dirs{0: "/flag"}, []string{"-config", "log.dir=/flag"}},
		"Debezium": {
			services: `a: {image: debezium/kafka, environment: {` + zk + `}}, b: {image: debezium/kafka, environment: {NODE_ID: 2, ` + zk + `}}`,
			want:     dirs{1: "/kafka/data/1", 2: "/kafka/data/2"},
		},
		"one broker's variable": {
			services: `a: {image: bitnami/kafka, environment: {KAFKA_CFG_LOG_DIRS: /a, ` + zk + `}}, b: {image: bitnami/kafka, environment: {` + zk + `}}`,
			want:     dirs{1001: "/a", 1002: "/bitnami/kafka/data"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := start(t, append(c.flags, "-compose", writeFile(t, "compose.yaml", "services: {"+c.services+"}"))...)
			described, err := p.admin().DescribeAllLogDirs(limited(t), nil)
			require.NoError(t, err)
			got := dirs{}
			described.Each(func(d kadm.DescribedLogDir) { got[d.Broker] = d.Dir })
			require.Equal(t, c.want, got)
		})
	}
}
