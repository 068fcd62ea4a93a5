package classic

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
)

// This file chooses a group's protocol, which for consumers is the name of an assignor.

// countProtocols adds delta to the count of each protocol that the member lists. As in Kafka, a
// name that is listed twice counts twice, so it no longer appears to be supported by all members.
func (g *Group) countProtocols(m *member, delta int) {
	for _, p := range m.protocols {
		if g.supported[p.Name] += delta; g.supported[p.Name] == 0 {
			delete(g.supported, p.Name)
		}
	}
}

// update replaces a member's protocols and timeouts.
func (g *Group) update(m *member, req *kmsg.JoinGroupRequest) {
	g.countProtocols(m, -1)
	m.copyFrom(req)
	g.countProtocols(m, 1)
}

// acceptsProtocols reports whether all members support one of the request's protocols. The sender's
// own previous list counts, so even an only member cannot replace all its protocols at once.
func (g *Group) acceptsProtocols(req *kmsg.JoinGroupRequest) bool {
	if g.state == stateEmpty {
		return req.ProtocolType != "" && len(req.Protocols) > 0
	}
	return g.protocolType == req.ProtocolType && slices.ContainsFunc(req.Protocols, func(p kmsg.JoinGroupRequestProtocol) bool {
		return g.supported[p.Name] == len(g.members)
	})
}

// vote chooses the protocol. Each member votes for the first in its list that all members support.
// The order of Kafka's hash map breaks a tie. ok is false if there is no candidate, because every
// common name is listed twice or a loaded member has no protocols.
func (g *Group) vote() (winner string, ok bool) {
	votes := make(map[string]int)
	var candidates []string
	for _, m := range g.order {
		for _, p := range m.protocols {
			if g.supported[p.Name] == len(g.members) {
				if votes[p.Name]++; votes[p.Name] == 1 {
					candidates = append(candidates, p.Name)
				}
				break
			}
		}
	}
	for _, candidate := range javatext.MapOrder(candidates, javatext.HashCode) {
		if !ok || votes[candidate] > votes[winner] {
			winner, ok = candidate, true
		}
	}
	return winner, ok
}

// fallbackProtocol replaces a vote without candidates if there is no request that could fail. Kafka
// throws an exception instead, and the waiting members never get a response.
func (g *Group) fallbackProtocol() string {
	if len(g.order) > 0 && len(g.order[0].protocols) > 0 {
		return g.order[0].protocols[0].Name
	}
	return ""
}

// updateSubscribed reads the subscribed topics from each member's metadata for the chosen protocol.
func (g *Group) updateSubscribed() {
	g.subscribed = nil
	switch {
	case g.protocolType != subscription.ProtocolType:
	case len(g.members) == 0:
		g.subscribed = map[string]struct{}{}
	case g.protocol != nil:
		all := make(map[string]struct{})
		for _, m := range g.order {
			topics, err := subscription.Topics(m.metadata(g.protocol))
			if err != nil {
				return
			}
			for _, topic := range topics {
				all[topic] = struct{}{}
			}
		}
		g.subscribed = all
	}
}
