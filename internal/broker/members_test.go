package broker

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/wire"
)

// Who speaks for a member is known as long as the member is there, and for nobody else: a client may name any number of ids.
func TestOnlyMembersHaveAVoice(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Options{})
	voices := func() (n int) {
		c.Loop.Inspect(func() { n = c.Groups.ClientCount() })
		return n
	}
	raw := dialRaw(t, c)
	id := raw.firstJoin("billing")
	join := raw.ask(joinRequest("billing", id)).(*kmsg.JoinGroupResponse)
	require.Equal(t, wire.None, wire.Code(join.ErrorCode))
	require.Equal(t, 1, voices())

	for i := range 100 {
		beat := kmsg.NewPtrHeartbeatRequest()
		beat.Version, beat.Group, beat.MemberID, beat.Generation = 4, "billing", fmt.Sprint("stranger-", i), join.Generation
		require.Equal(t, wire.UnknownMemberID, wire.Code(raw.ask(beat).(*kmsg.HeartbeatResponse).ErrorCode))
	}
	require.Equal(t, 1, voices())

	leave := kmsg.NewPtrLeaveGroupRequest()
	leave.Version, leave.Group = 5, "billing"
	m := kmsg.NewLeaveGroupRequestMember()
	m.MemberID = id
	leave.Members = append(leave.Members, m)
	require.Zero(t, raw.ask(leave).(*kmsg.LeaveGroupResponse).ErrorCode)
	require.Zero(t, voices())
}
