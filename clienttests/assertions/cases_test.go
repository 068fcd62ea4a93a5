//go:build long || e2e

package assertions

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestAwaitFetchingAfterEagerRebalance(t *testing.T) {
	f := start(t, 1)
	one := f.consumer("w1", latest)
	f.g.AwaitFetching(t)
	f.k.Broker(1).Latency(5 * time.Millisecond)
	f.consumer("w2", latest)
	f.g.AwaitStable(t, 2)
	f.g.AwaitFetching(t)
	f.g.RequireOwner(t, "in", 0, "w1")
	f.fill(1)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	require.Equal(t, 1, one.PollFetches(ctx).NumRecords())
	f.g.RequireNothingSkipped(t)
}

func TestSkipWithoutChangeOfOwner(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		cl := f.consumer("w1", latest)
		f.g.AwaitFetching(t)
		hold := f.g.Hold(fakekafka.Sync)
		require.NoError(t, f.g.Rebalance())
		hold.Await(t)
		synctest.Wait() // until the client has closed the connection of its last fetch
		f.fill(5)
		hold.Release()
		require.Empty(t, poll(cl))
		f.fill(1)
		require.Len(t, poll(cl), 1)
		f.commit(cl, 0, 6)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireNothingSkipped), "5 records are skipped: the group was never sent offsets 0-4")
	})
}

func TestRecordsBelowMinBytesAreNotSentYet(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(2)
		cl := f.consumer("w1", kgo.FetchMinBytes(1<<20), kgo.FetchMaxWait(time.Second))
		f.g.AwaitFetching(t)
		f.commit(cl, 0, 1)
		require.Len(t, poll(cl), 2)
		f.commit(cl, 0, 2)
		require.Len(t, f.g.UnsafeCommits(), 1)
	})
}

// With its default balancer, an evicted franz-go client continues from its position.
func TestNoSkipAfterEviction(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(5)
		cl := f.consumer("w1", kgo.Balancers(kgo.CooperativeStickyBalancer()))
		records := poll(cl)
		require.Len(t, records, 5)
		require.NoError(t, f.g.Member("w1").Evict())
		require.Error(t, cl.CommitRecords(t.Context(), records...))
		poll(cl)
		f.fill(1)
		require.Len(t, poll(cl), 1)
		f.g.RequireNothingSkipped(t)
		f.g.RequireSafeCommits(t)
	}, fakekafka.KafkaTimings(), fakekafka.Config("group.initial.rebalance.delay.ms", "0"))
}

// broadcast is a faulty balancer that assigns partition 0 to every member.
type broadcast struct{ kgo.GroupBalancer }

func (b broadcast) MemberBalancer(members []kmsg.JoinGroupResponseMember) (kgo.GroupMemberBalancer, map[string]struct{}, error) {
	cb, err := kgo.NewConsumerBalancer(b, members)
	return cb, map[string]struct{}{"in": {}}, err
}

func (broadcast) Balance(b *kgo.ConsumerBalancer, _ map[string]int32) kgo.IntoSyncAssignment {
	plan := b.NewPlan()
	b.EachMember(func(m *kmsg.JoinGroupResponseMember, _ *kmsg.ConsumerMemberMetadata) { plan.AddPartition(m, "in", 0) })
	return plan
}

func TestFindingsSurviveHistoryTrimming(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(5)
		faulty := kgo.Balancers(broadcast{kgo.RangeBalancer()})
		one := f.consumer("w1", latest, faulty)
		f.g.AwaitFetching(t)
		two := f.consumer("w2", latest, faulty)
		f.g.AwaitStable(t, 2)
		require.Empty(t, poll(two))
		f.fill(1)
		require.Len(t, append(poll(one), poll(two)...), 2, "both receive the record")
		for range 5000 {
			f.commit(one, 0, 7)
			require.NoError(t, f.k.FastForward(0)) // commits alone displace no other event
		}
		require.Equal(t, groups.EventCommitted, f.g.History()[0].Kind, "the history was trimmed")
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireNothingSkipped), "offsets 0-4")
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireNoDoubleOwner), "still owned it")
		require.Len(t, f.g.UnsafeCommits(), 1)
	}, fakekafka.MaxMemory(8<<20))
}

func TestAwaitFetchingNamesADoubleOwner(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		require.NoError(t, f.g.ExpectMembers(2))
		faulty := kgo.Balancers(broadcast{kgo.RangeBalancer()})
		f.consumer("w1", faulty)
		f.consumer("w2", faulty)
		f.g.AwaitStable(t, 2)
		require.Contains(t, faketb.FatalMessage(t, f.g.AwaitFetching), "in-0 has more than one owner")
	})
}

func TestCommitAfterRevocation(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(10)
		old := f.consumer("w2")
		poll(old)
		poll(f.consumer("w1"))
		f.g.RequireOwner(t, "in", 0, "w1")
		f.g.RequireSafeCommits(t)
		f.commit(old, 0, 10)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireSafeCommits), "w2: committed in-0 at offset 10 while w1 (")
	})
}

