package chart

import (
	"cmp"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

type partition struct {
	topic string
	index int32
}

type period struct {
	Span
	member string // name
}

type lane struct {
	periods []*period // by start
	commits []Commit
}

type member struct {
	name     string // unique among current members; a restarted client gets its name back
	number   int    // within its process, when it got its name
	client   string
	revoking bool // its last assignment lacks partitions that it owned
	owned    map[partition]*period
	unread   *period // set once its process has ended, and while its client is absent
}

// applyOwnership draws the broker's ownership model, which lists each of its changes in an event.
func (h *history) applyOwnership(e *fakekafka.Event) {
	switch e.Kind {
	case groups.EventRebalance:
		h.protocol = "classic"
	case groups.EventEpoch, groups.EventTarget:
		h.protocol = "consumer"
	case groups.EventJoined:
		h.member(e)
	case groups.EventAssigned:
		h.assign(e)
	case groups.EventRevoked:
		h.release(e)
	case groups.EventLeft, groups.EventExpired, groups.EventEvicted, groups.EventFenced:
		h.release(e)
		h.forgetIfIdle(e.Member)
	case groups.EventEmpty, groups.EventGroupDeleted:
		for id := range h.members {
			h.forgetIfIdle(id)
		}
	case groups.EventReplaced:
		if m := h.members[e.Replaces]; m != nil {
			h.endUnread(m)
			delete(h.members, e.Replaces)
			h.members[e.Member], m.client, m.number = m, e.ClientID, h.numbers(h.group, e.Member)
		}
	case groups.EventCommitted:
		for topic, indexes := range e.Partitions {
			for _, index := range indexes {
				h.commit(h.lane(partition{topic, index}), e)
			}
		}
	}
}

func partitionSet(byTopic map[string][]int32) map[partition]bool {
	set := map[partition]bool{}
	for topic, indexes := range byTopic {
		for _, index := range indexes {
			set[partition{topic, index}] = true
		}
	}
	return set
}

func (h *history) lane(p partition) *lane {
	if h.lanes[p] == nil {
		h.lanes[p] = &lane{}
	}
	return h.lanes[p]
}

// member returns the event's member, and adds it if it is new.
func (h *history) member(e *fakekafka.Event) *member {
	if m := h.members[e.Member]; m != nil {
		return m
	}
	name := cmp.Or(h.label(e), shorten(e.Member))
	m := &member{name: name, number: h.numbers(h.group, e.Member), client: e.ClientID, owned: map[partition]*period{}}
	for n := 2; h.names[m.name]; n++ { // clients at default settings share a client ID
		m.name = fmt.Sprintf("%s (%d)", name, n)
	}
	h.members[e.Member], h.names[m.name] = m, true
	return m
}

// isRenumbered reports whether a member's name is out of date, because its process has gained a member.
func (h *history) isRenumbered() bool {
	for id, m := range h.members {
		if m.number != h.numbers(h.group, id) {
			return true
		}
	}
	return false
}

// isClient reports whether an event's client is the member's. Events outside a group name a process
// with the prefix of its scope, which the group's ID has too.
func (h *history) isClient(m *member, client string) bool {
	prefix, ok := strings.CutSuffix(client, m.client)
	return ok && (prefix == "" || strings.HasPrefix(prefix, "scope") && strings.HasPrefix(h.group, prefix))
}

func (h *history) hasClient(client string) bool {
	for _, m := range h.members {
		if h.isClient(m, client) {
			return true
		}
	}
	return h.paused[client] != nil
}

func (h *history) assign(e *fakekafka.Event) {
	m, assigned := h.member(e), partitionSet(e.Partitions)
	for p := range assigned {
		if m.owned[p] != nil {
			continue
		}
		l := h.lane(p)
		if n := len(l.periods); n > 0 && l.periods[n-1].member != m.name && len(h.rebalances) > 0 {
			h.rebalances[len(h.rebalances)-1].Moved++
		}
		m.owned[p] = &period{Span{h.step(e), Open}, m.name}
		l.periods = append(l.periods, m.owned[p])
	}
	m.revoking = len(m.owned) > len(assigned)
}

// release ends the periods of the event's partitions.
func (h *history) release(e *fakekafka.Event) {
	m := h.members[e.Member]
	if m == nil {
		return
	}
	for p := range partitionSet(e.Partitions) {
		if owned := m.owned[p]; owned != nil {
			owned.To = h.step(e)
			h.ended++
			delete(m.owned, p)
		}
	}
}

// forgetIfIdle frees the name of a member that owns nothing. Its next assignment adds it again.
func (h *history) forgetIfIdle(id string) {
	if m := h.members[id]; m != nil && len(m.owned) == 0 {
		h.endUnread(m)
		delete(h.names, m.name)
		delete(h.members, id)
	}
}

func (h *history) commit(l *lane, e *fakekafka.Event) {
	if n := len(l.commits); n > 0 && l.commits[n-1].Offset == e.Offset {
		return // idle consumers repeat their commits
	}
	l.commits = thin(append(l.commits, Commit{Step: h.lastStep(), At: h.millis(e.At), Offset: e.Offset}), h.commitsPerLane())
}

// adopt adds the owners whose assignments are not in the cluster's history.
func (h *history) adopt(state fakekafka.GroupState, now time.Time) {
	h.protocol = state.Protocol
	if len(h.steps) == 0 {
		h.steps = []Step{{At: h.millis(now)}}
	}
	for _, s := range state.Members {
		m := h.member(&fakekafka.Event{Member: s.ID, ClientID: s.ClientID, InstanceID: s.InstanceID})
		owned := partitionSet(s.Owned)
		maps.Copy(owned, partitionSet(s.Revoking))
		for p := range owned {
			if l := h.lane(p); len(l.periods) == 0 {
				m.owned[p] = &period{Span{h.base, Open}, m.name}
				l.periods = append(l.periods, m.owned[p])
			}
		}
	}
}
