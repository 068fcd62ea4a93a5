package fakekafka_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// identifyAs sends a software name and version, as a client library does first.
func (r *raw) identifyAs(software, version string) *raw {
	req := versioned(kmsg.NewPtrApiVersionsRequest(), 3)
	req.ClientSoftwareName, req.ClientSoftwareVersion = software, version
	require.Zero(r.t, r.Do(req).(*kmsg.ApiVersionsResponse).ErrorCode)
	return r
}

// joinAlone makes r the only member of a group and the owner of orders-0. It returns a heartbeat.
func (r *raw) joinAlone(group string) *kmsg.HeartbeatRequest {
	r.Do(&kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: group})
	join := versioned(kmsg.NewPtrJoinGroupRequest(), 3)
	join.Group, join.ProtocolType, join.SessionTimeoutMillis, join.RebalanceTimeoutMillis = group, "consumer", 45_000, 60_000
	subscription := kmsg.ConsumerMemberMetadata{Topics: []string{"orders"}}
	join.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}}
	joined := r.Do(join).(*kmsg.JoinGroupResponse)
	require.Zero(r.t, joined.ErrorCode)
	sync := versioned(kmsg.NewPtrSyncGroupRequest(), 2)
	sync.Group, sync.MemberID, sync.Generation = group, joined.MemberID, joined.Generation
	owned := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: "orders", Partitions: []int32{0}}}}
	sync.GroupAssignment = []kmsg.SyncGroupRequestGroupAssignment{{MemberID: joined.MemberID, MemberAssignment: owned.AppendTo(nil)}}
	require.Zero(r.t, r.Do(sync).(*kmsg.SyncGroupResponse).ErrorCode)
	beat := versioned(kmsg.NewPtrHeartbeatRequest(), 2)
	beat.Group, beat.MemberID, beat.Generation = group, joined.MemberID, joined.Generation
	return beat
}

// timed returns how long the response to a request takes.
func (r *raw) timed(req kmsg.Request) time.Duration {
	began := time.Now()
	r.Do(req)
	return time.Since(began)
}

// A delayed response would renew the session later than on Kafka, and report each rebalance at once.
func TestHeartbeatsAreNotDelayed(t *testing.T) {
	for _, software := range []string{"librdkafka", "apache-kafka-java", "kgo"} {
		synctest.Test(t, func(t *testing.T) {
			r := dialRaw(t, startRaw(t, fakekafka.InMemoryNetwork()), "worker").identifyAs(software, "4.0")
			require.Zero(t, r.timed(r.joinAlone("billing")), software)
		})
	}
}

func TestDefaultCapSkipsSingleFetches(t *testing.T) {
	t.Parallel()
	listOffsets := func(r *raw, times int) *raw {
		req := versioned(kmsg.NewPtrListOffsetsRequest(), 1)
		req.ReplicaID = -1
		req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: "orders", Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Timestamp: -1}}}}
		for range times {
			r.Do(req)
		}
		return r
	}
	for name, c := range map[string]struct {
		member   bool // a group member has the same client ID
		software string
		listings int
		version  int16
		epoch    int32
		capped   bool
	}{
		"kafka-go Conn":                 {version: 10, epoch: -1},
		"kafka-go Reader without group": {version: 10, epoch: -1, listings: 4},
		"kafka-go Conn of a member":     {version: 10, epoch: -1, listings: 2, member: true},
		"kafka-go Reader of a member":   {version: 10, epoch: -1, listings: 4, member: true, capped: true},
		"franz-go Request":              {version: 12, epoch: -1, software: "kgo"},
		"franz-go consumer":             {version: 12, software: "kgo", capped: true},
		"sarama Broker.Fetch":           {version: 12, software: "sarama"},
		"old sarama Broker.Fetch":       {version: 11},
		"sarama member":                 {version: 12, software: "sarama", member: true, capped: true},
		"librdkafka":                    {version: 12, epoch: -1, software: "librdkafka", capped: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := startRaw(t)
			if c.member {
				dialRaw(t, k, "app").joinAlone("billing")
			}
			r := dialRaw(t, k, "app")
			if c.software != "" {
				r.identifyAs(c.software, "1.0")
			}
			listOffsets(r, c.listings)
			const wait = 200 * time.Millisecond
			if c.capped {
				r.Do(versioned(fetchFrom(time.Hour, 0, c.epoch, "orders", 0), c.version))
			} else {
				require.GreaterOrEqual(t, r.timed(versioned(fetchFrom(wait, 0, c.epoch, "orders", 0), c.version)), wait)
			}
		})
	}
}

func TestDefaultCapSkipsSecondConnectionOfMember(t *testing.T) {
	t.Parallel()
	k := startRaw(t)
	dialRaw(t, k, "sarama").joinAlone("billing")
	member := dialRaw(t, k, "sarama").identifyAs("sarama", "1.0")
	member.Do(fetchFrom(time.Hour, 0, 0, "orders", 0))
	busy := fetchFrom(time.Hour, 0, 0, "orders", 0)
	busy.MinBytes = 2
	member.Send(busy)
	k.Requests(fakekafka.Fetch).AwaitCount(t, 2)
	const wait = 200 * time.Millisecond
	require.GreaterOrEqual(t, dialRaw(t, k, "sarama").identifyAs("sarama", "1.0").timed(fetchFrom(wait, 0, 0, "orders", 0)), wait)
}
