//go:build long || e2e

package storage

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/binary"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// program is the path of the built command.
type program string

func TestBinary(t *testing.T) {
	long.Only(t)
	t.Parallel()
	b := program(binary.Path(t))
	t.Run("Kills", b.testKills)
	t.Run("Flags", b.testFlags)
	t.Run("Repair", b.testRepair)
	b.testUnix(t)
}

// start runs the broker until kill is called, which returns its standard error.
func (b program) start(t *testing.T, args ...string) (addr string, kill func() string) {
	return b.startWith(t, nil, args...)
}

// startWith is start for a wrapper of the broker, whose own arguments come first.
func (b program) startWith(t *testing.T, first []string, args ...string) (addr string, kill func() string) {
	var stderr bytes.Buffer
	cmd := exec.Command(string(b), append(append(first, "-listen", "127.0.0.1:0", "-http", "off"), args...)...)
	cmd.Stderr = &stderr
	stdout := must(cmd.StdoutPipe())
	require.NoError(t, cmd.Start())
	kill = sync.OnceValue(func() string {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		return stderr.String()
	})
	t.Cleanup(func() { kill() })
	line, _ := bufio.NewReader(stdout).ReadString('\n')
	addr, ready := strings.CutPrefix(strings.TrimSpace(line), "fakekafka ready on ")
	if !ready {
		t.Fatalf("the broker did not start: %s%s", line, kill())
	}
	return addr, kill
}

func (b program) testFlags(t *testing.T) {
	rejects := func(message string, args ...string) {
		out, err := exec.CommandContext(bounded(t), string(b), append(args, "-listen", "127.0.0.1:0", "-http", "off")...).CombinedOutput()
		require.Error(t, err)
		require.Contains(t, string(out), message)
	}
	rejects("-fsync needs -data-dir", "-fsync")
	rejects("the path is empty", "-data-dir", "")

	dir := filepath.Join(t.TempDir(), "new", "data")
	for range 2 {
		addr, kill := b.start(t, "-data-dir", dir, "-fsync", "-topic", "t:1")
		require.NoError(t, connect(t, addr).ProduceSync(bounded(t), record("t", "a")).FirstErr())
		rejects("another fakekafka cluster is using it", "-data-dir", dir)
		kill()
	}
	require.Equal(t, []string{"a", "a"}, values(start(t, snapshot(t, dir)).Topic("t")))

	segment := must(filepath.Glob(filepath.Join(dir, "logs", "t-0", "*.log")))[0]
	require.NoError(t, os.WriteFile(segment, bytes.Repeat([]byte("x"), 500), 0o600))
	rejects(filepath.Base(segment)+" is damaged", "-data-dir", dir)
}

// worker runs numbered transactions. Each writes its number to both partitions of the worker's
// topic, to the compacted topic "latest", to the short-lived topic "brief" and to a group's offset.
type worker struct {
	id    string
	acked int64 // the highest number whose commit was acknowledged
}

func (w *worker) transact(ctx context.Context, cl *kgo.Client, n int64, commit bool) error {
	if err := cl.BeginTransaction(); err != nil {
		return err
	}
	key, value := []byte(w.id), []byte(fmt.Sprint(n, commit))
	err := cl.ProduceSync(ctx,
		&kgo.Record{Topic: w.id, Value: value}, &kgo.Record{Topic: w.id, Partition: 1, Value: value},
		&kgo.Record{Topic: "latest", Key: key, Value: value}, &kgo.Record{Topic: "brief", Value: make([]byte, 100_000)},
	).FirstErr()
	if err != nil {
		return err
	}
	if err := commitInTransaction(ctx, cl, w.id, w.id, n); err != nil {
		return err
	}
	return cl.EndTransaction(ctx, kgo.TransactionEndTry(commit))
}

// commitInTransaction commits partition 0 of a topic for the group that has the transaction's ID.
func commitInTransaction(ctx context.Context, cl *kgo.Client, id, topic string, at int64) (err error) {
	req := kmsg.NewPtrTxnOffsetCommitRequest()
	req.TransactionalID, req.Group = id, id
	if req.ProducerID, req.ProducerEpoch, err = cl.ProducerID(ctx); err != nil {
		return err
	}
	req.Topics = []kmsg.TxnOffsetCommitRequestTopic{{Topic: topic, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: at, LeaderEpoch: -1}}}}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

