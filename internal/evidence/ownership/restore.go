package ownership

import (
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// Restore adds the members and owners of a group that was loaded from a data directory.
func (g *Group) Restore(s model.State, now time.Time) {
	g.consumer = s.Protocol != groupstate.Classic
	for _, state := range s.Members {
		e := &model.Event{
			At: now, Kind: model.EventAssigned, Member: state.ID, ClientID: state.ClientID,
			InstanceID: state.InstanceID, Epoch: state.Epoch,
		}
		m := g.join(e, nil)
		m.restored, m.assignedFor.names = m.client, fingerprint(state.Subscribed)
		if m.classic = state.Protocol == groupstate.Classic; !g.consumer {
			m.protocol = s.Assignor
		}
		for _, e.Partitions = range []map[string][]int32{state.Owned, state.Revoking} {
			g.assign(e)
		}
		if state.Protocol == groupstate.Consumer && state.Epoch < 0 { // a static member that intends to return
			g.reserve(m, g.loss(m, now, model.EventLeft, ""))
		}
	}
	g.assignorRan()
	g.comparison.activeSince = -1 // which partitions its leader knew of is not stored
	g.settle()
	g.noteStored()
}

// Unidentified reports whether a member was restored and its client has not been seen since.
func (g *Group) Unidentified(memberID string) bool {
	m := g.members[memberID]
	return m != nil && m.restored == m.client
}

// Identify sets the client of a restored member at its first request. The client keeps its positions.
// The stored client ID may differ, because Kafka keeps that of a static member's first process.
func (g *Group) Identify(memberID, clientID string, origin any) {
	m := g.members[memberID]
	m.client = &Client{Member: memberID, ClientID: clientID, Origin: origin}
	for p, old := range m.held {
		g.replaceHolding(m, p, old.Since, model.EventLoaded)
	}
}
