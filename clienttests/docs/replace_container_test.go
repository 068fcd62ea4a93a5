package docs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// containerUser is a test that was written for the container which the page's TestMain replaces.
const containerUser = `package orders

import (
	"errors"
	"testing"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
)

func TestTopics(t *testing.T) {
	w := &kafka.Writer{Addr: kafka.TCP(brokers...), AllowAutoTopicCreation: true, BatchSize: 1}
	defer w.Close()
	for topic, want := range map[string]int{"orders": 1, "new": 3} {
		var err error = kafka.LeaderNotAvailable // the first result for a new topic with ZooKeeper
		for errors.Is(err, kafka.LeaderNotAvailable) {
			err = w.WriteMessages(t.Context(), kafka.Message{Topic: topic})
		}
		require.NoError(t, err)
		partitions, err := kafka.LookupPartitions(t.Context(), "tcp", brokers[0], topic)
		require.NoError(t, err)
		require.Len(t, partitions, want)
	}
}
`

// The page's other routes run in tools/dist/tests/test_docker_page.py and tools/modules/install.
func TestReplacementForAContainerInGo(t *testing.T) {
	long.Only(t)
	t.Parallel()
	page, err := os.ReadFile("../../docs/replace-container.md")
	require.NoError(t, err)
	found := blocks.FindAllStringSubmatch(string(page), -1)
	require.Len(t, found, 1)
	dir := t.TempDir()
	writeFile(t, dir, "go.mod", "module example.com/orders\n\ngo 1.26.0\n")
	writeFile(t, dir, "orders_test.go", containerUser)
	joinWorkspace(t, dir)
	const written = `fakekafka.Version("2.8")`
	for options, want := range map[string]string{
		written:                           "--- PASS",
		`fakekafka.ImmediateAutoCreate()`: "--- PASS",
		`fakekafka.Version("3.6"), fakekafka.Config("zookeeper.connect", "zookeeper:2181")`: "--- PASS",
		`fakekafka.Version("3.6")`: "Unknown Topic Or Partition",
	} {
		writeFile(t, dir, "main_test.go", strings.Replace(found[0][1], written, options, 1))
		out, err := goIn(t, dir, []string{"GOWORK=" + filepath.Join(dir, "go.work")}, "test", "-vet=off", "-ldflags=-s", "-v", "-timeout=2m")
		require.Contains(t, out, want, options)
		require.Equal(t, want == "--- PASS", err == nil, "%s:\n%s", options, out)
	}
}
