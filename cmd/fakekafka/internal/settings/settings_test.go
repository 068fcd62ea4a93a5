package settings

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

func TestFileEncodings(t *testing.T) {
	const clean = "broker.rack=zürich-${HOME}\n# comment\nlog.cleanup.policy=compact,\\\n  delete\n"
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(clean)
	require.NoError(t, err)
	for _, content := range []string{
		clean, "\ufeff" + clean, utf16, strings.TrimSpace(clean), strings.ReplaceAll(clean, "comment", "Z\xfcrich"),
		strings.ReplaceAll(clean, "\n", " \t\r\n "), strings.ReplaceAll(clean, "\n", "\r"), strings.ReplaceAll(clean, "=", " : "),
	} {
		path := filepath.Join(t.TempDir(), "server.properties")
		require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
		s := Set{}
		require.NoError(t, s.AddFile(path))
		values := resolve(t, s, given{}).values
		require.Equal(t, map[string]string{"broker.rack": "zürich-${HOME}", "log.cleanup.policy": "compact,delete"}, values, "%q", content)
	}
}

func TestOtherEncodingsAreRejected(t *testing.T) {
	path := filepath.Join(t.TempDir(), "settings.txt")
	require.NoError(t, os.WriteFile(path, []byte("# Z\xfcrich\nbroker.rack=z\xfcrich"), 0o600))
	require.ErrorContains(t, Set{}.AddFile(path), "Line 2: a character is not valid UTF-8")
	_, err := entry{value: path, indirect: true}.secret()
	require.ErrorContains(t, err, "save the file as UTF-8")
}

func TestListenersOfImages(t *testing.T) {
	for environ, want := range map[string]string{
		"KAFKA_ADVERTISED_LISTENERS=A://kafka:29092,B://localhost:9092": "A://:29092,B://:9092",
		"KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://localhost:29092":    "PLAINTEXT://:9092",
		"KAFKA_ADVERTISED_LISTENERS=A://kafka:1 KAFKA_LISTENERS=A://:2": "A://:2",
		"KAFKA_CFG_LISTENERS=A://:1 KAFKA_LISTENERS=A://:2":             "A://:2", // the alias wins in libkafka.sh
		"KAFKA_ADVERTISED_LISTENERS=":                                   "",
	} {
		s := Set{}
		_, err := s.AddContainer(Container{Environ: strings.Fields(environ)})
		require.NoError(t, err)
		require.Equal(t, want, s["listeners"].value, environ)
	}
}

func TestResolveUsesReleaseNames(t *testing.T) {
	const name = "log.message.timestamp.difference.max.ms"
	s := Set{}
	_, err := s.AddContainer(Container{Environ: []string{"KAFKA_LOG_MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS=5", "KAFKA_ZOOKEEPER_CONNECT=zk:2181"}})
	require.NoError(t, err)
	for version, want := range map[string]map[string]string{"3.9": {name: "5"}, "4.0": {}, "": {}} {
		values := resolve(t, s, given{flags: clusterspec.Spec{Version: version}}).values
		require.Equal(t, want, values, version)
	}
}

func TestOnlySettingsThatMatterAreWarnings(t *testing.T) {
	harmless := `KAFKA_LOG_DIRS=/data
		KAFKA_LOG_FLUSH_INTERVAL_MS=1
		KAFKA_NUM_IO_THREADS=2
		KAFKA_BROKER_ID=1
		KAFKA_ZOOKEEPER_CONNECT=zk:2181
		KAFKA_CONTROLLER_QUORUM_VOTERS=1@k:9093
		KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE=false
		KAFKA_SSL_CLIENT_AUTH=required
		KAFKA_HEAP_OPTS=-Xmx1g`
	require.Empty(t, resolve(t, add(t, container(t, dockerimage.Confluent, harmless)), given{}).log)
	require.Empty(t, resolve(t, add(t, container(t, dockerimage.Bitnami, "KAFKA_BACKGROUND_THREADS=2")), given{}).log)
	require.Contains(t, resolve(t, add(t, container(t, dockerimage.Bitnami, "KAFKA_MIN_INSYNC_REPLICAS=2")), given{}).log, "KAFKA_CFG_MIN_INSYNC_REPLICAS")
	require.Contains(t, resolve(t, add(t, container(t, dockerimage.Confluent, harmless+"\nKAFKA_MAX_CONNECTION_CREATION_RATE=1")), given{}).log,
		`does not implement: KAFKA_MAX_CONNECTION_CREATION_RATE"`)
}

func TestUsesZooKeeper(t *testing.T) {
	const connect, roles = "KAFKA_ZOOKEEPER_CONNECT=zk:2181\n", "KAFKA_PROCESS_ROLES=broker\n"
	for _, c := range []struct {
		environ, version string
		want             bool
	}{
		{connect, "", true}, {connect, "3.9", true}, {connect, "4.0", false}, {connect + roles, "3.9", false},
		{"", "", false}, {"", "3.3", false}, {"", "2.8", true}, {roles, "2.8", false},
	} {
		require.Equal(t, c.want, add(t, container(t, dockerimage.AnyVendor, c.environ)).UsesZooKeeper(Image{}, c.version), "%+v", c)
	}
}
