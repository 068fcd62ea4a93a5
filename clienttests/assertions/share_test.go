//go:build long || e2e

package assertions

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// shareConsumer returns a member of the share group "g".
func (f fixture) shareConsumer(id string) *kgo.Client {
	return f.client(id, kgo.ShareGroup("g"), kgo.ConsumeTopics("in"))
}

func TestShareAssertions(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		g, cl := f.g, f.shareConsumer("w")
		g.AwaitFetching(t)
		f.k.Topic("in").Produce(fakekafka.V("accept"), fakekafka.V("reject"), fakekafka.V("keep"))
		records := cl.PollFetches(t.Context()).Records()
		g.RequireNothingArchived(t)
		records[0].Ack(kgo.AckAccept)
		records[1].Ack(kgo.AckReject)

		g.AwaitAcknowledged(t, "in", 0, 0)
		g.AwaitArchived(t, "in", 0, 1)
		g.AwaitAcquired(t, "in", 0, 2)
		g.AwaitDeliveryCount(t, "in", 0, 2, 1)
		g.RequireAcknowledged(t, "in", 0, 0)
		g.RequireArchived(t, "in", 0, 1)
		g.RequireDeliveryCount(t, "in", 0, 0, 1)
		g.RequireLag(t, 1)
		g.RequireNothingSkipped(t)
		d, err := g.Delivery("in", 0, 2)
		require.NoError(t, err)
		require.Equal(t, fakekafka.Delivery{State: fakekafka.Acquired, Count: 1, Member: g.State().Members[0].ID}, d)

		f.k.Group("classic").SetCommitted("in", map[int32]int64{0: 3})
		for want, assertion := range map[string]func(testing.TB){
			"acknowledged; got: offset 1 is archived (rejected)": func(t testing.TB) { g.AwaitAcknowledged(t, "in", 0, 0, 1) },
			"archived; after 3s got: offset 2 is acquired by w":  func(t testing.TB) { g.AwaitArchived(t, "in", 0, 2) },
			"acquired; got: offset 0 is acknowledged":            func(t testing.TB) { g.AwaitAcquired(t, "in", 0, 0) },
			"at least 2; got: offset 0":                          func(t testing.TB) { g.AwaitDeliveryCount(t, "in", 0, 0, 2) },
			"acknowledged; got: offset 2 is acquired":            func(t testing.TB) { g.RequireAcknowledged(t, "in", 0, 0, 2) },
			"archived; got: offset 0 is acknowledged":            func(t testing.TB) { g.RequireArchived(t, "in", 0, 0) },
			"count of 0; got: offset 1":                          func(t testing.TB) { g.RequireDeliveryCount(t, "in", 0, 1, 0) },
			"no record at offset 3":                              func(t testing.TB) { g.RequireDeliveryCount(t, "in", 0, 3, 0) },
			"at least one offset":                                func(t testing.TB) { g.RequireAcknowledged(t, "in", 0) },
			"no offsets to check":                                func(t testing.TB) { g.AwaitAcknowledged(t, "in", 0) },
			"in-0: 1 (start offset 2":                            func(t testing.TB) { g.AwaitLag(t, 0) },
			"commits no offsets":                                 func(t testing.TB) { g.RequireCommitted(t, "in", 0, 2) },
			"in-0 offset 1 (delivery 1): rejected":               g.RequireNothingArchived,
			"does not apply to a share group":                    g.RequireSafeCommits,
			"no such group":                                      f.k.Group("typo").RequireNothingArchived,
			"a classic group, not a share group":                 f.k.Group("classic").RequireNothingArchived,
		} {
			require.Contains(t, faketb.FatalMessage(t, assertion), want)
		}
	}, fakekafka.WaitLimit(3*time.Second))
}

