package broker

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	mathrand "math/rand/v2"
	"strconv"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/internal/broker/admin"
	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/dataplane"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/quota"
	"github.com/fakekafka/fakekafka/internal/broker/security"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/config"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// Options is how a cluster is started. The zero value is one broker on a free loopback port.
type Options struct {
	Topics    []metadata.TopicSpec
	Brokers   int               // default 1
	Racks     []string          // the i-th for node i+1; empty or as many as brokers
	Config    map[string]string // broker settings by Kafka's names
	MaxMemory int64             // bytes of batches that all logs may hold together; 0: no bound
	Listen    string            // default 127.0.0.1:0; with a port and several brokers they listen on consecutive ports
	Advertise string            // host told to clients; default: the listener's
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

	// Unserved is told of each request that this broker doesn't serve; its connection is closed. Called from any goroutine.
	Unserved func(client string, key wire.Key, version int16)
	// User is told of a mistake in the test's own code, such as a panic in a When. Called from any goroutine.
	User func(text string)
	// Bug is told of a defect of fakekafka itself, such as a panic in a handler. Called from any goroutine.
	Bug func(text string)

	// Tests of this package override these.
	maxDecodingBytes int
	handlers         *handlerTable
}

// Cluster is a running set of brokers. It wires the components together; none of them refers to it.
type Cluster struct {
	eventloop.Env
	Journal  *journal.Journal
	Meta     *metadata.Store
	Servers  *transport.Servers
	Security *security.Manager
	Quotas   *quota.Manager
	Groups   *coordinator.Groups
	Txns     *coordinator.Transactions
	Data     *dataplane.Handler
	Admin    *admin.Handler
	Faults   *fault.Injector
	Scripts  *scripts

	options  Options
	handlers *handlerTable
}

