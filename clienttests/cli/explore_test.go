//go:build long || e2e

package cli

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

const (
	orders = `{"key": "a", "value": {"id": 1}}` + "\n" + `{"key": "a", "value": {"id": 2}}` + "\n"

	crashAfterCommit  = "crash-after:worker/OffsetCommit/g#1"
	crashAfterProduce = "crash-after:worker/Produce/out#1"
)

// relayCommand returns the end of a command line that explores the relay.
func relayCommand(args ...string) []string {
	return append([]string{"--", os.Args[0], "worker"}, args...)
}

// exploreCommand returns a search over two orders. It must leave no temporary file.
func exploreCommand(t *testing.T, flags []string, worker []string) *exec.Cmd {
	tmp := t.TempDir()
	t.Cleanup(func() {
		left, err := os.ReadDir(tmp)
		require.NoError(t, err)
		require.Empty(t, left)
	})
	args := []string{"explore", "-log-level", "info", "-load", "in=" + writeFile(t, "it's $HOME.jsonl", orders)}
	for _, d := range [][2]string{{"-start-limit", "50s"}, {"-settle", "500ms"}} {
		if !slices.Contains(flags, d[0]) {
			args = append(args, d[:]...)
		}
	}
	return command(t, []string{"TMPDIR=" + tmp, "GORACE=atexit_sleep_ms=0"}, slices.Concat(args, flags, worker)...)
}

// ends runs a command, checks its exit code and that it prints the texts, and returns its output.
func ends(t *testing.T, cmd *exec.Cmd, code int, texts ...string) (stdout, stderr string) {
	t.Helper()
	var out, log strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &log
	_ = cmd.Run()
	all := log.String() + out.String()
	require.Equal(t, code, cmd.ProcessState.ExitCode(), all)
	for _, text := range texts {
		require.Contains(t, all, text)
	}
	return out.String(), log.String()
}

func explores(t *testing.T, flags string, worker []string, code int, texts ...string) {
	t.Helper()
	ends(t, exploreCommand(t, strings.Fields(flags), worker), code, texts...)
}

func TestExplorePassesACorrectWorker(t *testing.T) {
	t.Parallel()
	flags := strings.Fields("-out out -promise at-least-once,order-per-key -core -faults crash-after -parallel 2")
	stdout, stderr := ends(t, exploreCommand(t, flags, relayCommand()), 0)
	require.Contains(t, stdout, "0 failures")
	require.Contains(t, stderr, "core", "progress")
}

func TestExploreFindsADiscardedPoll(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const flags = "-topic in:2 -out out -core -faults unreadable-partition -stall-limit 2s -max-failures 1"
	explores(t, flags, relayCommand(), 0, "0 failures")
	explores(t, flags, relayCommand("-discard"), 1, "unreadable-partition:worker/Fetch/in#1", "still handle its records")
}

// The limits only shorten the other faults of the core.
func TestExploreFindsADiscardedPollByDefault(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const flags = "-topic in:2 -out out -core -stall-limit 2s -outage-limit 1s -parallel 8 -max-failures 1"
	explores(t, flags, relayCommand("-drop-poll"), 1, "unreadable-partition:worker/Fetch/in#1,late-input", "still handle its records")
}

func TestExploreIsInconclusive(t *testing.T) {
	long.Only(t)
	t.Parallel()
	explores(t, "-out out -max-runs 3", relayCommand("-job"), 3, "-max-runs", "nconclusive")
	explores(t, "-out out -faults move-leader", relayCommand("-job"), 3, "move-leader", "nothing was tested")
}

func TestExploreFindsTheGroup(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, worker := range map[string][]string{
		"KIP-848": relayCommand("-protocol", "consumer"),
		"share":   relayCommand("-protocol", "share"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			explores(t, "-out out -promise out=exactly-once -replay "+crashAfterProduce, worker, 1, "too many records")
		})
	}
}

