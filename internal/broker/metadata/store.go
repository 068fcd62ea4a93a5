package metadata

import (
	"encoding/base64"
	"encoding/binary"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/memguard"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Options configures a Store.
type Options struct {
	Config    *config.Cluster
	Release   *release.Release // nil for the default release
	Container bool             // the cluster replaces containers; see MinISR
	Features  []wire.Feature   // of the release
	Brokers   []*Broker        // in ascending order of ID
	Seed      uint64
	MaxMemory int64           // the limit for all logs together; 0 for none
	Guard     *memguard.Guard // nil if the process has no limit
	Retention RetentionGate   // may be nil
}

// Store holds a cluster's topics, partitions and configs. Any goroutine may read a snapshot. Only
// the control loop publishes one.
type Store struct {
	eventloop.Env
	Journal   *journal.Journal
	Guard     *memguard.Guard // may be nil
	ClusterID string

	// Codecs holds scratch memory for compressed batches. It contains channels, so clusters in
	// different synctest bubbles cannot share it.
	Codecs concurrent.Pool
	// Features holds the finalized levels that were changed. SetFeatures replaces the whole map.
	Features concurrent.Pointer[map[string]int16]

	current       concurrent.Pointer[Snapshot]
	firstID       int32
	release       *release.Release
	container     bool
	retention     RetentionGate
	started       time.Time // on the brokers' clock
	supported     []wire.Feature
	brokerValues  concurrent.Pointer[map[int32]*config.Values] // by node ID
	clusterValues concurrent.Pointer[config.Values]            // of firstID
	memory        memoryLimit

	// The remaining fields belong to the control loop.
	brokerIDs      []int32 // including removed brokers
	Configs        *config.Cluster
	Rand           *rand.Rand
	storage        *storage       // nil without a data directory
	deletions      map[string]int // by topic name; nil unless IDs are stable
	scratch        *partitionlog.Codecs
	public         bool // other goroutines may hold the current snapshot
	onChange       []func(now time.Time)
	onConfigChange []func()
	outages        outages
	warnedConfigs  map[[2]string]bool // by warning and config name
}

// NewStore returns a store without topics and schedules the maintenance of its logs.
func NewStore(e eventloop.Env, j *journal.Journal, o Options) *Store {
	st := &Store{Env: e, Journal: j, Guard: o.Guard, Configs: o.Config, supported: o.Features, Rand: rand.New(rand.NewPCG(o.Seed, 0))}
	st.Codecs = &sync.Pool{New: func() any { return new(partitionlog.Codecs) }}
	st.release, st.container, st.retention = o.Release, o.Container, o.Retention
	st.memory.limit = o.MaxMemory
	id := st.NewUUID()
	st.ClusterID = base64.RawURLEncoding.EncodeToString(id[:])
	for _, b := range o.Brokers {
		st.brokerIDs = append(st.brokerIDs, b.ID)
	}
	st.firstID = st.brokerIDs[0]
	st.RefreshConfigs()
	m := NewSnapshot(o.Brokers)
	m.noELR = !StartsWithELR(o.Features)
	concurrent.Store(&st.current, m)
	st.scheduleLogs()
	return st
}

// Open publishes the brokers' final addresses. From then on, every change copies the snapshot.
func (st *Store) Open(brokers []*Broker) {
	st.Change(func(m *Snapshot) { m.Brokers = brokers })
	st.public = true
}

// Load returns the current snapshot.
func (st *Store) Load() *Snapshot { return concurrent.Load(&st.current) }

// Subscribe registers fn to run on the loop after every change, in order of registration.
func (st *Store) Subscribe(fn func(now time.Time)) { st.onChange = append(st.onChange, fn) }

// SubscribeConfigs registers fn to run on the loop after broker or group configs change.
func (st *Store) SubscribeConfigs(fn func()) { st.onConfigChange = append(st.onConfigChange, fn) }

// Change publishes an edited snapshot and notifies subscribers. It runs on the loop, or before the
// loop starts.
func (st *Store) Change(edit func(*Snapshot)) {
	m := st.Load()
	if st.public {
		m = m.next()
	} else {
		m.Version++
		m.created, m.changed = nil, nil
	}
	edit(m)
	st.saveTopics(m)
	concurrent.Store(&st.current, m)
	for _, fn := range st.onChange {
		fn(st.Clock.Now())
	}
}

// Values returns the config values of a broker, or ClusterValues for an unknown ID. Any goroutine
// may call it.
func (st *Store) Values(broker int32) *config.Values {
	if broker != st.firstID {
		if v := (*concurrent.Load(&st.brokerValues))[broker]; v != nil {
			return v
		}
	}
	return st.ClusterValues()
}

// ClusterValues returns the values for cluster-wide decisions, which are the first broker's.
func (st *Store) ClusterValues() *config.Values { return concurrent.Load(&st.clusterValues) }

// ClusterConfig returns the parsed form of ClusterValues.
func (st *Store) ClusterConfig() *BrokerConfig { return deriveFrom(st.ClusterValues()) }

// Interval returns a function that reads the current value of a duration config.
func (st *Store) Interval(name string) func() time.Duration {
	return func() time.Duration { return st.ClusterValues().Duration(name) }
}

// RefreshConfigs publishes altered configs and notifies subscribers. It runs on the loop.
func (st *Store) RefreshConfigs() {
	all := make(map[int32]*config.Values, len(st.brokerIDs))
	for _, id := range st.brokerIDs {
		all[id] = st.Configs.Broker(id)
	}
	concurrent.Store(&st.brokerValues, &all)
	concurrent.Store(&st.clusterValues, all[st.firstID])
	st.warnOfBrokerConfigs()
	for _, fn := range st.onConfigChange {
		fn()
	}
}

// LoopCodecs returns the scratch memory for reading and writing the coordinators' records. It is
// allocated on first use. It runs on the loop.
func (st *Store) LoopCodecs() *partitionlog.Codecs {
	if st.scratch == nil {
		st.scratch = new(partitionlog.Codecs)
	}
	return st.scratch
}

// NewUUID returns a new topic, cluster or directory ID. It runs on the loop, or before the loop
// starts.
func (st *Store) NewUUID() (id [16]byte) {
	binary.BigEndian.PutUint64(id[:8], st.Rand.Uint64())
	binary.BigEndian.PutUint64(id[8:], st.Rand.Uint64())
	return asUUID(id)
}

func asUUID(id [16]byte) [16]byte {
	id[6] = id[6]&0x0f | 0x40 // a version 4 UUID, like Kafka's random IDs
	id[8] = id[8]&0x3f | 0x80
	if id[0]>>2 == 62 { // the first six bits are "-" in URL-safe base64
		id[0] &= 0b11 // Kafka avoids IDs whose text begins with a dash
	}
	return id
}
