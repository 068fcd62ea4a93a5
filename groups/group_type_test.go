package groups

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// thirdType is a group type with one member. Calling any other method panics.
type thirdType struct{ groupType }

func (thirdType) listing() listing         { return listing{"share", "share", "Stable"} }
func (thirdType) empty() bool              { return false }
func (thirdType) hasMember(id string) bool { return id == "m" }

func TestGroupTypesShareOneNamespace(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_700_000_000, 0)
	s := NewShard(DefaultConfig(), Deps{})
	s.Loaded(now)
	s.addGroup("g").other = thirdType{}
	send := func(req kmsg.Request) kmsg.Response {
		fx := s.Handle(now, Command{Ticket: 1, Request: req})
		require.Empty(t, fx.Batches)
		return fx.Replies[0].Response
	}
	require.Equal(t, errInconsistentGroupProtocol, send(benchJoin("", nil)).(*kmsg.JoinGroupResponse).ErrorCode)
	joined := send(&kmsg.ConsumerGroupHeartbeatRequest{Group: "g", MemberID: "c",
		SubscribedTopicNames: []string{"foo"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{}})
	require.Equal(t, errGroupIDNotFound, joined.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	deleted := send(&kmsg.DeleteGroupsRequest{Groups: []string{"g"}}).(*kmsg.DeleteGroupsResponse)
	require.Equal(t, errNonEmptyGroup, deleted.Groups[0].ErrorCode)
	require.Equal(t, "share", send(&kmsg.ListGroupsRequest{}).(*kmsg.ListGroupsResponse).Groups[0].GroupType)
	require.True(t, s.HasMember("g", "m"))
}
