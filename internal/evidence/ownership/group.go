package ownership

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Group tracks the owners of all partitions in one consumer group.
type Group struct {
	// OnTopic, if set, is called when HasOwned becomes true for a topic.
	OnTopic func(name string)

	id       string
	env      Env
	observer Observer
	consumer bool // it is not a classic group, so the coordinator computes the assignment
	isShare  bool // see NewShareGroup

	members    map[string]*member   // by the member ID of the current client
	departed   map[string]departure // likewise
	topics     map[string]*topic
	deleted    map[string]Stamp // by topic name, the latest deletion
	comparison comparison
	emptySince Stamp
	ended      []Interruption // the most recent ones, oldest first
	losses     uint64         // the order of the latest loss
	partitions int            // the number of partitions in topics

	forgetAt int  // the size of deleted at which old entries are dropped, if above MaxDeletedTopics
	forgot   bool // deleted has lost entries
}

// member is one entry in the group's membership. It outlives its client if it is static.
type member struct {
	client    *Client
	restored  *Client // the stored client, if the member came from a data directory
	instance  string
	epoch     int32
	classic   bool
	protocol  string // the assignor of a classic client's latest JoinGroup response
	isInRound bool   // it has got a JoinGroup response since the latest classic assignor run
	isStored  bool   // the log has it as a member of a classic group
	gone      bool   // it has left or was removed
	fenced    *loss  // set from a fenced request until the client rejoins or a heartbeat succeeds
	joinedAt  Stamp  // of its latest join, in a share group

	subscription subscription
	returned     bool         // it is static, and has got a new client since the latest classic assignor run
	assignedFor  subscription // what that run has seen, if returned is set
	held         map[*partition]*Holding
	reserved     map[*partition]struct{}
	restart      loss // when and why the reserved partitions were released
}

func (m *member) name() string { return cmp.Or(m.instance, m.client.ClientID, m.client.Member) }

// topic holds the partitions of one topic ID that have had an owner.
type topic struct {
	name       string
	id         TopicID
	partitions map[int32]*partition
	usage      Usage
}

type partition struct {
	topic    *topic
	index    int32
	holdings []*Holding // oldest first; more than one is a double owner
	reserved *member
	gap      *Interruption // the interruption in progress, or nil

	// The owners when the group last settled, and when the current comparison began.
	settled, before *member
}

func (p *partition) key() TopicPartition { return TopicPartition{p.topic.name, p.index} }

// owner returns the member that acquired the partition last or has reserved it, or nil.
func (p *partition) owner() *member {
	if n := len(p.holdings); n > 0 {
		return p.holdings[n-1].member
	}
	return p.reserved
}

// loss says when and why partitions were released.
type loss struct {
	at    time.Time
	order uint64 // among the group's losses
	kind  model.EventKind
	cause string
}

// NewGroup returns a group without members.
func NewGroup(id string, env Env, observer Observer) *Group {
	return &Group{
		id: id, env: env, observer: observer,
		members: map[string]*member{}, topics: map[string]*topic{}, deleted: map[string]Stamp{},
		comparison: newComparison(),
	}
}

// acquire makes the member's client an owner of the partition.
func (g *Group) acquire(m *member, p *partition, since Stamp, at time.Time) {
	if other := p.reserved; other != nil && other != m {
		g.cancelReservations(other, []*partition{p}, at)
	}
	p.reserved = nil
	delete(m.reserved, p)
	for _, other := range slices.Clone(p.holdings) {
		switch {
		case g.isShare: // its members share partitions
		case g.isAbsent(other.member): // it has stopped since the assignment was stored
			g.takeFromAbsent(other.member, []*partition{p}, at)
		case other.rival != m:
			g.reportDoubleOwner(p, m, other, at)
		}
	}
	g.hold(m, p, &Holding{Client: m.client, Since: since, member: m}, at)
}

func (g *Group) hold(m *member, p *partition, h *Holding, at time.Time) {
	m.held[p], p.holdings = h, append(p.holdings, h)
	g.endInterruption(p, m, at)
}

func (g *Group) reportDoubleOwner(p *partition, to *member, from *Holding, at time.Time) {
	if show := g.env.Show; g.exists(p) {
		g.observer.DoubleOwner(at, to.client.ClientID, fmt.Sprintf(
			"%s-%d was given to %s (%s) while %s (%s) still owned it", show(p.topic.name), p.index,
			show(to.name()), show(to.client.Member), show(from.Name()), show(from.Member)))
	}
}

