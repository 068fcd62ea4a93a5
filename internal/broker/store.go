package broker

import (
	"encoding/base64"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/config"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// storeOptions configures a Store.
type storeOptions struct {
	Config    *config.Cluster
	Brokers   []*nodeInfo // in ascending order of ID
	Seed      uint64
	MaxMemory int64 // the limit for all logs together; 0 for none
}

// store holds a cluster's topics, partitions and configs. Any goroutine may read a snapshot. Only
// the control loop publishes one.
type store struct {
	eventloop.Env
	Journal   *journal.Journal
	clusterID string

	// codecs holds scratch memory for compressed batches. It contains channels, so clusters in
	// different synctest bubbles cannot share it.
	codecs sync.Pool
	// features holds the finalized levels that were changed. The loop replaces the whole map.
	features atomic.Pointer[map[string]int16]

	current      atomic.Pointer[metadata]
	brokerIDs    []int32
	brokerValues atomic.Pointer[[]*config.Values] // in the order of brokerIDs
	memory       memoryBound

	// The remaining fields belong to the control loop.
	config         *config.Cluster
	rand           *rand.Rand
	scratch        *partitionlog.Codecs
	public         bool // other goroutines may hold the current snapshot
	onChange       []func(now time.Time)
	onConfigChange []func()
}

// newStore returns a store without topics and schedules the maintenance of its logs.
func newStore(e eventloop.Env, j *journal.Journal, o storeOptions) *store {
	st := &store{Env: e, Journal: j, config: o.Config, rand: rand.New(rand.NewPCG(o.Seed, 0))}
	st.codecs.New = func() any { return new(partitionlog.Codecs) }
	st.memory.limit = o.MaxMemory
	id := st.uuid()
	st.clusterID = base64.RawURLEncoding.EncodeToString(id[:])
	for _, b := range o.Brokers {
		st.brokerIDs = append(st.brokerIDs, b.id)
	}
	st.refreshSettings()
	st.current.Store(newMetadata(o.Brokers))
	st.scheduleLogs()
	return st
}

// Open publishes the brokers' final addresses. From then on, every change copies the snapshot.
func (st *store) Open(brokers []*nodeInfo) {
	st.change(func(m *metadata) { m.nodes = brokers })
	st.public = true
}

// Load returns the current snapshot.
func (st *store) Load() *metadata { return st.current.Load() }

// Subscribe registers fn to run on the loop after every change, in order of registration.
func (st *store) Subscribe(fn func(now time.Time)) { st.onChange = append(st.onChange, fn) }

// SubscribeConfigs registers fn to run on the loop after broker or group configs change.
func (st *store) SubscribeConfigs(fn func()) { st.onConfigChange = append(st.onConfigChange, fn) }

// change publishes an edited snapshot and notifies subscribers. It runs on the loop, or before the
// loop starts.
func (st *store) change(edit func(*metadata)) {
	m := st.Load()
	if st.public {
		m = m.next()
	} else {
		m.version++
	}
	edit(m)
	st.current.Store(m)
	for _, fn := range st.onChange {
		fn(st.Clock.Now())
	}
}

// settings returns the config values of a broker. Any goroutine may call it.
func (st *store) settings(broker int32) *config.Values {
	i, _ := slices.BinarySearch(st.brokerIDs, broker)
	return (*st.brokerValues.Load())[i]
}

// clusterSettings returns the values for cluster-wide decisions, which are the first broker's.
func (st *store) clusterSettings() *config.Values { return (*st.brokerValues.Load())[0] }

// clusterDerived returns the parsed form of clusterSettings.
func (st *store) clusterDerived() *derived { return deriveFrom(st.clusterSettings()) }

// interval returns a function that reads the current value of a duration config.
func (st *store) interval(name string) func() time.Duration {
	return func() time.Duration { return st.clusterSettings().Duration(name) }
}

// refreshSettings publishes altered configs and notifies subscribers. It runs on the loop.
func (st *store) refreshSettings() {
	all := make([]*config.Values, len(st.brokerIDs))
	for i, id := range st.brokerIDs {
		all[i] = st.config.Broker(id)
	}
	st.brokerValues.Store(&all)
	for _, fn := range st.onConfigChange {
		fn()
	}
}
