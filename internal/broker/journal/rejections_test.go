package journal

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// The event for a rejected request is small, however large the request was.
func TestRejectionEventsAreSmall(t *testing.T) {
	t.Parallel()
	join := kmsg.NewPtrJoinGroupRequest()
	join.ProtocolType = strings.Repeat("t", 30_000)
	for range 1000 {
		join.Protocols = append(join.Protocols, kmsg.JoinGroupRequestProtocol{Name: strings.Repeat("\x00", 30_000)})
	}
	rejected := join.ResponseKind().(*kmsg.JoinGroupResponse)
	rejected.ErrorCode = int16(wire.InconsistentGroupProtocol)
	ev, ok := Rejection(join, rejected)
	require.True(t, ok)
	require.Less(t, len(ev.Cause), 6000)

	commit := kmsg.NewPtrOffsetCommitRequest()
	commit.Group = "g"
	resp := commit.ResponseKind().(*kmsg.OffsetCommitResponse)
	resp.Topics = []kmsg.OffsetCommitResponseTopic{{Topic: "t"}}
	for p := range int32(5000) {
		resp.Topics[0].Partitions = append(resp.Topics[0].Partitions, kmsg.OffsetCommitResponseTopicPartition{Partition: p, ErrorCode: int16(wire.IllegalGeneration)})
	}
	ev, ok = Rejection(commit, resp)
	require.True(t, ok)
	require.Len(t, ev.Partitions["t"], maxPartitions)
	require.Contains(t, ev.Cause, "ILLEGAL_GENERATION for 5000 partitions")
}

// The error code of a KIP-848 heartbeat does not explain the problem, but its message does. For
// example, franz-go 1.22.3 leaves a group without its instance ID.
func TestRejectionIncludesErrorMessage(t *testing.T) {
	t.Parallel()
	heartbeat := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	heartbeat.Group = "g"
	resp := heartbeat.ResponseKind().(*kmsg.ConsumerGroupHeartbeatResponse)
	resp.ErrorCode, resp.ErrorMessage = int16(wire.InvalidRequest), kmsg.StringPtr("InstanceId can't be null.")
	ev, ok := Rejection(heartbeat, resp)
	require.True(t, ok)
	require.Equal(t, "ConsumerGroupHeartbeat failed with INVALID_REQUEST: InstanceId can't be null.", ev.Cause)

	resp.ErrorMessage = kmsg.StringPtr(strings.Repeat("é", 30_000))
	ev, _ = Rejection(heartbeat, resp)
	require.Less(t, len(ev.Cause), 500)
}
