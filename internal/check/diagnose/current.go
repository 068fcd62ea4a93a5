package diagnose

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// currentFindings returns the problems that disappear once they are fixed.
func (c Cluster) currentFindings() (all []Finding) {
	var ids []string
	c.Broker.Loop.Inspect(func() { ids = c.Broker.Groups.IDs() })
	for _, id := range ids {
		if len(all) < maxFindings && c.isVisible(id) {
			all = append(all, c.Group(id).findings()...)
		}
	}
	for _, l := range c.Broker.Journal.Discards.MissingTopics(c.Scope) {
		reported := slices.ContainsFunc(all, func(f Finding) bool { return f.Topic == l.Topic && f.ClientID == l.Client })
		if !reported && !c.Broker.Meta.HasTopic(l.Topic) {
			all = append(all, Finding{Kind: MissingTopic, Topic: l.Topic, ClientID: l.Client,
				Message: fmt.Sprintf("client %q asked for topic %q, which does not exist%s", l.Client, l.Topic, c.suggestion("", l.Topic))})
		}
	}
	return slices.Concat(all, c.createdByMistake(""), c.blockedConsumers(), c.clientsOfEarlierCluster())
}

// findings returns the first few disconnected members, malformed subscriptions, unassigned topics,
// subscriptions to missing topics and members without partitions.
func (g Group) findings() (all []Finding) {
	var s groups.State
	var waits bool
	g.Broker.Loop.Inspect(func() {
		s, _ = g.Broker.Groups.State(g.id)
		s = g.Broker.Groups.Visible(s)
		all, waits = g.awaited(s)
		all = slices.Concat(all, g.malformedFindings(s), g.unassigned(s))
	})
	// Each of those findings already explains why members have no partitions.
	reportIdle := groupstate.Settled(s) && len(all) == 0 && !waits
	for _, m := range s.Members {
		add := func(kind, topic, problem string) {
			f := Finding{Kind: kind, Group: display.Bounded(g.id), Topic: topic, ClientID: display.Bounded(m.ClientID)}
			f.Message = fmt.Sprintf("member %s of group %q %s", g.label(m), f.Group, problem)
			if len(all) < textfmt.MaxItems && !slices.Contains(all, f) {
				all = append(all, f)
			}
		}
		for _, name := range m.Subscribed {
			if !g.Broker.Meta.HasTopic(name) && len(all) < textfmt.MaxItems {
				name = display.Bounded(name)
				add(MissingTopic, name, fmt.Sprintf("subscribes to topic %q, which does not exist%s", name, g.suggestion("", name)))
			}
		}
		if reportIdle && len(all) < textfmt.MaxItems && groupstate.SamePartitions(m.Owned, nil) {
			if why := g.idleReason(s, m); why != "" {
				add(IdleMember, "", "has no partitions: "+why)
			}
		}
	}
	return all
}
