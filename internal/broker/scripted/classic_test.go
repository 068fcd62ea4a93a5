package scripted

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestClassicMemberFollowsTheProtocol(t *testing.T) {
	s := &Member{group: "g", spec: Spec{Topics: []string{"t"}, Assignors: []string{"range"}}}
	require.Empty(t, s.nextClassic().(*kmsg.JoinGroupRequest).MemberID)
	s.take(&kmsg.JoinGroupResponse{ErrorCode: int16(wire.MemberIDRequired), MemberID: "m"})
	require.Equal(t, "m", s.nextClassic().(*kmsg.JoinGroupRequest).MemberID)
	s.take(&kmsg.JoinGroupResponse{MemberID: "m", LeaderID: "other", Generation: 3, Protocol: kmsg.StringPtr("range")})
	require.EqualValues(t, 3, s.nextClassic().(*kmsg.SyncGroupRequest).Generation)

	owned := map[string][]int32{"t": {1}}
	assignment, err := assignors.EncodeAssignment(assignors.Assignment{Partitions: partitionList(owned)}, 0)
	require.NoError(t, err)
	s.take(&kmsg.SyncGroupResponse{MemberAssignment: assignment})
	require.Equal(t, owned, s.StateNow().Owned)
	require.Nil(t, s.nextClassic())

	s.take(&kmsg.HeartbeatResponse{ErrorCode: int16(wire.RebalanceInProgress)})
	require.Empty(t, s.StateNow().Owned, "an eager member revokes everything")
	require.IsType(t, &kmsg.JoinGroupRequest{}, s.nextClassic())
	s.take(&kmsg.JoinGroupResponse{ErrorCode: int16(wire.FencedInstanceID)})
	require.ErrorContains(t, s.StateNow().Err, "FENCED_INSTANCE_ID")
}