// New starts a cluster. When it returns, the topics exist and the listeners accept connections.
func New(o Options) (*Cluster, error) {
	c, err := build(o)
	if err != nil {
		return nil, err
	}
	err = c.Servers.Listen(transport.Hooks{
		Serve:           c.requestChain(),
		Served:          Served,
		Unserved:        c.unserved,
		Starting:        c.Data.ResetSessions,
		Throttle:        c.Quotas.OverConnectionRate,
		FetchingStopped: c.Groups.FetchingStopped,
	})
	if err != nil {
		return nil, err
	}
	c.Meta.Open(c.Servers.Describe()) // the ports are known only now
	c.Runner.Go(c.Loop.Run)
	if err := c.Servers.Accept(); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// build creates the components, from the bottom up, and the initial topics. It starts nothing.
func build(o Options) (*Cluster, error) {
	if err := o.complete(); err != nil {
		return nil, err
	}
	c := &Cluster{options: o, handlers: cmp.Or(o.handlers, handlers())}
	brokers := o.brokers()
	configs, err := o.configs(brokers, c.listenersOf)
	if err != nil {
		return nil, err
	}
	e := eventloop.NewEnv(eventloop.Options{Logger: o.Logger, ManualClock: o.ManualClock, OnUserError: o.User, OnBug: o.Bug})
	c.Env = e
	c.Journal = journal.New(e, o.MaxMemory)
	c.Meta = metadata.NewStore(e, c.Journal, metadata.Options{Config: configs, Brokers: brokers, Seed: o.Seed, MaxMemory: o.MaxMemory})
	c.Servers = transport.NewServers(e, c.Meta, c.Journal, transport.Options{Network: o.Network, Listen: o.Listen, Advertise: o.Advertise, MaxDecodingBytes: o.maxDecodingBytes})
	c.Security = security.New(e)
	c.Quotas = quota.New(e, c.Meta)
	c.Groups, c.Txns = coordinator.New(
		coordinator.Deps{Env: e, Meta: c.Meta, Journal: c.Journal, Fetches: &c.Servers.Fetches},
		coordinator.Options{KafkaTimings: o.KafkaTimings, Config: o.Config, Assignors: o.Assignors},
	)
	c.Data = dataplane.New(dataplane.Deps{
		Env: e, Meta: c.Meta, Journal: c.Journal, Ledger: c.Groups.Ledger(), Txns: c.Txns,
		Seed: o.Seed, MaxFetchWait: o.MaxFetchWait, IdleFetchWait: o.IdleFetchWait,
	})
	c.Admin = admin.New(admin.Deps{
		Env: e, Meta: c.Meta, Journal: c.Journal, Quotas: c.Quotas,
		Served: Served, OnMetadata: c.Groups.MetadataRequested,
	})
	c.Scripts = newScripts(scriptDeps{Env: e, Meta: c.Meta, Journal: c.Journal, Groups: c.Groups, Served: Served})
	c.Faults = fault.New(fault.Deps{
		Env: e, Meta: c.Meta, Journal: c.Journal, Servers: c.Servers,
		Groups: c.Groups, Data: c.Data, Scripts: c.Scripts,
	})
	c.Groups.Attach(c.Faults, c.Scripts)
	c.Scripts.Attach(c.Faults, c.scriptedChain())
	c.Loop.SetHooks(c.endTurn, c.deadline, c.tick)
	if err := c.Meta.CreateFromSpecs(o.Topics); err != nil {
		return nil, err
	}
	return c, nil
}

// listenersOf returns a broker's bound and advertised addresses, or "" if it is not listening.
func (c *Cluster) listenersOf(id int32) (bound, advertised string) {
	if c.Servers == nil {
		return "", ""
	}
	return c.Servers.Listeners(id)
}

// Close closes all connections and waits for the cluster's goroutines. It may be called more than
// once, and from a callback.
func (c *Cluster) Close() error {
	if c.Runner.Stop() {
		c.Servers.Stop("the broker is closing")
		c.Loop.Close()
	}
	return c.Runner.Wait()
}

func (c *Cluster) endTurn(now time.Time) {
	c.Groups.Flush(now)
	c.Scripts.settle(now)
}

// deadline returns when the next timer of any component is due.
func (c *Cluster) deadline() (time.Time, bool) {
	at, ok := c.Groups.Deadline()
	if t := c.Tasks.NextTask(); t != nil && (!ok || t.At.Before(at)) {
		at, ok = t.At, true
	}
	if t, has := c.Scripts.deadline(); has && (!ok || t.Before(at)) {
		at, ok = t, true
	}
	return at, ok
}

func (c *Cluster) tick(now time.Time) {
	c.Tasks.RunTasks(now)
	c.Scripts.tick(now)
	c.Groups.Tick(now)
}

// brokers describes the brokers that are about to start. Their addresses are not known yet.
func (o *Options) brokers() []*metadata.Broker {
	all := make([]*metadata.Broker, o.Brokers)
	for i := range all {
		all[i] = &metadata.Broker{ID: int32(i + 1), Alive: true}
		if len(o.Racks) > 0 {
			all[i].Rack = o.Racks[i]
		}
	}
	return all
}

// configs validates the broker configs and warns about those that have no effect.
func (o *Options) configs(brokers []*metadata.Broker, listeners func(int32) (string, string)) (*config.Cluster, error) {
	perBroker := make(map[int32]map[string]string, len(brokers))
	for _, b := range brokers {
		perBroker[b.ID] = nil
		if len(o.Racks) > 0 {
			perBroker[b.ID] = map[string]string{"broker.rack": b.Rack}
		}
	}
	configs, err := config.New(config.Start{Static: o.Config, PerBroker: perBroker, Listeners: listeners, Defaults: defaults(o)})
	if err != nil || o.Logger == nil {
		return configs, err
	}
	for _, name := range sorted.Keys(o.Config) {
		if noEffect, _ := config.Check(name, o.Config[name]); noEffect { // config.New has reported errors
			o.Logger.Warn("this setting is Kafka's, but changes nothing here", "config", name, "value", o.Config[name])
		}
	}
	return configs, nil
}

// complete fills in the defaults, or says what is wrong with the options.
func (o *Options) complete() error {
	if o.Brokers == 0 {
		o.Brokers = 1
	}
	if o.Brokers < 1 || o.Brokers > 1000 {
		return fmt.Errorf("brokers: %d is not from 1 to 1000", o.Brokers)
	}
	if len(o.Racks) > 0 && len(o.Racks) != o.Brokers {
		return fmt.Errorf("racks: %d given for %d brokers; give one for each, the i-th for node i", len(o.Racks), o.Brokers)
	}
	if o.Listen == "" {
		o.Listen = "127.0.0.1:0"
	}
	_, port, err := transport.SplitAddr(o.Listen)
	if err != nil {
		return fmt.Errorf("listen: %q is not HOST:PORT: %w", o.Listen, err)
	}
	if port > 0 && int(port)+o.Brokers-1 > 65535 {
		return fmt.Errorf("listen: %d brokers from port %d on need ports up to %d", o.Brokers, port, int(port)+o.Brokers-1)
	}
	if o.Network == nil {
		o.Network = transport.TCP{}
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

// Seed is what ids and choices are drawn from.
func (c *Cluster) Seed() uint64 { return c.options.Seed }

// unserved reports a request that this broker doesn't serve.
func (c *Cluster) unserved(client string, key wire.Key, version int16) {
	c.Log.Warn("request not served, connection closed", "api", key.String(), "version", version, "client", client)
	if f := c.options.Unserved; f != nil {
		f(client, key, version)
	}
}
