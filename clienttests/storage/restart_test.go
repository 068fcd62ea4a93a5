//go:build long || e2e

package storage

import (
	"bytes"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestSameSeedRepeatsNoID(t *testing.T) {
	dir, seen := t.TempDir(), map[any]bool{}
	for range 3 {
		k := start(t, dir, fakekafka.Seed(1), fakekafka.Topic("t", 1))
		cl := connect(t, k.Bootstrap())
		producer, _, err := cl.ProducerID(bounded(t))
		require.NoError(t, err)
		seen[producer], seen[must(kadm.NewClient(cl).ListTopics(bounded(t)))["t"].ID] = true, true
		require.Empty(t, values(k.Topic("t")))
		k.Topic("t").Produce(fakekafka.V("a"))
		k.Topic("t").Delete()
		k.Close()
	}
	require.Len(t, seen, 6)
}

func TestOptionsThatDifferFromStoredState(t *testing.T) {
	dir := t.TempDir()
	k := start(t, dir, fakekafka.Brokers(2), fakekafka.Topic("t", 2))
	k.Broker(2).Kill()
	k.Close()
	taken := must(net.Listen("tcp", "127.0.0.1:0"))
	defer taken.Close()
	for message, opt := range map[string]fakekafka.Option{
		"has replicas on brokers [2]": fakekafka.Brokers(1),
		"same node.id":                fakekafka.Config("node.id", "7"),
		"belongs to cluster":          fakekafka.ClusterID("MkU3OEVBNTcwNTJENDM2Qg"),
		"the path is empty":           fakekafka.DataDir(""),
		taken.Addr().String():         fakekafka.Listen(taken.Addr().String()),
	} {
		_, err := fakekafka.New(fakekafka.DataDir(dir), fakekafka.Brokers(2), opt)
		require.ErrorContains(t, err, message)
	}
	_, err := fakekafka.New(fakekafka.Fsync())
	require.ErrorContains(t, err, "needs a data directory")

	var log bytes.Buffer
	k = start(t, dir, fakekafka.Brokers(3), fakekafka.Topic("t", 5), fakekafka.Logger(slog.New(slog.NewTextHandler(&log, nil))))
	require.Equal(t, 2, k.Topic("t").Partitions())
	require.ElementsMatch(t, []int{1, 2}, []int{k.Topic("t").Leader(0), k.Topic("t").Leader(1)})
	k.Close()
	require.Contains(t, log.String(), "setting=partitions stored=2 given=5")
}

func TestSkippedTimeSurvivesRestart(t *testing.T) {
	for name, clock := range map[string][]fakekafka.Option{"real": nil, "manual": {fakekafka.ManualClock(time.Now())}} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			k := start(t, dir, append(clock, fakekafka.Topic("t", 1, fakekafka.With("retention.ms", "7200000")))...)
			k.FastForward(10 * time.Hour)
			require.NoError(t, connect(t, k.Bootstrap()).ProduceSync(bounded(t), record("t", "a")).FirstErr())
			k.FastForward(time.Hour)
			before := k.Now()

			k = start(t, snapshot(t, dir), clock...)
			require.WithinRange(t, k.Now(), before, before.Add(timeout))
			k.FastForward(30 * time.Minute)
			require.Equal(t, []string{"a"}, values(k.Topic("t")))
			k.FastForward(time.Hour)
			require.Empty(t, values(k.Topic("t")))
		})
	}
}

func poll(t *testing.T, cl *kgo.Client, n int) {
	for ctx := bounded(t); n > 0; {
		n -= cl.PollFetches(ctx).NumRecords()
		require.NoError(t, ctx.Err())
	}
}

