package config

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Cluster holds the static and dynamic configs of a cluster. It is not safe for concurrent use.
type Cluster struct {
	nodes       []int32 // ascending
	start       Start
	staticCache map[int32]map[string]string // results of Cluster.static, by node ID
	defaults    *Defaults                   // overrides of Kafka's defaults
	catalog     *Catalog
	elr         bool // see SetELR

	dynamicDefault map[string]string // cluster-wide dynamic broker configs
	onlyDefaults   bool              // no static config was set, and dynamicDefault is unchanged
	dynamic        map[int32]map[string]string
	topics         map[string]map[string]string
	groups         map[string]map[string]string
	clientMetrics  map[string]map[string]string
	rootLevel      map[int32]string // the level of each broker's root logger

	values map[int32]*Values // results of Cluster.Broker; cleared on each change

	// minInsyncAltered is set once a client has altered the cluster-wide min.insync.replicas. The
	// value then no longer follows the static config, even if both are equal.
	minInsyncAltered bool
}

// Start holds the configs with which a cluster starts.
type Start struct {
	// Static holds the static configs of all brokers, by their Kafka names.
	Static map[string]string
	// PerBroker holds the static configs of individual brokers, such as broker.rack, by node ID. It
	// must have an entry for every broker.
	PerBroker map[int32]map[string]string
	// Listeners returns a broker's listeners and advertised.listeners configs with the actual
	// ports, or "" if it is not listening yet. They override those in Static. Listeners may be nil.
	Listeners func(id int32) (listens, advertised string)
	// Defaults overrides Kafka's defaults, and may be nil. DescribeConfigs reports its values as
	// defaults (source 5), not as static configs.
	Defaults *Defaults
	// NoELR starts the cluster without eligible leader replicas. See [Cluster.SetELR].
	NoELR bool
}

// New validates the configs and returns a Cluster. The error for an unknown name or an invalid
// value names the config and suggests a correction. The caller must not modify the maps in s
// afterwards, because the Cluster reads them later.
func New(s Start) (*Cluster, error) {
	c := &Cluster{
		nodes:          sorted.Keys(s.PerBroker),
		start:          s,
		defaults:       s.Defaults,
		dynamicDefault: map[string]string{},
		dynamic:        map[int32]map[string]string{},
		topics:         map[string]map[string]string{},
		groups:         map[string]map[string]string{},
		clientMetrics:  map[string]map[string]string{},
		rootLevel:      map[int32]string{},
		values:         map[int32]*Values{},
	}
	if c.defaults == nil {
		c.defaults = kafkaDefaults
	}
	c.catalog = c.defaults.catalog
	if len(c.nodes) == 0 {
		return nil, fmt.Errorf("config: at least one broker is required")
	}
	if err := c.catalog.checkAll(s.Static); err != nil {
		return nil, err
	}
	c.defaults = c.defaults.withRelaxedBounds(s.Static)
	c.onlyDefaults = len(s.Static) == 0
	for _, id := range c.nodes {
		c.onlyDefaults = c.onlyDefaults && len(s.PerBroker[id]) == 0
		if err := c.catalog.checkAll(s.PerBroker[id]); err != nil {
			return nil, err
		}
	}
	if c.elr = !s.NoELR; c.elr {
		c.dynamicDefault["min.insync.replicas"] = c.minInsync()
	}
	for _, id := range c.nodes {
		v := c.Broker(id)
		if v == c.defaults.values(id) {
			continue // shared with an earlier cluster, which validated it
		}
		if err := checkBroker(v); err != nil {
			return nil, fmt.Errorf("config: %w", err)
		}
		if c.onlyDefaults {
			c.defaults.share(id, v)
		}
	}
	return c, nil
}

// SetELR records whether eligible leader replicas (KIP-966) are enabled. While they are, Kafka
// stores min.insync.replicas as a cluster-wide dynamic config, and never for one broker.
func (c *Cluster) SetELR(enabled bool) {
	const name = "min.insync.replicas"
	if enabled && !c.elr {
		if _, ok := c.dynamicDefault[name]; !ok {
			c.dynamicDefault[name], c.onlyDefaults = c.minInsync(), false
		}
		for id, configs := range c.dynamic {
			c.dynamic[id] = maps.Clone(configs)
			delete(c.dynamic[id], name)
		}
		c.invalidate()
	}
	c.elr = enabled
}

// Catalog returns the config definitions of the cluster's release. Any goroutine may call it.
func (c *Cluster) Catalog() *Catalog { return c.catalog }

// checkAll validates static configs. If several are invalid, it returns the error for the name that
// sorts first.
func (c *Catalog) checkAll(configs map[string]string) (first error) {
	bad := ""
	for name, val := range configs {
		if _, err := c.Check(name, val); err != nil && (first == nil || name < bad) {
			bad, first = name, err
		}
	}
	return first
}

// minInsync returns the static or default min.insync.replicas of the first broker.
func (c *Cluster) minInsync() string {
	const name = "min.insync.replicas"
	for _, configs := range []map[string]string{c.start.PerBroker[c.nodes[0]], c.start.Static, c.defaults.raw} {
		if val, ok := configs[name]; ok {
			return strings.TrimSpace(val)
		}
	}
	return brokerDef(name).defaultValue.text
}