func TestOnlyLimitsAShareGroup(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.k.Topic("other").Create(1)
		f.k.Topic("other").Produce(fakekafka.V("skip"))
		cl := f.client("w", kgo.ShareGroup("g"), kgo.ConsumeTopics("in", "other"))
		in, other := f.g.Only("in"), f.g.Only("other")
		in.AwaitFetching(t)
		other.AwaitFetching(t)
		f.k.Topic("other").Produce(fakekafka.V("reject"), fakekafka.V("keep"))
		cl.PollFetches(t.Context()).Records()[0].Ack(kgo.AckReject)
		in.AwaitArchived(t, "other", 0, 1) // it names its own topic

		in.AwaitLag(t, 0)
		in.RequireNothingSkipped(t)
		in.RequireNothingArchived(t)
		require.Positive(t, other.Lag())
		require.Contains(t, faketb.FatalMessage(t, other.RequireNothingSkipped), "other-0")
		require.Contains(t, faketb.FatalMessage(t, other.RequireNothingArchived), "rejected")
		for _, assertion := range []func(testing.TB){f.g.Only("typo").RequireNothingSkipped, f.g.Only("typo").RequireNothingArchived} {
			require.Contains(t, faketb.FatalMessage(t, assertion), `"typo", which does not exist`)
		}
	})
}

func TestShareGroupThatStartsAtTheEnd(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(2)
		require.Empty(t, poll(f.shareConsumer("w")))
		for _, assertion := range []func(testing.TB){
			f.g.RequireNothingSkipped,
			func(t testing.TB) { f.g.AwaitLag(t, 0) },
			func(t testing.TB) { f.g.AwaitAcknowledged(t, "in", 0, 0) },
		} {
			require.Contains(t, faketb.FatalMessage(t, assertion), "share.auto.offset.reset=earliest")
		}
	})
}

func TestShareGroupIgnoresMarkersAndAbortedRecords(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.g.SetConfig("share.isolation.level", "read_committed")
		cl, producer := f.shareConsumer("w"), f.client("p", kgo.TransactionalID("x"))
		f.g.AwaitFetching(t)
		for _, end := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit, kgo.TryAbort} {
			require.NoError(t, producer.BeginTransaction())
			require.NoError(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: "in"}).FirstErr())
			require.NoError(t, producer.EndTransaction(t.Context(), end))
		}
		require.Len(t, poll(cl), 1)
		f.g.AwaitLag(t, 0)
		f.g.RequireAcknowledged(t, "in", 0, 2)
		f.g.RequireNothingArchived(t)
	})
}

func TestShareGroupControls(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		g, fetches := f.g, f.k.On(fakekafka.ShareFetch).Hold()
		a := f.shareConsumer("a")
		g.AwaitStable(t, 1)
		require.Contains(t, faketb.FatalMessage(t, g.AwaitFetching), "a is not fetching in 0")
		fetches.Release()
		g.AwaitFetching(t)
		f.fill(1)
		require.Equal(t, 1, a.PollFetches(t.Context()).NumRecords())
		b := f.shareConsumer("b")
		g.AwaitAssignment(t, fakekafka.Assignment{"a": {"in": {0}}, "b": {"in": {0}}})
		g.RequireOwner(t, "in", 0, "b")

		g.Member("a").Pause()
		settle() // a's last fetch returns
		f.k.FastForward(46 * time.Second)
		g.AwaitAssignment(t, fakekafka.Assignment{"b": {"in": {0}}})
		acks := g.Hold(fakekafka.Commit)
		require.EqualValues(t, 2, poll(b)[0].DeliveryCount())
		g.RequireLag(t, 1)
		acks.Release()
		g.AwaitLag(t, 0)

		g.Member("a").Resume()
		for _, control := range []func() error{g.Member("b").Evict, g.Rebalance} {
			g.AwaitStable(t, 2)
			before := g.State().Epoch
			require.NoError(t, control())
			g.AwaitStable(t, 2)
			require.Greater(t, g.State().Members[1].Epoch, before)
		}
	})
}

