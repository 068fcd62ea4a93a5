package broker

import (
	"cmp"
	"errors"
	"io/fs"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/admin"
	"github.com/fakekafka/fakekafka/internal/broker/authz"
	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/dataplane"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/fetchcap"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/persist"
	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/broker/quota"
	"github.com/fakekafka/fakekafka/internal/broker/scripted"
	"github.com/fakekafka/fakekafka/internal/broker/security"
	"github.com/fakekafka/fakekafka/internal/broker/share"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Cluster is a running set of brokers. It wires the components together; none of them refers to it.
type Cluster struct {
	eventloop.Env
	Journal  *journal.Journal
	Meta     *metadata.Store
	Servers  *transport.Servers
	Security *security.Manager
	Quotas   *quota.Manager
	Groups   *coordinator.Groups
	Controls *coordinator.Controls
	Txns     *coordinator.Transactions
	Data     *dataplane.Handler
	Shares   *share.Manager
	Admin    *admin.Handler
	Faults   *fault.Injector
	Scripts  *scripted.Driver

	Processes *process.Registry

	Authorizer *authz.Authorizer // nil if every request is allowed

	RestoredTopics []string // those that the data directory had at the start

	options  Options
	skipper  *coordinator.Skipper
	restarts *coordinator.FastRestart // nil without Options.FastRestart
	handlers *handlerTable
	storage  *persist.Manager // nil without a data directory

	initialTopics []*metadata.TopicPlan // from build until New creates them

	writes, settledWrites atomic.Uint64 // see CatchUp
}

// New starts a cluster. When it returns, the topics exist and the listeners accept connections.
func New(o Options) (*Cluster, error) {
	c, err := build(o)
	if err != nil {
		return nil, err
	}
	err = c.Servers.Listen(transport.Hooks{
		Serve:    c.requestChain(),
		Starting: c.Data.ResetSessions,
		Throttle: c.Quotas.OverConnectionRate,
	})
	if err != nil {
		return nil, errors.Join(err, c.storage.Close())
	}
	if len(c.initialTopics) > 0 { // only now, because a start that fails must not store topics
		c.Meta.CreateTopics(c.initialTopics)
		c.initialTopics = nil
	}
	c.Meta.Open(c.Servers.Describe()) // the ports are known only now
	if c.storage != nil {
		c.Meta.LimitRestored() // only now, because a start that fails must not delete records
	}
	o.Guard.Add(c.Meta)
	c.Runner.Go(c.Loop.Run)
	if c.restarts != nil {
		c.Runner.Go(c.restarts.Run)
	}
	if err := c.Servers.Accept(); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// build creates the components, from the bottom up, and plans the initial topics. It starts nothing.
func build(o Options) (_ *Cluster, err error) {
	if err := o.complete(); err != nil {
		return nil, textfmt.Malformed(err)
	}
	c := &Cluster{options: o, handlers: cmp.Or(o.handlers, handlers())}
	brokers := o.brokers()
	configs, err := o.configs(brokers, c.listenersOf)
	if err != nil {
		return nil, textfmt.Malformed(err)
	}
	realm, err := c.newRealm()
	if _, isFileError := errors.AsType[*fs.PathError](err); isFileError {
		return nil, err
	} else if err != nil {
		return nil, textfmt.Malformed(err)
	}
	o.warnUnused(realm)
	e := eventloop.NewEnv(eventloop.Options{Logger: o.Logger, Audience: o.Audience, ManualClock: o.ManualClock, OnUserError: o.User, OnBug: o.Bug})
	c.Env = e
	if err := c.openStorage(); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			_ = c.storage.Close() // releases the lock
		}
	}()
	c.Journal = journal.New(e, cmp.Or(o.MaxMemory, o.Guard.Capacity()))
	c.Meta = metadata.NewStore(e, c.Journal, metadata.Options{
		Config: configs, Features: o.features, Brokers: brokers, Seed: o.Seed, MaxMemory: o.MaxMemory, Guard: o.Guard,
		Release: o.Release, Container: o.Container, Retention: o.Retention,
	})
	c.Meta.ClusterID = cmp.Or(o.ClusterID, c.Meta.ClusterID)
	if o.StableIDs {
		c.Meta.UseStableIDs()
	}
	c.Servers = transport.NewServers(e, c.Meta, c.Journal, transport.Options{
		Network: o.Network, Realm: realm, Release: o.Release, Binds: o.Nodes, Ports: o.Ports, ChosenPorts: o.ChosenPorts,
		MaxDecodingBytes: o.maxDecodingBytes, Sharing: o.Sharing, Mirrors: o.Mirrors,
	})
	c.Security = security.New(e, c.Servers)
	if c.Authorizer, err = authz.New(e, c.Meta, c.Journal, o.Config, o.ACLs); err != nil {
		return nil, textfmt.Malformed(err)
	}
	c.Quotas = quota.New(e, c.Meta)
	c.Groups, c.Txns = coordinator.New(
		coordinator.Deps{Env: e, Meta: c.Meta, Journal: c.Journal, MayDescribe: c.Authorizer.TopicFilter()},
		coordinator.Options{Release: o.Release, KafkaTimings: o.KafkaTimings, ColdStart: o.ColdStart, Config: o.Config, Assignors: o.Assignors},
	)
	c.Controls, c.skipper = coordinator.NewControls(c.Groups), coordinator.NewSkipper(c.Groups, c.Servers.DrainBeforeSkip)
	if o.FastRestart {
		c.restarts = coordinator.NewFastRestart(c.Groups)
	}
	start := c.storage.Starts()
	if o.StableIDs {
		// Producers outlive a restart. If two shared an ID, a batch could be dropped as a duplicate.
		start = time.Now().UnixMicro()
		c.Txns.StartProducerIDsAt(start)
	}
	fetchCap := fetchcap.Limits{Max: o.MaxFetchWait, Idle: o.IdleFetchWait}
	c.Data = dataplane.New(dataplane.Deps{
		Env: e, Meta: c.Meta, Journal: c.Journal, Ledger: c.Groups.Ledger(), Txns: c.Txns,
		Seed: o.Seed, Start: uint64(start), FetchCap: fetchCap, Dormancy: c.newDormancy(),
	})
	c.Shares = share.New(share.Deps{
		Env: e, Meta: c.Meta, Journal: c.Journal, Groups: c.Groups,
		FetchCap: fetchCap,
	})
	c.Admin = admin.New(admin.Deps{
		Env: e, Meta: c.Meta, Journal: c.Journal, Quotas: c.Quotas,
		Release:             o.Release,
		ImmediateAutoCreate: o.ImmediateAutoCreate, ZooKeeper: o.usesZooKeeper(),
	})
	c.Scripts = scripted.NewDriver(scripted.Deps{Env: e, Meta: c.Meta, Journal: c.Journal, Groups: c.Groups, Release: o.Release, Served: Served})
	c.Faults = fault.New(fault.Deps{
		Env: e, Meta: c.Meta, Journal: c.Journal, Servers: c.Servers,
		Data: c.Data, Shares: c.Shares, Scripts: c.Scripts, Groups: c.Groups,
	})
	c.Processes = process.NewRegistry(process.Deps{
		Env: e, Servers: c.Servers, Groups: c.Groups, Controls: c.Controls, Txns: c.Txns, Shares: c.Shares,
		Journal: c.Journal, Faults: c.Faults, KafkaTimings: o.KafkaTimings,
	})
	c.Groups.Attach(c.Faults, c.Scripts)
	c.Scripts.Attach(c.Faults, c.scriptedChain())
	c.Loop.SetHooks(c.endTurn, c.deadline, c.tick)
	if err := c.populate(); err != nil {
		return nil, err
	}
	if dir := o.Security.CADir; dir != "" && realm.Certs != nil { // the CA may come from the data directory
		if err := realm.Certs.SaveCA(dir, c.Log); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// listenersOf returns a broker's listener configs, or "" before its ports are known.
func (c *Cluster) listenersOf(id int32) (bound, advertised string) {
	if c.Servers == nil {
		return "", ""
	}
	return c.Servers.ListenerConfigs(id)
}

// Close closes all connections and waits for the cluster's goroutines. It may be called more than
// once, and from a callback.
func (c *Cluster) Close() error {
	if c.Runner.Stop() {
		c.Servers.Stop("the broker is closing")
		c.Loop.Close()
	}
	c.Runner.Wait()
	c.options.Guard.Remove(c.Meta)
	return c.storage.Close()
}

func (c *Cluster) endTurn(now time.Time) {
	c.Groups.Flush(now)
	c.Scripts.Settle(now)
	if c.storage != nil {
		c.storage.SaveClock()
	}
}

// deadline returns when the next timer of any component is due.
func (c *Cluster) deadline() (time.Time, bool) {
	at, ok := c.Groups.Deadline()
	if t := c.Tasks.NextTask(); t != nil && (!ok || t.At.Before(at)) {
		at, ok = t.At, true
	}
	if t, has := c.Shares.Deadline(); has && (!ok || t.Before(at)) {
		at, ok = t, true
	}
	if t, has := c.Scripts.Deadline(); has && (!ok || t.Before(at)) {
		at, ok = t, true
	}
	return at, ok
}

func (c *Cluster) tick(now time.Time) {
	c.Tasks.RunTasks(now)
	c.Scripts.Tick(now)
	c.Groups.Tick(now)
	c.Shares.Tick(now)
}

// Seed returns the seed of the cluster's random IDs and choices.
func (c *Cluster) Seed() uint64 { return c.options.Seed }

// Now returns the broker's time.
func (c *Cluster) Now() time.Time { return c.Clock.Now() }
