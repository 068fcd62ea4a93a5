package config

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Describe returns the configs of one resource in a DescribeConfigs request received by broker
// node, sorted by name. If names is not empty, it returns only those configs and ignores unknown
// names. topicExists reports whether a topic exists.
func (c *Cluster) Describe(node int32, t ResourceType, name string, names []string, topicExists func(string) bool) ([]Entry, *Error) {
	entries, err := c.describe(node, t, name, topicExists)
	if err != nil {
		return nil, err
	}
	if len(names) > 0 {
		entries = slices.DeleteFunc(entries, func(e Entry) bool { return !slices.Contains(names, e.Name) })
	}
	sorted.Func(entries, func(a, b Entry) int { return cmp.Compare(a.Name, b.Name) })
	return entries, nil
}

func (c *Cluster) describe(node int32, t ResourceType, name string, topicExists func(string) bool) ([]Entry, *Error) {
	if !c.catalog.hasResource(t) {
		return nil, c.catalog.absentResource(t)
	}
	switch t {
	case TopicResource:
		if err := CheckTopicName(name); err != nil {
			return nil, err
		}
		if !topicExists(name) {
			return nil, &Error{wire.UnknownTopicOrPartition, ""}
		}
		return c.describeTopic(node, name), nil
	case BrokerResource:
		if name == "" {
			return c.describeDefaultBroker(), nil
		}
		id, err := strconv.ParseInt(name, 10, 32)
		if err != nil {
			return nil, &Error{invalidRequest, "Broker id must be an integer, but it is: " + name}
		}
		if int32(id) != node {
			return nil, &Error{invalidRequest, fmt.Sprintf("Unexpected broker id, expected %d or empty string, but received %s", node, name)}
		}
		return c.describeBroker(node), nil
	case BrokerLoggerResource:
		if name == "" {
			return nil, &Error{invalidRequest, "Broker id must not be empty"}
		}
		id, err := strconv.ParseInt(name, 10, 32)
		if err != nil {
			return nil, &Error{invalidRequest, "Broker id must be an integer, but it is: " + name}
		}
		if int32(id) != node {
			return nil, &Error{invalidRequest, fmt.Sprintf("Unexpected broker id, expected %d but received %s", node, name)}
		}
		level := cmp.Or(c.rootLevel[node], "INFO")
		return []Entry{{Name: rootLogger, Value: &level, Source: DynamicBrokerLogger}}, nil
	case ClientMetricsResource:
		if name == "" {
			return nil, &Error{invalidRequest, "Client metrics subscription name must not be empty"}
		}
		return describeOwn(clientMetricsDefs(), c.clientMetrics[name], ClientMetrics, nil), nil
	case GroupResource:
		if name == "" {
			return nil, &Error{invalidRequest, "Group name must not be empty"}
		}
		return describeOwn(c.catalog.groups(), c.groups[name], DynamicGroup, func(d *def) (value, []Synonym) {
			if len(d.brokers) == 0 {
				v, _ := d.parseType(*d.defaultText)
				return v, []Synonym{{d.name, d.defaultText, Default}}
			}
			v, _ := fromBroker(d, c.Broker(node))
			return v, c.brokerSynonyms(node, d.brokers[0].name)
		}), nil
	}
	return nil, &Error{invalidRequest, "This most likely occurs because of a request being malformed by the client library or the message was sent to an incompatible broker. See the broker logs for more details."}
}

// describeOwn describes a topic, group or client metrics subscription, given its own dynamic
// configs. For each config that the resource does not set, it calls inherited for the value and
// synonyms. If inherited is nil, it uses the config's default.
func describeOwn(all *defs, own map[string]string, source Source, inherited func(d *def) (value, []Synonym)) []Entry {
	entries := make([]Entry, 0, len(all.sorted))
	for _, d := range all.sorted {
		raw, isSet := own[d.name]
		e := Entry{Name: d.name, Type: d.describedType(), Source: Default, def: d}
		var v value
		switch {
		case d.internal && len(d.brokers) == 0: // has no default
		case inherited != nil:
			v, e.Synonyms = inherited(d)
		default:
			v, _ = d.parseType(*d.defaultText)
		}
		if len(e.Synonyms) > 0 {
			e.Source = e.Synonyms[0].Source
		}
		if isSet {
			v, _ = d.parseType(raw)
			e.Source = source
		}
		if d.internal && e.Source == Default {
			continue
		}
		formatted := d.format(v)
		e.Value = &formatted
		if isSet {
			e.Synonyms = append([]Synonym{{d.name, e.Value, source}}, e.Synonyms...)
		}
		entries = append(entries, e)
	}
	return entries
}

func (c *Cluster) describeTopic(node int32, name string) []Entry {
	broker := c.Broker(node)
	return describeOwn(c.catalog.topics(), c.topics[name], DynamicTopic, func(d *def) (value, []Synonym) {
		if v, ok := fromBroker(d, broker); ok {
			return v, c.brokerSynonyms(node, d.brokers[0].name)
		}
		v, _ := d.parseType(*d.defaultText)
		return v, nil
	})
}