func TestExploreWithoutAGroup(t *testing.T) {
	t.Parallel()
	explores(t, "-out out -replay "+crashAfterProduce, relayCommand("-protocol", "none", "-job"), 0)
}

func TestExploreWithOffsetsOutsideKafka(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const flags, note = "-topic in:1 -out out -replay " + crashAfterProduce, "runs ended by their result"
	t.Run("service", func(t *testing.T) {
		t.Parallel()
		explores(t, "-wait-limit 6s "+flags, relayCommand("-offsets", "{dir}/offsets"), 0, note)
	})
	t.Run("job", func(t *testing.T) {
		t.Parallel()
		worker := relayCommand("-offsets", "{dir}/offsets", "-job", "-exit-at", "2")
		explores(t, "-promise exactly-once "+flags, worker, 1, note, "too many records")
	})
	t.Run("stored nowhere", func(t *testing.T) {
		t.Parallel()
		explores(t, "-wait-limit 3s "+flags, relayCommand("-no-commit", "."), 2, "did not catch up", "has a lag of 2")
	})
	t.Run("commit timer above the limit", func(t *testing.T) {
		t.Parallel()
		explores(t, "-wait-limit 6s "+flags, relayCommand("-no-commit", ".", "-commit-at-exit"), 2, "committed only when it was stopped")
	})
}

func TestExploreWithLastPerKey(t *testing.T) {
	long.Only(t)
	t.Parallel()
	explores(t, "-out out -promise last-per-key -dead-letter dlq -replay "+crashAfterProduce, relayCommand("-job"), 0)
	explores(t, "-out out -promise last-per-key -replay crash-after:worker/OffsetCommit/g#2", relayCommand("-job", "-commit-first"), 1,
		`key "a": {"id":1} instead of {"id":2}`)
}

func TestExploreRestartsAJobUntilItHasCaughtUp(t *testing.T) {
	t.Parallel()
	explores(t, "-out out -promise exactly-once -replay "+crashAfterCommit, relayCommand("-job"), 0)
}

func TestExploreWithInstances(t *testing.T) {
	t.Parallel()
	explores(t, "-topic in:2 -out out -instances 2 -log-level debug -replay crash-before:worker-2/JoinGroup/g#1",
		relayCommand(), 0, "worker-1: started as worker-1", "worker-2: started as worker-2")
}

func TestExploreIdentifiesRecords(t *testing.T) {
	long.Only(t)
	t.Parallel()
	explores(t, "-out out", relayCommand("-job", "-stamp"), 2, "pid", "-id")
	explores(t, "-out out -id json:order.id -replay "+crashAfterProduce, relayCommand("-job", "-stamp"), 0)
}

func TestExploreWithTLSAndSASL(t *testing.T) {
	t.Parallel()
	explores(t, "-tls -user alice:secret -brokers 2 -out out -replay "+crashAfterCommit,
		relayCommand("-job", "-password", "secret", "-brokers={brokers}"), 0)
}

func TestExploreLeavesTheDataDirectoryUnchanged(t *testing.T) {
	long.Only(t)
	t.Parallel()
	dir := t.TempDir()
	broker := start(t, "-data-dir", dir, "-topic", "in")
	require.NoError(t, produce(t, broker.client(), "in", "stored"))
	broker.kill()
	snapshot := func() map[string]string {
		files := map[string]string{}
		require.NoError(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			content, _ := os.ReadFile(path) // fails for a directory
			files[path] = string(content)
			return err
		}))
		return files
	}
	before := snapshot()
	flags := []string{"-data-dir", dir, "-out", "out", "-promise", "exactly-once", "-replay", "crash-after:worker/Produce/out#3"}
	// The job produces one record at a time, so the third is the last loaded one.
	ends(t, exploreCommand(t, flags, relayCommand("-job")), 1, "too many records", `{"id":2}`)
	require.Equal(t, before, snapshot())
}

