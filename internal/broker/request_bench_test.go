package broker_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
)

// BenchmarkRequest measures the round trip of small requests over loopback TCP.
func BenchmarkRequest(b *testing.B) {
	c := brokertest.Start(b, broker.Options{Topics: []metadata.TopicSpec{{Name: "one", Partitions: 1}, {Name: "wide", Partitions: 1000}}})
	versions := kmsg.NewPtrApiVersionsRequest()
	for name, req := range map[string]kmsg.Request{
		"ApiVersions":              versions,
		"Metadata/1 partition":     brokertest.MetadataRequest("one"),
		"Metadata/1000 partitions": brokertest.MetadataRequest("wide"),
	} {
		b.Run(name, func(b *testing.B) {
			cl := brokertest.Dial(b, c)
			b.ReportAllocs()
			for b.Loop() {
				cl.Do(req)
			}
		})
	}
}

// BenchmarkMemberRequest measures the round trip of the requests that members and producers send
// most often.
func BenchmarkMemberRequest(b *testing.B) {
	c := brokertest.Start(b, broker.Options{KafkaTimings: true, Topics: []metadata.TopicSpec{{Name: "one", Partitions: 1}}})
	cl := brokertest.Dial(b, c)
	cl.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "billing"})
	id := cl.Do(brokertest.JoinRequest("billing", "")).(*kmsg.JoinGroupResponse).MemberID
	joined := cl.Do(brokertest.JoinRequest("billing", id)).(*kmsg.JoinGroupResponse)
	sync := kmsg.NewPtrSyncGroupRequest()
	sync.Version, sync.Group, sync.MemberID, sync.Generation = 3, "billing", id, joined.Generation
	cl.Do(sync)
	heartbeat := kmsg.NewPtrHeartbeatRequest()
	heartbeat.Version, heartbeat.Group, heartbeat.MemberID, heartbeat.Generation = 3, "billing", id, joined.Generation
	commit := kmsg.NewPtrOffsetCommitRequest()
	commit.Version, commit.Group, commit.MemberID, commit.Generation = 7, "billing", id, joined.Generation
	commit.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "one", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1, LeaderEpoch: -1}}}}
	for _, r := range []struct {
		name string
		req  kmsg.Request
	}{{"Heartbeat", heartbeat}, {"OffsetCommit", commit}, {"Produce", brokertest.ProduceRequest("one", 0, brokertest.Batch(b, 1, 1024))}} {
		b.Run(r.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				cl.Do(r.req)
			}
		})
	}
}
