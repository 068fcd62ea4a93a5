package journal

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestUnresolvedKeepsARejectedJoin(t *testing.T) {
	var u Unresolved
	join := RejectedRequest{model.Event{Group: "g", ClientID: "a"}, wire.JoinGroup, wire.GroupMaxSizeReached, false}
	commit := RejectedRequest{join.Event, wire.OffsetCommit, wire.IllegalGeneration, false}
	for _, r := range []RejectedRequest{join, join, commit, {join.Event, wire.JoinGroup, wire.UnknownMemberID, false}} {
		u.Add(r)
	}
	u.Observe(&model.Event{Group: "g", ClientID: "b", Kind: model.EventJoined})
	u.Observe(&model.Event{Group: "g", ClientID: "a", Kind: model.EventExpired})
	require.Equal(t, []RejectedRequest{join}, u.Of("g"))
	u.Observe(&model.Event{Group: "g", ClientID: "a", Kind: model.EventJoined})
	join.MayHaveJoined = true
	require.Equal(t, []RejectedRequest{join}, u.Of("g"))
}

func TestUnresolvedIsBounded(t *testing.T) {
	var u Unresolved
	for i := range 10_000 {
		u.Add(RejectedRequest{model.Event{Group: fmt.Sprint(i / 20), ClientID: fmt.Sprint(i)}, wire.JoinGroup, wire.InvalidSessionTimeout, false})
	}
	require.Len(t, u.byGroup, maxUnresolvedGroups)
	require.Len(t, u.Of("499"), maxUnresolvedByGroup)
}
