package main

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
)

// oneRecordPerTopic writes a seed file for n topics and returns its path.
func oneRecordPerTopic(tb testing.TB, n int, fields string) string {
	var lines strings.Builder
	for i := range n {
		fmt.Fprintf(&lines, `{"topic":"topic%d","value":"v"%s}`+"\n", i, fields)
	}
	path := filepath.Join(tb.TempDir(), "topics.jsonl")
	require.NoError(tb, os.WriteFile(path, []byte(lines.String()), 0o600))
	return path
}

// loadInto starts a cluster as the command does, loads a file and closes the cluster.
func loadInto(tb testing.TB, dataDir, path string, topics int) {
	c := configOf(tb, cmdline.Serve, "-port", "0", "-http", "off", "-load", path)
	c.DataDir = dataDir
	s, err := server.Start(c)
	require.NoError(tb, err)
	defer s.Close()
	last, err := s.Cluster().Topic(fmt.Sprint("topic", topics-1)).Describe()
	require.NoError(tb, err)
	require.EqualValues(tb, 1, last.Partitions[0].EndOffset)
	require.Equal(tb, map[string]string{"retention.ms": "-1"}, last.Configs)
}

// The bytes that are allocated show the growth of the work, whatever the machine's speed.
func TestLoadIsLinearInTopics(t *testing.T) {
	allocated := func(topics int) uint64 {
		path := oneRecordPerTopic(t, topics, "")
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		loadInto(t, "", path, topics)
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	require.Less(t, allocated(5000), 15*allocated(500))
}

func TestTotalOfPartitions(t *testing.T) {
	file := filepath.Join(t.TempDir(), "compose.yaml")
	require.NoError(t, os.WriteFile(file, []byte(`services:
  kafka: {image: wurstmeister/kafka, environment: {KAFKA_ZOOKEEPER_CONNECT: "zk:2181", KAFKA_CREATE_TOPICS: "a:600000:1"}}
  init: {image: apache/kafka, command: kafka-topics --create --topic b --partitions 410000}
`), 0o600))
	for _, args := range [][]string{
		{"-topic", "a:600000,b:410000"},
		{"-compose", file},
		{"-load", oneRecordPerTopic(t, 101, `,"partition":9999`)},
		{"-load", oneRecordPerTopic(t, 101, ""), "-config", "num.partitions=10000"},
		{"-load", oneRecordPerTopic(t, 2, `,"partition":9999`), "-topic", "topic0:1000000"},
	} {
		c := start(t, append(args, "-port", "0", "-http", "off")...)
		output, _ := c.stdout.ReadString('\n')
		require.Empty(t, output, args)
		require.NotZero(t, <-c.code, args)
		require.Contains(t, c.stderr.String(), "the topics have 1010000 partitions in total; the limit is 1000000", args)
	}
}

func TestReplicasAreLimited(t *testing.T) {
	c := start(t, "-brokers", "500", "-topic", "a:900000:500", "-port", "0", "-http", "off")
	require.NotZero(t, <-c.code)
	require.Contains(t, c.stderr.String(), "the topics have 450000000 replicas in total; the limit is 5000000")
}

func BenchmarkLoadTopics(b *testing.B) {
	for _, storage := range []string{"memory", "data-dir"} {
		for _, topics := range []int{2_000, 20_000} {
			b.Run(fmt.Sprint(storage, "/", topics), func(b *testing.B) {
				path := oneRecordPerTopic(b, topics, "")
				for b.Loop() {
					dataDir := ""
					if storage == "data-dir" {
						dataDir = b.TempDir()
					}
					loadInto(b, dataDir, path, topics)
				}
			})
		}
	}
}
