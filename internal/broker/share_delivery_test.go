package broker_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// partlyAcknowledged leaves offset 0 on its second delivery, offset 1 accepted, and offset 2 on its
// first delivery.
func (fx shareFixture) partlyAcknowledged() *shareMember {
	a := fx.member("a", 1)
	require.Equal(fx.t, "0:0-2/1", a.fetch(0))
	require.Zero(fx.t, a.ack(0, ackRelease, ackAccept))
	require.Equal(fx.t, "0:0-0/2", a.fetch())
	return a
}

// afterFailover is what a new leader delivers after partlyAcknowledged. Interrupted attempts do not
// count.
const afterFailover = "0:0-0/2 0:2-2/1"

// Kafka 4.3.1 usually returns only 0:3-4/1, because it reads the log while it stores the release.
func TestDifferenceFetchGetsTheRecordsThatItReleases(t *testing.T) {
	t.Parallel()
	fx := startShare(t)
	a := fx.member("a", 1)
	require.Equal(t, "0:0-2/1", a.fetch(0))
	fx.produce(0, 2)
	require.Equal(t, "0:0-2/2 0:3-4/1", a.releaseAndFetch(0, 2))
}

func TestLeaderMove(t *testing.T) {
	t.Parallel()
	fx := startShare(t, fakekafka.Brokers(2))
	a := fx.partlyAcknowledged()
	fx.in.MoveLeader(0, 2)
	require.Equal(t, fakekafka.UnknownTopicOrPartition, a.ack(0, ackAccept))
	require.Equal(t, "0:NOT_LEADER_OR_FOLLOWER leader=2", a.fetch())
	require.Equal(t, afterFailover, fx.member("b", 2).fetch(0))
}

func TestBrokerRestart(t *testing.T) {
	t.Parallel()
	for _, stop := range []func(*fakekafka.BrokerHandle) error{(*fakekafka.BrokerHandle).Stop, (*fakekafka.BrokerHandle).Kill} {
		fx := startShare(t)
		fx.partlyAcknowledged()
		require.NoError(t, stop(fx.k.Broker(1)))
		fx.k.Broker(1).Start()
		require.Equal(t, afterFailover, fx.member("a", 1).fetch(0))
	}
}

func TestStopRespondsToWaitingFetch(t *testing.T) {
	t.Parallel()
	for range 20 {
		synctest.Test(t, func(t *testing.T) {
			fx := startShare(t, fakekafka.InMemoryNetwork(), fakekafka.Brokers(2))
			a := fx.member("a", 1)
			require.Equal(t, "0:0-2/1", a.fetch(0))
			req := &kmsg.ShareFetchRequest{
				Version: 2, GroupID: kmsg.StringPtr("g"), MemberID: &a.ClientID, ShareSessionEpoch: a.epoch,
				MaxWaitMillis: 60_000, MinBytes: 1, MaxBytes: 1 << 20, MaxRecords: 500, BatchSize: 500,
			}
			a.Send(req)
			synctest.Wait()
			require.NoError(t, fx.k.Broker(1).Stop())
			resp := a.Receive(req).(*kmsg.ShareFetchResponse)
			require.EqualValues(t, fakekafka.NotLeaderOrFollower, resp.Topics[0].Partitions[0].ErrorCode)
		})
	}
}

// abandonFetch sends a fetch that a rule holds, and closes the connection, as a client does after a
// timeout.
func (m *shareMember) abandonFetch(fx shareFixture) *fakekafka.Hold {
	held := fx.k.On(fakekafka.ShareFetch).Times(1).Hold()
	m.Send(&kmsg.ShareFetchRequest{
		Version: 2, GroupID: kmsg.StringPtr("g"), MemberID: &m.ClientID, ShareSessionEpoch: m.epoch,
		MaxBytes: 1 << 20, MaxRecords: 500, BatchSize: 500,
		Topics: []kmsg.ShareFetchRequestTopic{{TopicID: m.topic, Partitions: []kmsg.ShareFetchRequestTopicPartition{{Partition: 0}}}},
	})
	held.Await(fx.t)
	m.conn.Close()
	return held
}

func TestAbandonedFetchDoesNotReplaceTheSession(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fx := startShare(t, fakekafka.InMemoryNetwork())
		held := fx.member("a", 1).abandonFetch(fx)
		a := fx.member("a", 1)
		require.Equal(t, "0:0-2/1", a.fetch(0))
		held.Release()
		synctest.Wait()
		fx.produce(0, 1)
		require.Equal(t, "0:3-3/1", a.fetch())
	})
}

