//go:build unix && soak

package connect

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// topics each have a file source and a file sink.
var topics = []string{"orders", "payments"}

func TestConnect(t *testing.T) {
	classPath := download(t)
	t.Run("at-least-once", func(t *testing.T) { run(t, classPath, false) })
	t.Run("exactly-once", func(t *testing.T) { run(t, classPath, true) })
}

func run(t *testing.T, classPath string, exactlyOnce bool) {
	s := &story{t: t, dir: t.TempDir(), addr: "127.0.0.1:0", delivered: map[string]int{}}
	s.startBroker("broker-1")
	settings := "bootstrap.servers=" + s.addr + "\n"
	if exactlyOnce {
		settings += "exactly.once.source.support=enabled\nconsumer.isolation.level=read_committed\n"
	}
	a, b := launchWorker(t, "worker-a", classPath, settings), launchWorker(t, "worker-b", classPath, settings)
	a.awaitReady()
	b.awaitReady()
	s.write("first")
	s.createConnectors(a, exactlyOnce)
	s.awaitTasksOn(a, b)
	s.awaitDelivery(b)
	require.Empty(t, slices.Concat(a.errorLines(), b.errorLines()))

	t.Log("the broker crashes while the workers run")
	s.broker.stop(syscall.SIGKILL)
	s.write("during the crash")
	s.startBroker("broker-2")
	s.awaitDelivery(a)

	t.Log("the worker of a source task stops")
	if s.awaitTasksOn(a, b)["orders-source"] == b.id {
		a, b = b, a
	}
	a.stop(syscall.SIGTERM)
	s.write("during the move")
	s.awaitTasksOn(b)
	s.awaitDelivery(b)

	t.Log("everything stops, so a new worker has only what the data directory holds")
	b.stop(syscall.SIGTERM)
	s.broker.stop(syscall.SIGTERM)
	s.write("during the stop")
	s.startBroker("broker-3")
	c := launchWorker(t, "worker-c", classPath, settings)
	c.awaitReady()
	s.awaitTasksOn(c)
	s.awaitDelivery(c)
	for name, want := range s.configs {
		var config map[string]string
		require.NoError(t, c.call(http.MethodGet, "connectors/"+name+"/config", nil, &config))
		require.Equal(t, want, config)
	}
	require.Empty(t, c.errorLines())
	if exactlyOnce {
		for _, topic := range topics {
			values, _ := s.readTopic(topic)
			require.Equal(t, s.lines, values)
		}
	}
}

// story holds the broker, the connectors and their files.
type story struct {
	t       *testing.T
	dir     string
	addr    string // of the broker; a restart keeps it
	broker  *process
	configs map[string]map[string]string // by connector

	lines     []string       // of each source file
	batch     []string       // those of the last write
	delivered map[string]int // by topic, the lines that its sink had written before that batch
}

func (s *story) startBroker(name string) {
	s.broker = launch(s.t, name, binary.Path(s.t), "-listen", s.addr, "-http", "off", "-data-dir", filepath.Join(s.dir, "data"))
	s.addr = s.broker.awaitLog(`fakekafka ready on (\S+)\n`)
}

func (s *story) input(topic string) string  { return filepath.Join(s.dir, topic+".in") }
func (s *story) output(topic string) string { return filepath.Join(s.dir, topic+".out") }

func (s *story) createConnectors(w *worker, exactlyOnce bool) {
	s.configs = map[string]map[string]string{}
	for _, topic := range topics {
		source := map[string]string{"name": topic + "-source", "connector.class": "FileStreamSource", "file": s.input(topic), "topic": topic}
		sink := map[string]string{"name": topic + "-sink", "connector.class": "FileStreamSink", "file": s.output(topic), "topics": topic}
		if exactlyOnce {
			source["exactly.once.support"] = "required"
		}
		for _, config := range []map[string]string{source, sink} {
			name := config["name"]
			s.configs[name] = config
			await(s.t, "the creation of "+name, func() error { // a rebalance rejects the request
				return w.call(http.MethodPut, "connectors/"+name+"/config", config, new(any))
			})
		}
	}
}

// write appends a batch of lines to each source file.
func (s *story) write(label string) {
	s.batch = nil
	for i := range 500 {
		s.batch = append(s.batch, fmt.Sprint(label, " ", i))
	}
	s.lines = append(s.lines, s.batch...)
	for _, topic := range topics {
		f, err := os.OpenFile(s.input(topic), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
		require.NoError(s.t, err)
		_, err = fmt.Fprintln(f, strings.Join(s.batch, "\n"))
		require.NoError(s.t, err)
		require.NoError(s.t, f.Close())
	}
}

// awaitTasksOn waits until these workers run all tasks, and each runs some. It returns the ID of
// each connector's worker.
func (s *story) awaitTasksOn(workers ...*worker) map[string]string {
	s.t.Helper()
	var want []string
	for _, w := range workers {
		want = append(want, w.id)
	}
	slices.Sort(want)
	owners := map[string]string{}
	await(s.t, fmt.Sprint("the tasks to run on ", want), func() (err error) {
		for name := range s.configs {
			if owners[name], err = workers[0].taskOwner(name); err != nil {
				return err
			}
		}
		if !slices.Equal(want, slices.Compact(slices.Sorted(maps.Values(owners)))) {
			return fmt.Errorf("they run on %v", owners)
		}
		return nil
	})
	return owners
}

// awaitDelivery waits until all connectors have committed the last batch. Each sink must then have
// added that batch in order. It may repeat these lines, but none that was committed earlier.
func (s *story) awaitDelivery(w *worker) {
	s.t.Helper()
	for _, topic := range topics {
		await(s.t, "the offset of "+topic+"-source", func() error {
			return w.checkOffset(topic+"-source", "position", int64(len(strings.Join(s.lines, "\n"))+1))
		})
		_, end := s.readTopic(topic)
		await(s.t, "the offset of "+topic+"-sink", func() error { return w.checkOffset(topic+"-sink", "kafka_offset", end) })

		text, err := os.ReadFile(s.output(topic))
		require.NoError(s.t, err)
		lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
		require.Equal(s.t, s.batch, withoutRepeats(lines[s.delivered[topic]:]), topic)
		s.delivered[topic] = len(lines)
	}
}

// readTopic returns a topic's committed lines up to the last one written, and the next offset.
func (s *story) readTopic(topic string) (lines []string, end int64) {
	ctx, cancel := context.WithTimeout(s.t.Context(), waitLimit)
	defer cancel()
	client, err := kgo.NewClient(kgo.SeedBrokers(s.addr), kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	require.NoError(s.t, err)
	defer client.Close()
	for len(lines) == 0 || lines[len(lines)-1] != s.lines[len(s.lines)-1] {
		fetches := client.PollFetches(ctx)
		require.NoError(s.t, fetches.Err(), "after %d records of %s", len(lines), topic)
		for r := range fetches.RecordsAll() {
			var value struct{ Payload string }
			require.NoError(s.t, json.Unmarshal(r.Value, &value))
			lines, end = append(lines, value.Payload), r.Offset+1
		}
	}
	return lines, end
}

func withoutRepeats(lines []string) (unique []string) {
	for _, line := range lines {
		if !slices.Contains(unique, line) {
			unique = append(unique, line)
		}
	}
	return unique
}
