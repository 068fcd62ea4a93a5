package ledger

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
)

// Group is the ledger of one group.
//
// A member owns a partition from the response that assigns it until the member acknowledges its
// revocation, rejoins without it, leaves or is removed.
type Group struct {
	l         *Ledger
	id        string
	consumer  bool // the group uses the KIP-848 protocol
	restored  bool // loaded from a data directory
	deleted   bool
	deletions int // entries in Ledger.deleted

	members  map[string]*member
	owners   map[TopicPartition][]*member // oldest first; more than one is a double owner
	accounts map[TopicPartition]*account
	change   change

	unowned  map[TopicPartition]Interruption // in progress
	ended    []Interruption
	released map[TopicPartition]struct{} // see Released

	doubles findings
	// skips and commits are the findings of closed accounts.
	skips, commits findings
}

// member is a group member. A static member keeps its value when its member ID changes.
type member struct {
	id, client, instance string
	conn                 Conn                     // the connection that it joined on
	owned                map[TopicPartition]Stamp // when its client last had to find a position
	eager                bool                     // it has dropped its positions and awaits an assignment
}

func (m *member) name() string { return cmp.Or(m.instance, m.client, m.id) }

func newGroup(l *Ledger, id string) *Group {
	return &Group{
		l: l, id: id, members: map[string]*member{}, owners: map[TopicPartition][]*member{},
		accounts: map[TopicPartition]*account{}, unowned: map[TopicPartition]Interruption{},
		change: newChange(), released: map[TopicPartition]struct{}{},
	}
}

func (g *Group) apply(e *groups.Event, from Conn) {
	switch e.Kind {
	case groups.EventJoined:
		m := g.member(e)
		m.conn = from
		g.change.join(m)
	case groups.EventReplaced:
		g.replace(e, from)
	case groups.EventAssigned:
		g.assign(e)
	case groups.EventRevoked:
		if m := g.members[e.Member]; m != nil {
			g.release(m, partitionsOf(e), e)
		}
	case groups.EventRejoined:
		g.rejoin(e)
	case groups.EventLeft, groups.EventExpired, groups.EventEvicted:
		g.remove(g.members[e.Member], e)
	case groups.EventFenced: // removes a dynamic classic member, without another event
		if !g.l.env.HasMember(g.id, e.Member) {
			g.remove(g.members[e.Member], e)
		}
	case groups.EventLoaded: // drops members that the old coordinator had not stored yet
		for _, id := range slices.Sorted(maps.Keys(g.members)) {
			if !g.l.env.HasMember(g.id, id) {
				g.remove(g.members[id], e)
			}
		}
	case groups.EventEpoch:
		g.consumer = true
	case groups.EventTarget, groups.EventGeneration:
		g.consumer = e.Kind == groups.EventTarget
		g.change.assignorRan(!g.consumer)
	case groups.EventStable: // names the leader of a classic group, whose members must still sync
		if g.change.stored = e.Member != ""; !g.change.stored {
			g.settle()
		}
	case groups.EventEmpty: // keeps released, also if a coordinator reload dropped members silently
		g.change.settle(g.owners)
	case groups.EventConverted:
		g.consumer = !g.consumer
		g.change.stored = false
		clear(g.change.waiting)
	case groups.EventCommitted, groups.EventOffsetsPending, groups.EventOffsetsAborted,
		groups.EventOffsetsDeleted, groups.EventOffsetsExpired:
		g.applyOffsets(e)
	case groups.EventGroupDeleted:
		for _, m := range g.members {
			g.remove(m, e)
		}
		for _, tp := range sortedPartitions(g.accounts) {
			g.closeAccount(tp)
		}
		g.restored = false
		clear(g.released)
	}
}

func (g *Group) settle() {
	g.change.settle(g.owners)
	if len(g.change.members) > 0 {
		clear(g.released)
	}
}

// Released returns the partitions that members have given up or lost since the group was last
// stable with members. The group still has to read them, even if no member subscribes to them now.
func (g *Group) Released() []TopicPartition { return sortedPartitions(g.released) }

// member returns the event's member, adding it if needed.
func (g *Group) member(e *groups.Event) *member {
	m := g.members[e.Member]
	if m == nil {
		m = &member{id: e.Member, owned: map[TopicPartition]Stamp{}}
		g.members[m.id] = m
	}
	m.client, m.instance = e.ClientID, cmp.Or(e.InstanceID, m.instance)
	return m
}

// assign records an assignment, which lists all that the member owns except what it must revoke.
func (g *Group) assign(e *groups.Event) {
	old := g.members[e.Member]
	restart := old != nil && (old.eager || old.client != e.ClientID)
	m, assigned, now := g.member(e), partitionsOf(e), g.l.stamp()
	if m.eager = false; restart {
		g.restart(m)
	}
	show := g.l.env.Show
	for _, tp := range assigned {
		if _, ok := m.owned[tp]; ok {
			continue
		}
		for _, other := range g.owners[tp] {
			g.doubles.add(Finding{At: e.At, Client: m.client, Text: fmt.Sprintf(
				"%s was given to %s (%s) while %s (%s) still owned it",
				g.label(tp), show(m.name()), show(m.id), show(other.name()), show(other.id))})
		}
		m.owned[tp] = now
		g.owners[tp] = append(g.owners[tp], m)
		g.endInterruption(tp, m, e.At)
		g.publishOwner(tp, e.Kind)
	}
	if g.change.synced(m, len(m.owned) > len(assigned)) {
		g.settle()
	}
}

