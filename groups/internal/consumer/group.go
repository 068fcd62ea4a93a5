package consumer

import (
	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/consumer/reconcile"
)

// partitionSet maps topic IDs to partition numbers in ascending order.
type partitionSet = assignors.Partitions

// Group is a consumer group.
type Group struct {
	*env
	id string

	// These fields are durable.
	groupEpoch      int32
	hasEpochRecord  bool // groupEpoch comes from a record, and is not the initial value
	metadataHash    int64
	members         map[string]*member
	target          map[string]partitionSet // by member ID
	targetOrder     map[string]partitionSet // targets in the order of Kafka's sets, unless that is ascending
	assignmentEpoch int32
	assignedAt      int64 // Unix milliseconds; 0 if no assignor has run
	regexes         map[string]*resolvedRegex

	indexes

	// The remaining fields are not in the log.

	// metadataStale makes the next heartbeat compare metadataHash with the current topics. It is set
	// for a new or loaded group, and when a subscribed topic changes. As in Kafka, a hash that differs
	// for another reason is not noticed, such as a regex that was dropped without a new epoch.
	metadataStale bool
	hashCache     hashCache
	// principal is that of the last request that could resolve the regular expressions.
	principal string
	// stableEventAt is the assignment epoch of the last EventStable.
	stableEventAt int32
	// orphanedTimers holds, by member ID, the running timers of classic members that were replaced.
	orphanedTimers map[string]*memberTimers
	// arrivals counts the members that have ever joined.
	arrivals uint64

	shortcutState
}

func (e *env) newGroup(id string) *Group {
	return &Group{
		env: e, id: id, groupEpoch: 1, assignmentEpoch: 1, metadataStale: true,
		members:     make(map[string]*member),
		target:      make(map[string]partitionSet),
		targetOrder: make(map[string]partitionSet),
		regexes:     make(map[string]*resolvedRegex),
		indexes:     newIndexes(),
	}
}

// Epoch returns the group epoch.
func (g *Group) Epoch() int32 { return g.groupEpoch }

// Empty reports whether the group has no members.
func (g *Group) Empty() bool { return len(g.members) == 0 }

// Size returns the number of members.
func (g *Group) Size() int { return len(g.members) }

// HasMember reports whether a member has this ID.
func (g *Group) HasMember(id string) bool { return g.members[id] != nil }

// stateName derives the group's state, with Kafka's name. It is never stored.
func (g *Group) stateName() string {
	switch {
	case g.Empty():
		return "Empty"
	case g.needsTarget():
		return "Assigning"
	case g.stableAt[g.assignmentEpoch] < len(g.members):
		return "Reconciling"
	}
	return "Stable"
}

// needsTarget reports whether the target assignment is older than the group epoch.
func (g *Group) needsTarget() bool { return g.assignmentEpoch < g.groupEpoch }

// isCurrent reports whether the group has not been deleted or converted.
func (g *Group) isCurrent() bool { return g.find(g.id) == g }

// orderedTarget returns a member's target in the order of Kafka's sets.
func (g *Group) orderedTarget(id string) partitionSet {
	if order, ok := g.targetOrder[id]; ok {
		return order
	}
	return g.target[id]
}

// isFree reports whether no member owns a partition. As in Kafka, epoch -1 also means that.
func (g *Group) isFree(topic assignors.TopicID, partition int32) bool {
	epoch, owned := g.owners[topic][partition]
	return !owned || epoch == -1
}

// settled reports whether the member has reached the current target.
func (g *Group) settled(m *member) bool {
	return m.State == reconcile.Stable && m.Epoch == g.assignmentEpoch
}

// waitsForOthers reports whether another member still owns a partition of this member's target.
func (g *Group) waitsForOthers(m *member) bool {
	for topic, partitions := range g.target[m.id] {
		for _, p := range partitions {
			if !m.Assigned.Has(topic, p) && !g.isFree(topic, p) {
				return true
			}
		}
	}
	return false
}
