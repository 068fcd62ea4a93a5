//go:build (long || e2e) && unix

package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestExplorePrintsACommandThatReplaysTheFailure(t *testing.T) {
	long.Only(t)
	t.Parallel()
	page := filepath.Join(t.TempDir(), "report.html")
	// The start script does not use exec, and fails if a shell has expanded its first argument.
	start := writeFile(t, "start.sh", `test "$1" = '*' && shift && "$@"; echo ended`)
	script := []string{"--", "sh", start, "*", os.Args[0], "worker", "-brokers", "{brokers}", "-job", "-commit-first"}
	search := exploreCommand(t, []string{"-out", "out", "-promise", "at-least-once", "-max-failures", "1", "-core", "-html", page}, script)
	stdout, _ := ends(t, search, 1, "FAILURE: worker crashed")
	require.NotContains(t, stdout, "go test")
	require.NotContains(t, stdout, ".go:")
	require.NotContains(t, stdout, "Scenario.")
	require.NotContains(t, stdout, "[hidden]")
	html, err := os.ReadFile(page)
	require.NoError(t, err)
	require.Contains(t, string(html), "<iframe")
	require.Regexp(t, `<h3>replay</h3>\s*<pre>[^<]*-commit-first`, string(html))

	_, line, found := strings.Cut(stdout, "\n  replay: ")
	require.True(t, found, stdout)
	line, _, _ = strings.Cut(line, "\n\n") // the coverage and the notes follow
	replay := exec.CommandContext(limited(t), "sh", "-c", line)
	// The line names a binary in Go's build cache only as "fakekafka".
	replay.Env = append(search.Env, "PATH="+filepath.Dir(search.Path)+":"+os.Getenv("PATH"))
	again, _ := ends(t, replay, 1, regexp.MustCompile(`FAILURE: .*`).FindString(stdout))
	require.Contains(t, again, line)
}

func TestExploreExplainsAWorkerThatDoesNotConnect(t *testing.T) {
	t.Parallel()
	const hint = "does it read KAFKA_BOOTSTRAP_SERVERS?"
	explores(t, "-out out", []string{"sh", "-c", `printf 'no \033[2J newline'`}, 2, "exited and sent no request", hint, "worker: no  newline")
	explores(t, "-out out -start-limit 10ms", []string{"sleep", "1000"}, 2, "-start-limit", hint)
}

func TestExploreFindsAnIgnoredErrorThroughTheProxy(t *testing.T) {
	long.Only(t)
	t.Parallel()
	dir := t.TempDir()
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var order struct{ ID json.Number }
		if json.NewDecoder(r.Body).Decode(&order) == nil {
			assert.NoError(t, os.WriteFile(filepath.Join(dir, filepath.Base(r.URL.Path), order.ID.String()), nil, 0o600))
		}
	}))
	defer server.Close()
	cmd := exploreCommand(t, []string{
		"-topic", "out", "-proxy", "shop=" + server.Listener.Addr().String(), "-parallel", "2", "-core", "-max-failures", "1", "-faults", "outage",
		"-outage-limit", "100ms",
		"-setup", `test "$FAKEKAFKA_RUN" -le 2 && mkdir -p "$DB/$FAKEKAFKA_RUN" && rm -f "$DB/$FAKEKAFKA_RUN"/*`,
		"-check", `cd "$DB/$FAKEKAFKA_RUN" && echo "the shop has:" * && test -e 1 -a -e 2`,
	}, relayCommand("-url", "http://{proxy:shop}/orders/{run}"))
	cmd.Env = append(cmd.Env, "DB="+dir)
	stdout, _ := ends(t, cmd, 1, "the check command failed", "the shop has:")
	require.Regexp(t, "FAILURE: .*shop POST", stdout)
}

func TestExploreRepeatsTheCheckWhileTheWorkerRuns(t *testing.T) {
	long.Only(t)
	t.Parallel()
	// The worker finishes only after the first check, which therefore fails.
	check := `cd "$FAKEKAFKA_RUN_DIR"; test -e done; result=$?; touch go; exit $result`
	flags := []string{"-topic", "out", "-check", check, "-settle", "10s", "-replay", crashAfterProduce}
	ends(t, exploreCommand(t, flags, relayCommand("-outbox")), 0)
}

