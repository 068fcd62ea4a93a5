package config

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

// This file finds the configs that are set but do not work as in Kafka, so that the broker can
// warn about them. effects.go lists the configs that do work.

// Ignored returns the sorted names of the topic's own configs that have no effect. It omits those
// that have their default value, because admin tools write back every config that they have read.
func (t *Topic) Ignored() (names []string) {
	for name, val := range t.Own {
		outsideDefault := []string{timestampDifference, DeadLetterEnable, maxDecompressed} // implemented for other releases
		if slices.Contains(outsideDefault, name) || slices.Contains(implementedTopicConfigs, name) {
			continue
		}
		if d := For(release.Newest()).topics().byName[name]; d == nil || d.defaultText == nil || *d.defaultText != strings.TrimSpace(val) {
			names = append(names, name)
		}
	}
	sorted.Sort(names)
	return names
}

// IgnoredDynamic holds the sorted names of the dynamic broker configs that do not work as in Kafka.
type IgnoredDynamic struct {
	NoEffect  []string // including unknown names, which Kafka accepts for its plugins
	StartOnly []string // read only when the cluster starts
	PerBroker []string // set for one of several brokers, but always read from the first
}

// perBrokerConfigs lists the dynamic configs for which each broker uses its own value.
var perBrokerConfigs = []string{"max.connections", "max.connections.per.ip", "max.connections.per.ip.overrides"}

// IgnoredDynamic classifies the current dynamic broker configs.
func (c *Cluster) IgnoredDynamic() (found IgnoredDynamic) {
	add := func(configs map[string]string, oneOfSeveral bool) {
		for name := range configs {
			switch {
			case affectsListeners(name) || authorizerDefs[name] != nil:
				found.StartOnly = append(found.StartOnly, name)
			case c.catalog.brokerDef(name) == nil || !HasEffect(name) && !c.catalog.implements(name):
				found.NoEffect = append(found.NoEffect, name)
			case oneOfSeveral && !slices.Contains(perBrokerConfigs, name):
				found.PerBroker = append(found.PerBroker, name)
			}
		}
	}
	add(c.dynamicDefault, false)
	for _, configs := range c.dynamic {
		add(configs, len(c.start.PerBroker) > 1)
	}
	for _, names := range []*[]string{&found.NoEffect, &found.StartOnly, &found.PerBroker} {
		sorted.Sort(*names)
		*names = slices.Compact(*names)
	}
	return found
}

// IsStatic reports whether a config was set for all brokers at the start.
func (c *Cluster) IsStatic(name string) bool {
	_, set := c.start.Static[name]
	return set
}

// IsDynamic reports whether the first broker has a dynamic value for a config, either its own or
// the cluster's.
func (c *Cluster) IsDynamic(name string) bool {
	_, own := c.dynamic[c.nodes[0]][name]
	_, cluster := c.dynamicDefault[name]
	return own || cluster
}