// brokerSynonyms returns every source that has a value for a broker config, highest precedence
// first. Like Kafka, it drops the entries with other names that precede the first entry for name. A
// config that is only derived from another one, such as log.retention.ms from log.retention.hours,
// therefore has no synonyms.
func (c *Cluster) brokerSynonyms(id int32, name string) []Synonym {
	var synonyms []Synonym
	names := brokerSynonyms(name)
	add := func(n string, raw *string, source Source) {
		if raw == nil || synonyms == nil && n != name {
			return
		}
		if d := c.catalog.dynamicDef(n); d == nil || d.sensitive() {
			raw = nil
		}
		synonyms = append(synonyms, Synonym{n, raw, source})
	}
	for _, layer := range c.layers(id) {
		for _, n := range names {
			if raw, ok := layer.configs[n]; ok {
				add(n, &raw, layer.source)
			}
		}
	}
	for _, n := range names {
		if d := c.catalog.brokers().byName[n]; d != nil {
			add(n, c.defaultOf(d), Default)
		}
	}
	return synonyms
}

// describeBroker describes every broker config that is set, and all others except internal ones.
func (c *Cluster) describeBroker(id int32) []Entry {
	names := map[string]bool{}
	for _, d := range c.catalog.brokers().sorted {
		if !d.internal {
			names[d.name] = true
		}
	}
	for _, layer := range c.layers(id) {
		for name := range layer.configs {
			names[name] = true
		}
	}
	values := c.Broker(id).with(c.listeners(id))
	var entries []Entry
	for _, name := range sorted.Keys(names) {
		e := c.brokerEntry(name)
		e.Synonyms = c.brokerSynonyms(id, name)
		e.Source = Default
		if len(e.Synonyms) > 0 {
			e.Source = e.Synonyms[0].Source
		}
		if v := values.lookup(name); v.set && !e.Sensitive {
			formatted := c.catalog.brokerDef(name).format(v)
			e.Value = &formatted
		} else if throttleDefs()[name] != nil && len(e.Synonyms) > 0 {
			e.Value = e.Synonyms[0].Value // the raw value
		}
		entries = append(entries, e)
	}
	return entries
}

// describeDefaultBroker describes the cluster-wide dynamic configs, with their raw values.
func (c *Cluster) describeDefaultBroker() []Entry {
	var entries []Entry
	for _, name := range sorted.Keys(c.dynamicDefault) {
		e := c.brokerEntry(name)
		if raw := c.dynamicDefault[name]; !e.Sensitive {
			e.Value = &raw
		}
		e.Source = DynamicDefaultBroker
		e.Synonyms = []Synonym{{name, e.Value, DynamicDefaultBroker}}
		entries = append(entries, e)
	}
	return entries
}

// brokerEntry returns an Entry with the fields that do not depend on the value. An unknown config
// is marked sensitive, because it might hold a secret.
func (c *Cluster) brokerEntry(name string) Entry {
	e := Entry{Name: name, ReadOnly: true, Sensitive: true, def: c.catalog.brokers().byName[name]}
	if d := c.catalog.dynamicDef(name); d != nil {
		e.Type, e.Sensitive = d.describedType(), d.sensitive()
		e.ReadOnly = c.catalog.brokers().byName[name] == nil && throttleDefs()[name] == nil || d.mode == readOnly
	}
	return e
}

// NewTopicEntries returns the effective configs of a topic created with configs, sorted by name,
// for a CreateTopics v5+ response (KIP-525). Unlike [Cluster.Describe], it returns raw values, and
// it reports the source of a value that is inherited from a broker config in another unit.
func (c *Cluster) NewTopicEntries(node int32, configs []Setting) []Entry {
	own := configMap(configs)
	entries := make([]Entry, 0, len(c.catalog.topics().sorted))
	for _, d := range c.catalog.topics().sorted {
		if _, isSet := own[d.name]; d.internal && !isSet {
			continue
		}
		e := Entry{Name: d.name, Type: d.describedType()}
		val, source := c.newTopicValue(node, d, own)
		e.Value, e.Source = &val, source
		entries = append(entries, e)
	}
	return entries
}

func (c *Cluster) newTopicValue(node int32, d *def, own map[string]string) (string, Source) {
	if raw, ok := own[d.name]; ok {
		return raw, DynamicTopic
	}
	layers := c.layers(node)
	for _, layer := range layers {
		for _, s := range d.brokers {
			if raw, ok := layer.configs[s.name]; ok {
				return inUnit(raw, s), layer.source
			}
		}
	}
	for _, s := range d.brokers {
		if raw, ok := c.defaults.raw[s.name]; ok {
			return inUnit(raw, s), Default
		}
	}
	return *d.defaultText, Default
}

func inUnit(raw string, s brokerSource) string {
	if s.factor == 1 {
		return raw
	}
	v, _ := brokerDef(s.name).parseType(raw)
	return strconv.FormatInt(convert(v.num, s.factor), 10)
}
