package ownership

import (
	"cmp"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// MaxDeletedTopics is how many of its latest deleted topics a group remembers at least.
const MaxDeletedTopics = 1024

// Usage says whether a group still reads a topic, judging by its past owners. It decides whether a
// topic without a subscriber counts toward the group's lag.
type Usage int

const (
	// Unused means that no member has owned part of the topic, or that its last owners have left
	// and the group has settled without them.
	Unused Usage = iota
	// InUse means that a member has owned part of it since the group last settled with members.
	InUse
	// Unsubscribed means that a member gave the topic up and stayed, and nobody took it over.
	Unsubscribed
)

// Usage returns the usage of each topic that the group has owned.
func (g *Group) Usage() map[string]Usage {
	usage := make(map[string]Usage, len(g.topics))
	for name, t := range g.topics {
		usage[name] = t.usage
	}
	return usage
}

// OffsetsDeleted records that the group's offsets for a topic were deleted or have expired. If the
// group is empty, the topic becomes Unused.
func (g *Group) OffsetsDeleted(name string) {
	if t := g.topics[name]; t != nil && t.usage == InUse && len(g.members) == 0 {
		t.usage = Unused
	}
}

// OffsetsSet records that an admin client has set the group's offsets for a topic.
func (g *Group) OffsetsSet(name string) {
	if t := g.topics[name]; t != nil && t.usage == Unsubscribed {
		t.usage = Unused
	}
}

// Deletion returns when a topic of this name was last deleted after the group had owned it.
func (g *Group) Deletion(name string) (at Stamp, ok bool) {
	at, ok = g.deleted[name]
	return at, ok
}

// LostAllTopics reports whether the group has owned topics, all of which have been deleted.
func (g *Group) LostAllTopics() bool {
	for _, t := range g.topics {
		if t.id != (TopicID{}) {
			return false
		}
	}
	return len(g.deleted) > 0
}

// updateUsage ends InUse for a topic without owners. It runs when the group settles with members.
func (t *topic) updateUsage() {
	if t.usage != InUse || t.hasOwner() {
		return
	}
	usage := Unused
	for _, p := range t.partitions {
		if p.settled != nil && !p.settled.gone {
			usage = Unsubscribed
		}
	}
	t.usage = usage
}

// resolve returns the listed partitions, sorted. It includes those of missing topics only if
// byName is set.
func (g *Group) resolve(listed map[string][]int32, byName bool) (partitions []*partition) {
	for _, name := range sorted.Keys(listed) {
		if id, _ := g.env.Topic(name); id == (TopicID{}) && !byName {
			continue
		}
		for _, index := range slices.Compact(sorted.Copy(listed[name])) {
			partitions = append(partitions, g.partition(name, index))
		}
	}
	return partitions
}

// partition returns a partition of the topic that has the name now, and adds it if it is new.
func (g *Group) partition(name string, index int32) *partition {
	t := g.topics[name]
	if t == nil {
		t = &topic{name: name, partitions: map[int32]*partition{}}
		t.id, _ = g.env.Topic(name)
		g.topics[name] = t
		if g.OnTopic != nil {
			g.OnTopic(name)
		}
	}
	p := t.partitions[index]
	if p == nil {
		p = &partition{topic: t, index: index}
		t.partitions[index] = p
		g.partitions++
	}
	return p
}

// exists reports false for a partition that was deleted with its topic, but that a classic leader
// with stale metadata still assigns. It reports true if no such topic was deleted.
func (g *Group) exists(p *partition) bool {
	_, n := g.env.Topic(p.topic.name)
	_, deleted := g.deleted[p.topic.name]
	return p.index < n || !deleted
}

// HasOwned reports whether a member has owned part of the topic that has the name now.
func (g *Group) HasOwned(name string) bool { return g.topics[name] != nil }

// TopicChanged must be called when a topic has been created or deleted.
func (g *Group) TopicChanged(name string, now time.Time) {
	old := g.topics[name]
	if old == nil {
		return
	}
	if id, _ := g.env.Topic(name); id == old.id {
		return
	}
	delete(g.topics, name)
	if old.id != (TopicID{}) {
		g.deleted[name] = g.observer.Stamp()
	}
	g.partitions -= len(old.partitions)
	var losers []*member
	lost := map[*member][]*partition{}
	lose := func(m *member, p *partition) {
		if lost[m] == nil {
			losers = append(losers, m)
		}
		lost[m] = append(lost[m], p)
	}
	for _, p := range sorted.ValuesFunc(old.partitions, (*partition).compare) {
		if m := p.reserved; m != nil {
			delete(m.reserved, p)
			lose(m, p)
		}
		for _, h := range p.holdings {
			delete(h.member.held, p)
			if h.member.classic {
				g.carryOver(h, p)
			} else {
				lose(h.member, p)
			}
		}
		g.observer.OwnerChanged(p.key(), model.EventRevoked)
	}
	for _, m := range losers {
		g.recordRevocation(m, lost[m], now, "the topic was deleted")
	}
	g.forgetDeletedTopics()
}

// forgetDeletedTopics drops the deletions before the latest MaxDeletedTopics, except for those of
// names that are still in use.
func (g *Group) forgetDeletedTopics() {
	if len(g.deleted) <= max(MaxDeletedTopics, g.forgetAt) {
		return
	}
	names := sorted.KeysFunc(g.deleted, func(a, b string) int { return cmp.Compare(g.deleted[a].Seq, g.deleted[b].Seq) })
	for _, name := range names[:len(names)-MaxDeletedTopics] {
		if t := g.topics[name]; t != nil {
			if t.id != (TopicID{}) || t.hasOwner() {
				continue
			}
			g.partitions -= len(t.partitions)
			delete(g.topics, name)
		}
		delete(g.deleted, name)
		g.forgot = true
	}
	g.forgetAt = len(g.deleted) + len(g.deleted)/8
}

func (t *topic) hasOwner() bool {
	for _, p := range t.partitions {
		if p.owner() != nil {
			return true
		}
	}
	return false
}

// ForgotTopicsNote ends a message that may be wrong because the group has forgotten a topic.
const ForgotTopicsNote = " (cannot check whether the group read it earlier: too many of its topics were deleted)"

// ForgotTopics reports whether [Group.Deletion] and [Group.HasOwned] may be false for a deleted
// topic that the group has owned. They stay true while a member holds part of it.
func (g *Group) ForgotTopics() bool { return g.forgot }

// carryOver moves a classic client's holding to the same partition of the topic that now has the
// name. The client knows no topic IDs, so it keeps its position.
func (g *Group) carryOver(h *Holding, old *partition) {
	p := g.partition(old.topic.name, old.index)
	next := *h
	h.member.held[p], p.holdings = &next, append(p.holdings, &next)
	if p.topic.usage = InUse; g.comparison.settled {
		p.settled = h.member
	}
}
