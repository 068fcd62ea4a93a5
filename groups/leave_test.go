package groups

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// A LeaveGroup for many members writes one batch. Its event names only the first 20 members. A
// member that is listed twice leaves once.
func TestLeaveOfManyIsOneBatch(t *testing.T) {
	t.Parallel()
	now := grouptest.Start
	s, ids := loadedConsumerGroup(now, 30, true)
	fx := s.Handle(now, Command{Ticket: 1, Request: leaveRequest(slices.Concat(ids[1:], ids[1:]))})
	require.Len(t, fx.Batches, 1)
	require.Len(t, fx.Batches[0].Records, 29*3+1)
	resp := fx.Replies[0].Response.(*kmsg.LeaveGroupResponse)
	require.Len(t, resp.Members, 2*29)
	for _, m := range resp.Members {
		require.Zero(t, m.ErrorCode)
	}
	last := fx.Events[len(fx.Events)-1]
	require.Equal(t, EventEpoch, last.Kind)
	require.Regexp(t, "^member-00001, member-00002, .*, member-00020, 9 more: left by LeaveGroup$", last.Cause)
	require.NoError(t, checkInvariants(s))
}

func leaveRequest(ids []string) *kmsg.LeaveGroupRequest {
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Version, req.Group = 5, "g"
	for _, id := range ids {
		m := kmsg.NewLeaveGroupRequestMember()
		m.MemberID = id
		req.Members = append(req.Members, m)
	}
	return req
}

// BenchmarkLeaveOfMany measures one LeaveGroup that lists all members but one, each twice. The time
// per member should barely depend on the size of the group.
func BenchmarkLeaveOfMany(b *testing.B) {
	now := grouptest.Start
	for _, n := range []int{1000, 10_000} {
		for _, kind := range []string{"classic", "consumer", "becomes classic"} {
			b.Run(fmt.Sprintf("%s/members=%d", kind, n), func(b *testing.B) {
				for b.Loop() {
					b.StopTimer()
					var s *Shard
					var ids []string
					if kind == "classic" {
						s, ids, now = stableClassicGroup(b, n, false)
					} else {
						s, ids = loadedConsumerGroup(now, n, kind == "consumer")
					}
					req := leaveRequest(slices.Concat(ids[1:], ids[1:]))
					b.StartTimer()
					fx := s.Handle(now, Command{Ticket: Ticket(10 * n), Request: req})
					s.Flush(now)
					b.StopTimer()
					resp := fx.Replies[len(fx.Replies)-1].Response.(*kmsg.LeaveGroupResponse)
					if left, _ := s.State("g"); resp.ErrorCode != 0 || len(left.Members) != 1 {
						b.Fatalf("error %d, %d members remain", resp.ErrorCode, len(left.Members))
					}
					b.StartTimer()
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(n), "ns/member")
			})
		}
	}
}

// loadedConsumerGroup returns a shard that has loaded the consumer group "g", and the IDs of its n
// members. Each member owns one partition. The first one uses the classic protocol unless noClassic
// is set.
func loadedConsumerGroup(now time.Time, n int, noClassic bool) (*Shard, []string) {
	meta := grouptest.NoTopics().With("foo", int32(n))
	topic, _ := meta.Topic("foo")
	cfg := DefaultConfig()
	cfg.Assignors = grouptest.ServerAssignors()
	cfg.ConsumerMigrationPolicy = "bidirectional"
	s := NewShard(cfg, Deps{Metadata: meta})
	offset := int64(0)
	put := func(typ int16, second string, value []byte) {
		s.Replay(offset, Record{Key: records.ConsumerKey(typ, "g", second), Value: value}, -1)
		offset++
	}
	ids := make([]string, n)
	for i := range n {
		ids[i] = fmt.Sprintf("member-%05d", i)
		m := records.ConsumerMember{Names: []string{"foo"}, RebalanceTimeoutMs: 20_000}
		if i == 0 && !noClassic {
			m.Classic = &records.ClassicMember{SessionTimeoutMs: 10_000, Protocols: []records.ClassicProtocol{{Name: "range", Metadata: grouptest.Subscription([]string{"foo"}, nil)}}}
		}
		put(records.TypeConsumerMember, ids[i], m.Encode())
	}
	put(records.TypeConsumerGroup, "", records.ConsumerGroup{Epoch: 2}.Encode())
	for i, id := range ids {
		put(records.TypeConsumerTargetMember, id, records.ConsumerTargetMember{Topics: []records.TopicPartitions{{TopicID: topic.ID, Partitions: []int32{int32(i)}}}}.Encode())
	}
	put(records.TypeConsumerTarget, "", records.ConsumerTarget{Epoch: 2}.Encode())
	for i, id := range ids {
		own := reconcile.OwnershipOf(assignors.Partitions{assignors.TopicID(topic.ID): []int32{int32(i)}}, 2)
		put(records.TypeConsumerCurrentMember, id, records.ConsumerCurrentMember{Epoch: 2, Previous: 2, Assigned: own.ToRecord()}.Encode())
	}
	s.Loaded(now)
	return s, ids
}
