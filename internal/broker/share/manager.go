// Package share serves the records of share groups: share sessions, acquisition and
// acknowledgement, start offsets, dead letters, and their state in __share_group_state.
//
// A share-partition stays in memory when its leader moves. It only drops its record locks, which
// leaves what Kafka would load. __share_group_state is written before each response, and read at
// startup.
//
// Requests run on their connections' goroutines. Locks are taken in this order: a session, a
// share-partition, a topic partition, a session's queue. A dead letter's source and destination are
// never locked together. The control loop owns the tables of groups and timers, and never locks a
// session.
//
// A dead letter is written before its record is archived. If the letter cannot be written yet, the
// record stays in the state Archiving, and the control loop retries the write. That state is stored
// as available, so a restart delivers the record again.
package share

import (
	"cmp"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/fetchcap"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Deps lists what a Manager needs.
type Deps struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	Groups  *coordinator.Groups

	// StorageErr returns an error while the data directory fails. It is nil without one.
	StorageErr func() error

	FetchCap fetchcap.Limits
}

// Manager holds the share sessions and share-partitions of all brokers.
type Manager struct {
	Deps
	sessions concurrent.Map // sessionKey to *session; changed on the loop
	written  atomic.Int64   // bytes of state that count towards the next checkpoint
	losses   letterLosses

	// The remaining fields belong to the control loop.
	groups   map[string]*group
	past     map[string]pastFindings // by group
	perNode  map[int32]int           // the number of sessions
	timers   timerHeap
	sequence int // of the latest share-partition
}

// group exists while a share group has a session or a share-partition.
type group struct {
	id     string
	config concurrent.Pointer[groupConfig]

	partitions map[partitionKey]*partition // owned by the loop
	sessions   map[int32]int               // by broker; owned by the loop
}

type partitionKey struct {
	topicID [16]byte
	index   int32
}

// New returns a manager that follows the cluster's metadata, configs and groups.
func New(d Deps) *Manager {
	m := &Manager{Deps: d, groups: map[string]*group{}, past: map[string]pastFindings{}, perNode: map[int32]int{}}
	d.Meta.Subscribe(m.metadataChanged)
	d.Meta.SubscribeConfigs(m.configChanged)
	d.Groups.OnGroupDeleted(func(id string) {
		delete(m.past, id)
		m.dropUninitialized(id)
	})
	return m
}

// Routes lists the APIs that this package serves.
var Routes = transport.Routes[*Manager]{
	wire.ShareFetch:                transport.OnlyIf((*Manager).enabled, (*Manager).shareFetch),
	wire.ShareAcknowledge:          transport.OnlyIf((*Manager).enabled, (*Manager).shareAcknowledge),
	wire.DescribeShareGroupOffsets: transport.OnlyIf((*Manager).enabled, (*Manager).describeOffsets),
	wire.AlterShareGroupOffsets:    transport.OnlyIf((*Manager).enabled, (*Manager).alterOffsets),
	wire.DeleteShareGroupOffsets:   transport.OnlyIf((*Manager).enabled, (*Manager).deleteOffsets),
}

func (m *Manager) enabled() bool { return m.Groups.ShareEnabled() }

// The methods below run on the loop.

func (m *Manager) ensureGroup(id string) *group {
	g := m.groups[id]
	if g == nil {
		g = &group{id: id, partitions: map[partitionKey]*partition{}, sessions: map[int32]int{}}
		concurrent.Store(&g.config, m.readConfig(id))
		m.groups[id] = g
	}
	return g
}

func (m *Manager) dropIfUnused(g *group) {
	if len(g.partitions)+len(g.sessions) == 0 && m.groups[g.id] == g {
		delete(m.groups, g.id)
	}
}

// ownershipOf returns what the ledger knows about a group's members and topics. It is never nil.
func (m *Manager) ownershipOf(group string) *ownership.Group {
	g, _ := m.Groups.Ledger().Group(group)
	return g.Ownership
}

// find returns a share-partition, or nil.
func (m *Manager) find(group string, source *metadata.Partition) *partition {
	if g := m.groups[group]; g != nil && source != nil {
		return g.partitions[partitionKey{source.TopicID, source.Index}]
	}
	return nil
}

func (m *Manager) ensurePartition(id string, source *metadata.Partition) *partition {
	p := m.find(id, source)
	if p == nil {
		m.Meta.CreateInternal(protocol.ShareStateTopic)
		p = m.newPartition(m.ensureGroup(id), source)
		p.group.partitions[p.key()] = p
	}
	return p
}

// open returns a share-partition if its group has initialized it.
func (m *Manager) open(id string, source *metadata.Partition) (*partition, wire.Code) {
	switch shard := m.Groups.ShardOf(id); {
	case m.find(id, source) != nil:
	case m.Groups.Leaderless(id):
		return nil, wire.CoordinatorNotAvailable
	case shard == nil || !shard.HasSharePartition(id, source.TopicID, source.Index):
		return nil, wire.UnknownServerError
	}
	return m.ensurePartition(id, source), wire.None
}

// sorted returns the group's share-partitions by topic and index. g may be nil.
func (g *group) sorted() []*partition {
	if g == nil {
		return nil
	}
	return sorted.ValuesFunc(g.partitions, func(a, b *partition) int {
		return cmp.Or(cmp.Compare(a.source.Topic, b.source.Topic), cmp.Compare(a.source.Index, b.source.Index))
	})
}

func (m *Manager) all() (list []*partition) {
	for _, id := range sorted.Keys(m.groups) {
		list = append(list, m.groups[id].sorted()...)
	}
	return list
}

func (m *Manager) drop(p *partition) {
	p.delete()
	delete(p.group.partitions, p.key())
	m.dropIfUnused(p.group)
}

// dropUninitialized deletes the share-partitions that a group no longer lists.
func (m *Manager) dropUninitialized(id string) {
	for _, p := range m.groups[id].sorted() {
		if shard := m.Groups.ShardOf(id); shard != nil && !shard.HasSharePartition(id, p.source.TopicID, p.source.Index) {
			m.drop(p)
		}
	}
}

func (m *Manager) metadataChanged(time.Time) {
	snapshot := m.Meta.Load()
	for _, p := range m.all() {
		if snapshot.TopicByID(p.source.TopicID) == nil {
			m.keepFindings(p)
			m.drop(p)
		} else {
			p.mu.Lock()
			p.followLeader()
			p.sendLetters(nil) // their topic may have a leader now
			p.mu.Unlock()
		}
	}
}
