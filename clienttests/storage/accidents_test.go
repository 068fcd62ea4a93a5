//go:build (long || e2e) && unix

package storage

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func (b program) testUnix(t *testing.T) {
	t.Run("OpenFileLimit", b.testOpenFileLimit)
	t.Run("RemovedDirectory", b.testRemovedDirectory)
}

func (b program) testOpenFileLimit(t *testing.T) {
	const partitions, connections = 1000, 150
	dir, ctx := t.TempDir(), bounded(t)
	limited := []string{"-c", `ulimit -n 256 && exec "$0" "$@"`, string(b)}
	addr, kill := program("sh").startWith(t, limited, "-data-dir", dir, "-topic", "t:1000")
	cl := connect(t, addr)
	for range 2 {
		var records []*kgo.Record
		for p := range int32(partitions) {
			records = append(records, &kgo.Record{Topic: "t", Partition: p})
		}
		require.NoError(t, cl.ProduceSync(ctx, records...).FirstErr())
		for range connections / 2 {
			require.NoError(t, connect(t, addr).Ping(ctx))
		}
	}
	require.NotContains(t, kill(), "ERROR")
	require.Len(t, start(t, dir).Topic("t").Records(), 2*partitions)
}

func (b program) testRemovedDirectory(t *testing.T) {
	dir, ctx := filepath.Join(t.TempDir(), "data"), bounded(t)
	addr, kill := b.start(t, "-data-dir", dir, "-topic", "t")
	cl := connect(t, addr, kgo.DisableIdempotentWrite(), kgo.RecordRetries(1), kgo.RequestRetries(1))
	admin := kadm.NewClient(cl)
	require.NoError(t, cl.ProduceSync(ctx, record("t", "a")).FirstErr())
	require.NoError(t, admin.CommitAllOffsets(ctx, "g", offset("t", 0)))
	require.NoError(t, os.RemoveAll(dir))

	require.ErrorIs(t, admin.CommitAllOffsets(ctx, "g", offset("t", 1)), kerr.CoordinatorNotAvailable)
	require.ErrorIs(t, cl.ProduceSync(ctx, record("t", "b")).FirstErr(), kerr.KafkaStorageError)
	_, err := admin.DeleteTopic(ctx, "t")
	require.ErrorIs(t, err, kerr.KafkaStorageError)
	created, err := admin.CreateTopic(ctx, 1, 1, nil, "u")
	require.ErrorIs(t, err, kerr.KafkaStorageError)
	require.Contains(t, created.ErrMessage, "was removed or replaced while the cluster was running")
	kill()
	require.NoDirExists(t, dir)
}

func TestDirectoryMayBeRemovedBeforeClusterStops(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	start(t, dir, fakekafka.Topic("t", 1)).Topic("t").Produce(fakekafka.V("a"))
	require.NoError(t, os.RemoveAll(dir))
}

func TestTopicsGetSafeFolders(t *testing.T) {
	dir, topics := t.TempDir(), []string{"Orders", "orders", "aux.events", strings.Repeat("x", 249)}
	for _, topic := range topics {
		k := start(t, dir, fakekafka.Topic(topic, 1))
		k.Topic(topic).Produce(fakekafka.V(topic))
		k.Close()
	}
	k := start(t, dir)
	for i, folder := range must(os.ReadDir(filepath.Join(dir, "logs"))) {
		require.Regexp(t, `^[a-z0-9_]{1,100}-0$`, folder.Name())
		require.Equal(t, topics[i:i+1], values(k.Topic(topics[i])))
	}
}