func TestExploreExplainsAFailedCleanRun(t *testing.T) {
	t.Parallel()
	explores(t, "-out out", []string{"--", "no-such-command"}, 2, "cannot run the worker", "no-such-command")
	explores(t, "-out out", relayCommand("-protocol", "typo"), 2, "keeps exiting (exit status 1)", "output ends with:\n    worker: unknown protocol")
	explores(t, "-topic out -out uot", relayCommand(), 2, "wrote nothing to -out uot; it wrote to out", "worker: started")
	explores(t, "-out out -wait-limit 10ms", relayCommand("-no-commit", "."), 2, "did not catch up within -wait-limit")
}

func TestExploreDoesNotTakeLoadedRecordsForOutput(t *testing.T) {
	t.Parallel()
	explores(t, "-topic out -out in -core -faults crash-after", relayCommand(), 2, "wrote nothing to -out in; it wrote to out")

	flags := []string{"-load", "out=" + writeFile(t, "old.jsonl", `{"value": "old"}`), "-out", "out", "-replay", crashAfterProduce}
	ends(t, exploreCommand(t, flags, relayCommand()), 0, "0 failures")
}

func TestExploreRejectsALoadedTopicWithAnyPromise(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, flags := range []string{"-out out", "-promise exactly-once", "-promise last-per-key", "-dead-letter out", "-check true"} {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			explores(t, "-topic out -out in -replay "+crashAfterProduce+" "+flags, relayCommand(), 2, "wrote nothing to -out in; it wrote to out")
		})
	}
}

func TestExploreRejectsInvalidFlags(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"":                                       "give -out TOPIC, -check COMMAND or both",
		"-promise exactly-once":                  "need an output topic",
		"-out a,":                                "name is empty",
		"-out a/b":                               `-out: cannot create topic "a/b"`,
		"-out a -promise twice":                  "give at-least-once",
		"-out a -promise b=exactly-once":         `"b" is not an -out topic`,
		"-out a -id header:":                     "give content, key",
		"-out a -id b=key":                       `"b" is not an -out topic`,
		"-out a -id key -id content":             "only one",
		"-check true -dead-letter d":             "-dead-letter needs an output topic",
		"-out a -dead-letter a":                  "that is an -out topic",
		"-out a -dead-letter d,":                 "-dead-letter: a topic's name is empty",
		"-out a -dead-letter d -dead-letter e/f": `-dead-letter: cannot create topic "e/f"`,
		"-out a -instances 0":                    "from 1 to 64",
		"-out a -max-time 5":                     "give a duration",
		"-out a -faults crash":                   "crash-after",
		"-out a -replay crash":                   "-replay: invalid fault",
		"-out a -proxy db=postgres://u:pw@h:1":   "give NAME=HOST:PORT",
		"-out a -proxy db=h:1 -proxy DB=h:2":     "same environment variable",
		"-out a -http 0":                         "explore has no -http",
		"-out a -brokers 0":                      "-brokers 0",
		"-out a -data-dir missing":               "-data-dir",
		"-out a -html .":                         "-html",
		"-out a -topic in:1:max.message.bytes=1": "$HOME.jsonl: line 1",
	} {
		explores(t, flags, relayCommand(), 2, want)
	}
	explores(t, "-out a", relayCommand("{proxy:db}"), 2, "no -proxy db=HOST:PORT")
	explores(t, "-out a", nil, 2, "explore needs a command")
	fails(t, 2, "-out", "run", "-out", "a", "true")
}

func TestExploreWarnsOfSettingsWithoutEffect(t *testing.T) {
	t.Parallel()
	flags := strings.Fields("-out out -faults move-leader -config max.connection.creation.rate=5 -topic out:flush.ms=1")
	_, log := ends(t, exploreCommand(t, flags, relayCommand("-job")), 3)
	for _, name := range []string{"config=max.connection.creation.rate", "configs=flush.ms"} {
		require.Equal(t, 1, strings.Count(log, name), log)
	}
}
