package config

import (
	"cmp"
	"maps"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

// Catalog holds the config definitions of one Kafka release. It is immutable. A nil *Catalog stands
// for the default release.
type Catalog struct {
	release              *release.Release
	broker, topic, group *defs
}

// catalogs caches the result of [For] by release name.
var catalogs concurrent.Map

// For returns the catalog of a release.
func For(r *release.Release) *Catalog {
	if !r.ChangesConfigs() {
		return nil
	}
	c, ok := catalogs.Load(r.String())
	if !ok {
		c, _ = catalogs.LoadOrStore(r.String(), &Catalog{
			release: r,
			broker:  overlay(brokerDefs(), r, "broker", parseBrokerColumns),
			topic:   overlay(topicDefs(), r, "topic", parseBrokerSources),
			group:   overlay(groupDefs(), r, "group", parseBrokerSources),
		})
	}
	return c.(*Catalog)
}

// overlay applies a release's differences to the default release's definitions of one kind.
func overlay(base *defs, r *release.Release, kind string, row func(*def, []string)) *defs {
	changed, removed := r.Configs(kind)
	byName := maps.Clone(base.byName)
	for _, name := range removed {
		delete(byName, name)
	}
	for _, d := range parseTable(changed, base, row).sorted {
		byName[d.name] = d
	}
	return &defs{byName, sorted.ValuesFunc(byName, func(a, b *def) int { return cmp.Compare(a.name, b.name) })}
}

func (c *Catalog) brokers() *defs {
	if c == nil {
		return brokerDefs()
	}
	return c.broker
}

func (c *Catalog) topics() *defs {
	if c == nil {
		return topicDefs()
	}
	return c.topic
}

func (c *Catalog) groups() *defs {
	if c == nil {
		return groupDefs()
	}
	return c.group
}

// String names the release in error messages.
func (c *Catalog) String() string {
	if c == nil {
		return "Apache Kafka"
	}
	return "Apache Kafka " + c.release.String()
}

// hasResource reports whether the release has configs for a resource type.
func (c *Catalog) hasResource(t ResourceType) bool {
	switch {
	case c == nil:
		return true
	case t == GroupResource:
		return len(c.group.sorted) > 0
	case t == ClientMetricsResource:
		return !c.release.Before(3, 7)
	}
	return true
}

// of returns the catalog's release, which is nil for the default one.
func (c *Catalog) of() *release.Release {
	if c == nil {
		return nil
	}
	return c.release
}

// absentResource returns the error for a resource type for which hasResource is false.
func (c *Catalog) absentResource(t ResourceType) *Error {
	kind := "client metrics"
	if t == GroupResource {
		kind = "group"
	}
	return &Error{invalidRequest, c.String() + " has no " + kind + " configs"}
}

// Ignores reports whether a broker config was added after this release. Such a broker starts with
// the config and ignores it.
func (c *Catalog) Ignores(name string) bool {
	return c.brokerDef(name) == nil && laterBrokerDef(name) != nil
}

// implements reports whether a broker config has an effect in this release, although it has none
// in the default one.
func (c *Catalog) implements(name string) bool {
	switch name {
	case "log." + timestampDifference, "delegation.token.master.key", maxDecompressed, "group.streams.assignors",
		"group.streams.acceptable.recovery.lag", "group.streams.task.offset.interval.ms", "group.streams.min.task.offset.interval.ms":
		return true
	case "errors.deadletterqueue.auto.create.topics.enable", "errors.deadletterqueue.topic.name.prefix":
		return c.brokerDef(name) != nil
	case "group.share.enable", release.UnstableAPIs, release.UnstableFeatures:
		return c.of().Before(4, 2) && !c.of().Before(4, 1)
	}
	return false
}

// absentValue returns the value that fakekafka uses for a broker config that the release lacks.
func absentValue(d *def) *value {
	if strings.HasSuffix(d.name, ".assignment.interval.ms") && !strings.Contains(d.name, ".max.") ||
		d.name == "group.streams.initial.rebalance.delay.ms" {
		return &value{set: true, text: "0"} // the delay was added together with its config
	}
	return &d.defaultValue
}

// changed returns the configs whose values differ from the stored ones. Only these are validated,
// because a data directory may hold configs that were valid in another release.
func changed(configs, stored map[string]string) map[string]string {
	fresh := maps.Clone(configs)
	maps.DeleteFunc(fresh, func(name, val string) bool {
		old, ok := stored[name]
		return ok && old == val
	})
	return fresh
}
