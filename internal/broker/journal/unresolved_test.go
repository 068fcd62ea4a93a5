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
	join := RejectedRequest{Event: model.Event{Group: "g", ClientID: "a"}, Key: wire.JoinGroup, Code: wire.GroupMaxSizeReached}
	commit := RejectedRequest{Event: join.Event, Key: wire.OffsetCommit, Code: wire.IllegalGeneration}
	for _, r := range []RejectedRequest{join, join, commit, {Event: join.Event, Key: wire.JoinGroup, Code: wire.UnknownMemberID}} {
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
		u.Add(RejectedRequest{Event: model.Event{Group: fmt.Sprint(i / 20), ClientID: fmt.Sprint(i)}, Key: wire.JoinGroup, Code: wire.InvalidSessionTimeout})
	}
	require.Len(t, u.byGroup, maxUnresolvedGroups)
	require.Len(t, u.Of("499"), maxUnresolvedByGroup)
}
