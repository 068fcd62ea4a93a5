package metadata

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// Snapshot is an immutable view of the cluster's metadata. Handlers read the current snapshot
// without a lock. Only the control loop creates the next one.
type Snapshot struct {
	// The trees are copy-on-write, so a change costs O(log n) in the number of topics.
	byName  topicTree
	byID    topicTree
	similar topicTree    // topics whose names contain '.' or '_', by collisionPrefix + name
	names   *sortedNames // shared by snapshots that have the same names

	Brokers []*Broker // in ascending order of ID, including stopped brokers
	noELR   bool      // eligible leader replicas (KIP-966) are disabled

	Version     int64    // grows with every change
	lastCreated int64    // version of the last change that created a topic
	deleted     []string // topics that the last change deleted
	created     []string // topics that the last change created
	changed     []string // those, and the ones that it has grown or configured
}

// Topic is immutable, except for the state of its partitions. Adding partitions or changing configs
// creates a new Topic that shares the existing partitions.
type Topic struct {
	Name       string
	ID         [16]byte
	Internal   bool
	Partitions []*Partition
	Configs    *config.Topic
	MinISR     MinISR    // derived from Configs
	Since      time.Time // when it was added to the cluster, in wall-clock time
	Grown      time.Time // when partitions were last added, in wall-clock time; zero if never
	Restored   bool      // it comes from the data directory, which does not store Grown
	// ByApplication means that a Metadata request or a supervised process has created it.
	ByApplication bool
}

// Broker describes a broker as clients see it.
type Broker struct {
	ID    int32
	Host  string // of the first listener; responses use Request.BrokerAddr
	Port  int32
	Rack  string // "" for none
	Alive bool
}

// PartitionState is a partition's leader and replicas. It is immutable once published.
type PartitionState struct {
	Leader   int32 // -1 for none
	Epoch    int32
	Replicas []int32
	ISR      []int32
	// ELR lists the brokers that are outside the ISR but have all acknowledged records (KIP-966).
	// LastKnownELR holds the previous leader while there is no leader.
	ELR, LastKnownELR []int32
	Offline           []int32
	// Adding and Removing describe an ongoing reassignment. Replicas includes both.
	Adding, Removing []int32
	// Stalled are the followers that do not replicate. They may still be in the ISR.
	Stalled []int32

	uncleanlyElected bool // by the change that leads to this state; setState clears it
}

// sortedNames caches the list of topic names. It is built on first use.
type sortedNames struct {
	once sync.Once
	list []string
}

// NewSnapshot returns a snapshot without topics.
func NewSnapshot(nodes []*Broker) *Snapshot {
	return &Snapshot{byName: newTopicTree(), byID: newTopicTree(), similar: newTopicTree(), names: new(sortedNames), Brokers: nodes}
}

// Topic returns the topic with the given name, or nil.
func (m *Snapshot) Topic(name string) *Topic { return m.byName.get(name) }

// TopicByID returns the topic with the given ID, or nil.
func (m *Snapshot) TopicByID(id [16]byte) *Topic { return m.byID.get(string(id[:])) }

// TopicNames returns all topic names in ascending order. The caller must not modify the slice.
func (m *Snapshot) TopicNames() []string {
	m.names.once.Do(func() { m.names.list = m.byName.keys() })
	return m.names.list
}

func (m *Snapshot) Partition(name string, p int32) *Partition {
	return m.Topic(name).Partition(p)
}

// Partition returns a partition by its index, or nil if there is none or t is nil.
func (t *Topic) Partition(p int32) *Partition {
	if t == nil || p < 0 || int(p) >= len(t.Partitions) {
		return nil
	}
	return t.Partitions[p]
}

func (m *Snapshot) Broker(id int32) *Broker {
	i, ok := slices.BinarySearchFunc(m.Brokers, id, func(n *Broker, id int32) int { return int(n.ID - id) })
	if !ok {
		return nil
	}
	return m.Brokers[i]
}

func (m *Snapshot) IsAlive(id int32) bool {
	n := m.Broker(id)
	return n != nil && n.Alive
}