func TestGroupSetConfigRejectsBadInput(t *testing.T) {
	k, err := fakekafka.New()
	require.NoError(t, err)
	defer k.Close()
	require.ErrorContains(t, k.Group("g").SetConfig("auto.offset.reset", "earliest"), "Unknown")
	require.ErrorContains(t, k.Group("g").SetConfig("share.record.lock.duration.ms", "1000"), "group.share.min.record.lock.duration.ms")
}

func TestRestoredMarkersAreNotArchivedRecords(t *testing.T) {
	dir := fakekafka.DataDir(t.TempDir())
	t.Run("before", func(t *testing.T) {
		f := start(t, 1, dir)
		f.g.SetConfig("share.auto.offset.reset", "earliest")
		producer := f.client("p", kgo.TransactionalID("x"))
		require.NoError(t, producer.BeginTransaction())
		require.NoError(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: "in"}).FirstErr())
		require.NoError(t, producer.EndTransaction(t.Context(), kgo.TryCommit))
		f.shareConsumer("w").PollFetches(t.Context()).Records()[0].Ack(kgo.AckReject)
		f.g.AwaitArchived(t, "in", 0, 0, 1)
	})
	g := start(t, 1, dir).g
	require.Equal(t, []string{"in-0 offset 0 (delivery 1): archived before a restart"}, g.ArchivedRecords())
	g.RequireHandledOnce(t)
}

func TestDeletedMarkersAreNotArchivedRecords(t *testing.T) {
	for name, c := range map[string]struct {
		isolation string
		end       kgo.TransactionEndTry
		want      []string
	}{
		"committed":                {"read_committed", kgo.TryCommit, []string{"in-0 offset 1: deleted from the log"}},
		"aborted":                  {"read_committed", kgo.TryAbort, nil},
		"aborted, but deliverable": {"read_uncommitted", kgo.TryAbort, []string{"in-0 offset 1: deleted from the log"}},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				f.g.SetConfig("share.isolation.level", c.isolation)
				typed := typedFixture{f, "share"}
				a := typed.start(finish)
				typed.process(1)
				a.Stop()
				f.begin()(c.end)
				require.NoError(t, f.k.Topic("in").SetConfig("retention.ms", "60000"))
				f.k.FastForward(10 * time.Minute)
				require.Equal(t, c.want, f.g.ArchivedRecords())
			})
		})
	}
}

// librdkafka leaves a marker unacknowledged if it arrives alone. Here the test does, by blocking the client.
func TestUnacknowledgedMarker(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.g.SetConfig("share.delivery.count.limit", "2")
		cl := f.shareConsumer("a")
		f.g.AwaitFetching(t)
		end := f.begin()
		cl.PollFetches(t.Context()).Records()[0].Ack(kgo.AckReject)
		f.g.AwaitArchived(t, "in", 0, 0)
		defer f.g.Hold(fakekafka.Commit).Release()
		end(kgo.TryCommit)

		f.g.AwaitAcquired(t, "in", 0, 1)
		f.g.RequireLag(t, 0)
		f.g.RequireHandledOnce(t)
		f.k.FastForward(31 * time.Second)
		f.shareConsumer("b")
		f.g.AwaitDeliveryCount(t, "in", 0, 1, 2)
		f.k.FastForward(31 * time.Second)
		d, err := f.g.Delivery("in", 0, 1)
		require.NoError(t, err)
		require.Equal(t, sharepartition.DeliveryLimit, d.Cause)
		require.Equal(t, []string{"in-0 offset 0 (delivery 1): rejected"}, f.g.ArchivedRecords())
	})
}

func TestArchivedRecordsNeedNoReport(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		cl := f.shareConsumer("w")
		f.g.AwaitFetching(t)
		f.fill(1)
		record := cl.PollFetches(t.Context()).Records()[0]
		f.fails(f.g.RequireHandledOnce, "w: cannot check in-0")
		record.Ack(kgo.AckReject)
		f.g.AwaitLag(t, 0)
		cl.Close()
		f.fill(1) // no member is sent this one
		f.g.RequireHandledOnce(t)
	})
}

