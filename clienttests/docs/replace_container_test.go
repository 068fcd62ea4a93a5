package docs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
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
			t.Log("write:", err)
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
	testMain := containerBlocks(t, "dockertest or gnomock in Go", 1)[0]
	dir := t.TempDir()
	writeFile(t, dir, "go.mod", "module example.com/orders\n\ngo 1.27.0\n")
	writeFile(t, dir, "orders_test.go", containerUser)
	joinWorkspace(t, dir)
	const written = `fakekafka.Version("2.8")`
	for options, want := range map[string]string{
		written:                           "--- PASS",
		`fakekafka.ImmediateAutoCreate()`: "--- PASS",
		`fakekafka.Version("3.6"), fakekafka.Config("zookeeper.connect", "zookeeper:2181")`: "--- PASS",
		`fakekafka.Version("3.6")`: "Unknown Topic Or Partition",
	} {
		writeFile(t, dir, "main_test.go", strings.Replace(testMain, written, options, 1))
		out, err := goIn(t, dir, []string{"GOWORK=" + filepath.Join(dir, "go.work")}, "test", "-vet=off", "-ldflags=-s", "-v", "-timeout=2m")
		require.Contains(t, out, want, options)
		require.Equal(t, want == "--- PASS", err == nil, "%s:\n%s", options, out)
		usesZooKeeper := options == written || strings.Contains(options, "zookeeper.connect")
		require.Equal(t, usesZooKeeper, strings.Contains(out, "Leader Not Available"), "%s:\n%s", options, out)
	}
}

// containerBlocks returns the code of the n blocks between a heading of the page and the next one.
func containerBlocks(t *testing.T, heading string, n int) (code []string) {
	page, err := os.ReadFile("../../docs/replace-container.md")
	require.NoError(t, err)
	_, rest, _ := strings.Cut(string(page), "# "+heading+"\n")
	for _, b := range parseBlocks("", sections.Split(rest, 2)[0]) {
		code = append(code, b.code)
	}
	require.Len(t, code, n, heading)
	return code
}

// containerSnippets wraps the page's blocks for testdata/container_snippets_test.go.
const containerSnippets = `package orders

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

%s
const restartRequests = %q
func restart(t *testing.T, k *fakekafka.Cluster, duringOutage func()) { %s }
func startWithSlowRebalance(t *testing.T) *fakekafka.Cluster { %s return k }
func delayNamedTopic(k *fakekafka.Cluster) { %s }
func delayListedTopic(k *fakekafka.Cluster) { %s }
func delayCoordinator(t *testing.T, k *fakekafka.Cluster) { %s }
`

// composeFile publishes the broker on a free port.
const composeFile = `services:
  kafka:
    image: confluentinc/confluent-local:7.6.0
    ports: ["9092"]
    environment: {KAFKA_NUM_PARTITIONS: 3}
`

var (
	diffMarkup  = regexp.MustCompile(`(?m)^(-.*\n|[+ ])`) // removed lines, and the prefix of the others
	commentLine = regexp.MustCompile(`(?m)^//.*$`)
)

// TestContainerSnippets runs the page's blocks for the Compose module, restarts and delays with
// real clients. They share one test binary, which the page's commands start as ./run-tests.
func TestContainerSnippets(t *testing.T) {
	long.Only(t)
	t.Parallel()
	compose := containerBlocks(t, "Testcontainers' Compose module in Go", 2)
	restart := containerBlocks(t, "Tests that stop and start their container", 2)
	rebalance := containerBlocks(t, "Tests that rely on a slow first rebalance", 2)
	topic := containerBlocks(t, "A topic is unknown just after CreateTopics", 2)
	coordinator := containerBlocks(t, "A coordinator is unknown just after a restart", 1)
	page, err := os.ReadFile("../../docs/replace-container.md")
	require.NoError(t, err)
	require.Len(t, blocks.FindAll(page, -1), 6, "each Go block of the page needs a test")
	tests, err := os.ReadFile("testdata/container_snippets_test.go")
	require.NoError(t, err)

	dir := t.TempDir()
	writeFile(t, dir, "go.mod", "module example.com/orders\n\ngo 1.27.0\n")
	writeFile(t, dir, "compose.yaml", composeFile)
	writeFile(t, dir, "orders_test.go", string(tests))
	writeFile(t, dir, "page_test.go", fmt.Sprintf(containerSnippets,
		diffMarkup.ReplaceAllString(compose[0], ""), restart[1], commentLine.ReplaceAllString(restart[0], "duringOutage()"),
		rebalance[1], topic[0], topic[1], coordinator[0]))
	joinWorkspace(t, dir)
	out, err := goIn(t, dir, []string{"GOWORK=" + filepath.Join(dir, "go.work")}, "test", "-c", "-vet=off", "-ldflags=-s", "-o", "run-tests")
	require.NoError(t, err, out)
	require.NoError(t, os.Symlink(binary.Path(t), filepath.Join(dir, "fakekafka")))

	var subtests []subtest
	for name, command := range map[string]string{
		"TestComposeModule":         compose[1],
		"TestRestart":               "./run-tests",
		"TestRestartOverHTTP":       "fakekafka run -- ./run-tests",
		"TestSlowRebalance":         "./run-tests",
		"TestSlowRebalanceUnderRun": rebalance[0],
		"TestNamedTopicDelay":       "./run-tests",
		"TestListedTopicDelay":      "./run-tests",
		"TestCoordinatorDelay":      "./run-tests",
	} {
		subtests = append(subtests, subtest{name, func(t *testing.T) {
			script := fmt.Sprintf("PATH=$PWD:$PATH; %s -test.v -test.timeout=2m -test.run='^%s$'", strings.TrimSpace(command), name)
			cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
			cmd.Dir = dir
			out, err := cmd.CombinedOutput()
			require.NoError(t, err, "%s", out)
			require.Contains(t, string(out), "--- PASS: "+name)
		}})
	}
	require.Len(t, subtests, strings.Count(string(tests), "\nfunc Test"))
	runConcurrently(t, subtests)
}