func TestRunningConsumerPassesAssertionsAfterRestart(t *testing.T) {
	dir := t.TempDir()
	k := start(t, dir, fakekafka.Topic("t", 1))
	k.Topic("t").Produce(fakekafka.V("a"), fakekafka.V("b"))
	cl := connect(t, k.Bootstrap(), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("t"), kgo.DisableAutoCommit())
	poll(t, cl, 2) // read, but not committed
	addr := k.Bootstrap()
	k.Close()

	k = start(t, dir, fakekafka.Listen(addr))
	g := k.Group("g")
	g.AwaitFetching(t)
	k.Topic("t").Produce(fakekafka.V("c"))
	poll(t, cl, 1)
	require.NoError(t, cl.CommitUncommittedOffsets(bounded(t)))
	g.RequireCommitted(t, "t", 0, 3)
	g.RequireNothingSkipped(t)
	g.RequireSafeCommits(t)
	g.RequireNoDoubleOwner(t)
	g.RequireSticky(t)
}

func TestRestoredGroupReportsRealFaults(t *testing.T) {
	dir := t.TempDir()
	k := start(t, dir, fakekafka.Topic("t", 1))
	k.Topic("t").Produce(fakekafka.V("a"), fakekafka.V("b"))
	for _, id := range []string{"old", "new"} {
		k.Join(id, fakekafka.Member{Topics: []string{"t"}})
		k.Group(id).AwaitStable(t, 1)
	}
	k.Close()

	k = start(t, dir)
	k.FastForward(time.Minute) // the restored members expire
	skipped := func(id string) string {
		connect(t, k.Bootstrap(), kgo.ClientID(id), kgo.ConsumerGroup(id), kgo.ConsumeTopics("t"),
			kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()), kgo.DisableAutoCommit())
		k.Group(id).AwaitStable(t, 1)
		k.Group(id).AwaitFetching(t)
		require.Len(t, k.Group(id).Skipped(), 1)
		return k.Group(id).Skipped()[0]
	}
	require.Contains(t, skipped("old"), "before the restart")
	k.Topic("t").Produce(fakekafka.V("c"))
	require.Contains(t, skipped("new"), "1 record is skipped")
}

func TestRestoredMembersOwnTheirPartitions(t *testing.T) {
	for _, protocol := range []fakekafka.Protocol{fakekafka.Classic, fakekafka.Consumer} {
		dir, member := t.TempDir(), fakekafka.Member{ClientID: "old", Topics: []string{"t"}, Protocol: protocol}
		k := start(t, dir, fakekafka.Topic("t", 2))
		k.Join("g", member)
		k.Group("g").AwaitStable(t, 1)
		k.Close()

		k = start(t, dir)
		g := k.Group("g")
		g.RequireOwner(t, "t", 1, "old")
		g.Member("old").Evict()
		member.ClientID = "new"
		k.Join("g", member)
		g.AwaitOwner(t, "t", 1, "new")
		g.AwaitStable(t, 1)
		require.Len(t, g.Interruptions(), 2)
		g.RequireNoDoubleOwner(t)
		g.RequireSticky(t)
	}
}

func TestSmallerMaxMemoryDeletesStoredRecordsWithWarning(t *testing.T) {
	dir := t.TempDir()
	k := start(t, dir, fakekafka.Topic("t", 1))
	for range 30 {
		k.Topic("t").Produce(fakekafka.V(strings.Repeat("v", 100_000)))
	}
	k.Close()

	taken := must(net.Listen("tcp", "127.0.0.1:0"))
	defer taken.Close()
	_, err := fakekafka.New(fakekafka.DataDir(dir), fakekafka.MaxMemory(1<<20), fakekafka.Listen(taken.Addr().String()))
	require.Error(t, err)
	require.Len(t, values(start(t, snapshot(t, dir)).Topic("t")), 30, "a failed start deleted records")

	var log bytes.Buffer
	k = start(t, dir, fakekafka.MaxMemory(1<<20), fakekafka.Logger(slog.New(slog.NewTextHandler(&log, nil))))
	require.Len(t, values(k.Topic("t")), 9) // as many as fit in seven eighths of the limit
	k.Close()
	require.Contains(t, log.String(), `level=WARN msg="stored records deleted from the data directory`)
	require.EqualValues(t, 21, start(t, dir).Topic("t").LogStart(0))
}