// requiredStatic holds the static configs that every Kafka broker needs, apart from its ID.
var requiredStatic = map[string]string{
	"process.roles":              "broker,controller",
	"controller.listener.names":  "CONTROLLER",
	"inter.broker.listener.name": "PLAINTEXT",
}

// idConfigs lists the static configs that hold a broker's ID.
var idConfigs = [...]string{"node.id", "broker.id"}

// parsedRequiredStatic is requiredStatic in parsed form, sorted by name.
var parsedRequiredStatic = sync.OnceValue(func() []parsedConfig {
	var v Values
	v.put(requiredStatic)
	return v.set
})

// static returns the static configs of a broker. It builds the map on first use, because most
// clusters are never described.
func (c *Cluster) static(id int32) map[string]string {
	if own := c.staticCache[id]; own != nil {
		return own
	}
	own := maps.Clone(requiredStatic)
	for _, name := range idConfigs {
		own[name] = strconv.Itoa(int(id))
	}
	listeners := c.listeners(id)
	maps.Copy(own, c.start.Static)
	maps.Copy(own, listeners)
	maps.Copy(own, c.start.PerBroker[id])
	if listeners == nil && c.start.Listeners != nil {
		return own // not listening yet, so do not cache
	}
	if c.staticCache == nil {
		c.staticCache = map[int32]map[string]string{}
	}
	c.staticCache[id] = own
	return own
}

// listeners returns the configs that hold a broker's addresses, or nil if it is not listening yet.
// Only DescribeConfigs needs them. They are not part of the broker's Values, so that clusters with
// equal configs can share those.
func (c *Cluster) listeners(id int32) map[string]string {
	if c.start.Listeners == nil {
		return nil
	}
	listens, advertised := c.start.Listeners(id)
	if listens == "" {
		return nil
	}
	return map[string]string{"listeners": listens, "advertised.listeners": advertised}
}

// invalidate drops the cached Values after a broker config has changed.
func (c *Cluster) invalidate() { clear(c.values) }

// Check validates one broker config from the user. noEffect is true for a config that exists in
// Kafka but has no effect in fakekafka, or that the release ignores.
func (c *Catalog) Check(name, val string) (noEffect bool, err error) {
	d := c.brokerDef(name)
	if d == nil && c.Ignores(name) {
		return true, nil
	}
	if d == nil {
		return false, c.unknownConfigError(name)
	}
	if err := rejectUnsupportedClass(d, name, val); err != nil {
		return false, err
	}
	if _, err := d.parse(val); err != nil {
		return false, fmt.Errorf("config %s=%s: %w", name, val, err)
	}
	return !HasEffect(name) && !affectsListeners(name) && !c.implements(name), nil
}

// clientConfigs lists client configs that are easily mistaken for broker configs. Each value is an
// addition to the error message that names the broker's equivalent, if there is one.
var clientConfigs = map[string]string{
	"auto.offset.reset":             "",
	"bootstrap.servers":             "",
	"client.id":                     "",
	"enable.auto.commit":            "",
	"group.id":                      "",
	"group.instance.id":             "",
	"group.protocol":                "",
	"heartbeat.interval.ms":         "; with the consumer protocol (KIP-848), use the broker config group.consumer.heartbeat.interval.ms",
	"isolation.level":               "",
	"max.poll.interval.ms":          "",
	"partition.assignment.strategy": "",
	"session.timeout.ms":            "; with the consumer protocol (KIP-848), use the broker config group.consumer.session.timeout.ms",
}

func (c *Catalog) unknownConfigError(name string) error {
	hint := ""
	if instead, is := clientConfigs[name]; is {
		hint = "; it is a client config: set it in the client" + instead
	} else if near := nearest(c.brokers(), name); near != "" {
		hint = fmt.Sprintf("; did you mean %s?", near)
	} else if c.topics().byName[name] != nil {
		hint = "; it is a topic config"
		if sources := c.topics().byName[name].brokers; len(sources) > 0 {
			hint = fmt.Sprintf("; it is a topic config; to set it for all topics, use %s", sources[0].name)
		}
	}
	return fmt.Errorf("config %s: %s has no broker config with this name%s", name, c, hint)
}

// CheckTopicSettingName validates the name of a topic config from the user, and suggests a
// correction. Requests from clients get Kafka's error message instead.
func (c *Catalog) CheckTopicSettingName(name string) error {
	if c.topics().byName[name] != nil {
		return nil
	}
	if hint := c.laterReleaseHint((*Catalog).topics, name); hint != "" {
		return fmt.Errorf("config %s: Apache Kafka %s has no topic config with this name%s", name, c.of(), hint)
	}
	hint := ""
	if near := nearest(c.topics(), name); near != "" {
		hint = fmt.Sprintf("; did you mean %s?", near)
	} else if c.brokerDef(name) != nil {
		hint = "; it is a broker config"
		for _, d := range c.topics().sorted {
			if slices.ContainsFunc(d.brokers, func(s brokerSource) bool { return s.name == name }) {
				hint = fmt.Sprintf("; it is a broker config; to set it for one topic, use %s", d.name)
				break
			}
		}
	}
	return fmt.Errorf("config %s: %s has no topic config with this name%s", name, c, hint)
}

