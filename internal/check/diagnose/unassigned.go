package diagnose

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// newTopicAge is how long a leader may still believe that a topic is missing, if the topic was
// created just before it joined.
const newTopicAge = 5 * time.Second

// AssignsAll reports whether an assignor is known to give every partition of a subscribed topic to
// a member. Any other may leave some out on purpose.
func AssignsAll(assignor string) bool {
	return slices.Contains([]string{"range", "roundrobin", "sticky", "cooperative-sticky", "rack-affinity", "uniform", "simple"}, assignor)
}

// Unassigned returns the first few topics with records that the group subscribes to, does not read,
// and is not expected to start reading.
func (g Group) Unassigned() (all []Finding) {
	g.Broker.Loop.Inspect(func() {
		s, _ := g.Broker.Groups.State(g.id)
		all = g.unassigned(s)
	})
	return all
}

// unassigned runs on the loop. In the other protocols the broker assigns, with current metadata.
func (g Group) unassigned(s groups.State) (all []Finding) {
	if s.Protocol != groupstate.Classic || s.Type != "consumer" || !groupstate.Settled(s) || !AssignsAll(s.Assignor) {
		return nil
	}
	for _, name := range ownerlessTopics(s) {
		t := g.Broker.Meta.Load().Topic(name)
		if len(all) == textfmt.MaxItems || t == nil || !g.staysUnassigned(s, t) || !g.hasRecords(t) {
			continue
		}
		f := Finding{Kind: UnassignedTopic, Group: display.Bounded(g.id), Topic: name}
		f.Message = fmt.Sprintf("group %q is stable, but no member owns a partition of topic %q, which has records; %s", f.Group, name, g.whyOwnerless(s, name))
		all = append(all, f)
	}
	return all
}

func (g Group) whyOwnerless(s groups.State, topic string) string {
	past, _ := g.Broker.Groups.Ledger().Group(g.id)
	switch unseen := unseenSubscription(s, past, topic); {
	case unseen != "":
		return unseen
	case past.Ownership.HasOwned(topic):
		return "the topic had an owner, but the latest assignment leaves it out; only another rebalance can assign it"
	case !past.Traits(s.Leader).Has(clientprofile.IgnoresNewTopics):
		return "the leader's assignment leaves it out"
	}
	leader, _ := leaderOf(s)
	effect := "kafka-go then does not join again"
	switch library := g.library(leader.ClientID); {
	case library == nil:
		effect += ", while other libraries wait for their next metadata refresh"
	case !library.Has(clientprofile.IgnoresNewTopics):
		effect = library.ShortName() + " then waits for its next metadata refresh"
	}
	return "usually a consumer joined before all of its topics existed, and " + effect + "; create the topics before you start the consumer"
}

// ownerlessTopics returns the subscribed topics of which no member owns a partition, sorted. A topic
// that lacks only some owners has usually been extended, and most clients will notice that.
func ownerlessTopics(s groups.State) []string {
	topics := map[string]bool{}
	for _, m := range s.Members {
		for _, topic := range m.Subscribed {
			topics[topic] = true
		}
	}
	for _, m := range s.Members {
		for topic, partitions := range m.Owned {
			if len(partitions) > 0 {
				delete(topics, topic)
			}
		}
	}
	return sorted.Keys(topics)
}

// staysUnassigned reports whether no metadata refresh is expected to make the group assign a topic.
// A leader that refreshes must have known of the topic when it left it out.
func (g Group) staysUnassigned(s groups.State, t *metadata.Topic) bool {
	ledger, _ := g.Broker.Groups.Ledger().Group(g.id)
	refreshes := func(m groups.MemberState) bool {
		return !ledger.Traits(m.ID).Has(clientprofile.IgnoresNewTopics)
	}
	if !slices.ContainsFunc(s.Members, refreshes) {
		return true
	}
	leader, _ := leaderOf(s)
	activeSince, _ := ledger.Ownership.MetadataVersions()
	olderThanGroup := t.Partitions[0].Created <= activeSince
	return slices.Contains(leader.Subscribed, t.Name) && olderThanGroup && time.Since(t.Since) >= newTopicAge
}

func (g Group) hasRecords(t *metadata.Topic) bool {
	return slices.ContainsFunc(t.Partitions, func(p *metadata.Partition) bool {
		start, end, _ := g.Broker.Meta.LogEnds(t.Name, p.Index)
		return end > start
	})
}
