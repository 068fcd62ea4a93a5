package backend

import (
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
)

// DeleteEmptyGroup deletes a group. It does nothing if the group has members or its coordinator is
// unavailable.
func (e Embedded) DeleteEmptyGroup(group string) {
	const ticket = groups.Ticket(math.MaxUint64) // the coordinator counts up from 1
	cmd := groups.Command{Ticket: ticket, Request: &kmsg.DeleteGroupsRequest{Groups: []string{group}}}
	_ = e.Groups.Control(group, func(now time.Time, shard *groups.Shard) (groups.Effects, error) {
		effects := shard.Handle(now, cmd)
		effects.Replies = slices.DeleteFunc(effects.Replies, func(r groups.Reply) bool { return r.Ticket == ticket })
		return effects, nil
	})
}