func (g *Group) rejoin(e *groups.Event) {
	m := g.members[e.Member]
	if m == nil {
		return
	}
	if g.consumer { // the member keeps its assignment, but its client starts over
		g.restart(m)
		return
	}
	dropped := maps.Clone(m.owned)
	if !m.eager {
		for _, tp := range partitionsOf(e) {
			delete(dropped, tp)
		}
	}
	g.release(m, sortedPartitions(dropped), e)
}

// restart records that the member's client must find its position on each partition again.
func (g *Group) restart(m *member) { g.restartBy(m, groups.EventRejoined) }

func (g *Group) restartBy(m *member, cause groups.EventKind) {
	now := g.l.stamp()
	for tp := range m.owned {
		m.owned[tp] = now
		g.publishOwner(tp, cause)
	}
}

// replace passes a static member's partitions to its new process.
func (g *Group) replace(e *groups.Event, from Conn) {
	if m := g.members[e.Replaces]; m != nil {
		delete(g.members, m.id)
		m.id = e.Member
		g.members[m.id] = m
	}
	m := g.member(e)
	m.conn = from
	g.change.add(m)
	g.restartBy(m, e.Kind)
}

func (g *Group) remove(m *member, e *groups.Event) {
	if m == nil {
		return
	}
	g.release(m, sortedPartitions(m.owned), e)
	g.change.leave(m)
	if m.instance == "" || !g.l.env.HasMember(g.id, m.id) { // a static member may leave temporarily
		delete(g.members, m.id)
	}
}

// release ends the member's ownership of the given partitions.
func (g *Group) release(m *member, partitions []TopicPartition, e *groups.Event) {
	cause := g.l.env.Show(m.name()) + " " + string(e.Kind)
	if e.Kind == groups.EventGroupDeleted {
		cause = "the group was deleted"
	} else if e.Cause != "" {
		cause += ": " + g.l.env.Show(e.Cause)
	}
	for _, tp := range partitions {
		if _, ok := m.owned[tp]; !ok {
			continue
		}
		delete(m.owned, tp)
		g.released[tp] = struct{}{}
		g.owners[tp] = slices.DeleteFunc(g.owners[tp], func(o *member) bool { return o == m })
		if len(g.owners[tp]) == 0 {
			delete(g.owners, tp)
			g.unowned[tp] = Interruption{TopicPartition: tp, From: m.name(), Lost: e.At, Cause: cause}
		}
		g.publishOwner(tp, e.Kind)
	}
}

// owner returns the partition's latest owner, or nil.
func (g *Group) owner(tp TopicPartition) *member {
	if all := g.owners[tp]; len(all) > 0 {
		return all[len(all)-1]
	}
	return nil
}

// Interruption is a period in which a partition that once had an owner had none.
type Interruption struct {
	TopicPartition
	From, To       string // member names; To is empty while there is no owner
	Lost, Regained time.Time
	Cause          string
}

func (g *Group) endInterruption(tp TopicPartition, m *member, at time.Time) {
	in, ok := g.unowned[tp]
	delete(g.unowned, tp)
	if !ok || !at.After(in.Lost) {
		return
	}
	in.To, in.Regained = m.name(), at
	if len(g.ended) >= max(maxInterruptions, 4*(len(g.owners)+len(g.unowned))) {
		g.ended = g.ended[1:]
	}
	g.ended = append(g.ended, in)
}

// Interruptions returns the current and the most recent interruptions, ordered by their start.
func (g *Group) Interruptions() []Interruption {
	all := slices.AppendSeq(slices.Clone(g.ended), maps.Values(g.unowned))
	slices.SortStableFunc(all, func(a, b Interruption) int {
		return cmp.Or(a.Lost.Compare(b.Lost), a.compare(b.TopicPartition))
	})
	return all
}

func (g *Group) label(tp TopicPartition) string {
	return fmt.Sprintf("%s-%d", g.l.env.Show(tp.Topic), tp.Partition)
}

func partitionsOf(e *groups.Event) []TopicPartition {
	var all []TopicPartition
	for topic, indexes := range e.Partitions {
		for _, index := range indexes {
			all = append(all, TopicPartition{topic, index})
		}
	}
	slices.SortFunc(all, TopicPartition.compare)
	return slices.Compact(all)
}

func sortedPartitions[V any](m map[TopicPartition]V) []TopicPartition {
	return slices.SortedFunc(maps.Keys(m), TopicPartition.compare)
}
