package classic

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// Leave handles the entries of a LeaveGroup request (key 13), and returns a code for each. The group
// rebalances once, after the last entry. An error fails the whole request, but the members have
// left anyway.
func (g *Group) Leave(entries []kmsg.LeaveGroupRequestMember) ([]int16, *effects.Error) {
	codes := make([]int16, len(entries))
	left, who := 0, ""
	for i, entry := range entries {
		var name string
		if name, codes[i] = g.leave(entry); codes[i] == errcode.None {
			if left++; left == 1 {
				who = name
			}
		}
	}
	if left == 0 {
		return codes, nil
	}
	if left > 1 {
		who = fmt.Sprintf("%s and %d more", who, left-1)
	}
	return codes, g.forRequest(func() {
		if g.state != stateEmpty {
			g.membersChanged(who + " left")
		}
	})
}

// leave removes one member or pending ID, and returns its name for the history.
func (g *Group) leave(entry kmsg.LeaveGroupRequestMember) (name string, code int16) {
	id := entry.MemberID
	if id == "" && entry.InstanceID != nil { // an administrator may give only the instance ID
		id = g.static[*entry.InstanceID]
	}
	if _, pending := g.pending[id]; pending {
		g.removePending(id)
		g.ctx.Emit(model.Event{
			Group: g.id, Kind: model.EventLeft, Member: id, Epoch: g.generation,
			Cause: "a member id that had not joined yet",
		})
		return id, errcode.None
	}
	m, code := g.checkMember(id, entry.InstanceID)
	if code != errcode.None {
		return "", code
	}
	e := g.event(m, model.EventLeft)
	e.Cause = names.OrEmpty(entry.Reason)
	g.ctx.Emit(e)
	g.remove(m)
	return m.name(), errcode.None
}
