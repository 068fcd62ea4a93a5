package journal

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// The limits of Unresolved. The oldest entries make room.
const (
	maxUnresolvedGroups  = 256
	maxUnresolvedByGroup = 8
)

// Unresolved holds each client's latest rejected join. The history cannot show it, because it omits
// repeated rejections. It belongs to the loop.
type Unresolved struct {
	byGroup map[string][]RejectedRequest // oldest first; names are shortened by display.Bounded
	order   []string                     // the keys of byGroup, oldest first
}

// keepsOut reports whether the client could not join. It is false for the errors that only notify a
// member of its removal.
func (r RejectedRequest) keepsOut() bool {
	followsRemoval := r.Code == wire.UnknownMemberID || r.Code == wire.FencedMemberEpoch || r.Code == wire.FencedInstanceID
	return (r.Key == wire.JoinGroup || protocol.IsGroupHeartbeat(r.Key)) && !followsRemoval
}

// Add records a rejection, if it is of a join.
func (u *Unresolved) Add(r RejectedRequest) {
	if !r.keepsOut() {
		return
	}
	r.Group, r.ClientID, r.Partitions = display.Bounded(r.Group), display.Bounded(r.ClientID), nil
	if u.byGroup == nil {
		u.byGroup = map[string][]RejectedRequest{}
	}
	all, known := u.byGroup[r.Group]
	if !known {
		if u.order = append(u.order, r.Group); len(u.order) > maxUnresolvedGroups {
			delete(u.byGroup, u.order[0])
			u.order = u.order[1:]
		}
	}
	all = slices.DeleteFunc(all, func(old RejectedRequest) bool { return old.ClientID == r.ClientID })
	u.byGroup[r.Group] = append(all[max(0, len(all)+1-maxUnresolvedByGroup):], r)
}

// Observe notes a join. It keeps the rejection, because several consumers can share a client ID or a
// process.
func (u *Unresolved) Observe(e *model.Event) {
	if e.Kind != model.EventJoined && e.Kind != model.EventReplaced {
		return
	}
	rejected := u.byGroup[display.Bounded(e.Group)]
	for i := range rejected {
		if rejected[i].ClientID == display.Bounded(e.ClientID) {
			rejected[i].MayHaveJoined = true
		}
	}
}

// Of returns a group's rejections, oldest first.
func (u *Unresolved) Of(group string) []RejectedRequest {
	return slices.Clone(u.byGroup[display.Bounded(group)])
}
