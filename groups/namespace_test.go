package groups

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// thirdType is a group of another protocol with one member. Its other methods panic.
type thirdType struct{ directory.Group }

func (thirdType) Listing() directory.Listing {
	return directory.Listing{GroupType: "share", ProtocolType: "share", State: "Stable"}
}
func (thirdType) Empty() bool              { return false }
func (thirdType) HasMember(id string) bool { return id == "m" }

func TestGroupTypesShareOneNamespace(t *testing.T) {
	t.Parallel()
	now := grouptest.Start
	s := NewShard(DefaultConfig(), Deps{})
	s.Loaded(now)
	s.groups.Set("g", thirdType{})
	send := func(req kmsg.Request) kmsg.Response {
		fx := s.Handle(now, Command{Ticket: 1, Request: req})
		require.Empty(t, fx.Batches)
		return fx.Replies[0].Response
	}
	require.Equal(t, errcode.InconsistentGroupProtocol, send(grouptest.Join("", nil)).(*kmsg.JoinGroupResponse).ErrorCode)
	joined := send(&kmsg.ConsumerGroupHeartbeatRequest{Group: "g", MemberID: "c",
		SubscribedTopicNames: []string{"foo"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{}})
	require.Equal(t, errcode.GroupIDNotFound, joined.(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
	deleted := send(&kmsg.DeleteGroupsRequest{Groups: []string{"g"}}).(*kmsg.DeleteGroupsResponse)
	require.Equal(t, errcode.NonEmptyGroup, deleted.Groups[0].ErrorCode)
	require.Equal(t, "share", send(&kmsg.ListGroupsRequest{}).(*kmsg.ListGroupsResponse).Groups[0].GroupType)
	require.True(t, s.HasMember("g", "m"))
}
