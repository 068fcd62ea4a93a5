package config

import (
	"maps"
	"strconv"
	"strings"
)

// Export returns the dynamic configs, keyed by "TYPE/NAME", except those of topics and loggers.
// Data directories store these keys. The caller must not modify the values.
func (c *Cluster) Export() map[string]map[string]string {
	defaults := maps.Clone(c.dynamicDefault)
	if defaults["min.insync.replicas"] == c.minInsync() {
		delete(defaults, "min.insync.replicas") // New derives it from the static configs
	}
	all := map[string]map[string]string{"broker/": defaults}
	if c.minInsyncAltered {
		all["broker/"] = c.dynamicDefault
	}
	for id, configs := range c.dynamic {
		all["broker/"+strconv.Itoa(int(id))] = configs
	}
	for name, configs := range c.groups {
		all["group/"+name] = configs
	}
	for name, configs := range c.clientMetrics {
		all["client-metrics/"+name] = configs
	}
	maps.DeleteFunc(all, func(_ string, configs map[string]string) bool { return len(configs) == 0 })
	return all
}

// Restore applies the result of Export.
func (c *Cluster) Restore(all map[string]map[string]string) {
	for key, configs := range all {
		kind, name, _ := strings.Cut(key, "/")
		switch id, err := strconv.ParseInt(name, 10, 32); {
		case kind == "group":
			c.groups[name] = configs
		case kind == "client-metrics":
			c.clientMetrics[name] = configs
		case kind == "broker" && name == "":
			maps.Copy(c.dynamicDefault, configs)
			c.onlyDefaults = false
			_, c.minInsyncAltered = configs["min.insync.replicas"]
		case kind == "broker" && err == nil:
			c.dynamic[int32(id)] = configs
		}
	}
	c.invalidate()
}

// ExportTopic returns the configs that were set for a topic. The caller must not modify them.
func (c *Cluster) ExportTopic(name string) map[string]string { return c.topics[name] }
