package groups

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func (w *script) setUnlogged() error {
	w.unlogged = nil
	for _, a := range w.d.CmdArgs {
		w.unlogged = append(w.unlogged, a.Key)
	}
	return nil
}

// checkReplay fails the test unless a replay of the log, with and without compaction, equals the
// live shard. It returns no error, because -rewrite would store that as the expected output.
func (w *script) checkReplay() {
	if err := checkInvariants(w.shard); err != nil {
		w.d.Fatalf(w.t, "the live shard breaks an invariant: %v", err)
	}
	current := fmt.Sprint(len(w.log), w.unlogged, durableState(w.shard), storedRosters(w.shard))
	if current == w.checked {
		return
	}
	w.checked = current
	for _, end := range []int{0, len(w.log) / 2, len(w.log)} {
		w.requireReplayEqual(end, w.unlogged)
	}
}

// requireReplayEqual compares the live shard with a replay of the log, compacted up to end.
func (w *script) requireReplayEqual(end int, except []string) {
	other := w.replayCompacted(end)
	if err := checkInvariants(other); err != nil {
		w.d.Fatalf(w.t, "the replayed shard breaks an invariant: %v", err)
	}
	replayed := durableState(other, except...)
	other.Loaded(w.now)
	replayed += storedRosters(other)
	if live := durableState(w.shard, except...) + storedRosters(w.shard); live != replayed {
		w.d.Fatalf(w.t, "the replayed state differs from the live one (log of %d records compacted up to %d)\nlive:\n%s\nreplayed:\n%s",
			len(w.log), end, live, replayed)
	}
}

// replayCompacted returns a new shard that has replayed the log, compacted up to end. The shard is
// still loading.
func (w *script) replayCompacted(end int) *Shard {
	s, removed := w.newShard(nil), removedByCompaction(w.log, end)
	for i, r := range w.log {
		switch {
		case removed[i]:
		case r.marker:
			s.ReplayMarker(int64(i), r.producer, r.commit)
		default:
			s.Replay(int64(i), r.Record, r.producer)
		}
	}
	return s
}

// TestRewriteRejectsReplayMismatch runs this test binary with -rewrite on scripts that lose a record.
func TestRewriteRejectsReplayMismatch(t *testing.T) {
	if flag.NArg() == 1 { // the child process, whose argument is the script
		scriptCommands["lose-record"] = func(w *script) error {
			w.log = w.log[:len(w.log)-1]
			return nil
		}
		runScript(t, flag.Arg(0))
		return
	}
	t.Parallel()
	for protocol, join := range map[string]string{
		"classic":  "join c1 version=3",
		"consumer": "consumer-join c1",
		"share":    "share-join c1",
		"streams":  "streams-join c1",
	} {
		t.Run(protocol, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "script.txt")
			script := "consumer-config\n----\n\ntopic foo partitions=1\n----\n\n" + join + "\n----\n\nlose-record\n----\n"
			require.NoError(t, os.WriteFile(path, []byte(script), 0o644))

			out, err := exec.Command(os.Args[0], "-test.run=^TestRewriteRejectsReplayMismatch$", "-rewrite", path).CombinedOutput()
			assert.Error(t, err)
			assert.Contains(t, string(out), "script.txt:10: the replayed state differs from the live one")
			after, err := os.ReadFile(path)
			require.NoError(t, err)
			assert.Equal(t, script, string(after), "the script must not be rewritten")
		})
	}
}