// release ends the ownership of the member's client. It leaves the partition without an owner,
// unless it is reserved or has another holder.
func (g *Group) release(m *member, p *partition, why loss) {
	h := m.held[p]
	delete(m.held, p)
	p.holdings = slices.DeleteFunc(p.holdings, func(o *Holding) bool { return o == h })
	g.beginInterruption(p, m, why)
	g.observer.OwnerChanged(p.key(), why.kind)
}

// reserve releases the partitions of a static member's client and keeps them for its next one.
func (g *Group) reserve(m *member, why loss) {
	if len(m.reserved) == 0 {
		m.restart = why
	}
	for _, p := range inOrder(m.held) {
		if len(p.holdings) == 1 {
			p.reserved, m.reserved[p] = m, struct{}{}
		}
		g.release(m, p, why)
	}
}

// unreserve ends reservations. The partitions count as interrupted since the member's restart.
func (g *Group) unreserve(m *member, partitions []*partition) {
	for _, p := range partitions {
		p.reserved = nil
		delete(m.reserved, p)
		g.beginInterruption(p, m, m.restart)
	}
}

// cancelReservations ends reservations of a member that stays in the group, and records that in the
// history.
func (g *Group) cancelReservations(m *member, partitions []*partition, at time.Time) {
	g.unreserve(m, partitions)
	g.recordRevocation(m, partitions, at, "they do not return to the member after its restart")
}

// recordRevocation adds an EventRevoked to the history, unless there are no partitions.
func (g *Group) recordRevocation(m *member, partitions []*partition, at time.Time, cause string) {
	if len(partitions) > 0 {
		e := g.event(m, model.EventRevoked, at, cause)
		e.Partitions = byTopic(partitions)
		g.env.Record(e)
	}
}

func (g *Group) event(m *member, kind model.EventKind, at time.Time, cause string) *model.Event {
	return &model.Event{
		At: at, Group: g.id, Kind: kind, Member: m.client.Member, ClientID: m.client.ClientID,
		InstanceID: m.instance, Epoch: m.epoch, Cause: cause,
	}
}

// Holdings returns the current holdings of a partition, oldest first. The caller must not change
// the slice. A share group has none.
func (g *Group) Holdings(tp TopicPartition) []*Holding {
	if p := g.find(tp); p != nil && !g.isShare {
		return p.holdings
	}
	return nil
}

// Owner returns the latest holding of a partition, or nil.
func (g *Group) Owner(tp TopicPartition) *Holding {
	if all := g.Holdings(tp); len(all) > 0 {
		return all[len(all)-1]
	}
	return nil
}

// Owned returns the partitions that a member's client holds or that the member has reserved.
func (g *Group) Owned(memberID string) map[string][]int32 {
	m := g.members[memberID]
	if m == nil {
		return nil
	}
	return byTopic(sorted.CopyFunc(append(inOrder(m.held), inOrder(m.reserved)...), (*partition).compare))
}

// Client returns a member's current client, or nil for an unknown member.
func (g *Group) Client(memberID string) *Client {
	if m := g.members[memberID]; m != nil {
		return m.client
	}
	return nil
}

// Members returns the number of members.
func (g *Group) Members() int { return len(g.members) }

// EmptySince returns when the group last lost its only member.
func (g *Group) EmptySince() Stamp { return g.emptySince }

func (g *Group) find(tp TopicPartition) *partition {
	if t := g.topics[tp.Topic]; t != nil {
		return t.partitions[tp.Partition]
	}
	return nil
}

// all yields the partitions in no particular order.
func (g *Group) all(yield func(*partition) bool) {
	for _, t := range g.topics {
		for _, p := range t.partitions {
			if !yield(p) {
				return
			}
		}
	}
}

func (p *partition) compare(other *partition) int { return p.key().Compare(other.key()) }

func inOrder[V any](set map[*partition]V) []*partition {
	return sorted.KeysFunc(set, (*partition).compare)
}

// byTopic converts sorted partitions to the form that events use. It returns nil for none.
func byTopic(partitions []*partition) map[string][]int32 {
	if len(partitions) == 0 {
		return nil
	}
	out := map[string][]int32{}
	for _, p := range partitions {
		out[p.topic.name] = append(out[p.topic.name], p.index)
	}
	return out
}
