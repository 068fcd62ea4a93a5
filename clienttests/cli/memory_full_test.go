//go:build long || e2e

package cli

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// startFull starts a broker with a limit of 80 MiB, and fills its topic big.
func startFull(t *testing.T, args ...string) (p *process, accepted int64) {
	p = launch(t, command(t, []string{"GOMEMLIMIT=80MiB"}, append([]string{"-topic", "big:1", "-port", "0"}, args...)...))
	accepted, err := offer(t, p.client(), 80<<20/largeValue)
	require.ErrorIs(t, err, kerr.PolicyViolation)
	return p, accepted
}

func TestDiscardedWritesAreCountedAndLoggedOnce(t *testing.T) {
	t.Parallel()
	page := fmt.Sprint("127.0.0.1:", unusedPorts(t, 1)[0])
	p, _ := startFull(t, "-topic", "orders:1", "-topic", "later:1", "-http", page)
	w := &kafka.Writer{Addr: kafka.TCP(p.addr), BatchTimeout: time.Millisecond} // its default is acks=0
	defer w.Close()
	write := func(topic string) {
		require.NoError(t, w.WriteMessages(limited(t), kafka.Message{Topic: topic}, kafka.Message{Topic: topic}))
	}
	write("orders")
	p.await(`topic "orders" has discarded`)
	for range 20 {
		write("orders")
	}
	for ctx, text := limited(t), []byte(nil); !strings.Contains(string(text), "has discarded 42 records"); time.Sleep(10 * time.Millisecond) {
		require.NoError(t, ctx.Err(), "%s", text)
		res, err := http.Get("http://" + page + "/api/v1/diagnoses")
		require.NoError(t, err)
		text, err = io.ReadAll(res.Body)
		res.Body.Close()
		require.NoError(t, err)
	}

	write("later")
	p.await(`topic "later" has discarded`)
	require.Equal(t, 1, strings.Count(p.log(), `topic "orders" has discarded`))
}

// Nothing uses a coordinator before the broker is full, so the internal topics are new too.
func TestFullBrokerServesNewGroupsAndTransactions(t *testing.T) {
	t.Parallel()
	p, accepted := startFull(t, "-http", "off", "-topic", "spare:1", "-data-dir", t.TempDir())
	ctx, admin := limited(t), p.admin()
	requireCommitted := func(group string, offset int64) {
		t.Helper()
		offsets, err := admin.FetchOffsets(ctx, group)
		require.NoError(t, err)
		got, _ := offsets.Lookup("big", 0)
		require.Equal(t, offset, got.At, group)
	}
	small := kgo.FetchMaxBytes(largeValue)

	for group, protocol := range map[string]kgo.Opt{"classic": kgo.Balancers(kgo.RangeBalancer()), "consumer": kgo.ServerSideBalancer()} {
		cl := p.client(kgo.ConsumerGroup(group), kgo.ConsumeTopics("big"), kgo.DisableAutoCommit(), protocol, small)
		for n := int64(0); n < accepted; {
			fetches := cl.PollFetches(ctx)
			require.NoError(t, fetches.Err(), group)
			n += int64(fetches.NumRecords())
		}
		if group == "classic" {
			heartbeat := &kmsg.HeartbeatRequest{Group: group}
			heartbeat.MemberID, heartbeat.Generation = cl.GroupMetadata()
			resp, err := heartbeat.RequestWith(ctx, cl)
			require.NoError(t, err)
			require.Zero(t, resp.ErrorCode)
		}
		require.NoError(t, cl.CommitUncommittedOffsets(ctx), group)
		requireCommitted(group, accepted)
		require.NoError(t, cl.LeaveGroupContext(ctx), group)
	}

	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(p.addr), kgo.WithContext(ctx), small,
		kgo.TransactionalID("txn"), kgo.ConsumerGroup("transactional"), kgo.ConsumeTopics("big"))
	require.NoError(t, err)
	defer session.Close()
	require.NoError(t, session.Begin())
	require.NoError(t, session.PollRecords(ctx, 1).Err())
	committed, err := session.End(ctx, kgo.TryCommit)
	require.NoError(t, err)
	require.True(t, committed)
	requireCommitted("transactional", 1)

	require.NoError(t, session.Begin())
	require.ErrorIs(t, session.ProduceSync(ctx, &kgo.Record{Topic: "spare"}).FirstErr(), kerr.PolicyViolation, "the broker is still full")
	_, err = session.End(ctx, kgo.TryAbort)
	require.NoError(t, err)

	_, err = admin.DeleteGroup(ctx, "classic")
	require.NoError(t, err)
	_, err = admin.DeleteTopic(ctx, "spare")
	require.NoError(t, err)
	var end kadm.Offsets
	end.AddOffset("big", 0, accepted, -1)
	deleted, err := admin.DeleteRecords(ctx, end)
	require.NoError(t, err)
	require.NoError(t, deleted.Error())
	require.NoError(t, produce(t, p.client(), "big", "again"))
}

func TestGroupsAloneCannotExceedTheLimit(t *testing.T) {
	t.Parallel()
	const partitions, metadataBytes = 100, 4000
	p := startWithin(t, "80MiB", "-topic", fmt.Sprint("t:", partitions))
	ctx, admin := limited(t), p.admin()
	var offsets kadm.Offsets
	for i := range int32(partitions) {
		offsets.Add(kadm.Offset{Topic: "t", Partition: i, Metadata: strings.Repeat("m", metadataBytes)})
	}
	var err error
	for i := 0; i < 80<<20/(partitions*metadataBytes) && err == nil; i++ {
		err = admin.CommitAllOffsets(ctx, fmt.Sprint("g", i), offsets)
	}
	require.ErrorIs(t, err, kerr.PolicyViolation)
	p.await("OffsetCommit", "no room for more groups")
	require.NoError(t, admin.CommitAllOffsets(ctx, "g0", offsets))
	_, err = admin.DeleteGroup(ctx, "g0")
	require.NoError(t, err)
}
