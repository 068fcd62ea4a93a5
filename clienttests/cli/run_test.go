//go:build long || e2e

package cli

import (
	"bufio"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// child is the command of "fakekafka run". It prints its variables and each signal, and exits with
// the code that it reads.
func child() (code int) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	go func() {
		for sig := range signals {
			fmt.Fprintln(os.Stderr, "child received", sig)
		}
	}()
	fmt.Printf("fakekafka ready on %s\n%s\n%s\n", os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), os.Getenv("FAKEKAFKA_HTTP_URL"), os.Getenv("SCHEMA_REGISTRY_URL"))
	_, _ = fmt.Fscan(bufio.NewReader(os.Stdin), &code)
	return code
}

func startChild(t *testing.T, env []string, flags ...string) *process {
	t.Helper()
	return launch(t, command(t, env, append(append([]string{"run"}, flags...), "--", os.Args[0], "child")...))
}

func (p *process) exitChild(code int) int {
	fmt.Fprintln(p.stdin, code)
	return p.wait()
}

func TestRunIsSilentOnSuccess(t *testing.T) {
	t.Parallel()
	p := startChild(t, []string{"KAFKA_BOOTSTRAP_SERVERS=replaced"}, "-topic", "orders")
	require.True(t, strings.HasPrefix(p.addr, "127.0.0.1:"), p.addr)
	require.NoError(t, produce(t, p.client(), "orders", "one"))
	url, err := p.stdout.ReadString('\n')
	require.NoError(t, err)
	resp, err := http.Get(strings.TrimRight(url, "/\n") + "/healthz")
	require.NoError(t, err)
	resp.Body.Close()
	require.Equal(t, http.StatusOK, resp.StatusCode)
	require.Zero(t, p.exitChild(0))
	require.Empty(t, p.log())
}

func TestRunPrintsTimelineOnFailure(t *testing.T) {
	t.Parallel()
	p := startChild(t, nil, "-topic", "orders")
	require.NoError(t, produce(t, p.client(), "orders", "one"))
	consumeUntil(t, p.client(member("worker\x1b", "billing\x1b", "orders")...), "one")
	require.Equal(t, 7, p.exitChild(7))
	p.await("exited with code 7")
	p.await("worker", "assigned orders 0")
	require.NotContains(t, p.log(), "\x1b")
	require.NotContains(t, p.log(), "no client sent")
}

func TestRunPrintsTheAssignmentAfterManyCommits(t *testing.T) {
	t.Parallel()
	p := startChild(t, nil, "-topic", "orders", "-log-level", "error")
	require.NoError(t, produce(t, p.client(), "orders", "one"))
	worker := p.client(member("worker", "billing", "orders")...)
	consumeUntil(t, worker, "one")
	for offset := range int64(300) {
		worker.CommitOffsetsSync(t.Context(), map[string]map[int32]kgo.EpochOffset{"orders": {0: {Epoch: -1, Offset: offset}}}, nil)
	}
	require.Equal(t, 7, p.exitChild(7))
	p.await("earlier commit events omitted")
	p.await("assigned orders 0")
	p.await("committed orders 0 at 299")
}

func TestRunKeepsTheSummaryInView(t *testing.T) {
	t.Parallel()
	for _, level := range []string{"error", "debug"} {
		p := startChild(t, nil, "-topic", "orders", "-log-level", level)
		admin := kadm.NewClient(p.client())
		var offsets kadm.Offsets
		offsets.AddOffset("orders", 0, 0, -1)
		for i := range 40 {
			require.NoError(t, admin.CommitAllOffsets(t.Context(), fmt.Sprintf("group-%02d", i), offsets))
			_, err := admin.ListTopics(t.Context(), fmt.Sprintf("absent-%02d", i))
			require.NoError(t, err)
		}
		require.Equal(t, 7, p.exitChild(7))
		p.await("-log-level debug")
		log, report, _ := strings.Cut(p.log(), "exited with code 7")
		require.Less(t, strings.Count(report, "\n"), 30, report)
		require.Regexp(t, `(?s)group-39.*diagnosis: .*absent-.*and \d+ more`, report)
		require.NotContains(t, report, "group-00")
		if level == "debug" {
			require.Contains(t, log, "group-00")
			require.Contains(t, log, "absent-20")
		}
	}
}

func TestRunErrors(t *testing.T) {
	t.Parallel()
	fails(t, 2, "needs a command", "run", "--")
	fails(t, 127, "no-such-command", "run", "--", "no-such-command")
}