func TestAbandonedSessionIsNotFetching(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fx := startShare(t, fakekafka.InMemoryNetwork())
		a := fx.member("a", 1)
		fx.k.FastForward(time.Second) // the first target has no partitions yet
		require.Zero(t, fx.member("a", 1).heartbeat(0))
		require.Equal(t, "0:0-2/1", a.fetch(0, 1))
		fx.g.AwaitFetching(t)
		defer a.abandonFetch(fx).Release()
		require.Contains(t, faketb.FatalMessage(t, fx.g.AwaitFetching), "a is not fetching")
	})
}

func TestCoordinatorMovesKeepLocks(t *testing.T) {
	t.Parallel()
	fx := startShare(t, fakekafka.Brokers(2))
	a := fx.partlyAcknowledged()
	fx.g.MoveCoordinator(2)
	state := fx.k.Topic("__share_group_state")
	state.MoveLeader(0, 3-state.Leader(0))
	require.Equal(t, fakekafka.NotCoordinator, a.heartbeat(2))
	require.Zero(t, fx.member("a", 2).heartbeat(2))
	require.Empty(t, fx.member("b", 1).fetch(0))
	require.Zero(t, a.ack(0, ackAccept))
	fx.g.RequireLag(t, 1)
}

func TestFastForwardExpiresLocks(t *testing.T) {
	t.Parallel()
	fx := startShare(t, fakekafka.ManualClock(time.Now()))
	a, b := fx.member("a", 1), fx.member("b", 1)
	a.fetchAtMost(1, 0)
	fx.k.FastForward(10 * time.Second)
	a.fetch()
	fx.k.FastForward(20*time.Second - 1)
	require.Empty(t, b.fetch(0))
	fx.k.FastForward(1)
	require.Equal(t, "0:0-0/2", b.fetch())
	require.Equal(t, fakekafka.InvalidRecordState, a.ack(0, ackAccept))
	fx.k.FastForward(time.Hour)
	require.Equal(t, "0:0-0/3 0:1-2/2", b.fetch())
	require.Contains(t, fx.g.Timeline(), "offsets 1-2 (delivery 1): the lock expired")
	require.Contains(t, fx.g.Timeline(), "the acknowledgement of offset 0 failed with INVALID_RECORD_STATE")
}

func TestFetchRotatesPartitions(t *testing.T) {
	t.Parallel()
	fx := startShare(t)
	fx.produce(1, 2)
	a := fx.member("a", 1)
	for _, want := range []string{"0:0-0/1", "1:0-0/1", "0:1-1/1", "1:1-1/1", "0:2-2/1", ""} {
		require.Equal(t, want, a.fetchAtMost(1, 0, 1))
	}
}

func TestSessionAndGroupSizeLimits(t *testing.T) {
	t.Parallel()
	fx := startShare(t, fakekafka.Config("group.share.max.share.sessions", "1"), fakekafka.Config("group.share.max.size", "1"))
	a, b := fx.member("a", 1), fx.member("b", 1)
	require.Equal(t, fakekafka.GroupMaxSizeReached, b.heartbeat(0))
	a.fetch(0)
	require.Equal(t, "SHARE_SESSION_LIMIT_REACHED", b.fetch(0))
	a.epoch = -1
	a.fetch()
	require.Equal(t, "0:0-2/2", b.fetch(0))
}

func TestUncleanElection(t *testing.T) {
	t.Parallel()
	fx := openShare(t, fakekafka.Brokers(2), fakekafka.Config("default.replication.factor", "2"))
	fx.g.MoveCoordinator(1)
	a := fx.member("a", fx.in.Leader(0))
	fx.member("a", 1).heartbeat(0)
	a.fetch(0)
	fx.produce(0, 2)
	a.fetch()
	require.Zero(t, a.ack(0, ackAccept, ackAccept))
	fx.in.Replica(0, fx.in.Followers(0)[0]).ElectUncleanAt(1)
	fx.produce(0, 2)
	require.Equal(t, "0:2-2/1", fx.member("a", fx.in.Leader(0)).fetch(0))
	require.Equal(t, []string{"in-0 offset 1: offset reused after the log was truncated"}, fx.g.Skipped())
	require.ErrorContains(t, fx.g.DeliveredAs(t.Context(), fakekafka.Acknowledged, "in", 0, 1), "skipped")
}

