package groups

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
)

// BenchmarkClassicJoinSync measures a whole first generation: n members join and sync.
func BenchmarkClassicJoinSync(b *testing.B) {
	for _, n := range []int{10, 1000} {
		b.Run(fmt.Sprint("members=", n), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				stableClassicGroup(b, n, false)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(n), "ns/member")
		})
	}
}

// BenchmarkClassicHeartbeat measures a heartbeat in a stable group. The time
// must not depend on the size of the group.
func BenchmarkClassicHeartbeat(b *testing.B) {
	for _, n := range []int{10, 1000, 10000} {
		b.Run(fmt.Sprintf("members=%d", n), func(b *testing.B) {
			s, ids, now := stableClassicGroup(b, n, true)
			req := kmsg.NewPtrHeartbeatRequest()
			req.Version, req.Group, req.Generation = 4, "g", 1
			ticket := Ticket(2 * n)
			b.ReportAllocs()
			b.ResetTimer()
			for i := 0; b.Loop(); i++ {
				req.MemberID = ids[i%n]
				ticket++
				now = now.Add(time.Microsecond)
				s.Handle(now, Command{Ticket: ticket, Client: Client{Software: "apache-kafka-java"}, Request: req})
			}
		})
	}
}

// BenchmarkOffsetCommit measures a commit of one partition by a member of a stable group.
func BenchmarkOffsetCommit(b *testing.B) {
	s, ids, now := stableClassicGroup(b, 100, false)
	s.MetadataChanged(now, grouptest.NoTopics().With("foo", 100))
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.Generation = 9, "g", 1
	t := kmsg.NewOffsetCommitRequestTopic()
	t.Topic, t.Partitions = "foo", []kmsg.OffsetCommitRequestTopicPartition{kmsg.NewOffsetCommitRequestTopicPartition()}
	req.Topics = append(req.Topics, t)
	ticket := Ticket(1000)
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		req.MemberID = ids[i%len(ids)]
		t.Partitions[0].Partition, t.Partitions[0].Offset = int32(i%100), int64(i)
		ticket++
		s.Handle(now, Command{Ticket: ticket, Request: req})
	}
}
