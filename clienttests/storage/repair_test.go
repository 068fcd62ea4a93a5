//go:build long || e2e

package storage

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/datadir/repair"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

var repairSeeds = flag.Uint64("repair-seeds", 20, "the number of directories that TestRepairedDirectoryServes damages")

func segmentOf(dir, folder string) string {
	return must(filepath.Glob(filepath.Join(dir, "logs", folder, "*.log")))[0]
}

func edit(t *testing.T, path string, change func([]byte) []byte) {
	require.NoError(t, os.WriteFile(path, change(must(os.ReadFile(path))), 0o600))
}

func repairDir(dir string) string { return strings.Join(must(repair.Run(dir, false)).Findings, "\n") }

// consume reads up to the record "last" as a member of group g.
func consume(t *testing.T, k *fakekafka.Cluster) (got []string) {
	cl := connect(t, k.Bootstrap(), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("t"), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	defer cl.Close()
	for ctx := bounded(t); len(got) == 0 || got[len(got)-1] != "last"; {
		fetches := cl.PollFetches(ctx)
		require.NoError(t, fetches.Err())
		fetches.EachRecord(func(r *kgo.Record) { got = append(got, string(r.Value)) })
	}
	return got
}

func (b program) testRepair(t *testing.T) {
	run := func(code int, args ...string) string {
		cmd := exec.CommandContext(bounded(t), string(b), args...)
		out, _ := cmd.CombinedOutput()
		require.Equal(t, code, cmd.ProcessState.ExitCode(), "%s", out)
		return string(out)
	}
	dir := t.TempDir()
	k := start(t, dir, fakekafka.Topic("t", 2))
	k.Topic("t").Produce(fakekafka.V("a").On(0), fakekafka.V("b").On(0), fakekafka.V("c").On(1))
	require.Contains(t, run(1, "repair", dir), "another fakekafka cluster is using it")
	k.Close()
	require.Contains(t, run(0, "repair", dir), "no damage")
	require.Contains(t, run(2, "repair"), "needs one data directory")
	require.Contains(t, run(0, "repair", "-help"), "-dry-run")

	require.NoError(t, os.RemoveAll(filepath.Join(dir, "logs", "t-0")))
	require.Contains(t, run(0, "repair", dir, "-dry-run"), "t-0: offsets 0 to 1 are lost")
	require.Contains(t, run(1, "-data-dir", dir, "-port", "0", "-http", "off"), `run "fakekafka repair DIR"`)
	require.Contains(t, run(0, "repair", dir), "The directory is repaired.")
	require.Equal(t, []string{"c"}, values(start(t, dir).Topic("t")))
}

// After a kill, only the group's offset shows how far the lost partition had reached.
func TestGroupSkipsNoNewRecordAfterRepair(t *testing.T) {
	dir := t.TempDir()
	k := start(t, dir, fakekafka.Topic("t", 1))
	k.Topic("t").Produce(fakekafka.V("a"), fakekafka.V("b"))
	require.NoError(t, kadm.NewClient(connect(t, k.Bootstrap())).CommitAllOffsets(bounded(t), "g", offset("t", 2)))
	dir = snapshot(t, dir)
	require.NoError(t, os.RemoveAll(filepath.Join(dir, "logs", "t-0")))
	require.Contains(t, repairDir(dir), "offsets 0 to 1 are lost")
	k = start(t, dir)
	k.Topic("t").Produce(fakekafka.V("c"), fakekafka.V("d"), fakekafka.V("last"))
	require.Equal(t, []string{"c", "d", "last"}, consume(t, k))
}

func transact(t *testing.T, k *fakekafka.Cluster, outcomes ...string) {
	cl := connect(t, k.Bootstrap(), kgo.TransactionalID("txn"))
	defer cl.Close()
	for _, outcome := range outcomes {
		require.NoError(t, cl.BeginTransaction())
		require.NoError(t, cl.ProduceSync(bounded(t), record("t", outcome)).FirstErr())
		if outcome != "open" {
			require.NoError(t, cl.EndTransaction(bounded(t), outcome != "aborted"))
		}
	}
}

func TestLostMarkerNeitherBlocksNorExposesAbortedRecords(t *testing.T) {
	dir := t.TempDir()
	k := start(t, dir, fakekafka.Topic("t", 1))
	transact(t, k, "first", "aborted", "second")
	killed := snapshot(t, dir)
	k.Close()
	for _, dir := range []string{dir, killed} {
		edit(t, segmentOf(dir, "t-0"), func(data []byte) []byte {
			data[strings.Index(string(data), "aborted")+50]++ // in the marker that follows
			return data
		})
		require.Contains(t, repairDir(dir), "t-0: offset 3 is lost")
		k = start(t, dir)
		transact(t, k, "last")
		require.Equal(t, []string{"first", "second", "last"}, consume(t, k))
	}
}

func TestTransactionsContinueAfterCoordinatorLosesRecords(t *testing.T) {
	dir := t.TempDir()
	k := start(t, dir, fakekafka.Topic("t", 1))
	transact(t, k, "a", "b", "c", "d", "open")
	k.Close()
	for _, keep := range []int{0, 300} {
		dir := snapshot(t, dir)
		edit(t, segmentOf(dir, "__transaction_state-*"), func(data []byte) []byte { return data[:keep] })
		require.Contains(t, repairDir(dir), "t-0: the transaction that starts at offset 8 is aborted")
		k = start(t, dir)
		transact(t, k, "last")
		require.Equal(t, []string{"a", "b", "c", "d", "last"}, consume(t, k))
	}
}

func TestTopicIsRestoredFromItsFolders(t *testing.T) {
	dir := t.TempDir()
	k := start(t, dir, fakekafka.Topic("t", 2))
	k.Topic("t").Produce(fakekafka.V("a").On(1))
	k.Close()
	edit(t, filepath.Join(dir, "catalog"), func(data []byte) []byte {
		return []byte(strings.ReplaceAll(string(data), `"name":"t"`, `"name":"edited"`))
	})
	require.Contains(t, repairDir(dir), `topic "t": restored from its folders with 2 partition(s)`)
	require.Equal(t, []string{"a"}, values(start(t, dir).Topic("t")))
}

// The fixtures have groups of every protocol, transactions, compacted topics and settings.
func TestRepairedDirectoryServes(t *testing.T) {
	t.Parallel()
	for seed := range *repairSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			dir := snapshot(t, []string{"testdata/v1", testcache.Input("../../internal/broker/testdata/share/v1")}[seed%2])
			catalog := filepath.Join(dir, "catalog")
			files := append(must(filepath.Glob(filepath.Join(dir, "logs", "*", "*"))), catalog, catalog)
			for _, i := range rng.Perm(len(files))[:1+rng.IntN(3)] {
				if files[i] != catalog && rng.IntN(4) == 0 {
					require.NoError(t, os.Remove(files[i]))
					continue
				}
				edit(t, files[i], func(data []byte) []byte {
					at := rng.IntN(len(data) + 1)
					copy(data[at:], strings.Repeat("?", 1+rng.IntN(300)))
					return data
				})
			}
			t.Log(repairDir(dir))
			k := startSecured(t, dir)
			k.FastForward(time.Hour) // members and transactions time out
			for _, name := range []string{"orders", "compacted", "in"} {
				if _, err := k.Topic(name).Describe(); err == nil {
					k.Topic(name).Produce(fakekafka.KV("k", "after the repair").On(0))
					require.Contains(t, values(k.Topic(name).ReadCommitted()), "after the repair")
				}
			}
			k.Close()
			require.Empty(t, repairDir(dir))
		})
	}
}