// nearest returns the defined config that name is probably a typo of, or "".
func nearest(all *defs, name string) string {
	var names []string
	for _, d := range all.sorted {
		names = append(names, d.name)
	}
	return Nearest(strings.ToLower(name), names)
}

// Nearest returns the candidate that is closest to name, to suggest a fix for a typo. It returns ""
// if no candidate is within two edits.
func Nearest(name string, all []string) string {
	best, limit := "", 3
	for _, other := range all {
		if n := distance(name, other, limit); n < limit {
			best, limit = other, n
		}
	}
	return best
}

// distance returns the Levenshtein distance in bytes between a and b, capped at limit.
func distance(a, b string, limit int) int {
	if diff := len(a) - len(b); diff >= limit || -diff >= limit {
		return limit
	}
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		// Cells outside this band are at least limit.
		from, to := max(0, i-limit+1), min(len(b), i+limit)
		diagonal := row[from]
		row[from] = i + 1
		if from > 0 {
			row[from] = limit
		}
		rowMin := row[from]
		for j := from; j < to; j++ {
			cost := 1
			if a[i] == b[j] {
				cost = 0
			}
			diagonal, row[j+1] = row[j+1], min(row[j+1]+1, row[j]+1, diagonal+cost)
			rowMin = min(rowMin, row[j+1])
		}
		if rowMin >= limit { // the minimum never decreases, and most names exit here
			return limit
		}
	}
	return min(row[len(b)], limit)
}

type layer struct {
	configs map[string]string
	source  Source
}

// layers returns the sources of a broker's configs, highest precedence first. It omits the
// defaults.
func (c *Cluster) layers(id int32) [3]layer {
	return [3]layer{
		{c.dynamic[id], DynamicBroker},
		{c.dynamicDefault, DynamicDefaultBroker},
		{c.static(id), StaticBroker},
	}
}

// defaultOf returns the default of a broker config in this cluster, or nil if it has none.
func (c *Cluster) defaultOf(d *def) *string {
	if v, ok := c.defaults.raw[d.name]; ok {
		return &v
	}
	return d.defaultText
}

// Broker returns the effective configs of a broker. The order of precedence is: dynamic for this
// broker, dynamic for the cluster, static, default. The result is immutable, so call Broker again
// after a change.
func (c *Cluster) Broker(id int32) *Values {
	v := c.values[id]
	if v == nil && c.onlyDefaults && len(c.dynamic[id]) == 0 {
		v = c.defaults.values(id)
		c.values[id] = v
	}
	if v == nil {
		required, own := parsedRequiredStatic(), c.start.PerBroker[id]
		// Allocate the full capacity up front.
		v = &Values{catalog: c.catalog, set: make([]parsedConfig, 0, len(required)+len(idConfigs)+len(c.defaults.parsed)+len(c.start.Static)+len(own)+len(c.dynamicDefault)+len(c.dynamic[id]))}
		v.set = append(v.set, c.defaults.parsed...)
		for _, s := range required {
			v.putParsed(s)
		}
		for _, name := range idConfigs {
			v.putOne(name, strconv.Itoa(int(id)))
		}
		for _, configs := range [...]map[string]string{c.start.Static, own, c.dynamicDefault, c.dynamic[id]} {
			v.put(configs)
		}
		c.values[id] = v
	}
	return v
}

// GroupSetting returns a dynamic group config, such as "consumer.session.timeout.ms", for the group
// coordinator. The value is not clamped to the broker's bounds. ok is false if the config is not
// set on the group, or the release lacks it.
func (c *Cluster) GroupSetting(group, name string) (val string, ok bool) {
	if val, ok = c.groups[group][name]; !ok || c.catalog.groups().byName[name] == nil {
		return "", false
	}
	return strings.TrimSpace(val), ok
}

// CreateTopic stores the configs of a new topic, which must have passed [Cluster.CheckTopic]. If a
// name is duplicated, the last value wins.
func (c *Cluster) CreateTopic(name string, configs []Setting) {
	if own := configMap(configs); len(own) > 0 {
		c.topics[name] = own
	}
}

func configMap(configs []Setting) map[string]string {
	byName := map[string]string{}
	for _, s := range configs {
		if s.Value != nil {
			byName[s.Name] = *s.Value
		}
	}
	return byName
}

// DeleteTopic removes the configs of a topic.
func (c *Cluster) DeleteTopic(name string) { delete(c.topics, name) }

// GroupsWithConfigs returns the sorted names of the groups that have dynamic configs, for
// ListConfigResources.
func (c *Cluster) GroupsWithConfigs() []string { return sorted.Keys(c.groups) }

// ClientMetricsSubscriptions returns the sorted names of the subscriptions that have configs, for
// ListConfigResources.
func (c *Cluster) ClientMetricsSubscriptions() []string {
	return sorted.Keys(c.clientMetrics)
}