func TestFaultsOnOnePartition(t *testing.T) {
	t.Parallel()
	fx := startShare(t)
	a := fx.member("a", 1)
	a.fetch(0, 1)
	fx.produce(0, 1)
	fx.produce(1, 1)
	fx.k.On(fakekafka.ShareFetch).Topic("in").Partition(1).Times(1).Fail(fakekafka.KafkaStorageError)
	require.Equal(t, "0:3-3/1 1:KAFKA_STORAGE_ERROR", a.fetch())
	require.Equal(t, "1:0-0/1", a.fetch())
	fx.k.On(fakekafka.ShareAcknowledge).Topic("in").Partition(1).Times(1).Fail(fakekafka.InvalidRecordState)
	require.Equal(t, []fakekafka.ErrorCode{0, fakekafka.InvalidRecordState}, a.ackEach([]int32{0, 1}, 0, ackAccept))
	fx.g.RequireAcknowledged(t, "in", 0, 0)
	fx.g.AwaitAcquired(t, "in", 1, 0)
}

func TestFaultsOnOneTopic(t *testing.T) {
	t.Parallel()
	const denied = int16(fakekafka.TopicAuthorizationFailed)
	fx := openShare(t, fakekafka.Topic("other", 1))
	fx.g.MoveCoordinator(1)
	for _, api := range []fakekafka.API{fakekafka.AlterShareGroupOffsets, fakekafka.DescribeShareGroupOffsets, fakekafka.DeleteShareGroupOffsets} {
		fx.k.On(api).Topic("other").Fail(fakekafka.TopicAuthorizationFailed)
	}
	admin, first := fx.member("admin", 1), []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{}}
	altered := admin.Do(&kmsg.AlterShareGroupOffsetsRequest{GroupID: "g", Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{
		{Topic: "other", Partitions: first}, {Topic: "in", Partitions: first},
	}}).(*kmsg.AlterShareGroupOffsetsResponse).Topics
	require.Equal(t, []int16{denied, 0}, []int16{altered[0].Partitions[0].ErrorCode, altered[1].Partitions[0].ErrorCode})
	require.Equal(t, []fakekafka.PartitionLag{{Topic: "in"}, {Topic: "in", Partition: 1, Committed: -1}}, fx.g.LagByPartition())

	described := admin.Do(&kmsg.DescribeShareGroupOffsetsRequest{Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{
		GroupID: "g", Topics: []kmsg.DescribeShareGroupOffsetsRequestGroupTopic{{Topic: "other", Partitions: []int32{0}}, {Topic: "in", Partitions: []int32{0}}},
	}}}).(*kmsg.DescribeShareGroupOffsetsResponse).Groups[0].Topics
	require.Equal(t, []int16{denied, 0}, []int16{described[0].Partitions[0].ErrorCode, described[1].Partitions[0].ErrorCode})

	deleted := admin.Do(&kmsg.DeleteShareGroupOffsetsRequest{GroupID: "g", Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{
		{Topic: "other"}, {Topic: "in"},
	}}).(*kmsg.DeleteShareGroupOffsetsResponse).Topics
	require.Equal(t, []int16{denied, 0}, []int16{deleted[0].ErrorCode, deleted[1].ErrorCode})
	require.Empty(t, fx.g.LagByPartition())
}

func TestSetCommittedMovesTheStartOffset(t *testing.T) {
	t.Parallel()
	fx := startShare(t)
	a := fx.partlyAcknowledged()
	require.Zero(t, a.heartbeat(-1))
	fx.g.SetCommitted("in", map[int32]int64{0: 1})
	require.Equal(t, "0:1-2/1", a.fetch())
	fx.g.RequireNothingSkipped(t)
}

func TestStateTopicOutageDoesNotStopDeliveries(t *testing.T) {
	t.Parallel()
	fx := startShare(t, fakekafka.Brokers(2), fakekafka.Config("share.coordinator.state.topic.replication.factor", "1"))
	a := fx.partlyAcknowledged()
	state := fx.k.Topic("__share_group_state")
	state.MoveLeader(0, 2)
	fx.k.Broker(2).Stop()
	require.Equal(t, -1, state.Leader(0))
	require.Zero(t, a.ack(0, ackAccept))
}

