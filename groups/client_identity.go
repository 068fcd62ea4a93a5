package groups

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/clientprofile"
)

// maxFranzGoNames is how many custom software names a shard remembers. The oldest is dropped.
const maxFranzGoNames = 64

func (c Client) library() clientprofile.Library { return clientprofile.Of(c.Software) }

// identify returns the command's client, with franz-go's default software name if the client is
// franz-go under a custom one. Any other unrecognized client is noted in its group's history.
func (s *Shard) identify(c Command) Client {
	client := c.Client
	if !s.cfg.Prompt || !clientprofile.Unrecognized(client.Software) {
		return client
	}
	var group, member string
	franzGo := false
	switch req := c.Request.(type) {
	case *kmsg.JoinGroupRequest:
		franzGo = clientprofile.IsFranzGoJoinReason(text(req.Reason))
	case *kmsg.SyncGroupRequest:
		group, member = req.Group, req.MemberID
	case *kmsg.HeartbeatRequest:
		group, member = req.Group, req.MemberID
	case *kmsg.ConsumerGroupHeartbeatRequest:
		group, member = req.Group, req.MemberID
		franzGo = clientprofile.IsFranzGoMemberID(member)
	}
	switch {
	case slices.Contains(s.franzGoNames, client.Software):
	case franzGo:
		if len(s.franzGoNames) == maxFranzGoNames {
			s.franzGoNames = slices.Delete(s.franzGoNames, 0, 1)
		}
		s.franzGoNames = append(s.franzGoNames, client.Software)
	default:
		s.noteUnknownClient(group, member, client)
		return client
	}
	client.Software = clientprofile.FranzGoSoftware
	return client
}

// noteUnknownClient explains, once per group, why its rebalances may be slow.
func (s *Shard) noteUnknownClient(group, member string, c Client) {
	g := s.groups[group]
	if !s.HasMember(group, member) || g.notedUnknownClient {
		return
	}
	g.notedUnknownClient = true
	s.emit(Event{Group: group, Kind: EventUnknownClient, Member: member, ClientID: c.ID, Epoch: g.epoch(),
		Cause: fmt.Sprintf("software name %q is not recognized, so rebalances wait for its next heartbeat; "+
			"shorten the heartbeat interval, or use the library's own name", cut(c.Software))})
}
