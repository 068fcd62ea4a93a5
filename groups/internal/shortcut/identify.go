package shortcut

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// maxFranzGoNames is how many custom software names a shard remembers. The oldest is dropped.
const maxFranzGoNames = 64

// Identify returns the command's client. If that is franz-go under a custom software name, the
// result has the default name. known is false if the name belongs to no library that the shortcuts
// know. It is not a shortcut itself, and does nothing while they are off.
func (t *Tracker) Identify(c model.Command) (client model.Client, known bool) {
	client = c.Client
	if !t.ctx.Config.Prompt || !clientprofile.Unrecognized(client.Software) {
		return client, true
	}
	if !slices.Contains(t.franzGoNames, client.Software) {
		if !looksLikeFranzGo(c.Request) {
			return client, false
		}
		if len(t.franzGoNames) == maxFranzGoNames {
			t.franzGoNames = slices.Delete(t.franzGoNames, 0, 1)
		}
		t.franzGoNames = append(t.franzGoNames, client.Software)
	}
	client.Software = clientprofile.FranzGoSoftware
	return client, true
}

// NoteUnknownClient explains, once per group, why its rebalances may be slow. e names the group
// and the member.
func (t *Tracker) NoteUnknownClient(g *GroupState, e model.Event, c model.Client) {
	if g.notedUnknownClient {
		return
	}
	g.notedUnknownClient = true
	e.Kind, e.ClientID = model.EventUnknownClient, c.ID
	t.ctx.Emitf(e, "software name %q is not recognized, so rebalances wait for its next heartbeat; "+
		"shorten the heartbeat interval, or use the library's own name", names.Shorten(c.Software))
}

func looksLikeFranzGo(request kmsg.Request) bool {
	switch req := request.(type) {
	case *kmsg.JoinGroupRequest:
		return clientprofile.IsFranzGoJoinReason(names.OrEmpty(req.Reason))
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return clientprofile.IsFranzGoMemberID(req.MemberID)
	}
	return false
}

// looksLikeKafkaGo recognizes kafka-go, which sends no software name. Its subscriptions claim
// version 1, but end after the fields of version 0.
func looksLikeKafkaGo(protocols []records.ClassicProtocol) bool {
	return len(protocols) > 0 && !slices.ContainsFunc(protocols, func(p records.ClassicProtocol) bool {
		_, rest, err := subscription.DecodeV0(p.Metadata)
		return err != nil || len(rest) > 0 || p.Metadata[1] != 1
	})
}

func isLibrdkafka(software string) bool {
	return clientprofile.Of(software) == clientprofile.Librdkafka
}
