package compose

import (
	"cmp"
	"log/slog"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

const (
	maxBrokers = 1000
	// firstGeneratedID is the first ID that a broker with ZooKeeper chooses for itself.
	firstGeneratedID = 1001
)

// newCluster returns a cluster with only its name, release and settings. Each setting is that of the
// flags, or else of the first broker that has it.
func (g *group) newCluster(o Options) *Cluster {
	first := g.brokers[0]
	c := &Cluster{Name: first.Name, settings: settings.Set{}, image: first.node.image}
	c.Version = cmp.Or(o.Flags.Version, first.image.release(first.usesZooKeeper()))
	for _, s := range slices.Backward(g.brokers) {
		maps.Copy(c.settings, s.node.settings)
	}
	maps.Copy(c.settings, o.Settings)
	return c
}

// build combines the services of a cluster that has passed check. Its ports are set by a later call
// of ports.resolve.
func (g *group) build(o Options, ports *hostPorts) *Cluster {
	c := g.newCluster(o)
	for _, s := range g.brokers {
		s.otherRelease = s.image.namesOtherRelease(c.Version)
	}
	c.Container = true
	c.ImmediateAutoCreate = g.brokers[0].image.vendor.Defaults().ImmediateAutoCreate
	c.Listeners = g.chooseListeners()
	c.Brokers = g.buildBrokers(c.Listeners, ports)
	g.addLogDirs(c, o.Settings)
	if o.Gateway != nil {
		g.addInside(c, o.Gateway)
		g.leaveSetup()
	}
	g.addRegistry(c, ports)
	g.compareSettings(c, o.Settings)
	g.applySetup(c)
	g.applyUsers(c)
	return c
}

func (g *group) finishRedpanda(s *service) error {
	if s.node.redpanda == nil || s.node.err != nil {
		return nil
	}
	for _, a := range g.actions {
		if a.property != "" {
			s.node.redpanda.properties[a.property] = parseYAMLValue(a.value)
		}
	}
	return s.node.applyRedpanda()
}

func (g *group) buildBrokers(listeners []listener.Spec, ports *hostPorts) (brokers []clusterspec.Broker) {
	owners := map[int32]*service{}
	for _, s := range g.brokers {
		owners[s.node.id] = s
	}
	for _, s := range g.brokers {
		next := int32(1)
		if s.image.defaults().IDsFromZero {
			next = 0
		} else if s.usesZooKeeper() {
			next = firstGeneratedID
		}
		if !ports.free {
			s.checkAdvertisedPorts(listeners)
		}
		wanted := map[string]hostPort{}
		for _, l := range listeners {
			wanted[l.Name] = s.hostPortOf(l.Name)
		}
		for replica := range s.GetScale() {
			b := clusterspec.Broker{Source: s.Name, ID: s.node.id, Rack: s.node.rack, Ports: map[string]int32{}}
			if b.ID == noID {
				for owners[next] != nil {
					next++
				}
				b.ID, owners[next] = next, s
			}
			for _, l := range listeners {
				if b.Ports[l.Name] = 0; replica == 0 {
					ports.want(s, wanted[l.Name], func(port int32) { b.Ports[l.Name] = port })
				}
			}
			brokers = append(brokers, b)
		}
	}
	slices.SortFunc(brokers, func(a, b clusterspec.Broker) int { return cmp.Compare(a.ID, b.ID) })
	return brokers
}

// compareSettings warns about the brokers that do not get their own settings.
func (g *group) compareSettings(c *Cluster, overridden settings.Set) {
	for _, s := range g.brokers {
		var different []string
		for _, name := range slices.Sorted(maps.Keys(c.settings)) {
			if _, ok := overridden[name]; !ok && c.settings.Get(name) != s.node.settings.Get(name) && !config.IsHarmless(name) {
				different = append(different, name)
			}
		}
		if len(different) > 0 {
			s.warn("all brokers share their settings, so it gets another broker's %s", strings.Join(different, ", "))
		}
	}
}

// applySetup adds the topics of the setup commands. As in Kafka, a command that fails
// leaves the others to run, and the first command for a topic decides.
func (g *group) applySetup(c *Cluster) {
	r, _ := release.Find(c.Version) // nil for the default release
	catalog, exists := config.For(r), map[string]*clusterspec.Topic{}
	for _, a := range g.actions {
		s := a.owner
		switch t := a.topic; {
		case a.accounts != nil, t == nil && dockerimage.IsHarmlessInRedpanda(a.property, a.value):
		case t == nil && !isRedpandaProperty(a.property):
			s.warn("the property %s has no effect here", a.property)
		case t == nil:
			s.setup.created = append(s.setup.created, "property "+a.property)
		case exists[t.Name] != nil:
			if !reflect.DeepEqual(exists[t.Name], t) {
				s.warn("several commands create topic %q with different settings, and the first one is used", t.Name)
			}
		case config.CheckTopicName(t.Name) != nil:
			s.skip("topic %q is not created, because the name is not valid", t.Name)
		case t.Replicas != nil && *t.Replicas > len(c.Brokers):
			s.skip("topic %q is not created, because it needs %d brokers", t.Name, *t.Replicas)
		case s.checkConfigs(t, catalog):
			c.Topics, exists[t.Name] = append(c.Topics, *t), t
			s.setup.created = append(s.setup.created, "topic "+t.Name)
		}
	}
}

// checkConfigs removes the configs that only a vendor's broker has, and reports whether the values
// of the others are valid.
func (s *service) checkConfigs(t *clusterspec.Topic, catalog *config.Catalog) bool {
	var configs []config.Setting
	t.Configs = slices.DeleteFunc(t.Configs, func(pair string) bool {
		name, value, _ := strings.Cut(pair, "=")
		if catalog.CheckTopicSettingName(name) != nil {
			s.warn("topic %q does not get the config %s, which %s does not have", t.Name, name, catalog)
			return true
		}
		configs = append(configs, config.Setting{Name: name, Value: &value})
		return false
	})
	if len(configs) == 0 {
		return true
	}
	defaults, _ := config.NewDefaults(catalog, nil) // neither call has a setting to reject
	cluster, _ := config.New(config.Start{Defaults: defaults, PerBroker: map[int32]map[string]string{0: nil}})
	if err := cluster.CheckTopic(configs); err != nil {
		s.skip("topic %q is not created: %s", t.Name, err.Message)
		return false
	}
	return true
}

// Describe returns all that the file says about the cluster. Its services bind the host listen, or
// loopback if that is empty. A host in advertise replaces the advertised ones. flags is what the caller
// will merge over the result.
func (c *Cluster) Describe(listen, advertise string, flags clusterspec.Spec, log *slog.Logger) (clusterspec.Spec, error) {
	bind := func(port int32) string { return listener.Addr{Host: cmp.Or(listen, "127.0.0.1"), Port: port}.String() }
	base, protocols := c.Spec, []string{}
	base.Listeners = nil
	for _, l := range c.Listeners {
		if listen != "" {
			l.Advertise = "" // the address by which a client connects
		}
		l.Listen, l.Advertise = bind(0), cmp.Or(advertise, l.Advertise)
		base.Listeners, protocols = append(base.Listeners, l), append(protocols, l.Name+":"+l.Protocol)
	}
	if r := &base.Registry; r.Source != "" {
		if r.Addr = bind(c.registryPort); listen != "" { // for containers that reach this machine
			r.Hosts = append(slices.Clip(r.Hosts), cmp.Or(advertise, "host.docker.internal"))
		}
	}
	// Only DescribeConfigs needs this setting, because the listeners have their protocols.
	base.Settings = map[string]clusterspec.Setting{"listener.security.protocol.map": {Value: strings.Join(protocols, ",")}}
	return c.settings.Describe(base, c.image, flags, log)
}
