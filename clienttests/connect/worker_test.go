//go:build unix && soak

package connect

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

// workerSettings has the required settings, and the replication factors for a single broker. The
// last three only save time: by default, a worker scans every class for plugins, commits once a
// minute, and leaves the tasks of a stopped worker unassigned for five minutes.
const workerSettings = `
listeners=http://127.0.0.1:0
group.id=connect-cluster
key.converter=org.apache.kafka.connect.json.JsonConverter
value.converter=org.apache.kafka.connect.json.JsonConverter
config.storage.topic=connect-configs
offset.storage.topic=connect-offsets
status.storage.topic=connect-status
config.storage.replication.factor=1
offset.storage.replication.factor=1
status.storage.replication.factor=1
plugin.discovery=service_load
offset.flush.interval.ms=5000
scheduled.rebalance.max.delay.ms=5000
`

// download returns the class path of Connect.
func download(t *testing.T) string {
	testcache.Disable(t)
	lib := t.TempDir()
	out, err := exec.CommandContext(t.Context(), "mvn", "-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory="+lib).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return filepath.Join(lib, "*")
}

// worker is a Connect worker.
type worker struct {
	*process
	id string // the address of its REST API
}

// launchWorker starts a worker. Call awaitReady before any request.
func launchWorker(t *testing.T, name, classPath, settings string) *worker {
	file := filepath.Join(t.TempDir(), "worker.properties")
	require.NoError(t, os.WriteFile(file, []byte(workerSettings+settings), 0o600))
	return &worker{process: launch(t, name, "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m",
		"-Dorg.slf4j.simpleLogger.showDateTime=true", "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
		"-cp", classPath, "org.apache.kafka.connect.cli.ConnectDistributed", file)}
}

func (w *worker) awaitReady() {
	w.t.Helper()
	w.id = w.awaitLog(`advertising URL http://(127\.0\.0\.1:\d+)/`)
	await(w.t, w.name+" to be healthy", func() error { return w.call(http.MethodGet, "health", nil, new(any)) })
}

// call sends a request to the REST API and decodes the response.
func (w *worker) call(method, path string, body, result any) error {
	var data []byte
	if body != nil {
		data, _ = json.Marshal(body)
	}
	request, err := http.NewRequestWithContext(w.t.Context(), method, "http://"+w.id+"/"+path, bytes.NewReader(data))
	require.NoError(w.t, err)
	request.Header.Set("Content-Type", "application/json")
	response, err := (&http.Client{Timeout: 2 * time.Minute}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if data, err = io.ReadAll(response.Body); err != nil {
		return err
	} else if response.StatusCode >= 300 {
		return fmt.Errorf("%s %s: %s: %s", method, path, response.Status, data)
	}
	return json.Unmarshal(data, result)
}

// taskOwner returns the ID of the worker that runs a connector's only task. A failed task fails the
// test, because Connect never restarts it.
func (w *worker) taskOwner(connector string) (string, error) {
	var status struct {
		Tasks []struct {
			State, Trace string
			Worker       string `json:"worker_id"`
		}
	}
	if err := w.call(http.MethodGet, "connectors/"+connector+"/status", nil, &status); err != nil {
		return "", err
	}
	for _, task := range status.Tasks {
		require.NotEqual(w.t, "FAILED", task.State, "%s: %s", connector, task.Trace)
		if task.State == "RUNNING" {
			return task.Worker, nil
		}
	}
	return "", fmt.Errorf("%s has no running task: %+v", connector, status.Tasks)
}

// checkOffset returns an error unless a connector's only committed offset has this field.
func (w *worker) checkOffset(connector, field string, want int64) error {
	var response struct {
		Offsets []struct{ Offset map[string]int64 }
	}
	if err := w.call(http.MethodGet, "connectors/"+connector+"/offsets", nil, &response); err != nil {
		return err
	}
	if len(response.Offsets) != 1 || response.Offsets[0].Offset[field] != want {
		return fmt.Errorf("%s has the offsets %v, want %s %d", connector, response.Offsets, field, want)
	}
	return nil
}

// errorLines returns the lines that the worker has logged at the level ERROR.
func (w *worker) errorLines() (lines []string) {
	for line := range strings.Lines(w.log()) {
		if strings.Contains(line, "] ERROR ") {
			lines = append(lines, line)
		}
	}
	return lines
}
