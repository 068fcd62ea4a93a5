package main

import (
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// file writes a temporary file and returns its path.
func file(t *testing.T, name, content string) string {
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

// failure returns the standard error of a command that must fail.
func failure(t *testing.T, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	require.NotZero(t, run(t.Context(), args, io.Discard, &stderr), args)
	return stderr.String()
}

// storedTopics describes the topics of a data directory, without their sizes in bytes.
func storedTopics(t *testing.T, dir string) (all []any) {
	k := fakekafka.Start(t, fakekafka.DataDir(dir))
	defer k.Close()
	for _, info := range k.Topics() {
		all = append(all, info.Name, info.ID, len(info.Partitions), info.Configs, k.Topic(info.Name).Records())
	}
	return all
}

func takenAddress(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	return l.Addr().String()
}

const idSchema = `{"type":"record","name":"R","fields":[{"name":"id","type":"int"}]}`

func TestFailedStartLeavesTheTopicsAsTheyWere(t *testing.T) {
	t.Parallel()
	taken, misplaced := takenAddress(t), `{"value":"a","partition":5}`
	common := []string{
		"-listen", "0", "-topic", "orders:2,empty", "-load", file(t, "first.jsonl", `{"value":{"id":1}}`),
		"-schema-registry", "0", "-schema", file(t, "first.avsc", idSchema),
	}
	for name, c := range map[string]struct {
		args []string
		says string
	}{
		"broker's port":   {[]string{"-listen", taken}, "in use"},
		"CA":              {[]string{"-tls-dir", file(t, "certs", "")}, "certs"},
		"client's name":   {[]string{"-tls", "-tls-client", "CN=a,b"}, "WriteTLSFiles"},
		"registry's port": {[]string{"-schema-registry", taken}, "schema registry"},
		"second schema":   {[]string{"-schema", "first-value=" + file(t, "v2.avsc", `"string"`)}, "v2.avsc"},
		"second seed":     {[]string{"-load", file(t, "orders.jsonl", misplaced)}, "no partition 5"},
		"stored topic":    {[]string{"-load", file(t, "empty.jsonl", misplaced)}, "no partition 5"},
		"page's port":     {[]string{"-http", taken}, "-http"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			args := slices.Concat([]string{"-data-dir", dir}, common, c.args)
			require.Contains(t, failure(t, args...), c.says)
			require.Empty(t, storedTopics(t, dir))

			k := fakekafka.Start(t, fakekafka.DataDir(dir), fakekafka.Topic("empty", 1), fakekafka.Topic("orders", 3), fakekafka.Topic("first", 1))
			require.NoError(t, k.Topic("first").Produce(fakekafka.V("kept")))
			k.Close()
			before := storedTopics(t, dir)
			require.Contains(t, failure(t, args...), c.says)
			require.Equal(t, before, storedTopics(t, dir))
		})
	}
}

func TestFailedStartUndoesEarlierClusters(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	compose := file(t, "compose.yaml", `services:
  a: {image: wurstmeister/kafka, environment: {KAFKA_ZOOKEEPER_CONNECT: "zk-a:2181", KAFKA_CREATE_TOPICS: "orders:2:1"}}
  b: {image: wurstmeister/kafka, environment: {KAFKA_ZOOKEEPER_CONNECT: "zk-b:2181", KAFKA_CREATE_TOPICS: "orders:1:1"}}
`)
	seed := file(t, "orders.jsonl", `{"value":"a","partition":1}`)
	require.Contains(t, failure(t, "-compose", compose, "-port", "0", "-http", "off", "-data-dir", dir, "-load", seed), "service b")
	require.FileExists(t, filepath.Join(dir, "a", "catalog"))
	require.Empty(t, storedTopics(t, filepath.Join(dir, "a")))
}

func TestFailedStartKeepsWhatClientsHaveWritten(t *testing.T) {
	t.Parallel()
	dir, seed := t.TempDir(), file(t, "seed.jsonl", `{"value":"seed"}`)
	c := configOf(t, cmdline.Serve, "-port", "0", "-http", "off", "-data-dir", dir, "-load", "written="+seed, "-load", "seeded="+seed)
	var log strings.Builder
	c.Log = slog.New(slog.NewTextHandler(&log, nil))
	s, err := server.Start(c)
	require.NoError(t, err)
	require.NoError(t, s.Cluster().Topic("written").Produce(fakekafka.V("acknowledged")))
	require.NoError(t, s.Cluster().Topic("created").Create(3))
	s.Abandon()
	require.Contains(t, log.String(), `leaves a topic with records in the data directory" topic=written`)

	k := fakekafka.Start(t, fakekafka.DataDir(dir))
	require.Len(t, k.Topics(), 2)
	require.Equal(t, 3, k.Topic("created").Partitions())
	k.Topic("written").RequireRecords(t, fakekafka.InOrder(fakekafka.V("seed"), fakekafka.V("acknowledged")))
}

// The corrected command would give the ID in such a record to the first schema that it registers.
func TestFailedStartKeepsTheSchemasOfRemainingRecords(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	fakekafka.Start(t, fakekafka.DataDir(dir), fakekafka.Topic("orders", 1)).Close()
	said := failure(t, "-port", "0", "-http", takenAddress(t), "-data-dir", dir, "-schema-registry", "0",
		"-schema", file(t, "orders.avsc", idSchema), "-load", file(t, "orders.jsonl", `{"value":{"id":7}}`))

	k := fakekafka.Start(t, fakekafka.DataDir(dir))
	want, err := schemaregistry.Start(t, k).Encode("orders-value", `{"id":7}`)
	require.NoError(t, err)
	k.Topic("orders").RequireRecords(t, fakekafka.InOrder(fakekafka.V(string(want))))
	require.Contains(t, said, "topic=_schemas")
}