// KafkaJS does not repeat a commit that has failed, so its lag stays although nothing is lost.
func TestExploreAcceptsACompleteResultWithoutTheLastCommit(t *testing.T) {
	t.Parallel()
	script := []string{"sh", "-c", `test -e {dir}/started && touch {dir}/again; touch {dir}/started; exec "$0" worker -no-commit {dir}/again`, os.Args[0]}
	explores(t, "-topic out -check true -replay "+crashAfterProduce, script, 0)
}

func TestExploreWaitsForASlowRestart(t *testing.T) {
	long.Only(t)
	t.Parallel()
	script := []string{"sh", "-c", `test -e {dir}/started && sleep 1 && touch {dir}/again; touch {dir}/started; exec "$0" worker`, os.Args[0]}
	flags := []string{"-topic", "out", "-check", `test ! -e "$FAKEKAFKA_RUN_DIR/again"`, "-settle", "50ms", "-replay", crashAfterProduce}
	ends(t, exploreCommand(t, flags, script), 1, "the check command failed")
}

func TestExploreChecksAgainAfterTheWorkerHasStopped(t *testing.T) {
	t.Parallel()
	script := []string{"sh", "-c", `trap 'touch "$FAKEKAFKA_RUN_DIR/stopped"' TERM; "$0" worker`, os.Args[0]}
	flags := []string{"-topic", "out", "-check", `! ls "$FAKEKAFKA_RUN_DIR/stopped"`}
	ends(t, exploreCommand(t, flags, script), 2, "the check command failed", "/stopped")
}

func TestExploreDoesNotBlameTheWorkerForTheSetup(t *testing.T) {
	t.Parallel()
	setup := func(script string, more ...string) *exec.Cmd {
		return exploreCommand(t, append([]string{"-out", "out", "-setup", script}, more...), relayCommand("-job"))
	}
	ends(t, setup("sleep 1000", "-wait-limit", "10ms"), 2, "the setup command did not end within 10ms")

	cmd := setup(`echo >> "$RUNS"; test $(wc -l < "$RUNS") -le 3 || { echo the database is gone; exit 7; }`)
	cmd.Env = append(cmd.Env, "RUNS="+filepath.Join(t.TempDir(), "runs"))
	stdout, _ := ends(t, cmd, 2, "the setup command failed (exit status 7)", "the database is gone")
	require.Contains(t, stdout, "0 failures")
}

func TestExploreLeavesNothingAfterAnInterrupt(t *testing.T) {
	t.Parallel()
	// The script opens a FIFO, which reaches its end when the script and its child are both gone.
	const hang = `exec 3> "$FIFO"; trap '' TERM; sleep 1000 & echo >&3; wait`
	const hangLater = `echo >> "$FIFO.starts"; test $(wc -l < "$FIFO.starts") -gt 3 || exec "$0" worker; ` + hang
	for name, args := range map[string][]string{
		"setup":       append([]string{"-setup", hang}, relayCommand()...),
		"clean run":   {"sh", "-c", hang},
		"later run":   {"sh", "-c", hangLater, os.Args[0]},
		"stored data": {"-data-dir", t.TempDir(), "sh", "-c", hang},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), "fifo")
			require.NoError(t, exec.Command("mkfifo", path).Run())
			cmd := exploreCommand(t, []string{"-out", "out"}, args)
			cmd.Env, cmd.Stderr = append(cmd.Env, "FIFO="+path), t.Output()
			require.NoError(t, cmd.Start())
			fifo, err := os.Open(path)
			require.NoError(t, err)
			defer fifo.Close()
			_, err = fifo.Read(make([]byte, 1))
			require.NoError(t, err)

			require.NoError(t, cmd.Process.Signal(syscall.SIGINT))
			_ = cmd.Wait()
			require.Equal(t, 3, cmd.ProcessState.ExitCode())
			defer time.AfterFunc(waitLimit, func() { t.Error("a child is still running"); fifo.Close() }).Stop()
			_, err = io.ReadAll(fifo)
			require.NoError(t, err)
		})
	}
}
