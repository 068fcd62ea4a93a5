package share

import (
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/membership"
	"github.com/fakekafka/fakekafka/groups/internal/share/shareassign"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// currentCheckpoint identifies the group's present state.
func (g *group) currentCheckpoint() checkpoint {
	return checkpoint{version: g.Ctx.Metadata.Version(), epoch: g.GroupEpoch}
}

// upToDate reports whether nothing has changed since checkTopics last found the target complete.
func (g *group) upToDate() bool { return g.checked == g.currentCheckpoint() }

// checkTopics returns the result of staleCause. If the target is complete, it updates g.checked, so
// that later calls need not visit every partition.
func (g *group) checkTopics() (cause string) {
	if g.upToDate() {
		return ""
	}
	cause = g.staleCause()
	if cause == "" && !g.isTargetPending() {
		g.checked = g.currentCheckpoint()
	}
	return cause
}

// isTargetPending reports whether the target assignment is older than the group epoch.
func (g *group) isTargetPending() bool { return g.AssignmentEpoch < g.GroupEpoch }

// staleCause returns why the topics call for a new group epoch, or "".
func (g *group) staleCause() string {
	topics := g.topics("", nil)
	if g.hashTopics(topics) != g.metadataHash {
		return "the subscribed topics changed"
	}
	if g.isTargetPending() { // the next target will have the new partitions
		return ""
	}
	targeted := map[[16]byte][]int32{}
	for _, m := range g.Members {
		for _, t := range m.target {
			targeted[t.TopicID] = append(targeted[t.TopicID], t.Partitions...)
		}
	}
	for _, name := range topics {
		t, _ := g.Ctx.Metadata.Topic(name)
		partitions := targeted[t.ID]
		sorted.Sort(partitions)
		partitions = slices.Compact(partitions) // several members may share a partition
		if len(partitions) < int(t.Partitions) {
			return "new partitions were initialized"
		}
	}
	return ""
}

func (g *group) hashTopics(topics []string) int64 {
	sum, _ := membership.HashTopics(g.Ctx.Metadata, topics)
	return sum
}

// initialize makes all partitions of the subscribed topics assignable.
func (g *group) initialize() *effects.Error {
	if g.upToDate() {
		return nil
	}
	next := maps.Collect(maps.All(g.initialized))
	changed := false
	for _, name := range g.topics("", nil) {
		if t, _ := g.Ctx.Metadata.Topic(name); len(next[t.ID].Partitions) < int(t.Partitions) {
			all := make([]int32, t.Partitions)
			for i := range all {
				all[i] = int32(i)
			}
			next[t.ID] = records.ShareTopic{ID: t.ID, Name: name, Partitions: all}
			changed = true
		}
	}
	if !changed {
		return nil
	}
	return g.Ctx.TryWrite(g.topicsRecord(next))
}

// Assign computes the target assignment if one is due.
func (g *group) Assign() *effects.Error {
	if !g.MayAssign() {
		return nil
	}
	members := g.Ordered()
	input := make([]shareassign.Member, len(members))
	for i, m := range members {
		input[i] = shareassign.Member{Topics: m.attributes.Topics, Previous: g.byName(m.target)}
	}
	var changed []model.Record
	for i, partitions := range shareassign.Assign(input, g.assignable()) {
		var target records.ConsumerTargetMember
		for _, name := range sorted.Keys(partitions) {
			t, _ := g.Ctx.Metadata.Topic(name)
			topic := records.TopicPartitions{TopicID: t.ID, Partitions: partitions[name]}
			target.Topics = append(target.Topics, topic)
		}
		if !sameTopicPartitions(target.Topics, members[i].target) {
			changed = append(changed, g.Record(records.TypeShareTargetMember, members[i].ID, target.Encode()))
		}
	}
	return g.StoreTarget(changed, assignorName)
}

// reconcile gives a member its target. Members may share partitions, so none waits for another.
func (g *group) reconcile(m *member) *effects.Error {
	next := records.ShareCurrentMember{Epoch: g.AssignmentEpoch, Previous: m.Epoch}
	for _, tp := range m.target {
		t, _ := g.Ctx.Metadata.TopicByID(tp.TopicID)
		if _, subscribed := slices.BinarySearch(m.attributes.Topics, t.Name); subscribed {
			next.Assigned = append(next.Assigned, tp)
		}
	}
	if next.Epoch == m.Epoch {
		if sameTopicPartitions(next.Assigned, m.assigned) {
			return nil
		}
		next.Previous = m.PreviousEpoch // the epoch does not change, so neither does the previous one
	}
	before, after := g.byName(m.assigned), g.byName(next.Assigned)
	if err := g.Ctx.TryWrite(g.Record(records.TypeShareCurrentMember, m.ID, next.Encode())); err != nil {
		return err
	}
	if lost := subtract(before, after); len(lost) > 0 {
		g.Ctx.Emitf(g.Event(m, model.EventRevoked, lost), "they are not in its target of epoch %d", m.Epoch)
	}
	if m.PreviousEpoch == 0 || len(subtract(after, before)) > 0 {
		g.Ctx.Emitf(g.Event(m, model.EventAssigned, after), "its target of epoch %d", m.Epoch)
	}
	for _, other := range g.Members {
		if other.Epoch != g.GroupEpoch {
			return nil
		}
	}
	g.Emit(model.EventStable, "every member has its target")
	return nil
}

func sameTopicPartitions(a, b []records.TopicPartitions) bool {
	return slices.EqualFunc(a, b, func(x, y records.TopicPartitions) bool {
		return x.TopicID == y.TopicID && slices.Equal(x.Partitions, y.Partitions)
	})
}

// subtract returns the partitions of a that are not in b. The lists are sorted.
func subtract(a, b map[string][]int32) map[string][]int32 {
	rest := map[string][]int32{}
	for topic, partitions := range a {
		for _, p := range partitions {
			if _, found := slices.BinarySearch(b[topic], p); !found {
				rest[topic] = append(rest[topic], p)
			}
		}
	}
	return rest
}