func TestDeletedTopicDoesNotHideOtherRecords(t *testing.T) {
	t.Parallel()
	a := startShare(t).member("a", 1)
	require.Equal(t, "0:0-0/1", a.fetchAtMost(1, 0))
	a.topic = [16]byte{1}
	require.Contains(t, a.fetch(0), "0:1-2/1")
	require.Equal(t, "UNKNOWN_SERVER_ERROR", a.fetch())
}

func TestRecordsDeletedBetweenFetches(t *testing.T) {
	t.Parallel()
	fx := startShare(t)
	fx.partlyAcknowledged().ack(0, ackRelease)
	fx.in.DeleteRecords(0, 2)
	require.Equal(t, []string{"in-0 offset 0 (delivery 2): deleted from the log"}, fx.g.ArchivedRecords())
}

func TestRecordsDeletedBeforeTheStartOffsetIsStored(t *testing.T) {
	t.Parallel()
	fx, want := startShare(t), []string{"in-0 offsets 0-1: deleted from the log"}
	fx.member("a", 1).fetch(0)
	fx.in.DeleteRecords(0, 2)
	fx.k.Broker(1).Restart()
	require.Equal(t, want, fx.g.ArchivedRecords())
	require.Equal(t, "0:2-2/1", fx.member("a", 1).fetch(0))
	require.Equal(t, want, fx.g.ArchivedRecords())
}

func TestTruncatedOffsetsDoNotCountAsLag(t *testing.T) {
	t.Parallel()
	fx := startShare(t, fakekafka.Brokers(2), fakekafka.Config("default.replication.factor", "2"))
	fx.partlyAcknowledged()
	fx.in.Replica(0, 2).ElectUncleanAt(1)
	fx.g.RequireLag(t, 1)
}

func TestByDurationWithoutRecordsIsExplained(t *testing.T) {
	t.Parallel()
	fx := startShare(t)
	fx.g.SetConfig("share.auto.offset.reset", "by_duration:PT1H")
	require.Equal(t, "1:OFFSET_NOT_AVAILABLE", fx.member("a", 1).fetch(1))
	require.Contains(t, fx.g.Timeline(), "by_duration:PT1H finds no offset")
}

func TestDeletedTopicLeavesTheAssignmentBeforeTheNextTarget(t *testing.T) {
	t.Parallel()
	fx := openShare(t, fakekafka.Config("group.share.assignment.interval.ms", "15000"))
	fx.g.MoveCoordinator(1)
	a := fx.member("a", 1)
	require.Zero(t, a.heartbeat(0)) // the first target has no partitions yet
	fx.k.FastForward(15 * time.Second)
	req := &kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: "g", MemberID: "a", SubscribedTopicNames: []string{"in"}}
	joined := a.Do(req).(*kmsg.ShareGroupHeartbeatResponse)
	require.Len(t, joined.Assignment.TopicPartitions, 1)
	fx.in.Delete()
	req.MemberEpoch, req.SubscribedTopicNames = joined.MemberEpoch, nil
	next := a.Do(req).(*kmsg.ShareGroupHeartbeatResponse)
	require.Equal(t, joined.MemberEpoch, next.MemberEpoch)
	require.NotNil(t, next.Assignment)
	require.Empty(t, next.Assignment.TopicPartitions)
}

// Apache Kafka 4.3.1 returned only partition 0 in the first fetch, in eight of eight runs.
func TestFirstFetchReturnsOneOfThePartitionsThatItLoads(t *testing.T) {
	t.Parallel()
	fx := startShare(t)
	fx.produce(1, 2)
	a := fx.member("a", 1)
	require.Equal(t, "0:0-2/1", a.fetch(0, 1))
	require.Equal(t, "1:0-1/1", a.fetch())
	fx.produce(0, 1)
	fx.produce(1, 1)
	require.ElementsMatch(t, []string{"0:3-3/1", "1:2-2/1"}, strings.Fields(a.fetch()), "both are loaded now")
}

// The first member must not get all partitions before the second has joined, or it takes all records.
func TestMembersThatStartTogetherShareTheFirstAssignment(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		fx := openShare(t, fakekafka.InMemoryNetwork())
		fx.g.MoveCoordinator(1)
		members := []*shareMember{fx.member("a", 1), fx.member("b", 1)}
		for _, want := range []int{0, 0, 1} { // after 0, 0.6 and 1.2 s
			for _, m := range members {
				require.Zero(t, m.heartbeat(0))
			}
			for _, m := range fx.g.State().Members {
				require.Len(t, m.Owned["in"], want)
			}
			time.Sleep(600 * time.Millisecond)
		}
	})
}
