package broker

import (
	"cmp"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"strconv"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/authn"
	"github.com/fakekafka/fakekafka/internal/broker/authz"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/persist"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/config"
	"github.com/fakekafka/fakekafka/internal/listener"
	"github.com/fakekafka/fakekafka/internal/release"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// Options is how a cluster is started. The zero value is one broker on a free loopback port.
type Options struct {
	Topics  []metadata.TopicSpec
	Brokers int // default 1
	// Nodes, if set, replaces Brokers. It maps each node ID to the address of the broker's first
	// listener, or to nil for the default.
	Nodes     map[int32]*listener.Addr
	Racks     []string          // in order of node ID; empty or as many as brokers
	Config    map[string]string // broker settings by Kafka's names
	MaxMemory int64             // bytes of batches that all logs may hold together; 0: no bound
	Listen    string            // default 127.0.0.1:0; with a port and several brokers they listen on consecutive ports
	Advertise string            // HOST or HOST:PORT of the first listener for clients; default: the bound address
	ListenAll bool              // Listen applies to every listener, not only the first
	Listeners []listener.Spec
	Security  authn.Options
	ClusterID string           // default: drawn from Seed
	Release   *release.Release // nil: the newest
	// MaxVersions lowers the newest version of single APIs; -1 removes one.
	MaxVersions map[wire.Key]int16
	// ImmediateAutoCreate makes a Metadata request wait for the topics that it creates.
	ImmediateAutoCreate bool
	// KafkaTimings takes back what fakekafka does faster than Kafka.
	KafkaTimings bool
	Logger       *slog.Logger // default: discards
	Seed         uint64       // of ids and choices; 0 draws one
	Assignors    []assignors.ServerAssignor
	// ManualClock stands at this instant until FastForward moves it; zero: the machine's time.
	ManualClock time.Time
	// MaxFetchWait caps the wait of a consumer's fetch for at most one byte; 0: no cap.
	MaxFetchWait time.Duration
	// IdleFetchWait, if longer, replaces MaxFetchWait on a connection whose fetches stay empty.
	IdleFetchWait time.Duration
	// Network is where brokers listen; nil: TCP.
	Network transport.Network
	// DualStack adds a socket on ::1 to each TCP listener on 127.0.0.1.
	DualStack bool
	// StableIDs gives every start without storage the same cluster and topic IDs.
	StableIDs bool
	// Storage selects a data directory; zero: memory only.
	Storage persist.Options
	// ACLs, if set, enables the authorizer.
	ACLs *authz.Options

	// Unserved is told of each request that this broker doesn't serve; its connection is closed. Called from any goroutine.
	Unserved func(client string, key wire.Key, version int16)
	// User is told of a mistake in the test's own code, such as a panic in a When. Called from any goroutine.
	User func(text string)
	// Bug is told of a defect of fakekafka itself, such as a panic in a handler. Called from any goroutine.
	Bug func(text string)

	nodeIDs []int32 // ascending; set by complete

	// Tests of this package override these.
	maxDecodingBytes int
	handlers         *handlerTable
}

// brokers describes the brokers that are about to start. Their addresses are not known yet.
func (o *Options) brokers() []*metadata.Broker {
	all := make([]*metadata.Broker, o.Brokers)
	for i := range all {
		all[i] = &metadata.Broker{ID: o.nodeIDs[i], Alive: true}
		if len(o.Racks) > 0 {
			all[i].Rack = o.Racks[i]
		}
	}
	return all
}

// configs validates the broker configs.
func (o *Options) configs(brokers []*metadata.Broker, listeners func(int32) (string, string)) (*config.Cluster, error) {
	perBroker := make(map[int32]map[string]string, len(brokers))
	for _, b := range brokers {
		perBroker[b.ID] = o.ownConfigs(b)
	}
	return config.New(config.Start{Static: o.Config, PerBroker: perBroker, Listeners: listeners, Defaults: defaults(o)})
}

// ownConfigs returns the static configs that are set for each broker separately.
func (o *Options) ownConfigs(b *metadata.Broker) map[string]string {
	own := map[string]string{}
	if b.Rack != "" {
		own["broker.rack"] = b.Rack
	}
	for _, name := range []string{"node.id", "broker.id"} {
		if _, set := o.Config[name]; set {
			own[name] = strconv.Itoa(int(b.ID))
		}
	}
	if o.ACLs != nil {
		own[authz.ClassConfig] = authz.StandardClass
	}
	return own
}

// warnUnused logs the configs that have no effect.
func (o *Options) warnUnused(realm *authn.Realm) {
	if o.Logger == nil {
		return
	}
	for _, name := range sorted.Keys(o.Config) {
		if noEffect, _ := config.Check(name, o.Config[name]); noEffect || realm.Unused(name) { // config.New has reported errors
			o.Logger.Warn("this Kafka config has no effect in fakekafka", "config", name, "value", config.Redact(name, o.Config[name]))
		}
	}
}

// stableClusterID is 16 bytes in base64, like the IDs that Kafka generates.
const stableClusterID = "fakekafka-local-dev-0A"

// complete fills in the defaults, or says what is wrong with the options.
func (o *Options) complete() error {
	if len(o.Nodes) > 0 && o.Brokers != 0 && o.Brokers != len(o.Nodes) {
		return fmt.Errorf("Brokers(%d) contradicts the %d Broker options; omit it", o.Brokers, len(o.Nodes))
	}
	o.Brokers = cmp.Or(o.Brokers, len(o.Nodes), 1)
	if o.Brokers < 1 || o.Brokers > 1000 {
		return fmt.Errorf("brokers: %d is not from 1 to 1000", o.Brokers)
	}
	if len(o.Racks) > 0 && len(o.Racks) != o.Brokers {
		return fmt.Errorf("racks: %d given for %d brokers; pass one per broker, in order", len(o.Racks), o.Brokers)
	}
	var err error
	if o.nodeIDs, err = o.resolveNodeIDs(); err != nil {
		return err
	}
	o.Release = o.Release.Capped(o.MaxVersions)
	if o.Network == nil {
		o.Network = transport.TCP{}
		if o.DualStack {
			o.Network = transport.DualStack{Log: o.Logger}
		}
	}
	o.StableIDs = o.StableIDs && o.Storage.Path == ""
	if o.StableIDs && o.Seed == 0 && o.ClusterID == "" {
		o.ClusterID = stableClusterID
	}
	if o.Seed == 0 {
		o.Seed = mathrand.Uint64() | 1
	}
	return nil
}

// defaultsKind is what the defaults depend on; there are few of them.
type defaultsKind struct {
	copies, inSync int    // of the internal topics
	delay          string // group.initial.rebalance.delay.ms; "": Kafka's
}

// allDefaults are the defaults of each kind, shared by all clusters.
var allDefaults sync.Map // defaultsKind to *config.Defaults

// defaults are the settings whose default differs from Kafka's, with the reason.
func defaults(o *Options) *config.Defaults {
	// Three copies of the internal topics can't be had on fewer brokers.
	k := defaultsKind{copies: min(o.Brokers, 3), inSync: min(o.Brokers, 2)}
	if !o.KafkaTimings {
		// Long enough that members started together share the first generation (a member that joins later makes another one).
		k.delay = "20"
		if !o.ManualClock.IsZero() {
			k.delay = "0" // nothing moves that clock but the test
		}
	}
	if d, ok := allDefaults.Load(k); ok {
		return d.(*config.Defaults)
	}
	d, _ := allDefaults.LoadOrStore(k, k.settings())
	return d.(*config.Defaults)
}

func (k defaultsKind) settings() *config.Defaults {
	copies, inSync := strconv.Itoa(k.copies), strconv.Itoa(k.inSync)
	settings := map[string]string{
		"offsets.topic.replication.factor":                 copies,
		"transaction.state.log.replication.factor":         copies,
		"transaction.state.log.min.isr":                    inSync,
		"share.coordinator.state.topic.replication.factor": copies,
		"share.coordinator.state.topic.min.isr":            inSync,
	}
	if k.delay != "" {
		settings["group.initial.rebalance.delay.ms"] = k.delay
	}
	d, err := config.NewDefaults(settings)
	if err != nil {
		panic(err) // a name or number above is wrong
	}
	return d
}
