package groups

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/offsets"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// listGroups handles ListGroups (key 16). Filters ignore case, and the state filter also ignores
// surrounding spaces. An unknown name matches nothing.
func (s *Shard) listGroups(c Command, req *kmsg.ListGroupsRequest) {
	matches := func(filter []string, value string) bool {
		return len(filter) == 0 || slices.ContainsFunc(filter, func(f string) bool { return strings.EqualFold(f, value) })
	}
	resp := req.ResponseKind().(*kmsg.ListGroupsResponse)
	for id, g := range s.groups.Listed {
		if l := g.Listing(); groupstate.InFilter(req.StatesFilter, l.State) && matches(req.TypesFilter, l.GroupType) {
			resp.Groups = append(resp.Groups, kmsg.ListGroupsResponseGroup{
				Group: id, ProtocolType: l.ProtocolType, GroupState: l.State, GroupType: l.GroupType,
			})
		}
	}
	s.ctx.Reply(c.Ticket, resp)
}

// deleteGroups handles DeleteGroups (key 42). All deletions are one batch, so if the log rejects it,
// every group gets that error.
func (s *Shard) deleteGroups(c Command, req *kmsg.DeleteGroupsRequest) {
	resp := req.ResponseKind().(*kmsg.DeleteGroupsResponse)
	seen := make(map[string]bool, len(req.Groups)) // a driver need not remove duplicates
	var deletions effects.Deletions
	for _, id := range req.Groups {
		if seen[id] {
			continue
		}
		seen[id] = true
		out := kmsg.NewDeleteGroupsResponseGroup()
		out.Group = id
		switch e := s.groups.ForWrite(id); {
		case e == nil:
			out.ErrorCode = errcode.GroupIDNotFound
		case !e.Group.Empty():
			out.ErrorCode = errcode.NonEmptyGroup
		default:
			for _, tp := range e.Offsets.AllKeys() {
				deletions.Add(offsets.Tombstone(id, tp))
			}
			deletions.Add(e.Group.Tombstones()...)
			deletions.Report(Event{Group: id, Kind: EventGroupDeleted, Epoch: e.Epoch(), Cause: "DeleteGroups"})
		}
		resp.Groups = append(resp.Groups, out)
	}
	if err := deletions.WriteAtomically(s.ctx); err != nil {
		s.ctx.Reply(c.Ticket, Refuse(req, err.Code))
		return
	}
	s.ctx.Reply(c.Ticket, resp)
}
