package broker

import (
	"cmp"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/broker/authz"
	"github.com/fakekafka/fakekafka/internal/broker/memguard"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/persist"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Options configures a cluster. The zero value is one broker on a free loopback port.
type Options struct {
	Topics  []metadata.TopicSpec
	Brokers int // default 1
	// Nodes, if set, replaces Brokers. It maps each node ID to the address of the broker's first
	// listener, or to nil for the default.
	Nodes map[int32]*listener.Addr
	// Ports replaces the ports that initial brokers bind, by node ID and listener name.
	Ports map[int32]map[string]int32
	// ChosenPorts are those of Ports that an earlier cluster has chosen, and not the user.
	ChosenPorts []int32
	Mirrors     []listener.Mirror
	Racks       []string          // in order of node ID; empty, or one per broker
	LogDirs     map[int32]string  // by node ID; replaces the config log.dirs unless it is empty
	Config      map[string]string // broker configs by their Kafka names
	MaxMemory   int64             // the limit for the size of all logs together; 0 for none
	Listen      string            // default 127.0.0.1:0; several brokers count up from a fixed port
	Advertise   string            // HOST or HOST:PORT of the first listener; default: the bound address
	ListenAll   bool              // Listen applies to every listener, not only the first
	Listeners   []listener.Spec
	Security    authn.Options
	ClusterID   string           // default: derived from Seed
	Release     *release.Release // nil for the default release
	// MaxVersions lowers the newest version of single APIs; -1 removes one.
	MaxVersions map[wire.Key]int16
	// ImmediateAutoCreate makes a Metadata request wait for the topics that it creates.
	ImmediateAutoCreate bool
	// ZooKeeper says whether the cluster stands for one in ZooKeeper mode. If it is nil, Release and
	// Config decide.
	ZooKeeper *bool
	// Container says that the cluster replaces containers. See [metadata.MinISR].
	Container bool
	// ImmediateCoordinators makes any request for a coordinator create its internal topic. Without
	// it only FindCoordinator does, as on Kafka.
	ImmediateCoordinators bool
	// ColdStart makes the first FindCoordinator requests for groups fail, as on a new Kafka broker.
	ColdStart bool
	// KafkaTimings disables the shortcuts with which fakekafka is faster than Kafka.
	KafkaTimings bool
	// FastRestart ends the session of a killed member as soon as another client waits for it.
	FastRestart bool
	// InitialDelay, if not zero, replaces the shortcut's initial rebalance delay of classic groups.
	InitialDelay time.Duration
	Logger       *slog.Logger // nil discards
	Seed         uint64       // for random IDs and choices; 0 for a random seed
	Assignors    []assignors.ServerAssignor
	// ManualClock is the start of a clock that only FastForward moves. Zero selects wall-clock
	// time.
	ManualClock time.Time
	// MaxFetchWait caps the wait of a consumer's fetch whose fetch.min.bytes is at most 1. Zero
	// means no cap.
	MaxFetchWait time.Duration
	// IdleFetchWait, if longer, replaces MaxFetchWait on a connection whose fetches stay empty.
	IdleFetchWait time.Duration
	// Network is where the brokers listen. Nil selects TCP.
	Network transport.Network
	// Sharing, if set, lets supervised processes use the configured listeners too.
	Sharing *transport.Sharing
	// DualStack adds a socket on ::1 to each TCP listener on 127.0.0.1.
	DualStack bool
	// StableIDs gives every start without storage the same cluster and topic IDs.
	StableIDs bool
	// Storage selects a data directory. The zero value keeps everything in memory.
	Storage persist.Options
	// Audience selects the wording of advice in messages.
	Audience textfmt.Audience
	// Guard, if set, rejects writes when the process is short of memory.
	Guard *memguard.Guard
	// Retention, if set, decides which periodic retention checks take place.
	Retention metadata.RetentionGate
	// ACLs, if set, enables the authorizer.
	ACLs *authz.Options

	// User is called for a failure in the test's own code, such as a panic in a When function. Any
	// goroutine may call it.
	User func(text string)
	// Bug is called for a defect in fakekafka itself, such as a panic in a handler. Any goroutine
	// may call it.
	Bug func(text string)

	nodeIDs  []int32        // ascending; set by complete
	features []wire.Feature // of the release; set by complete

	// Tests of this package override these.
	maxDecodingBytes int
	handlers         *handlerTable
}

// brokers describes the brokers that are about to start. Their addresses are not known yet.
func (o *Options) brokers() []*metadata.Broker {
	all := make([]*metadata.Broker, o.Brokers)
	for i := range all {
		all[i] = &metadata.Broker{ID: o.nodeIDs[i], Alive: true, Rack: o.defaultRack()}
		if len(o.Racks) > 0 {
			all[i].Rack = cmp.Or(o.Racks[i], all[i].Rack)
		}
	}
	return all
}

func (o *Options) usesZooKeeper() bool {
	if o.ZooKeeper != nil {
		return *o.ZooKeeper
	}
	return o.Release.UsesZooKeeper(o.Config["process.roles"], o.Config["zookeeper.connect"])
}

// defaultRack returns the rack of a broker that has none of its own.
func (o *Options) defaultRack() string { return strings.TrimSpace(o.Config["broker.rack"]) }

// configs validates the broker configs.
func (o *Options) configs(brokers []*metadata.Broker, listeners func(int32) (string, string)) (*config.Cluster, error) {
	perBroker := make(map[int32]map[string]string, len(brokers))
	for _, b := range brokers {
		perBroker[b.ID] = o.ownConfigs(b)
	}
	return config.New(config.Start{
		Static: o.Config, PerBroker: perBroker, Listeners: listeners,
		Defaults: defaults(o), NoELR: !metadata.StartsWithELR(o.features),
	})
}

// ownConfigs returns the static configs that are set for each broker separately.
func (o *Options) ownConfigs(b *metadata.Broker) map[string]string {
	own := map[string]string{}
	if b.Rack != "" {
		own["broker.rack"] = b.Rack
	}
	if dirs := o.LogDirs[b.ID]; dirs != "" {
		own["log.dirs"] = dirs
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

// warnUnused logs the configs and passwords that have no effect. The configs that no client can
// notice share one line.
func (o *Options) warnUnused(realm *authn.Realm) {
	if o.Logger == nil {
		return
	}
	catalog := config.For(o.Release)
	var tuning []string
	for _, name := range sorted.Keys(o.Config) {
		switch noEffect, _ := catalog.Check(name, o.Config[name]); { // config.New has reported errors
		case catalog.Ignores(name):
			o.Logger.WarnContext(textfmt.IgnoredSetting.About(name), "Apache Kafka "+o.Release.String()+" does not have this config and ignores it", "config", name)
		case authz.Unused(name, o.Config, o.ACLs):
			o.Logger.WarnContext(textfmt.IgnoredSetting.About(name), "this config has no effect without "+authz.ClassConfig, "config", name)
		case name == "zookeeper.connect" && o.usesZooKeeper():
		case noEffect && config.IsTuning(name):
			tuning = append(tuning, name)
		case noEffect:
			o.Logger.Warn("this Kafka config has no effect in fakekafka", "config", name, "value", textfmt.HideSecrets(catalog.Redact(name, o.Config[name])))
		case realm.Unused(name) && len(realm.PrefixedForms(name)) > 0:
			text := "as in Kafka, this config has no effect on a SASL_SSL listener without its prefix; set " + strings.Join(realm.PrefixedForms(name), " and ")
			o.Logger.WarnContext(textfmt.UnusedSetting.About(name), text, "config", name)
		case realm.Unused(name):
			o.Logger.WarnContext(textfmt.UnusedSetting.About(name), "this Kafka config has no effect on this cluster's listeners",
				"config", name, "value", textfmt.HideSecrets(catalog.Redact(name, o.Config[name])))
		}
	}
	for _, user := range o.Security.Replaced {
		o.Logger.Warn("the option User is given with different passwords, and only the last one is valid", "user", user)
	}
	if len(tuning) > 0 {
		o.Logger.Warn("these tuning configs have no effect in fakekafka", "configs", strings.Join(tuning, ", "))
	}
	if rack := o.defaultRack(); rack != "" && len(o.Racks) > 0 && !slices.Contains(o.Racks, "") && !slices.Contains(o.Racks, rack) {
		o.Logger.Warn("broker.rack has no effect on the initial brokers, because each has its own rack", "value", rack)
	}
}

// stableClusterID is 16 bytes in base64, like the IDs that Kafka generates.
const stableClusterID = "fakekafka-local-dev-0A"

// complete validates the options and fills in the defaults.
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
	o.Release = o.Release.Configured(o.Config).Capped(o.MaxVersions)
	o.features = o.Release.Features()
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

// defaultsKind holds the values on which the config defaults depend. It has few combinations.
type defaultsKind struct {
	catalog          *config.Catalog
	replicas, inSync int    // of the internal topics
	delay            string // group.initial.rebalance.delay.ms; "" for Kafka's default
}

// allDefaults caches the defaults of each kind for all clusters.
var allDefaults concurrent.Map // defaultsKind to *config.Defaults

// defaults returns the configs whose defaults differ from Kafka's.
func defaults(o *Options) *config.Defaults {
	// The internal topics cannot have three replicas on fewer brokers.
	k := defaultsKind{catalog: config.For(o.Release), replicas: min(o.Brokers, 3), inSync: min(o.Brokers, 2)}
	if !o.KafkaTimings {
		// This is long enough for members that start together to share the first generation. A
		// member that joins later causes a second one.
		k.delay = strconv.FormatInt(cmp.Or(o.InitialDelay, 20*time.Millisecond).Milliseconds(), 10)
		if !o.ManualClock.IsZero() {
			k.delay = "0" // only the test advances a manual clock
		}
	}
	if d, ok := allDefaults.Load(k); ok {
		return d.(*config.Defaults)
	}
	d, _ := allDefaults.LoadOrStore(k, k.settings())
	return d.(*config.Defaults)
}

func (k defaultsKind) settings() *config.Defaults {
	replicas, inSync := strconv.Itoa(k.replicas), strconv.Itoa(k.inSync)
	settings := map[string]string{
		"offsets.topic.replication.factor":                 replicas,
		"transaction.state.log.replication.factor":         replicas,
		"transaction.state.log.min.isr":                    inSync,
		"share.coordinator.state.topic.replication.factor": replicas,
		"share.coordinator.state.topic.min.isr":            inSync,
	}
	if k.delay != "" {
		settings["group.initial.rebalance.delay.ms"] = k.delay
	}
	d, err := config.NewDefaults(k.catalog, settings)
	if err != nil {
		panic(err) // a name or number above is wrong
	}
	return d
}
