package fakekafka

import (
	"slices"
	"strings"
)

// Name returns the name that clients use for a topic, group, transactional ID or client ID. In a
// scope it adds the scope's prefix, unless the name already has it or starts with "__" like Kafka's
// internal topics. Outside a scope it returns the name unchanged. An empty name stays empty; use
// [Cluster.Prefix] for the prefix itself.
func (k *Cluster) Name(name string) string {
	if name == "" || k.owns(name) || strings.HasPrefix(name, "__") {
		return name
	}
	return k.core.Prefix + name
}

// Prefix returns what [Cluster.Name] adds to a name in a scope, and "" outside a scope. Give it to a
// service that has a setting for the prefix of its topics and groups.
func (k *Cluster) Prefix() string { return k.core.Prefix }

// owns reports whether a name belongs to this scope. A whole cluster owns every name.
func (k *Cluster) owns(name string) bool { return strings.HasPrefix(name, k.core.Prefix) }

func (k *Cluster) scopedNames(names []string) []string {
	full := slices.Clone(names)
	for i, name := range names {
		full[i] = k.Name(name)
	}
	return full
}

// scopedRegex confines a subscription's expression to the scope, unless it has the prefix already.
func (k *Cluster) scopedRegex(regex string) string {
	if regex == "" || strings.Contains(regex, k.core.Prefix) {
		return regex
	}
	return k.core.Prefix + "(?:" + strings.TrimPrefix(regex, "^") + ")"
}

func (k *Cluster) scopedPartitions(byTopic map[string][]int32) map[string][]int32 {
	full := make(map[string][]int32, len(byTopic))
	for topic, partitions := range byTopic {
		full[k.Name(topic)] = partitions
	}
	return full
}

func (k *Cluster) scopedAssignment(a Assignment) Assignment {
	full := make(Assignment, len(a))
	for member, byTopic := range a {
		full[member] = k.scopedPartitions(byTopic)
	}
	return full
}
