package classic_test

import (
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// A member ID starts with the client ID or the instance ID. The join fails if the result is too
// long for a string in a response or record.
func TestJoinFailsIfMemberIDIsTooLong(t *testing.T) {
	t.Parallel()
	now := grouptest.Start
	for _, version := range []int16{3, 9} {
		for extra, want := range map[int]int16{0: errcode.None, 1: errcode.UnknownServerError} {
			for _, static := range []bool{false, true} {
				s := groups.NewShard(groups.DefaultConfig(), groups.Deps{})
				s.Loaded(now)
				name := strings.Repeat("x", math.MaxInt16-37+extra) // a hyphen and a UUID follow
				client := groups.Client{ID: name}
				req := grouptest.Join("", nil)
				req.Version = version
				if static {
					req.InstanceID, client.ID = &name, "c"
				}
				fx := s.Handle(now, groups.Command{Ticket: 1, Client: client, Request: req})
				if want == errcode.None {
					for _, r := range fx.Replies {
						require.Equal(t, errcode.MemberIDRequired, r.Response.(*kmsg.JoinGroupResponse).ErrorCode)
					}
					continue
				}
				require.Len(t, fx.Replies, 1)
				require.Equal(t, want, fx.Replies[0].Response.(*kmsg.JoinGroupResponse).ErrorCode)
				require.Empty(t, fx.Replies[0].Response.(*kmsg.JoinGroupResponse).MemberID)
				state, ok := s.State("g")
				require.True(t, ok)
				require.Empty(t, state.Members)
			}
		}
	}
}
