//go:build long || e2e

package storage

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/core/backend"
)

// startOnDisk starts a broker with topics a and b. A write fails halfway unless fits allows it.
func startOnDisk(t *testing.T, dir string, fits func(file string, n int) bool) (addr string) {
	o := broker.Options{Topics: []metadata.TopicSpec{{Name: "a", Partitions: 1}, {Name: "b", Partitions: 1}}}
	o.Bug = func(text string) { t.Error(text) }
	o.Storage.Path = dir
	o.Storage.WriteAt = func(f *os.File, b []byte, at int64) (int, error) {
		if fits(f.Name(), len(b)) {
			return f.WriteAt(b, at)
		}
		n, _ := f.WriteAt(b[:len(b)/2], at)
		return n, syscall.ENOSPC
	}
	c := must(broker.New(o))
	t.Cleanup(func() { require.NoError(t, c.Close()) })
	return backend.Embedded{Cluster: c}.Addrs()[0]
}

func usage(dir string) (total int64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			total += info.Size()
		}
		return nil
	})
	return total
}

func TestFullDiskRejectsWritesUntilTopicIsDeleted(t *testing.T) {
	var capacity atomic.Int64
	capacity.Store(1 << 30)
	dir, ctx := t.TempDir(), bounded(t)
	addr := startOnDisk(t, dir, func(_ string, n int) bool { return usage(dir)+int64(n) <= capacity.Load() })
	cl := connect(t, addr, kgo.ProducerBatchCompression(kgo.NoCompression()))
	require.NoError(t, cl.ProduceSync(ctx, record("a", "before"), record("b", strings.Repeat("x", 100_000))).FirstErr())
	require.NoError(t, kadm.NewClient(cl).CommitAllOffsets(ctx, "g", offset("a", 0)))
	capacity.Store(usage(dir))

	once := connect(t, addr, kgo.DisableIdempotentWrite(), kgo.RecordRetries(1), kgo.RequestRetries(1))
	admin := kadm.NewClient(once)
	require.ErrorIs(t, once.ProduceSync(ctx, record("a", "rejected")).FirstErr(), kerr.KafkaStorageError)
	// A failed commit may still take effect, so this one keeps the consumer's offset.
	require.ErrorIs(t, admin.CommitAllOffsets(ctx, "g", offset("a", 0)), kerr.CoordinatorNotAvailable)
	poll(t, connect(t, addr, kgo.ConsumerGroup("g"), kgo.ConsumeTopics("a"), kgo.DisableAutoCommit()), 1)
	_, err := admin.CreateTopic(ctx, 1, 1, nil, "c")
	require.ErrorIs(t, err, kerr.KafkaStorageError)

	must(admin.DeleteTopic(ctx, "b"))
	require.NoError(t, cl.ProduceSync(ctx, record("a", "after")).FirstErr())
	k := start(t, snapshot(t, dir))
	require.Equal(t, []string{"before", "after"}, values(k.Topic("a")))
	require.Len(t, k.Group("g").State().Members, 1)
}

// onEndTxnRetry calls do when the client has read the response to a repeated EndTxn. franz-go
// repeats a failed EndTxn until its context ends, regardless of RequestRetries.
type onEndTxnRetry struct {
	responses atomic.Int32
	do        func()
}

func (h *onEndTxnRetry) OnBrokerE2E(_ kgo.BrokerMetadata, key int16, _ kgo.BrokerE2E) {
	if kmsg.Key(key) != kmsg.EndTxn {
		return
	}
	responses := h.responses.Add(1)
	if responses > 1 {
		h.do()
	}
}

func TestTransactionStaysAtomicWhenWriteFails(t *testing.T) {
	for failing, want := range map[string][]string{"__transaction_state": nil, "b-0": {"v"}} {
		var full atomic.Bool
		dir, ctx := t.TempDir(), bounded(t)
		addr := startOnDisk(t, dir, func(file string, _ int) bool { return !full.Load() || !strings.Contains(file, failing) })
		ending, giveUp := context.WithCancel(ctx)
		defer giveUp()
		cl := connect(t, addr, kgo.TransactionalID("txn"), kgo.WithHooks(&onEndTxnRetry{do: giveUp}))
		require.NoError(t, cl.BeginTransaction())
		require.NoError(t, cl.ProduceSync(ctx, record("a", "v"), record("b", "v")).FirstErr())
		full.Store(true)
		err := cl.EndTransaction(ending, kgo.TryCommit)
		require.Equal(t, want != nil, err == nil, "%s: %v", failing, err)

		k := start(t, snapshot(t, dir))
		require.Equal(t, want, values(k.Topic("a").ReadCommitted()))
		require.Equal(t, want, values(k.Topic("b").ReadCommitted()))

		full.Store(false) // the first broker completes the transaction by itself
		poll(t, connect(t, addr, kgo.ConsumeTopics("a", "b"), kgo.FetchIsolationLevel(kgo.ReadCommitted())), 2)
	}
}