// resume ends the worker's last transaction and checks that no acknowledged commit is missing.
func (w *worker) resume(t *testing.T, ctx context.Context, addr string) *kgo.Client {
	cl := connect(t, addr, kgo.WithContext(ctx), kgo.TransactionalID(w.id), kgo.ProducerBatchCompression(kgo.NoCompression()))
	_, _, err := cl.ProducerID(ctx)
	require.NoError(t, err)
	stored, _ := must(kadm.NewClient(cl).FetchOffsets(kadm.RequireStable(ctx), w.id)).Lookup(w.id, 0)
	require.NoError(t, stored.Err)
	require.Contains(t, []int64{w.acked, w.acked + 1}, stored.At)
	w.acked = stored.At
	return cl
}

func (w *worker) verify(t *testing.T, k *fakekafka.Cluster) {
	w.resume(t, bounded(t), k.Bootstrap()).Close()
	var want []string
	for n := range w.acked {
		want = append(want, fmt.Sprint(n+1, true))
	}
	got := map[int32][]string{}
	for _, r := range k.Topic(w.id).ReadCommitted().Records() {
		got[r.Partition] = append(got[r.Partition], string(r.Value))
	}
	require.Equal(t, map[int32][]string{0: want, 1: want}, got)
}

// testKills kills the broker at random moments under transactional load, while segments roll and
// retention and compaction run. FAKEKAFKA_KILLS sets the number of kills.
func (b program) testKills(t *testing.T) {
	dir, workers := t.TempDir(), []*worker{{id: "w0"}, {id: "w1"}, {id: "w2"}}
	roll := fakekafka.With("segment.ms", "5")
	start(t, dir, fakekafka.Topic("brief", 1, roll, fakekafka.With("retention.ms", "20")),
		fakekafka.Topic("latest", 1, roll, fakekafka.With("cleanup.policy", "compact"),
			fakekafka.With("min.cleanable.dirty.ratio", "0"), fakekafka.With("delete.retention.ms", "10")),
	).Close()
	rng, torn := rand.New(rand.NewPCG(1, 0)), 0
	for range must(strconv.Atoi(cmp.Or(os.Getenv("FAKEKAFKA_KILLS"), "12"))) {
		addr, kill := b.start(t, "-data-dir", dir, "-topic", "w0:2", "-topic", "w1:2", "-topic", "w2:2",
			"-config", "log.initial.task.delay.ms=0", "-config", "log.cleaner.backoff.ms=20", "-config", "log.retention.check.interval.ms=20")
		ctx, cancel := context.WithCancel(bounded(t))
		var loaded, stopped sync.WaitGroup
		for _, w := range workers {
			cl := w.resume(t, ctx, addr)
			context.AfterFunc(ctx, cl.Close)
			loaded.Add(1)
			stopped.Go(func() {
				running := sync.OnceFunc(loaded.Done)
				defer running()
				for i := 1; w.transact(ctx, cl, w.acked+1, i%4 != 0) == nil; i++ {
					if i%4 != 0 {
						w.acked++
					}
					running()
				}
			})
		}
		loaded.Wait()
		<-time.After(time.Duration(rng.Int64N(int64(80 * time.Millisecond)))) // chooses the moment
		log := kill()
		cancel()
		stopped.Wait()
		require.NotRegexp(t, "defect|panic|cannot write", log)
		torn += strings.Count(log, "trimmed")
	}

	k := start(t, dir)
	for _, w := range workers {
		w.verify(t, k)
	}
	for _, w := range workers {
		own := slices.DeleteFunc(k.Topic("latest").ReadCommitted().Records(), func(r fakekafka.Record) bool { return string(r.Key) != w.id })
		require.Equal(t, fmt.Sprint(w.acked, true), string(own[len(own)-1].Value))
	}
	require.Positive(t, k.Topic("brief").LogStart(0))
	t.Logf("%d commits by the first worker, %d torn tails", workers[0].acked, torn)
}