func TestCommitBeyondLogEnd(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(10)
		cl := f.consumer("w1")
		poll(cl)
		f.commit(cl, 0, 11)
		f.fill(5)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireSafeCommits), "at offset 11, beyond the log end offset 10")
		require.Contains(t, faketb.FatalMessage(t, f.k.Group("typo").RequireSafeCommits), "no such group")
	})
}

func TestTruncatedBatchIsNotSent(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(3)
		cl := f.consumer("w1", kgo.FetchMaxPartitionBytes(135)) // one batch and most of the next
		f.g.AwaitFetching(t)
		f.commit(cl, 0, 1)
		f.g.RequireSafeCommits(t)
		f.commit(cl, 0, 2)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireSafeCommits), "had not been sent the records from offset 1 on")
	})
}

func TestMarkersAndAbortedRecordsAreNotFindings(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		producer := f.client("producer", kgo.TransactionalID("tx"), kgo.DefaultProduceTopic("in"))
		transact := func(end kgo.TransactionEndTry) {
			require.NoError(t, producer.BeginTransaction())
			require.NoError(t, producer.ProduceSync(t.Context(), kgo.StringRecord("x")).FirstErr())
			require.NoError(t, producer.EndTransaction(t.Context(), end))
		}
		transact(kgo.TryAbort) // offsets 0-1
		cl := f.consumer("w1", latest, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		f.g.AwaitFetching(t)
		transact(kgo.TryCommit) // 2-3
		require.Len(t, poll(cl), 1)
		cl.PauseFetchTopics("in")
		poll(cl)
		transact(kgo.TryAbort) // 4-5
		f.commit(cl, 0, 6)
		f.commit(cl, 0, 3)
		f.g.RequireNothingSkipped(t)
		f.g.RequireSafeCommits(t)
		f.commit(cl, 0, 2)
		require.Contains(t, faketb.FatalMessage(t, f.g.RequireSafeCommits), "backwards from offset 3")
	})
}

func TestCompactionGapsAreNotFindings(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		in := f.k.Topic("in")
		require.NoError(t, in.SetConfig("cleanup.policy", "compact"))
		require.NoError(t, in.Produce(fakekafka.KV("k", "0"), fakekafka.KV("k", "1"), fakekafka.KV("k", "2")))
		require.NoError(t, in.Compact())
		cl := f.consumer("w1", kgo.ConsumeResetOffset(kgo.NewOffset().At(2)))
		require.Len(t, poll(cl), 1)
		f.g.RequireNothingSkipped(t)

		m := f.k.Join("scripted", fakekafka.Member{Topics: []string{"in"}})
		g := f.k.Group("scripted")
		g.AwaitStable(t, 1)
		require.Zero(t, m.Commit("in", 0, 2))
		g.RequireSafeCommits(t)
		require.Zero(t, m.Commit("in", 0, 3))
		require.Len(t, g.UnsafeCommits(), 1)
	})
}

func TestSharedClientIDGivesNoResult(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(5)
		member := f.consumer("kgo", latest)
		f.g.AwaitFetching(t)
		require.Len(t, poll(f.client("kgo", kgo.ConsumeTopics("in"))), 5)
		member.Close()
		message := faketb.FatalMessage(t, f.g.RequireNothingSkipped)
		require.Contains(t, message, "the result is unknown")
		require.Contains(t, message, "give each consumer its own client.id")
	})
}

func TestKafkaGoAtDefaults(t *testing.T) {
	f := start(t, 1)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 2 {
		r := kafka.NewReader(kafka.ReaderConfig{Brokers: f.k.Addrs(), GroupID: "g", Topic: "in"})
		f.g.AwaitFetching(t)
		f.fill(1)
		_, err := r.ReadMessage(ctx)
		require.NoError(t, err)
		require.NoError(t, r.Close())
	}
	f.g.RequireCommitted(t, "in", 0, 2)
	f.g.RequireNothingSkipped(t)
	f.g.RequireSafeCommits(t)
}

func TestLagCountsPartitionsOfDepartedMembers(t *testing.T) {
	for _, m := range []fakekafka.Member{{}, {Protocol: fakekafka.Consumer}} {
		f := start(t, 1, fakekafka.Topic("other", 1))
		f.fill(3)
		visit := func(topics ...string) {
			m.Topics = topics
			member := f.k.Join("g", m)
			f.g.AwaitStable(t, 1)
			require.Zero(t, member.Commit("other", 0, 0))
			require.Zero(t, member.Leave())
			f.g.AwaitStable(t, 0)
		}
		visit("in", "other")
		f.g.RequireLag(t, 3)
		visit("other") // the group no longer reads "in"
		f.g.RequireLag(t, 0)
	}
}
