package consumer

import (
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// This file tracks the topics that a group subscribes to, and changes to those topics.

// SubscribedTo reports whether a member subscribes to the topic, by name or by a resolved regex.
func (g *Group) SubscribedTo(topic string) bool {
	return g.topicUsers[topic] > 0 || g.regexTopics[topic] > 0
}

// subscribedTopics returns all subscribed topics, sorted. They need not exist.
func (g *Group) subscribedTopics() []string {
	all := make([]string, 0, len(g.topicUsers)+len(g.regexTopics))
	all = slices.AppendSeq(slices.AppendSeq(all, maps.Keys(g.topicUsers)), maps.Keys(g.regexTopics))
	sorted.Sort(all)
	return slices.Compact(all)
}

// regexMatches returns the topics that the member's regex matched at its last resolution.
func (g *Group) regexMatches(m *member) []string {
	if r := g.regexes[m.regex]; m.regex != "" && r != nil {
		return r.topics
	}
	return nil
}

func (g *Group) subscribes(m *member, topic string) bool {
	_, ok := slices.BinarySearch(m.topics, topic)
	if !ok {
		_, ok = slices.BinarySearch(g.regexMatches(m), topic)
	}
	return ok
}

func (g *Group) subscribesToExistingTopic(m *member) bool {
	exists := func(name string) bool {
		_, ok := g.ctx.Metadata.Topic(name)
		return ok
	}
	return slices.ContainsFunc(m.topics, exists) || slices.ContainsFunc(g.regexMatches(m), exists)
}

// hashCache holds the last result of currentHash and the versions of its inputs.
type hashCache struct {
	valid               bool
	subscriptionVersion uint64
	metadataVersion     int64
	sum                 int64
}

// currentHash returns the metadata hash of the subscribed topics, or 0 if none of them exists.
func (g *Group) currentHash() int64 {
	c, version := &g.hashCache, g.ctx.Metadata.Version()
	if !c.valid || c.subscriptionVersion != g.subscriptionVersion || c.metadataVersion != version {
		*c = hashCache{valid: true, subscriptionVersion: g.subscriptionVersion, metadataVersion: version}
		if sum, exists := membership.HashTopics(g.ctx.Metadata, g.subscribedTopics()); exists {
			c.sum = sum
		}
	}
	return c.sum
}

// MetadataChanged marks the groups whose topics have changed since old. Their next heartbeat
// increments the group epoch.
func (co *Coordinator) MetadataChanged(old model.Metadata) {
	var all []*Group
	for _, id := range co.groups.IDs() {
		if g := co.find(id); g != nil && !g.Empty() {
			all = append(all, g)
		}
	}
	co.trackDeletedTopics(all, old)
	for _, g := range all {
		g.metadataStale = g.metadataStale || g.subscribedTopicsChanged(old)
	}
}

// AddTopics adds the topics that a consumer group subscribes to or owns to a set. m has their names.
func (co *Coordinator) AddTopics(id string, m model.Metadata, set map[string]bool) {
	g := co.find(id)
	if g == nil {
		return
	}
	for _, topics := range []map[string]int{g.topicUsers, g.regexTopics} {
		for name := range topics {
			set[name] = true
		}
	}
	for owned := range g.owners {
		if t, ok := m.TopicByID(owned); ok {
			set[t.Name] = true
		}
	}
}

// HasDeletedTopics reports whether the next MetadataChanged may have the name of a deleted topic to drop.
func (co *Coordinator) HasDeletedTopics() bool { return len(co.deletedTopics) > 0 }

// subscribedTopicsChanged reports whether a subscribed topic was created, deleted or expanded, or
// has moved to other racks.
func (g *Group) subscribedTopicsChanged(old model.Metadata) bool {
	for _, topics := range []map[string]int{g.topicUsers, g.regexTopics} {
		for name := range topics {
			before, existed := old.Topic(name)
			after, exists := g.ctx.Metadata.Topic(name)
			if existed != exists || before.ID != after.ID || before.Partitions != after.Partitions ||
				!slices.EqualFunc(before.Racks, after.Racks, slices.Equal) {
				return true
			}
		}
	}
	return false
}