// AliveIDs returns the IDs of the running brokers in ascending order.
func (m *Snapshot) AliveIDs() []int32 {
	ids := make([]int32, 0, len(m.Brokers))
	for _, n := range m.Brokers {
		if n.Alive {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// next returns an unpublished copy for the next change.
func (m *Snapshot) next() *Snapshot {
	n := *m
	n.byName, n.byID, n.similar = m.byName.clone(), m.byID.clone(), m.similar.clone()
	n.deleted, n.created, n.changed = nil, nil, nil
	n.Version++
	return &n
}

// CreatedOrDeleted returns the names of the topics that the last change created or deleted.
func (m *Snapshot) CreatedOrDeleted() []string { return slices.Concat(m.deleted, m.created) }

// ChangedSince returns the topics that were created, deleted, grown or configured after a version. It knows
// only those of the last change, and none if the brokers have racks, which a reassignment changes too.
func (m *Snapshot) ChangedSince(version int64) (names []string, known bool) {
	return slices.Clip(m.changed), version == m.Version-1 && !m.hasRacks()
}

// Put adds or replaces a topic.
func (m *Snapshot) Put(t *Topic) {
	if t.Since.IsZero() {
		t.Since = time.Now()
	}
	for i := len(t.Partitions) - 1; i >= 0 && t.Partitions[i].Created == 0; i-- {
		t.Partitions[i].Created = m.Version
	}
	m.byID.set(string(t.ID[:]), t)
	m.changed = append(m.changed, t.Name)
	if replaced := m.byName.set(t.Name, t); replaced {
		return
	}
	m.lastCreated, m.created = m.Version, append(m.created, t.Name)
	m.names = new(sortedNames)
	if strings.ContainsAny(t.Name, "._") {
		m.similar.set(collisionPrefix(t.Name)+t.Name, t)
	}
}

func (m *Snapshot) remove(t *Topic) {
	m.byName.delete(t.Name)
	m.byID.delete(string(t.ID[:]))
	m.similar.delete(collisionPrefix(t.Name) + t.Name)
	m.names = new(sortedNames)
	m.deleted, m.changed = append(m.deleted, t.Name), append(m.changed, t.Name)
}

// collisionPrefix is equal for names that differ only in '.' and '_'. Several such topics can
// exist, because the topics of one request are not checked against each other.
func collisionPrefix(name string) string { return strings.ReplaceAll(name, ".", "_") + " " }

// collides returns an existing topic whose name differs from name only in '.' and '_'. Kafka's
// metrics cannot distinguish such topics.
func (m *Snapshot) collides(name string) (other string, found bool) {
	prefix := collisionPrefix(name)
	if key, t := m.similar.ceiling(prefix); strings.HasPrefix(key, prefix) {
		return t.Name, true
	}
	return "", false
}

// groupsView adapts a snapshot to model.Metadata.
type groupsView struct{ *Snapshot }

func (g groupsView) Topic(name string) (model.Topic, bool) {
	return g.describe(g.Snapshot.Topic(name))
}
func (g groupsView) TopicByID(id [16]byte) (model.Topic, bool) {
	return g.describe(g.Snapshot.TopicByID(id))
}
func (g groupsView) TopicNames() []string { return g.Snapshot.TopicNames() }
func (g groupsView) Version() int64       { return g.Snapshot.Version }
func (g groupsView) LastCreated() int64   { return g.lastCreated }

// DeletedSince knows only the deletions since the previous version.
func (g groupsView) DeletedSince(version int64) (names []string, known bool) {
	return g.deleted, version == g.Version()-1
}

func (g groupsView) describe(t *Topic) (model.Topic, bool) {
	if t == nil {
		return model.Topic{}, false
	}
	d := model.Topic{Name: t.Name, ID: t.ID, Partitions: int32(len(t.Partitions))}
	if g.hasRacks() {
		d.Racks = make([][]string, len(t.Partitions))
		for i, p := range t.Partitions {
			for _, r := range p.State.Load().Replicas {
				if n := g.Broker(r); n != nil && n.Rack != "" {
					d.Racks[i] = append(d.Racks[i], n.Rack)
				}
			}
		}
	}
	return d, true
}

func (m *Snapshot) hasRacks() bool {
	return slices.ContainsFunc(m.Brokers, func(n *Broker) bool { return n.Rack != "" })
}

// ForGroups returns the snapshot as the group state machine reads it.
func (m *Snapshot) ForGroups() model.Metadata { return groupsView{m} }

// Controller returns the broker to which clients should send controller requests, or -1. Any
// running broker works; Kafka returns a random one.
func (st *Store) Controller(m *Snapshot) int32 {
	if alive := m.AliveIDs(); len(alive) > 0 {
		return alive[0]
	}
	return -1
}

// IsTopic reports whether a topic, given by name or by ID, is the topic named want. An empty want
// matches any topic.
func (m *Snapshot) IsTopic(name string, id [16]byte, want string) bool {
	if want == "" {
		return true
	}
	if id != ([16]byte{}) {
		t := m.TopicByID(id)
		return t != nil && t.Name == want
	}
	return name == want
}