func TestDeletedRecordCountsAsLagWhileItIsAcquired(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.g.SetConfig("share.auto.offset.reset", "earliest")
		f.begin()(kgo.TryCommit)
		defer f.g.Hold(fakekafka.Commit).Release()
		f.shareConsumer("w")
		f.g.AwaitAcquired(t, "in", 0, 0, 1)
		_, err := kadm.NewClient(f.client("admin")).DeleteRecords(t.Context(), kadm.Offsets{"in": {0: {Topic: "in", At: 2}}})
		require.NoError(t, err)
		f.g.RequireLag(t, 1)
	})
}

func TestFetchFromBeforeARejoinDelaysAwaitFetchingOnlyForAWhile(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		typedFixture{f, "share"}.start(finish, kgo.FetchMaxWait(12*time.Second))
		f.g.Member("a").Evict()
		f.g.AwaitFetching(t)
		require.Contains(t, f.k.Timeline(), "a has joined again, and its earlier fetch has not ended")
	})
}

// The partitions have different leaders, so the member fetches its new one while its old fetch waits.
func TestAwaitFetchingWaitsForAnOldFetchOfAPartitionThatHasMoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := typedFixture{start(t, 2, fakekafka.Brokers(2), fakekafka.InMemoryNetwork()), "share"}
		producer := f.client("p", kgo.RecordPartitioner(kgo.ManualPartitioner()))
		process := func(offset int64) {
			f.g.AwaitFetching(t)
			require.NoError(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: "in", Partition: 1}).FirstErr())
			f.g.AwaitAcknowledged(t, "in", 1, offset)
			f.g.RequireDeliveryCount(t, "in", 1, offset, 1)
		}
		wait := kgo.FetchMaxWait(5 * time.Second)
		f.start(finish, wait)
		f.run("b", finish, wait)
		f.g.AwaitAssignment(t, fakekafka.Assignment{"a": {"in": {1}}, "b": {"in": {0}}})
		process(0) // a's next fetch begins now

		a := f.g.Member("a")
		a.Pause(fakekafka.GroupTraffic)
		a.Evict()
		f.g.AwaitAssignment(t, fakekafka.Assignment{"b": {"in": {0, 1}}})
		a.Resume()
		f.g.AwaitAssignment(t, fakekafka.Assignment{"a": {"in": {0}}, "b": {"in": {1}}})
		process(1)
	})
}

func TestShareGroupHasNoExclusiveOwners(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		share := typedFixture{f, "share"}
		share.start(finish).Stop()
		a, b := share.run("b", finish), share.run("c", finish)
		f.g.AwaitStable(t, 2)
		require.Empty(t, f.g.DoubleOwners())
		require.Empty(t, f.g.Interruptions())
		require.Empty(t, f.g.Moved())
		a.Stop()
		b.Stop()

		// A consumer group that reuses the ID has them.
		_, err := kadm.NewClient(f.client("admin")).DeleteGroup(t.Context(), "g")
		require.NoError(t, err)
		f.fails(f.g.RequireNothingArchived, "no such group")
		typedFixture{f, "classic"}.run("d", finish)
		f.g.AwaitFetching(t)
		f.g.RequireNoDoubleOwner(t)
	})
}

func TestDeletedTopicWithoutFindingsPasses(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		typedFixture{f, "share"}.start(finish)
		f.k.Topic("in").Delete()
		f.g.Only("in").RequireNothingArchived(t)
		f.g.Only("in").RequireNothingSkipped(t)
	})
}

func TestDeletedShareOffsetsEndTheLag(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.k.Topic("other").Create(1)
		typedFixture{f, "share"}.start(finish, kgo.ConsumeTopics("in", "other")).Stop()
		f.k.Topic("other").Produce(fakekafka.V("x"))
		f.g.RequireLag(t, 1)
		req := kmsg.DeleteShareGroupOffsetsRequest{GroupID: "g", Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: "other"}}}
		_, err := req.RequestWith(t.Context(), f.client("admin"))
		require.NoError(t, err)
		f.g.RequireLag(t, 0)
	})
}
