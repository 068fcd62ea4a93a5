package groups

import (
	"maps"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/clientprofile"
)

// A classic franz-go member cannot rejoin while its heartbeat is held. This file releases the
// heartbeat when traffic on the client's other connections suggests a subscription change.
//
// Clients often share a client ID, and an early release delays the next rebalance by up to one
// interval. So the traffic of a second member that starts or stops must not count as a sign.

// clientKey identifies a client across its connections, as far as a broker can.
type clientKey struct{ id, host string }

// rejoinWatch describes the member behind a held heartbeat that blocks a rejoin.
type rejoinWatch struct {
	topics []string // subscribed
	// version points to the last Metadata.Version that the member is assumed to know.
	version *int64
}

// watchForRejoin registers a heartbeat that has just been held.
func (s *Shard) watchForRejoin(c Client, h *heldReply, w rejoinWatch) {
	if c.library() != clientprofile.FranzGo {
		return
	}
	h.client = clientKey{c.ID, c.Host}
	if s.rejoinWatches == nil {
		s.rejoinWatches = make(map[clientKey]map[Ticket]rejoinWatch)
	}
	if s.rejoinWatches[h.client] == nil {
		s.rejoinWatches[h.client] = make(map[Ticket]rejoinWatch)
	}
	s.rejoinWatches[h.client][h.ticket] = w
}

func (s *Shard) unwatchForRejoin(h *heldReply) {
	delete(s.rejoinWatches[h.client], h.ticket)
	if len(s.rejoinWatches[h.client]) == 0 {
		delete(s.rejoinWatches, h.client)
	}
}

// MetadataRequested tells the shard that a client asked for the metadata of these topics, or of
// all topics if the set is nil. A held heartbeat that would keep the client from rejoining is
// released if the request extends its subscription or shows it changed topics.
func (s *Shard) MetadataRequested(now time.Time, c Client, topics map[string]bool) Effects {
	s.begin(now)
	var release []Ticket
	for t, w := range s.rejoinWatches[clientKey{c.ID, c.Host}] {
		if topics != nil && slices.ContainsFunc(w.topics, func(name string) bool { return !topics[name] }) {
			continue // another client: franz-go always asks for its whole subscription
		}
		if len(topics) > len(w.topics) || *w.version != s.meta.Version() {
			*w.version = s.meta.Version()
			release = append(release, t)
		}
	}
	slices.Sort(release)
	for _, t := range release {
		s.releaseHeld(s.held[t])
	}
	return s.end()
}

// FetchingStopped tells the shard that a client closed a fetch connection, as franz-go does when it
// drops a topic. A held heartbeat that would keep the client from rejoining is released, unless the
// connection may belong to another member of the group.
func (s *Shard) FetchingStopped(now time.Time, c Client) Effects {
	s.begin(now)
	key := clientKey{c.ID, c.Host}
	for _, t := range slices.Sorted(maps.Keys(s.rejoinWatches[key])) {
		if h := s.held[t]; h != nil && !s.groups[h.timer.group].hasOtherMember(key, h.timer.member) {
			s.releaseHeld(h)
		}
	}
	return s.end()
}

// hasOtherMember reports whether a member besides the given one has this client ID and host.
func (g *group) hasOtherMember(key clientKey, member string) bool {
	switch t := g.typed().(type) {
	case *classicGroup:
		return slices.ContainsFunc(t.order, func(m *classicMember) bool {
			return m.id != member && key == clientKey{m.clientID, m.clientHost}
		})
	case *consumerGroup:
		return slices.ContainsFunc(t.order, func(id string) bool {
			return id != member && key == clientKey{t.members[id].clientID, t.members[id].clientHost}
		})
	}
	return false
}
