package compose

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

const (
	maxBrokers = 1000
	// firstGeneratedID is the first ID that a broker with ZooKeeper chooses for itself.
	firstGeneratedID = 1001
)

// build combines the services of a cluster. Its ports are set by a later call of ports.resolve.
func (g *group) build(ports *hostPorts) (_ *Cluster, err error) {
	first := g.brokers[0]
	for _, s := range g.brokers {
		if err := cmp.Or(s.node.err, g.finishRedpanda(s)); err != nil {
			return nil, serviceError(s, "%v", err)
		}
	}
	c := &Cluster{Name: first.Name, Version: first.image.release(first.usesZooKeeper()), Image: first.node.image}
	if c.Listeners, err = g.chooseListeners(); err != nil {
		return nil, err
	}
	if c.Brokers, err = g.buildBrokers(c.Listeners, ports); err != nil {
		return nil, err
	}
	c.Registry = g.buildRegistry(ports)
	g.mergeSettings(c)
	g.applySetup(c)
	return c, nil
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

func (g *group) buildBrokers(listeners []Listener, ports *hostPorts) (brokers []Broker, _ error) {
	owners := map[int32]*service{}
	for _, s := range g.brokers {
		if id := s.node.id; id != noID && owners[id] != nil {
			return nil, serviceError(s, "it has the node ID %d of %s, which is in the same cluster", id, owners[id].Name)
		} else if id != noID && s.GetScale() > 1 {
			return nil, serviceError(s, "its %d replicas all have the node ID %d", s.GetScale(), id)
		}
		owners[s.node.id] = s
	}
	for _, s := range g.brokers {
		next := int32(1)
		if s.node.redpanda != nil {
			next = 0
		} else if s.usesZooKeeper() {
			next = firstGeneratedID
		}
		wanted := map[string]hostPort{}
		for _, l := range listeners {
			wanted[l.Name] = s.hostPortOf(l.Name)
		}
		for replica := range s.GetScale() {
			if len(brokers) == maxBrokers {
				return nil, serviceError(s, "its cluster has more than %d brokers", maxBrokers)
			}
			b := Broker{Service: s.Name, ID: s.node.id, Rack: s.node.rack, Ports: map[string]int32{}}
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
	slices.SortFunc(brokers, func(a, b Broker) int { return cmp.Compare(a.ID, b.ID) })
	return brokers, nil
}

// mergeSettings takes each setting from the first broker that has it.
func (g *group) mergeSettings(c *Cluster) {
	c.Settings, c.Image.Users = settings.Set{}, map[string]string{}
	for _, s := range slices.Backward(g.brokers) {
		maps.Copy(c.Settings, s.node.settings)
	}
	var topics []string
	for _, s := range g.brokers {
		var different []string
		for _, name := range slices.Sorted(maps.Keys(c.Settings)) {
			if c.Settings.Get(name) != s.node.settings.Get(name) && !isPerContainer(name) {
				different = append(different, name)
			}
		}
		if len(different) > 0 {
			s.warn("all brokers share their settings, so it gets another broker's %s", strings.Join(different, ", "))
		}
		if list := s.node.image.Topics; list != "" && !slices.Contains(topics, list) {
			topics = append(topics, list)
		}
	}
	c.Image.Topics = strings.Join(topics, ",")
}

// isPerContainer reports whether a setting differs between brokers without an effect on clients.
func isPerContainer(name string) bool {
	return strings.HasPrefix(name, "log.dir") || strings.HasPrefix(name, "confluent.") ||
		strings.HasSuffix(name, ".opts")
}

// applySetup adds the topics and users of the setup commands. As in Kafka, a command that fails
// leaves the others to run, and the first command for a topic decides.
func (g *group) applySetup(c *Cluster) {
	r, _ := release.Find(c.Version) // nil for the newest
	catalog, exists := config.For(r), map[string]*Topic{}
	for _, a := range g.actions {
		s := a.owner
		switch t := a.topic; {
		case a.user != "" && !c.Uses("SASL"): // it is for a listener between containers
		case a.user != "":
			c.Image.Users[a.user] = a.password
			if entry := "user " + a.user; !slices.Contains(s.setup.created, entry) {
				s.setup.created = append(s.setup.created, entry)
			}
		case t == nil && !isRedpandaProperty(a.property):
			s.warn("the property %s has no effect here", a.property)
		case t == nil:
			s.setup.created = append(s.setup.created, "property "+a.property)
		case exists[t.Name] != nil:
			if old := exists[t.Name]; old.Partitions != t.Partitions || old.Replicas != t.Replicas || !maps.Equal(old.Configs, t.Configs) {
				s.warn("several commands create topic %q with different settings, and the first one is used", t.Name)
			}
		case config.CheckTopicName(t.Name) != nil:
			s.skip("topic %q is not created, because the name is not valid", t.Name)
		case t.Replicas > len(c.Brokers):
			s.skip("topic %q is not created, because it needs %d brokers", t.Name, t.Replicas)
		case s.checkConfigs(t, catalog):
			c.Topics, exists[t.Name] = append(c.Topics, *t), t
			s.setup.created = append(s.setup.created, "topic "+t.Name)
		}
	}
}

// checkConfigs removes the configs that only a vendor's broker has, and reports whether the values
// of the others are valid.
func (s *service) checkConfigs(t *Topic, catalog *config.Catalog) bool {
	var configs []config.Setting
	for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
		if catalog.CheckTopicSettingName(name) == nil {
			configs = append(configs, config.Setting{Name: name, Value: new(t.Configs[name])})
			continue
		}
		s.warn("topic %q does not get the config %s, which %s does not have", t.Name, name, catalog)
		delete(t.Configs, name)
	}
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
