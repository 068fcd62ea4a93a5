// Package membership holds the definitions that several group protocols share. Most come from
// KIP-848, which share and streams groups follow too: one heartbeat request joins, stays and leaves,
// depending on its epoch.
package membership

import (
	"math"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// Member epochs with a special meaning in a heartbeat.
const (
	JoinEpoch        = 0
	LeaveEpoch       = -1
	StaticLeaveEpoch = -2 // a static member leaves and intends to return
)

// MaxNameBytes is the length of the longest string that a record key can hold.
const MaxNameBytes = math.MaxInt16

// RemovalRetry is the delay after which an expiry tries again if the log rejected its records.
const RemovalRetry = 500 * time.Millisecond

// UnknownMember returns UNKNOWN_MEMBER_ID.
func UnknownMember(member, group string) *effects.Error {
	return effects.Errorf(errcode.UnknownMemberID, "Member %s is not a member of group %s.", member, group)
}

// FencedEpoch returns FENCED_MEMBER_EPOCH for a heartbeat with the wrong epoch.
func FencedEpoch(protocol string, received, current int32) *effects.Error {
	relation := "smaller"
	if received > current {
		relation = "greater"
	}
	err := effects.Errorf(errcode.FencedMemberEpoch,
		"The %s group member has a %s member epoch (%d) than the one known by the group coordinator (%d). "+
			"The member must abandon all its partitions and rejoin.", protocol, relation, received, current)
	if received == JoinEpoch {
		err.Reason = "Kafka before 4.2 fences a member that joins again with its ID (KAFKA-19233); evict the member, or use a later version"
	}
	return err
}

// GroupFull returns GROUP_MAX_SIZE_REACHED.
func GroupFull(protocol string, limit int) *effects.Error {
	return effects.Errorf(errcode.GroupMaxSizeReached,
		"The %s group has reached its maximum capacity of %d members.", protocol, limit)
}

// GroupNotFound returns GROUP_ID_NOT_FOUND for a group that does not exist.
func GroupNotFound(group string) *effects.Error {
	return effects.Errorf(errcode.GroupIDNotFound, "Group %s not found.", group)
}

// WrongGroupType returns GROUP_ID_NOT_FOUND for a group of another protocol.
func WrongGroupType(group, protocol string) *effects.Error {
	return effects.Errorf(errcode.GroupIDNotFound, "Group %s is not a %s group.", group, protocol)
}

// EmitRejection adds a rejection to the history if it ends a membership, or if the response does
// not include its cause.
func EmitRejection(ctx *effects.Context, group, member string, c model.Client, err *effects.Error) {
	kind, cause := model.EventFenced, err.Message
	switch {
	case err.Reason != "":
		kind, cause = model.EventRefused, err.Reason
	case err.Code == errcode.FencedMemberEpoch, err.Code == errcode.FencedInstanceID,
		err.Code == errcode.UnreleasedInstanceID, err.Code == errcode.UnknownMemberID:
	default:
		return
	}
	ctx.Emit(model.Event{Group: group, Kind: kind, Member: member, ClientID: c.ID, Cause: cause})
}
